package io.millrace.schema.format;

import java.util.ArrayList;
import java.util.List;
import java.util.function.IntFunction;

/**
 * A compatibility level: what a new version of a schema has to be compatible with. The names are
 * those in requests.
 */
public enum CompatibilityLevel {
  NONE(false, false, false),
  /** The new version reads what was written with the latest. */
  BACKWARD(true, false, false),
  BACKWARD_TRANSITIVE(true, false, true),
  /** The latest version reads what is written with the new one. */
  FORWARD(false, true, false),
  FORWARD_TRANSITIVE(false, true, true),
  FULL(true, true, false),
  FULL_TRANSITIVE(true, true, true);

  /** The problem of schemas whose types lead to each other in a chain that is too long. */
  static final String TOO_DEEP = "the schemas are nested too deeply to compare";

  /** The problem of schemas with branches that multiply. */
  static final String TOO_COMPLEX = "the schemas have too many alternatives to compare";

  private static final String NEW = "the new schema";

  private final boolean backward;
  private final boolean forward;
  private final boolean transitive;

  CompatibilityLevel(boolean backward, boolean forward, boolean transitive) {
    this.backward = backward;
    this.forward = forward;
    this.transitive = transitive;
  }

  /**
   * Why a schema may not follow the versions of its subject: a sentence for each cause, empty if it
   * may.
   *
   * @param versions in ascending order
   * @param parsed gives a version's schema; asked for those alone that this level compares
   */
  public List<String> problems(
      ParsedSchema next, List<Integer> versions, IntFunction<ParsedSchema> parsed) {
    List<String> problems = new ArrayList<>();
    if (!backward && !forward) {
      return problems;
    }
    int oldest = transitive ? 0 : Math.max(0, versions.size() - 1);
    for (int at = versions.size() - 1; at >= oldest; at--) {
      String name = "version " + versions.get(at);
      ParsedSchema earlier = parsed.apply(versions.get(at));
      if (earlier.format() != next.format()) {
        problems.add(NEW + " is " + next.format() + ", but " + name + " is " + earlier.format());
        continue;
      }
      if (backward) {
        add(problems, NEW, name, next.problemsReading(earlier));
      }
      if (forward) {
        add(problems, name, NEW, earlier.problemsReading(next));
      }
    }
    return problems;
  }

  private static void add(
      List<String> problems, String reader, String writer, List<String> causes) {
    for (String cause : causes) {
      problems.add(reader + " cannot read records of " + writer + ": " + cause);
    }
  }
}
