package io.millrace.pairs;

import io.millrace.pairs.Message.Stored;
import io.vertx.core.json.JsonObject;
import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Predicate;
import java.util.function.UnaryOperator;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * A reader's {@code where} and {@code select}, either of which may be null, and the model of each.
 */
record Filter(
    String where, Predicate<Message> passes, String select, UnaryOperator<Message> reduced) {
  static final Filter NONE = of(null, any -> true);

  static Filter of(String where, Predicate<Message> passes) {
    return new Filter(where, passes, null, UnaryOperator.identity());
  }

  /** The records that its reader gets of these. */
  List<Stored> apply(List<Stored> records) {
    return records.stream()
        .filter(
            each -> passes.test(each.message()) || (each.message().isErasure() && !limitsKeys()))
        .map(each -> new Stored(each.partition(), each.offset(), reduced.apply(each.message())))
        .toList();
  }

  /** Only a condition on the key hides an erasure marker. */
  private boolean limitsKeys() {
    return where.startsWith("key") && !where.contains(" OR ");
  }

  /** Its parts, by their names in messages, URLs and commands. */
  Map<String, String> parts() {
    Map<String, String> parts = new LinkedHashMap<>();
    parts.compute("where", (name, none) -> where);
    parts.compute("select", (name, none) -> select);
    return parts;
  }

  JsonObject addTo(JsonObject subscription) {
    parts().forEach(subscription::put);
    return subscription;
  }

  /** Its parts as further parameters of a URL. */
  String parameters() {
    return parts().entrySet().stream()
        .map(
            part ->
                "&"
                    + part.getKey()
                    + "="
                    + URLEncoder.encode(part.getValue(), StandardCharsets.UTF_8))
        .collect(Collectors.joining());
  }

  String[] options() {
    return parts().entrySet().stream()
        .flatMap(part -> Stream.of("--" + part.getKey(), part.getValue()))
        .toArray(String[]::new);
  }

  @Override
  public String toString() {
    return parts().toString();
  }
}
