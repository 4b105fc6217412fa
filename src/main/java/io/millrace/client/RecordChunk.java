package io.millrace.client;

import io.millrace.model.ErrorCode;
import io.millrace.model.StreamException;
import io.millrace.model.TopicPartition;
import io.millrace.protocol.stream.message.Position;
import io.millrace.record.BatchFault;
import io.millrace.record.BatchHeader;
import io.millrace.record.CompressionType;
import io.millrace.record.RecordReader;
import java.nio.ByteBuffer;
import java.util.Iterator;
import java.util.List;
import java.util.NoSuchElementException;
import org.jspecify.annotations.Nullable;

/**
 * A chunk of records of one partition that arrived together, in the order of their offsets.
 * Iterating reads (and decompresses) them; each iteration begins anew.
 *
 * <p>Threading: immutable; an iterator belongs to one thread.
 */
public final class RecordChunk implements Iterable<ConsumerRecord>, ConsumerEvent {
  private final String topic;
  private final String topicId;
  private final int partition;
  private @Nullable TopicPartition name; // A cache; a race only makes an equal one.
  private final long firstOffset;
  private final long nextOffset;
  private final int leaderEpoch;
  private final ByteBuffer batches;
  private final long creditRecords;
  private final int decompressionMaxBytes;

  RecordChunk(
      String topic,
      String topicId,
      int partition,
      long firstOffset,
      long nextOffset,
      int leaderEpoch,
      ByteBuffer batches,
      long creditRecords,
      int decompressionMaxBytes) {
    this.topic = topic;
    this.topicId = topicId;
    this.partition = partition;
    this.firstOffset = firstOffset;
    this.nextOffset = nextOffset;
    this.leaderEpoch = leaderEpoch;
    this.batches = batches;
    this.creditRecords = creditRecords;
    this.decompressionMaxBytes = decompressionMaxBytes;
  }

  /** A chunk without records, which only moves the position. */
  static RecordChunk movingTo(Position position) {
    return new RecordChunk(
        position.getTopic(),
        position.getTopicId(),
        position.getPartition(),
        position.getNextOffset(),
        position.getNextOffset(),
        position.getLeaderEpoch(),
        ByteBuffer.allocate(0),
        0,
        0);
  }

  public String topic() {
    return topic;
  }

  String topicId() {
    return topicId;
  }

  public int partition() {
    return partition;
  }

  TopicPartition topicPartition() {
    TopicPartition known = name;
    if (known == null) {
      known = TopicPartition.of(topic, partition);
      name = known;
    }
    return known;
  }

  /** The offset at which the chunk begins: no record below it is delivered. */
  public long firstOffset() {
    return firstOffset;
  }

  /** The offset after the chunk, at which reading continues. */
  public long nextOffset() {
    return nextOffset;
  }

  int leaderEpoch() {
    return leaderEpoch;
  }

  /** The size of the records as stored, compressed. */
  public int sizeBytes() {
    return batches.remaining();
  }

  long creditRecords() {
    return creditRecords;
  }

  /** An upper bound for the number of records. */
  public long recordCountBound() {
    long records = 0;
    for (int at = 0; at < batches.limit(); at += BatchHeader.sizeBytes(batches, at)) {
      records += Math.max(0, BatchHeader.recordCount(batches, at));
    }
    return Math.min(records, nextOffset - firstOffset);
  }

  /**
   * Checks every batch's structure and checksum.
   *
   * @throws StreamException CORRUPT_MESSAGE
   */
  void requireValid() {
    int at = 0;
    while (at < batches.limit()) {
      BatchHeader.requireValid(batches, at);
      at += BatchHeader.sizeBytes(batches, at);
    }
  }

  /**
   * Loads the codecs of its batches.
   *
   * @throws StreamException CODEC_UNAVAILABLE
   */
  void requireCodecs() {
    for (int at = 0; at < batches.limit(); at += BatchHeader.sizeBytes(batches, at)) {
      CompressionType.ofId(BatchHeader.compressionId(batches, at)).requireCodec();
    }
  }

