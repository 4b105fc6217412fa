package io.millrace.model.access;

import io.millrace.model.ErrorCode;
import io.millrace.model.StreamException;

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

  /** Whether this is the literal {@link #WILDCARD}. */
  public boolean isWildcard() {
    return patternType == PatternType.LITERAL && name.equals(WILDCARD);
  }
}
