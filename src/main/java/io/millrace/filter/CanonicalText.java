package io.millrace.filter;

import io.millrace.model.collection.Buffers;
import java.util.HexFormat;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The text of a condition in one fixed spelling, which is the same on every node. Resume tokens
 * hold its digest, so a change of the spelling resets the tables that continue from them.
 */
final class CanonicalText {
  private CanonicalText() {}

  static String of(Condition condition) {
    return switch (condition) {
      case Condition.And and -> "and" + inAnyOrder(and.parts().stream().map(CanonicalText::of));
      case Condition.Or or -> "or" + inAnyOrder(or.parts().stream().map(CanonicalText::of));
      case Condition.Not not -> "not(" + of(not.negated()) + ")";
      case Condition.OnField test -> test.field().source() + of(test.field().path()) + testOf(test);
    };
  }

  /** The text of a path, whose steps are names and indexes. */
  static String of(List<Object> path) {
    return path.stream()
        .map(step -> step instanceof String name ? quoted(name) : step.toString())
        .collect(Collectors.joining(",", "[", "]"));
  }

  private static String testOf(Condition.OnField condition) {
    return switch (condition) {
      case Condition.In in -> "in" + inAnyOrder(in.literals().stream().map(CanonicalText::of));
      case Condition.Below below -> (below.isInclusive() ? "<=" : "<") + of(below.literal());
      case Condition.StartsWith startsWith -> "starts" + of(startsWith.prefix());
      case Condition.Like like -> "like" + quoted(like.pattern().source());
      case Condition.HasElement has -> "has" + of(has.literal());
      case Condition.IsNull _ -> "null";
    };
  }

  private static String of(Datum literal) {
    if (literal instanceof Datum.Text text) {
      return quoted(HexFormat.of().formatHex(Buffers.toArray(text.bytes())));
    }
    return literal instanceof Datum.Decimal number ? number.value().toString() : literal.toString();
  }

  private static String quoted(String text) {
    return "'" + text.replace("'", "''") + "'";
  }

  private static String inAnyOrder(Stream<String> parts) {
    return parts.sorted().collect(Collectors.joining(",", "(", ")"));
  }
}
