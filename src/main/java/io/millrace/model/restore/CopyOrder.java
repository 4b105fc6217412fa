package io.millrace.model.restore;

import io.millrace.model.TopicId;
import io.millrace.model.TopicName;
import java.nio.ByteBuffer;
import java.util.List;

/**
 * The order for a node to copy its records of a topic for a new one.
 *
 * @param id the id of the new topic; every attempt has another
 */
public record CopyOrder(TopicId source, TopicId id, TopicName name, List<Part> parts) {
  /**
   * The offsets to copy of one partition.
   *
   * @param lastEpoch the newest leader epoch that the node had told of; a later one among these
   *     offsets means that the log was truncated since
   * @param markers the batches of the erasure markers that other nodes have behind the span
   */
  public record Part(int partition, OffsetSpan span, int lastEpoch, List<ByteBuffer> markers) {
    public Part(int partition, OffsetSpan span, int lastEpoch) {
      this(partition, span, lastEpoch, List.of());
    }
  }

  public CopyOrder {
    parts = List.copyOf(parts);
  }
}
