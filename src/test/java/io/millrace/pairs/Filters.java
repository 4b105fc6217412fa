package io.millrace.pairs;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.pairs.Client.Read;
import io.millrace.pairs.Message.Header;
import io.millrace.pairs.Message.Stored;
import io.millrace.pairs.Way.Can;
import io.vertx.core.buffer.Buffer;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.IntPredicate;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** The filtered reads and the tables of a {@link Trial}. */
final class Filters {
  private static final Header SCHEMA_ERROR =
      new Header(
          "__schema_error", Buffer.buffer("it cannot be decoded with the schema that it names"));

  private final Trial trial;
  private final Messages messages;

  Filters(Trial trial) {
    this.trial = trial;
    this.messages = trial.messages();
  }

  /** Reads each partition with drawn filters, and as a table if its keys have an index. */
  void check() throws Exception {
    for (Model model : trial.models()) {
      for (long from : List.of(-1L, trial.between(model.start(), model.end(true)))) {
        Read read = new Read(model.partition(), from, 0, trial.oneOf(true, false));
        check(Can.FILTER, read.with(draw()), model.read(from, read.committed()));
      }
      if (trial.has(Row.KEYS)) {
        for (Filter filter : List.of(Filter.NONE, byKey())) {
          Read read = new Read(model.partition(), Read.TABLE, 0, trial.oneOf(true, false));
          check(Can.READ_TABLE, read.with(maybeSelecting(filter)), table(model, read.committed()));
        }
      }
    }
  }

  /** Reads as the case's reader; in another way if its own cannot. */
  private void check(Can ability, Read read, List<Stored> unfiltered) throws Exception {
    Way way = trial.drawn().reader();
    way = way.can(ability) ? way : trial.oneOf(Way.TCP, Way.WEBSOCKET);
    try (Client reader = way.open(trial, trial.reader().login)) {
      assertThat(reader.read(read))
          .as("%s by %s", read, way)
          .isEqualTo(read.filter().apply(unfiltered));
    }
  }

  /** The latest stable record of each key that has a value, and all that is not stable yet. */
  private static List<Stored> table(Model model, boolean committed) {
    List<Stored> stable = model.read(0, true);
    Map<Buffer, Stored> latest = new HashMap<>();
    stable.forEach(each -> latest.put(each.message().key(), each));
    Stream<Stored> rows =
        stable.stream()
            .filter(each -> each.message().key() != null && each.message().value() != null)
            .filter(each -> latest.get(each.message().key()).equals(each));
    return Stream.concat(rows, model.read(model.end(true), committed).stream()).toList();
  }

  /** Follows a partition with a filter while records are written, and its leader moves. */
  void checkFollowing() throws Exception {
    Model model = trial.someModel();
    long from = model.end();
    Filter filter = maybeSelecting(bySize());
    Client.Step write =
        () -> {
          trial.writeSome(model);
          for (Row row : List.of(Row.TRANSACTIONS, Row.REPLICAS)) {
            if (trial.has(row)) {
              row.act(trial);
            }
          }
          trial.writeSome(model);
          trial.write(model, List.of(messages.filler(1).withValue(messages.document(0))));
        };
    try (WebSocketClient reader = new WebSocketClient(trial, trial.reader().login)) {
      Read read = new Read(model.partition(), from, 0, true).with(filter);
      List<Stored> got = reader.follow(read, write);
      assertThat(got).as("following with %s", read).isEqualTo(filter.apply(model.read(from, true)));
    }
  }

  /** A filter of any kind. */
  Filter draw() {
    Filter key = byKey();
    Filter size = bySize();
    long sinceMs = messages.lastTimestampMs() - trial.between(0, 30) * Messages.APART_MS;
    return maybeSelecting(
        trial.oneOf(
            key,
            size,
            Filter.of(key.where() + " OR " + size.where(), key.passes().or(size.passes())),
            Filter.of("value.size IS NULL", hasSize(any -> true).negate()),
            Filter.of(
                "header.h0 IS NULL AND timestamp >= " + sinceMs,
                each -> !hasHeader(each, "h0") && each.timestampMs() >= sinceMs)));
  }

  private Filter byKey() {
    return trial.oneOf(
        Filter.of("key = 'kü1'", hasKey("kü1")),
        Filter.of("key IN ('kü0', 'kü3', 'filler1', '')", hasKey("kü0", "kü3", "filler1", "")),
        Filter.of("key STARTS WITH 'kü'", hasKey("kü0", "kü1", "kü2", "kü3", "kü4")));
  }

  /** A size of 0 passes. A value without a size does not, even under NOT. */
  private Filter bySize() {
    long most = trial.between(0, Messages.SIZES);
    return trial.oneOf(
        Filter.of("value.size <= " + most, hasSize(size -> size <= most)),
        Filter.of("NOT value.size > " + most, hasSize(size -> size <= most)),
        Filter.of("value.size IN (0, 1.0, 2e0)", hasSize(size -> size <= 2)));
  }

  private Predicate<Message> hasKey(String... names) {
    Set<Buffer> keys = Stream.of(names).map(messages::key).collect(Collectors.toSet());
    return each -> each.key() != null && keys.contains(each.key());
  }

  private Predicate<Message> hasSize(IntPredicate test) {
    return each -> messages.sizeOf(each).filter(test::test).isPresent();
  }

  private static boolean hasHeader(Message message, String name) {
    return message.headers().stream()
        .filter(header -> header.name().equals(name))
        .reduce((earlier, later) -> later)
        .map(Message.Header::value)
        .isPresent();
  }

  private Filter maybeSelecting(Filter filter) {
    return trial.oneOf(filter, new Filter(filter.where(), filter.passes(), "size", this::sizeOnly));
  }

  private Message sizeOnly(Message message) {
    if (message.value() == null) {
      return message;
    }
    Optional<Integer> size = messages.sizeOf(message);
    List<Header> headers = new ArrayList<>(message.headers());
    // Only documents can be decoded with the schema that they name.
    if (size.isEmpty() && namesSchema(message.value())) {
      headers.add(SCHEMA_ERROR);
    }
    String json = size.map("{\"size\":%d}"::formatted).orElse("{}");
    return new Message(message.key(), Buffer.buffer(json), headers, message.timestampMs());
  }

  /** True if a value begins with 0 and an id of four bytes, or with 1 and a GUID of sixteen. */
  private static boolean namesSchema(Buffer value) {
    return (value.length() > 4 && value.getByte(0) == 0)
        || (value.length() > 16 && value.getByte(0) == 1);
  }
}
