package io.millrace.model;

import java.util.List;

/**
 * The preview of a destructive change, with the state that it has looked at. The server holds a
 * confirmation to it: it does no more than the preview says, or fails with PREVIEW_OUTDATED.
 *
 * @param name the topic, or the group or queue
 * @param deletes the topics that would lose records
 * @param warnings the reasons why the trash would not keep those, or what the preview leaves out
 */
public record ChangePreview(
    Action action,
    String name,
    List<Seen> partitions,
    List<DeletionPreview> deletes,
    List<String> warnings) {
  /** The offset of a partition that has none, or did not respond. */
  public static final long NO_OFFSET = -1;

  public ChangePreview {
    partitions = List.copyOf(partitions);
    deletes = List.copyOf(deletes);
    warnings = List.copyOf(warnings);
  }

  /** The kind of a change. */
  public enum Action {
    DELETE_RECORDS,
    DELETE_TOPIC,
    RESET_OFFSETS,
    DELETE_GROUP
  }

  /**
   * A partition as a preview has seen it.
   *
   * @param from the log start offset, or the offset of the group
   * @param to that offset after the change; for a deleted topic, its end
   */
  public record Seen(TopicPartition partition, String topicId, long from, long to, Counts counts) {}

  /**
   * The records that a change of a group affects.
   *
   * @param finished those that it has consumed and would forget, as far as the log has them
   * @param unfinished those that a reset skips, or that a deleted queue has not finished
   * @param delayed those of a deleted queue's unfinished records that are not due yet
   * @param dead the dead letters of a deleted queue
   * @param isExact false for upper bounds, and if the queue did not respond
   */
  public record Counts(long finished, long unfinished, long delayed, long dead, boolean isExact) {
    public static final Counts NONE = new Counts(0, 0, 0, 0, true);
    public static final Counts UNKNOWN = new Counts(0, 0, 0, 0, false);

    Counts plus(Counts other) {
      return new Counts(
          finished + other.finished,
          unfinished + other.unfinished,
          delayed + other.delayed,
          dead + other.dead,
          isExact && other.isExact);
    }
  }

  /** The counts of all partitions. */
  public Counts total() {
    return partitions.stream().map(Seen::counts).reduce(Counts.NONE, Counts::plus);
  }
}
