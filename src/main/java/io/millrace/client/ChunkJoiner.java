package io.millrace.client;

import io.millrace.model.ErrorCode;
import io.millrace.model.StreamException;
import io.millrace.model.TopicPartition;
import io.millrace.protocol.stream.message.Records;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Turns {@code Records} messages into {@link RecordChunk}s, and joins the parts of a batch that
 * came in several messages. What comes, and what is dropped here, is counted in the credit window.
 *
 * <p>Threading: one thread.
 */
final class ChunkJoiner {
  private final int decompressionMaxBytes;
  private final long maxJoinedBytes;
  private final CreditWindow credit;
  private final Map<TopicPartition, Parts> open = new HashMap<>();

  private static final class Parts {
    private final long firstOffset;
    private final List<ByteBuffer> bytes = new ArrayList<>();
    private long sizeBytes;
    private long creditRecords;

    private Parts(long firstOffset) {
      this.firstOffset = firstOffset;
    }
  }

  /**
   * @param maxJoinedBytes no batch that comes in parts may be larger
   */
  ChunkJoiner(int decompressionMaxBytes, long maxJoinedBytes, CreditWindow credit) {
    this.decompressionMaxBytes = decompressionMaxBytes;
    this.maxJoinedBytes = maxJoinedBytes;
    this.credit = credit;
  }

  /**
   * Takes a message in.
   *
   * @return the chunk; null if parts of it are still to come
   * @throws StreamException CORRUPT_MESSAGE if it is damaged, MESSAGE_TOO_LARGE if the parts are
   *     together too large; {@link #clear} has to follow
   */
  @Nullable RecordChunk add(Records message) {
    TopicPartition partition = TopicPartition.of(message.getTopic(), message.getPartition());
    Parts parts = open.computeIfAbsent(partition, none -> new Parts(message.getFirstOffset()));
    ByteBuffer bytes = message.getBatches();
    credit.onReceived(message.getCreditRecords(), bytes.remaining());
    parts.creditRecords += message.getCreditRecords();
    parts.sizeBytes += bytes.remaining();
    if (parts.sizeBytes > maxJoinedBytes) {
      throw new StreamException(
          ErrorCode.MESSAGE_TOO_LARGE,
          "a batch comes in parts of together more than " + maxJoinedBytes + " bytes");
    }
    parts.bytes.add(bytes.slice());
    if (message.getMore()) {
      return null;
    }
    RecordChunk chunk = chunk(message, parts);
    chunk.requireValid();
    open.remove(partition);
    return chunk;
  }

  private RecordChunk chunk(Records message, Parts parts) {
    return new RecordChunk(
        message.getTopic(),
        message.getTopicId(),
        message.getPartition(),
        parts.firstOffset,
        message.getNextOffset(),
        message.getLeaderEpoch(),
        joined(parts),
        parts.creditRecords,
        decompressionMaxBytes);
  }

  private static ByteBuffer joined(Parts parts) {
    if (parts.bytes.size() == 1) {
      return parts.bytes.get(0);
    }
    ByteBuffer all = ByteBuffer.allocate((int) parts.sizeBytes);
    parts.bytes.forEach(part -> all.put(part.duplicate()));
    return all.flip();
  }

  /** Drops the parts of one partition. */
  void drop(TopicPartition partition) {
    Parts parts = open.remove(partition);
    if (parts != null) {
      credit.onGone(parts.creditRecords, parts.sizeBytes);
    }
  }

  /** Drops the parts whose rest will not come. */
  void clear() {
    List.copyOf(open.keySet()).forEach(this::drop);
  }
}
