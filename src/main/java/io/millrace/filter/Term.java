package io.millrace.filter;

import java.util.Comparator;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.function.ToLongFunction;
import org.jspecify.annotations.Nullable;

/** A test that a table can look up: a field equals a literal, or starts with it. */
record Term(Field field, Datum literal, boolean isPrefix) {
  /** The cost of a term that is chosen only if there is no other. */
  static final long USELESS = Integer.MAX_VALUE;

  /**
   * The cheapest terms of which one holds whenever the condition does; null if there are none.
   *
   * @param cost of one term
   */
  static @Nullable List<Term> requiredBy(Condition condition, ToLongFunction<Term> cost) {
    return switch (condition) {
      case Condition.In in ->
          in.literals().stream().map(literal -> new Term(in.field(), literal, false)).toList();
      case Condition.StartsWith start -> List.of(new Term(start.field(), start.prefix(), true));
      case Condition.And and ->
          and.parts().stream()
              .map(part -> requiredBy(part, cost))
              .filter(Objects::nonNull)
              .min(Comparator.comparingLong(terms -> terms.stream().mapToLong(cost).sum()))
              .orElse(null);
      case Condition.Or or -> {
        Set<Term> all = new LinkedHashSet<>();
        for (Condition part : or.parts()) {
          List<Term> terms = requiredBy(part, cost);
          if (terms == null) {
            yield null;
          }
          all.addAll(terms);
        }
        yield List.copyOf(all);
      }
      default -> null;
    };
  }

  /** Whether it is the equality of this field with a text. */
  boolean isTextOf(Field other) {
    return field.equals(other) && !isPrefix && literal instanceof Datum.Text;
  }
}
