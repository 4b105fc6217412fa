package io.millrace.model.status;

import io.millrace.model.TopicPartition;

/**
 * Records that a node has set aside in {@code stray/}, where only an operator deletes them.
 *
 * @param path the directory with the segments
 */
public record StrayDirectory(TopicPartition name, String path, Reason reason, long sizeBytes) {
  /** The reason for setting records aside. */
  public enum Reason {
    /** The metadata does not name the partition for this node; it returns if that changes. */
    UNKNOWN,
    /** An unclean election, a power loss or an accepted loss has cut the records off their log. */
    CUT,
    /** The replica was copied again from its leader, and may lack records of this earlier copy. */
    REPLACED,
    /**
     * The leader lacked the records when this node had restarted. An ordinary crash can cause that,
     * so these alone are limited in number, and go with their topic.
     */
    UNCONFIRMED
  }
}
