package io.millrace.pairs;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.diagnosis.Problem.Kind;
import io.vertx.core.json.JsonObject;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;

/** The model of {@code why}: the problems of each subject, of which it must name the worst. */
final class Findings {
  private final Map<String, Kind> worst = new HashMap<>();

  /** Adds a problem that lasts until the end of the case. */
  void expect(String subject, Kind kind) {
    worst.merge(subject, kind, (one, other) -> one.compareTo(other) <= 0 ? one : other);
  }

  /** Asks about the subjects with a problem, and about these, which may have none. */
  void checkAll(Login asker, String... subjects) {
    Set<String> all = new LinkedHashSet<>(List.of(subjects));
    all.addAll(worst.keySet());
    for (String subject : all) {
      Trial.eventually(() -> assertIs(asker.http().why(subject), worst.get(subject)));
    }
  }

  /**
   * @param kind null if nothing is wrong
   */
  static void assertIs(JsonObject answer, Kind kind) {
    String name = kind == null ? "" : kind.name().toLowerCase(Locale.ROOT).replace('_', '-');
    assertThat(answer.getString("id").replaceFirst(":.*", ""))
        .as("the kind of %s", answer)
        .isEqualTo(name);
  }
}
