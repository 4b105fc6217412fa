package io.millrace.log.keys;

import io.millrace.log.ReadOutcome;
import io.millrace.model.KeyIndexStatus.UnreadBatch;
import io.millrace.model.StreamException;
import io.millrace.model.TopicPartition;
import io.millrace.record.AbortedBatchFilter;
import io.millrace.record.BatchHeader;
import io.millrace.record.RecordReader;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.Optional;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The keys of consecutive records of a log, in their order: the digest and offset of each. Its size
 * is limited, so it may end within a batch. Records without a key are left out. It names the last
 * batch that cannot be read although its CRC is right.
 *
 * <p>Threading: filled by one thread, then only read.
 */
public final class KeyBlock {
  private static final Logger LOG = LoggerFactory.getLogger(KeyBlock.class);
  private static final int MAX_KEYS = 32_768;
  private static final int WORDS = 3;

  /** No further batch is decompressed after so many bytes. */
  private static final long MAX_CONTENT_BYTES = 8 << 20;

  private final NodeKeyIndexes node;
  private final KeyDigest digest;
  private final KeyHashes hashes = new KeyHashes();
  private final long fromOffset;
  private long[] words = new long[4 * WORDS];
  private int size;
  private long contentBytes;
  private long endOffset;
  private Optional<UnreadBatch> unreadBatch = Optional.empty();

  private KeyBlock(NodeKeyIndexes node, long fromOffset) {
    this.node = node;
    this.digest = node.newDigest();
    this.fromOffset = fromOffset;
    this.endOffset = fromOffset;
  }

  /**
   * Reads the keys of committed records; blocks, and releases the outcome's slice. The block is
   * empty if the log had nothing to read.
   *
   * @param outcome of {@link io.millrace.log.PartitionLog#readCommitted} from that offset
   * @throws IOException if the log is damaged or cannot be read
   */
  public static KeyBlock read(
      NodeKeyIndexes node, TopicPartition name, ReadOutcome outcome, long fromOffset)
      throws IOException {
    KeyBlock block = new KeyBlock(node, fromOffset);
    StoredBatches stored = StoredBatches.load(outcome);
    ByteBuffer batches = stored.bytes();
    AbortedBatchFilter aborted = new AbortedBatchFilter(stored.aborted());
    for (int at = 0;
        at < batches.limit() && !block.isFull();
        at += BatchHeader.sizeBytes(batches, at)) {
      long nextOffset = BatchHeader.nextOffset(batches, at);
      boolean isControl = BatchHeader.isControl(batches, at);
      boolean isAborted =
          aborted.isAborted(
              BatchHeader.producerId(batches, at),
              nextOffset,
              BatchHeader.isTransactional(batches, at),
              isControl);
      if (isAborted || isControl || BatchHeader.recordCount(batches, at) == 0) {
        block.endOffset = Math.max(block.endOffset, nextOffset);
      } else {
        block.add(name, batches, at, BatchHeader.baseOffset(batches, at));
      }
    }
    return block;
  }

  /** The keys of a client's batch that was appended at this offset. */
  public static KeyBlock of(
      NodeKeyIndexes node, TopicPartition name, ByteBuffer batch, long baseOffset) {
    KeyBlock block = new KeyBlock(node, baseOffset);
    block.add(name, batch, batch.position(), baseOffset);
    return block;
  }

  private boolean isFull() {
    return size == MAX_KEYS || contentBytes >= MAX_CONTENT_BYTES;
  }

  private void add(TopicPartition name, ByteBuffer batch, int at, long baseOffset) {
    long shift = baseOffset - BatchHeader.baseOffset(batch, at);
    try (RecordReader record = RecordReader.of(batch, at, node.decompressionBytes())) {
      while (record.advance()) {
        contentBytes += Math.max(0, record.keySizeBytes()) + Math.max(0, record.valueSizeBytes());
        long offset = record.offset() + shift;
        ByteBuffer key = offset < endOffset ? null : record.key();
        if (key != null && size == MAX_KEYS) {
          endOffset = offset;
          return;
        } else if (key != null) {
          if (record.valueSizeBytes() >= 0) {
            hashes.add(key, name.partition());
          }
          add(key, record.valueSizeBytes() < 0 ? ~offset : offset);
        }
      }
    } catch (StreamException e) {
      long nextOffset = BatchHeader.nextOffset(batch, at) + shift;
      unreadBatch =
          Optional.of(new UnreadBatch(baseOffset, nextOffset, String.valueOf(e.getMessage())));
      LOG.warn(
          "the key index cannot read a batch: topic={} partition={} offset={} cause={}",
          name.topic(),
          name.partition(),
          baseOffset,
          e.getMessage());
    }
    endOffset = Math.max(endOffset, BatchHeader.nextOffset(batch, at) + shift);
  }

  /** A tombstone's offset is stored inverted. */
  private void add(ByteBuffer key, long storedOffset) {
    int at = size++ * WORDS;
    if (at == words.length) {
      words = Arrays.copyOf(words, 2 * at);
    }
    digest.of(key);
    words[at] = digest.first();
    words[at + 1] = digest.second();
    words[at + 2] = storedOffset;
  }

  /** The hashes of the keys that have a value. */
  public KeyHashes hashes() {
    return hashes;
  }

  public int size() {
    return size;
  }

  /** Whether it covers no offset. */
  public boolean isEmpty() {
    return endOffset == fromOffset;
  }

  /** The last batch whose keys it lacks. */
  public Optional<UnreadBatch> unreadBatch() {
    return unreadBatch;
  }

  /** The offset below which it has the keys of all batches that can be read. */
  public long endOffset() {
    return endOffset;
  }

  /** The first half of a key's digest. */
  public long first(int index) {
    return words[index * WORDS];
  }

  public long second(int index) {
    return words[index * WORDS + 1];
  }

  public long offset(int index) {
    return isTombstone(index) ? ~words[index * WORDS + 2] : words[index * WORDS + 2];
  }

  public boolean isTombstone(int index) {
    return words[index * WORDS + 2] < 0;
  }
}
