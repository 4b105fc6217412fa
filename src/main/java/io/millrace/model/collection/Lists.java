package io.millrace.model.collection;

import java.util.ArrayList;
import java.util.List;

/** Operations on lists that the JDK does not have. */
public final class Lists {
  private Lists() {}

  /** Consecutive views of a list that each have this size; the last may be shorter. */
  public static <T> List<List<T>> inParts(List<T> all, int size) {
    List<List<T>> parts = new ArrayList<>();
    for (int from = 0; from < all.size(); from += size) {
      parts.add(all.subList(from, Math.min(all.size(), from + size)));
    }
    return parts;
  }
}
