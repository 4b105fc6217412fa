package io.millrace.model.access;

import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * The recognition of group ids and transactional ids that a client generates. An ACL for such a
 * name is useless after the client's next start, so advice names what the next one will share.
 */
public final class GeneratedNames {
  /** A UUID, or 128 random bits in hexadecimal, of which leading zeros may be left out. */
  private static final Pattern RANDOM =
      Pattern.compile(
          "\\p{XDigit}{8}(-\\p{XDigit}{4}){3}-\\p{XDigit}{12}|(?<!\\p{Alnum})\\p{XDigit}{24,32}$");

  /** The subtask and the checkpoint in a transactional id of Flink's sink. */
  private static final Pattern CHECKPOINT = Pattern.compile("(?<=.-)\\d{1,5}-\\d{1,18}$");

  private GeneratedNames() {}

  /**
   * The pattern of the part before the generated one, or the wildcard if there is no such part;
   * empty for a name that looks fixed.
   */
  public static Optional<ResourcePattern> patternOf(ResourceType type, String name) {
    if (type != ResourceType.GROUP && type != ResourceType.TRANSACTIONAL_ID) {
      return Optional.empty();
    }
    Matcher generated = RANDOM.matcher(name);
    boolean isFound =
        generated.find()
            || (type == ResourceType.TRANSACTIONAL_ID && generated.usePattern(CHECKPOINT).find(0));
    if (!isFound) {
      return Optional.empty();
    }
    return Optional.of(
        generated.start() == 0
            ? new ResourcePattern(type, PatternType.LITERAL, ResourcePattern.WILDCARD)
            : new ResourcePattern(
                type, PatternType.PREFIXED, name.substring(0, generated.start())));
  }

  /** The same pattern as commands write it, such as {@code billing-*}. */
  public static Optional<String> textOf(ResourceType type, String name) {
    return patternOf(type, name)
        .map(found -> (found.isWildcard() ? "" : found.name()) + ResourcePattern.WILDCARD);
  }
}
