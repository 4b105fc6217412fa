package io.millrace.cli.setup;

import java.util.List;
import java.util.Map;
import java.util.function.Predicate;

/** The checks of a node's start that do not depend on its machine. */
@FunctionalInterface
public interface StartCheck {
  /**
   * Returns a sentence for each reason to refuse the start.
   *
   * @param given the node's settings, each valid by itself
   * @param isHere tells whether a path names the same file here as on the node; no other is read
   */
  List<String> problems(Map<String, String> given, Predicate<String> isHere);
}
