package io.millrace.log.directory;

import io.millrace.model.PartitionId;
import io.millrace.model.Removal;
import io.millrace.model.TopicPartition;
import io.millrace.model.image.TopicImage;
import io.millrace.model.image.TopicSplits;
import java.nio.file.Path;
import java.util.Map;
import java.util.Optional;

/**
 * The segments that one removal has put into the {@link Trash}. They may be evicted at any time,
 * oldest first, also while they are read.
 *
 * @param number grows with each entry of a node
 * @param path the directory with the segments
 * @param timeMs of the removal, since 1970
 * @param fromOffset the first offset that is left, at least the log start of the checkpoint
 * @param sizeBytes of the segments that are left
 */
public record TrashEntry(
    long number, Path path, long timeMs, Origin origin, long fromOffset, long sizeBytes) {

  /**
   * The log from which records were removed, as it was before.
   *
   * @param logStartOffset records below it had been removed by offset earlier
   * @param endOffset the offset after the last removed record; after a crash during the removal,
   *     some segments may have stayed in the log
   * @param lastEpoch the leader epoch of the log's last record; -1 if it is unknown
   * @param checkpoint for {@code log export}; its high watermark may lag
   * @param isTorn whether the log has not been recovered since a power loss
   */
  public record Origin(
      PartitionId id,
      TopicPartition name,
      Removal reason,
      Topic topic,
      long logStartOffset,
      long endOffset,
      int lastEpoch,
      PartitionCheckpoint checkpoint,
      boolean isTorn) {}

  /**
   * The topic of removed records.
   *
   * @param settings the topic's own, without defaults
   * @param splits empty if they are not known
   */
  public record Topic(
      int partitions,
      int replicationFactor,
      boolean replicationGrows,
      Map<String, String> settings,
      Optional<TopicSplits> splits) {
    /** A topic that was deleted while the node was down. */
    public static final Topic UNKNOWN = new Topic(0, 0, false, Map.of());

    public Topic(
        int partitions,
        int replicationFactor,
        boolean replicationGrows,
        Map<String, String> settings) {
      this(partitions, replicationFactor, replicationGrows, settings, Optional.empty());
    }

    public static Topic of(TopicImage topic) {
      return new Topic(
          topic.partitions().size(),
          topic.replicationFactor(),
          topic.replicationGrows(),
          topic.settings().given(),
          Optional.of(topic.splits()));
    }
  }
}
