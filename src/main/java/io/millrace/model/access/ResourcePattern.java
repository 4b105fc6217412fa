package io.millrace.model.access;

import io.millrace.model.ErrorCode;
import io.millrace.model.StreamException;
import io.millrace.model.TopicName;
import java.util.Optional;

/**
 * The resources that an ACL applies to: one, all of a type, or those whose names share a prefix.
 */
public record ResourcePattern(ResourceType type, PatternType patternType, String name) {
  /** The literal name that stands for all resources of a type. */
  public static final String WILDCARD = "*";

  /** The name of the one resource of type {@link ResourceType#CLUSTER}. */
  public static final String CLUSTER_NAME = "kafka-cluster";

  /**
   * @throws StreamException INVALID_REQUEST if no resource can have the name
   */
  public ResourcePattern {
    if (name.isEmpty()) {
      throw new StreamException(
          ErrorCode.INVALID_REQUEST, "the name of a resource is empty; '*' stands for all");
    }
    if (type == ResourceType.CLUSTER && !name.equals(CLUSTER_NAME)) {
      throw new StreamException(
          ErrorCode.INVALID_REQUEST,
          "the cluster is named '" + name + "', expected '" + CLUSTER_NAME + "'");
    }
  }

  /** Whether all resources of the other pattern are also of this one. */
  public boolean includes(ResourcePattern other) {
    return type == other.type
        && (isWildcard()
            || (patternType == PatternType.PREFIXED ? other.name.startsWith(name) : equals(other)));
  }

  /** The reason why no resource can ever match, if this is for topics and is no topic's name. */
  public Optional<String> whyNothingMatches() {
    boolean canMatch =
        type != ResourceType.TOPIC
            || isWildcard()
            || TopicName.isValid(name)
            || (patternType == PatternType.PREFIXED && TopicName.isValid(name + "a"));
    return canMatch
        ? Optional.empty()
        : Optional.of(
            "no topic has '%s' in its name; an ACL takes one name, or its beginning and then *"
                .formatted(name));
  }

  /** Whether this is the literal {@link #WILDCARD}. */
  public boolean isWildcard() {
    return patternType == PatternType.LITERAL && name.equals(WILDCARD);
  }
}
