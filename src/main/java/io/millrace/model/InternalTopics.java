package io.millrace.model;

import java.util.Set;
import java.util.stream.Stream;

/**
 * The topics in which the server keeps its own state, under Kafka's names. Clients may read and
 * describe them, but neither write to them nor delete them.
 */
public final class InternalTopics {
  /** The state of consumer groups: members, assignments, committed offsets. */
  public static final TopicName OFFSETS = new TopicName("__consumer_offsets");

  /** The state of transactions. */
  public static final TopicName TRANSACTIONS = new TopicName("__transaction_state");

  /**
   * The state of the schema registry. It is not internal: another registry may have created it and
   * write to it.
   */
  public static final TopicName SCHEMAS = new TopicName("_schemas");

  /** The state of queues: which records are given, delayed or finished. */
  public static final TopicName SHARE_STATE = new TopicName("__share_group_state");

  private static final Set<TopicName> ALL = Set.of(OFFSETS, TRANSACTIONS, SHARE_STATE);

  private InternalTopics() {}

  /** The topics that the server creates when it first needs them. */
  public static Stream<TopicName> createdOnDemand() {
    return Stream.concat(ALL.stream(), Stream.of(SCHEMAS));
  }

  public static boolean isInternal(TopicName name) {
    return ALL.contains(name);
  }

  /**
   * The partition, of {@code partitions}, whose leader coordinates a group or transactional id;
   * computed as in Kafka.
   */
  public static int partitionOf(String id, int partitions) {
    int hash = id.hashCode();
    return (hash == Integer.MIN_VALUE ? 0 : Math.abs(hash)) % partitions;
  }
}
