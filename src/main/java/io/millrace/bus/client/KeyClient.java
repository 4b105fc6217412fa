package io.millrace.bus.client;

import io.millrace.model.ErrorCode;
import io.millrace.model.KeyOffsets;
import io.millrace.model.KeyPage;
import io.millrace.model.PartitionId;
import io.millrace.model.StreamException;
import io.millrace.model.config.TopicSettings;
import io.millrace.model.group.OpaqueBytes;
import io.millrace.model.image.TopicImage;
import io.millrace.model.keys.RowBatches;
import io.millrace.model.keys.RowOffsets;
import io.vertx.core.Future;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;

/**
 * The interface of endpoints to the key indexes of the cluster. A lookup sees every record below
 * the last stable offset that its partition had when the call began. It is retried until its
 * deadline while an index is behind or a leader changes. Rights are not checked.
 *
 * <p>The futures fail with a {@link StreamException}: INVALID_REQUEST if the topic has no index,
 * UNKNOWN_TOPIC_OR_PARTITION, KEY_INDEX_FULL, THROTTLED, STORAGE_ERROR, or at the deadline the
 * retriable error that lasted.
 *
 * <p>Threading: one client per event loop; called and completing on that loop.
 */
public interface KeyClient {
  /**
   * Looks up the latest offsets of any number of keys.
   *
   * @param partition the one to ask; empty for all
   * @return one result for each partition that was asked, in their order
   */
  Future<List<KeyOffsets>> find(
      TopicImage topic, OptionalInt partition, List<ByteBuffer> keys, long deadlineNanos);

  /**
   * Reads the latest record of a key.
   *
   * @param partition the one to ask; empty for all
   */
  Future<LatestRecord> latest(
      TopicImage topic, OptionalInt partition, ByteBuffer key, long deadlineNanos);

  /**
   * Lists the current keys with a prefix. It asks each partition once, and never fails.
   *
   * @param after the key after which to begin; empty for the first
   * @param limit the most keys of each partition
   * @return one result for each partition, in their order
   */
  Future<List<KeyPage>> list(
      List<PartitionId> partitions,
      OpaqueBytes prefix,
      Optional<OpaqueBytes> after,
      int limit,
      long imageVersion,
      long deadlineNanos);

  /**
   * Reads the records of listed keys. It asks each partition once, and never fails.
   *
   * @param maxBytes of each partition; the record that reaches it is the last one
   * @return one result for each entry, in their order
   */
  Future<List<RowBatches>> read(
      List<RowOffsets> entries, int maxBytes, long imageVersion, long deadlineNanos);

  /**
   * Checks that a topic has a key index.
   *
   * @throws StreamException INVALID_REQUEST, which says how to turn it on
   */
  static void requireIndex(TopicImage topic) {
    if (!topic.settings().get(TopicSettings.KEY_INDEX_ENABLE)) {
      throw new StreamException(
          ErrorCode.INVALID_REQUEST, TopicSettings.withoutKeyIndex(topic.name()));
    }
  }
}
