package io.millrace.link;

import java.util.Set;
import java.util.TreeSet;
import java.util.function.Predicate;

/**
 * A choice among a source's topics or groups that remembers all names it was offered.
 *
 * <p>Threading: tested on the source's thread, and read once the source has answered.
 */
public final class ShownNames implements Predicate<String> {
  private final Predicate<String> wanted;
  private final Set<String> all = new TreeSet<>();

  public ShownNames(Predicate<String> wanted) {
    this.wanted = wanted;
  }

  @Override
  public boolean test(String name) {
    all.add(name);
    return wanted.test(name);
  }

  /** The names that the source has shown, in order. */
  public Set<String> all() {
    return all;
  }
}
