package io.millrace.cli.access;

import io.millrace.model.ErrorCode;
import io.millrace.model.StreamException;
import io.millrace.model.access.PatternType;
import io.millrace.model.access.ResourcePattern;
import io.millrace.model.access.ResourceType;
import io.millrace.model.schema.SubjectName;
import java.util.Locale;

/**
 * The form in which commands name resources: {@code flights} is a topic, others begin with their
 * type, as in {@code group:delays}, which no topic's name can do. A {@code *} at the end stands for
 * any characters.
 */
final class ResourceArgument {
  static final String DESCRIPTION =
      "The resource: a topic, group:ID, transactional-id:ID or 'cluster:'. A trailing * matches"
          + " any suffix. subject:NAME means the topic whose ACLs apply to that schema subject.";

  private static final String SUBJECT = "subject:";

  private ResourceArgument() {}

  static ResourcePattern parse(String text) {
    for (ResourceType type : ResourceType.values()) {
      String prefix = prefix(type);
      if (text.startsWith(prefix)) {
        return pattern(type, text.substring(prefix.length()));
      }
    }
    return pattern(ResourceType.TOPIC, text.startsWith(SUBJECT) ? topicOf(text) : text);
  }

  private static String topicOf(String subject) {
    if (subject.endsWith(ResourcePattern.WILDCARD)) {
      throw new StreamException(
          ErrorCode.INVALID_REQUEST,
          "'" + subject + "' stands for many subjects; name their topics instead");
    }
    return SubjectName.of(subject.substring(SUBJECT.length())).topic();
  }

  private static ResourcePattern pattern(ResourceType type, String name) {
    if (type == ResourceType.CLUSTER && name.isEmpty()) {
      return new ResourcePattern(type, PatternType.LITERAL, ResourcePattern.CLUSTER_NAME);
    }
    return name.endsWith(ResourcePattern.WILDCARD) && !name.equals(ResourcePattern.WILDCARD)
        ? new ResourcePattern(type, PatternType.PREFIXED, name.substring(0, name.length() - 1))
        : new ResourcePattern(type, PatternType.LITERAL, name);
  }

  /** The text that {@link #parse} reads as this pattern. */
  static String show(ResourcePattern pattern) {
    String name = pattern.type() == ResourceType.CLUSTER ? "" : pattern.name();
    return (pattern.type() == ResourceType.TOPIC ? "" : prefix(pattern.type()))
        + name
        + (pattern.patternType() == PatternType.PREFIXED ? ResourcePattern.WILDCARD : "");
  }

  private static String prefix(ResourceType type) {
    return type.name().toLowerCase(Locale.ROOT).replace('_', '-') + ":";
  }
}
