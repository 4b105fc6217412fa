package io.millrace.stories;

import java.util.List;
import java.util.function.Predicate;
import java.util.stream.Collectors;

/** A reader's condition, as its text and as the test that the application means by it. */
record Condition(String where, Predicate<Written> test) {
  static final Condition NONE = new Condition(null, any -> true);

  static Condition ofKeys(List<String> keys) {
    return new Condition(
        keys.stream().collect(Collectors.joining("', '", "key IN ('", "')")),
        record -> keys.contains(record.key()));
  }

  /** The values that begin with "a", or with another letter. */
  static Condition ofValues(char other) {
    return new Condition(
        "value LIKE 'a%' OR value LIKE '" + other + "%'",
        record -> record.value() != null && record.value().matches("[a" + other + "].*"));
  }

  boolean matches(Written record) {
    return test.test(record);
  }
}