  /**
   * The records; {@code hasNext} throws StreamException if a batch cannot be read:
   * MESSAGE_TOO_LARGE if it is larger than {@code decompression.max.bytes}, else CORRUPT_MESSAGE.
   */
  @Override
  public Iterator<ConsumerRecord> iterator() {
    return records();
  }

  /**
   * This chunk; or, if a batch is damaged, the records before it, a gap in its place, and the rest.
   */
  List<ConsumerEvent> aroundDamage() {
    Records all = records();
    try {
      all.forEachRemaining(record -> {});
    } catch (StreamException e) {
      long to = all.skipBatch();
      if (BatchFault.of(e) == BatchFault.DAMAGED) {
        long from = Math.max(firstOffset, BatchHeader.baseOffset(batches, all.batchAt));
        return List.of(
            part(0, all.batchAt, firstOffset, from, 0),
            new ConsumerGap(topic, partition, from, to, "damaged"),
            part(all.nextBatchAt, batches.limit(), to, nextOffset, creditRecords));
      }
    }
    return List.of(this);
  }

  private RecordChunk part(int at, int end, long from, long to, long credit) {
    ByteBuffer bytes = batches.slice(at, end - at);
    return new RecordChunk(
        topic, topicId, partition, from, to, leaderEpoch, bytes, credit, decompressionMaxBytes);
  }

  Records records() {
    return new Records();
  }

  @Override
  public String toString() {
    return topic + "-" + partition + " from " + firstOffset + " to before " + nextOffset;
  }

  /** An iterator over the records that can skip a batch. */
  final class Records implements Iterator<ConsumerRecord> {
    private int batchAt;
    private int nextBatchAt;
    private long batchNextOffset;
    private long batchCrc;
    private @Nullable RecordReader reader;
    private @Nullable ConsumerRecord next;

    @Override
    public boolean hasNext() {
      while (next == null) {
        RecordReader current = reader;
        if (current == null && !openBatch()) {
          return false;
        }
        if (current != null && !current.advance()) {
          current.close();
          reader = null;
        } else if (current != null && current.offset() >= firstOffset) {
          next =
              new ConsumerRecord(
                  topic,
                  partition,
                  current.offset(),
                  current.timestampMs(),
                  current.key(),
                  current.value(),
                  MarkerHeaders.of(current));
        }
      }
      return true;
    }

    /** The offset after the batch of the present record. */
    long batchNextOffset() {
      return batchNextOffset;
    }

    /** The checksum of that batch. */
    long batchCrc() {
      return batchCrc;
    }

    private boolean openBatch() {
      while (nextBatchAt < batches.limit()) {
        int at = nextBatchAt;
        nextBatchAt += BatchHeader.sizeBytes(batches, at);
        if (!BatchHeader.isControl(batches, at)
            && BatchHeader.nextOffset(batches, at) > firstOffset) {
          batchAt = at;
          batchNextOffset = BatchHeader.nextOffset(batches, at);
          batchCrc = BatchHeader.crc(batches, at);
          reader = RecordReader.of(batches, at, decompressionMaxBytes);
          return true;
        }
      }
      return false;
    }

    /**
     * Skips the batch that cannot be read.
     *
     * @return the first offset after it
     */
    long skipBatch() {
      RecordReader current = reader;
      reader = null;
      if (current != null) {
        current.close();
      }
      return batchNextOffset;
    }

    @Override
    public ConsumerRecord next() {
      if (!hasNext()) {
        throw new NoSuchElementException();
      }
      ConsumerRecord record = next;
      next = null;
      if (record == null) {
        throw new StreamException(ErrorCode.CORRUPT_MESSAGE, "a chunk ended early");
      }
      return record;
    }
  }
}
