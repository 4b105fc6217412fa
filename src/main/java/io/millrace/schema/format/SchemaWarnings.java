package io.millrace.schema.format;

import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * The warnings of changes that every compatibility level accepts, although readers may get other
 * values than the written ones. Records outlive the latest version, so earlier ones count too.
 *
 * <p>Threading: stateless.
 */
public final class SchemaWarnings {
  static final int MAX_WARNINGS = 20;

  /** A command fetches each version with a request of its own. */
  private static final int MAX_VERSIONS = 50;

  /** The versions of a subject by their numbers. */
  public interface Versions<E extends Exception> {
    /** Parses a version. */
    ParsedSchema get(int number) throws E;
  }

  private SchemaWarnings() {}

  /**
   * A sentence for each change, which names the newest version that differs in that way.
   *
   * @param numbers in ascending order
   */
  public static <E extends Exception> List<String> of(
      ParsedSchema next, List<Integer> numbers, Versions<E> versions) throws E {
    if (!(next instanceof AvroSchema avro)) {
      return List.of();
    }
    Map<String, Integer> found = new LinkedHashMap<>();
    for (int at = numbers.size() - 1; at >= Math.max(0, numbers.size() - MAX_VERSIONS); at--) {
      int number = numbers.get(at);
      if (versions.get(number) instanceof AvroSchema earlier) {
        avro.warningsAfter(earlier).forEach(warning -> found.putIfAbsent(warning, number));
      }
    }
    return found.entrySet().stream()
        .limit(MAX_WARNINGS)
        .map(one -> "compared with version %s, %s".formatted(one.getValue(), one.getKey()))
        .toList();
  }

  /**
   * The change that needs its author's consent, since Avro's own readers get wrong values, as of a
   * decimal with another scale. Only the latest version counts, so that consent is given once.
   *
   * @param numbers in ascending order
   */
  public static <E extends Exception> Optional<String> misreading(
      ParsedSchema next, List<Integer> numbers, Versions<E> versions) throws E {
    return next instanceof AvroSchema avro
            && !numbers.isEmpty()
            && versions.get(numbers.getLast()) instanceof AvroSchema latest
        ? avro.misreadingAfter(latest)
            .map(change -> "compared with version %s, %s".formatted(numbers.getLast(), change))
        : Optional.empty();
  }
}
