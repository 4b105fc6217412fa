package io.millrace.filter;

import io.millrace.model.group.OpaqueBytes;
import io.millrace.model.keys.KeyRanges;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** The stored keys to which a query is confined. */
final class KeyBounds {
  private KeyBounds() {}

  /**
   * The keys outside which no record passes; null if any can.
   *
   * <p>A read by the index shows in its duration how many records these keys have. So the reader's
   * own condition narrows them only if the ticket hides nothing inside its ranges.
   */
  static @Nullable KeyRanges of(@Nullable Condition allowed, Condition asked) {
    if (allowed == null) {
      return of(asked);
    }
    return of(isOnlyRanges(allowed) ? new Condition.And(List.of(allowed, asked)) : allowed);
  }

  private static @Nullable KeyRanges of(Condition condition) {
    return switch (condition) {
      case Condition.In in -> of(in.field(), in.literals(), false);
      case Condition.StartsWith start -> of(start.field(), Set.of(start.prefix()), true);
      case Condition.And and ->
          and.parts().stream()
              .map(KeyBounds::of)
              .filter(Objects::nonNull)
              .reduce(KeyRanges::intersect)
              .orElse(null);
      case Condition.Or or -> union(or.parts());
      default -> null;
    };
  }

  private static @Nullable KeyRanges of(Field field, Set<Datum> literals, boolean arePrefixes) {
    if (!field.isOfKey() || !field.path().isEmpty()) {
      return null;
    }
    List<KeyRanges.Range> ranges = new ArrayList<>();
    for (Datum literal : literals) {
      if (!(literal instanceof Datum.Text text)) {
        return null; // A number has many spellings.
      }
      ranges.add(new KeyRanges.Range(OpaqueBytes.copyOf(text.bytes()), arePrefixes));
    }
    return new KeyRanges(ranges, field.source() == Field.Source.KEY);
  }

  private static @Nullable KeyRanges union(List<Condition> parts) {
    List<KeyRanges.Range> ranges = new ArrayList<>();
    boolean withEncoded = false;
    for (Condition part : parts) {
      KeyRanges keys = of(part);
      if (keys == null) {
        return null;
      }
      ranges.addAll(keys.ranges());
      withEncoded |= keys.withEncoded();
    }
    return new KeyRanges(ranges, withEncoded);
  }

  private static boolean isOnlyRanges(Condition condition) {
    if (condition instanceof Condition.And and) {
      return and.parts().stream().allMatch(KeyBounds::isOnlyRanges);
    }
    return condition instanceof Condition.Or or
        ? or.parts().stream().allMatch(KeyBounds::isOnlyRanges)
        : of(condition) != null;
  }
}
