package io.millrace.model.collection;

import java.util.LinkedHashSet;
import java.util.Set;

/**
 * Operations on sets that nearly always have one element, which then take 24 bytes instead of 140.
 * Begin with {@link Set#of()}, and keep the result of each call.
 */
public final class SmallSets {
  private SmallSets() {}

  public static <T> Set<T> with(Set<T> set, T element) {
    if (set.isEmpty()) {
      return Set.of(element);
    }
    Set<T> larger = set.size() == 1 ? new LinkedHashSet<>(set) : set;
    larger.add(element);
    return larger;
  }

  public static <T> Set<T> without(Set<T> set, T element) {
    if (set.size() <= 1) {
      return set.contains(element) ? Set.of() : set;
    }
    set.remove(element);
    return set;
  }
}
