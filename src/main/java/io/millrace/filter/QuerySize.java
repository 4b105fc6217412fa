package io.millrace.filter;

import io.millrace.model.keys.KeyRanges;
import java.util.Collection;
import java.util.HashSet;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * An estimate of the heap that a stream's query takes.
 *
 * @param ownBytes of the parsed query, and of its key ranges
 * @param maxTerms the most terms under which a {@link FilterIndex} can file it
 */
public record QuerySize(int ownBytes, int maxTerms) {
  private static final int QUERY_BYTES = 400;
  private static final int COMPARISON_BYTES = 50;
  private static final int LITERAL_BYTES = 130;
  private static final int HASHED_BYTES = 40;
  private static final int RANGE_BYTES = 70;
  private static final int LIKE_BYTES = 450;

  /** A step of a compared or selected path, with the trees that find it. */
  private static final int STEP_BYTES = 400;

  private static final int ENTRY_BYTES = 280;
  private static final int TERM_BYTES = 100;

  /**
   * @param keys its {@link Query#keyRanges}
   */
  public static QuerySize of(Query query, @Nullable KeyRanges keys) {
    int steps = query.where().fields().mapToInt(field -> field.path().size()).sum();
    int rangeBytes = keys == null ? 0 : keys.ranges().size() * RANGE_BYTES + keys.sizeBytes();
    return new QuerySize(
        QUERY_BYTES
            + (steps + query.selectedSteps()) * STEP_BYTES
            + bytesOf(query.where())
            + rangeBytes,
        maxTermsOf(query.where()));
  }

  /** The heap of an entry with so many terms, in the index of one partition. */
  public static int entryBytes(int terms) {
    return ENTRY_BYTES + terms * TERM_BYTES;
  }

  private static int bytesOf(Condition condition) {
    return COMPARISON_BYTES
        + (condition instanceof Condition.Like ? LIKE_BYTES : 0)
        + (condition instanceof Condition.In in && in.literals() instanceof HashSet
            ? in.literals().size() * HASHED_BYTES
            : 0)
        + literalsOf(condition).stream()
            .mapToInt(one -> LITERAL_BYTES + (one instanceof Datum.Text text ? text.length() : 0))
            .sum()
        + partsOf(condition).stream().mapToInt(QuerySize::bytesOf).sum();
  }

  /** An upper bound for {@link Term#requiredBy}, which takes one part of a conjunction. */
  private static int maxTermsOf(Condition condition) {
    if (condition instanceof Condition.And and) {
      return and.parts().stream().mapToInt(QuerySize::maxTermsOf).max().orElse(0);
    } else if (condition instanceof Condition.Or or) {
      return or.parts().stream().mapToInt(QuerySize::maxTermsOf).sum();
    }
    return literalsOf(condition).size();
  }

  private static List<Condition> partsOf(Condition condition) {
    if (condition instanceof Condition.Not not) {
      return List.of(not.negated());
    } else if (condition instanceof Condition.And and) {
      return and.parts();
    }
    return condition instanceof Condition.Or or ? or.parts() : List.of();
  }

  private static Collection<Datum> literalsOf(Condition condition) {
    return switch (condition) {
      case Condition.In in -> in.literals();
      case Condition.StartsWith start -> List.of(start.prefix());
      case Condition.Below below -> List.of(below.literal());
      case Condition.HasElement element -> List.of(element.literal());
      default -> List.of();
    };
  }
}
