package io.millrace.log.keys;

import io.millrace.log.ReadOutcome;
import io.millrace.model.StreamException;
import io.millrace.model.TopicPartition;
import io.millrace.model.status.KeyIndexStatus.UnreadBatch;
import io.millrace.record.AbortedBatchFilter;
import io.millrace.record.BatchHeader;
import io.millrace.record.Erasure;
import io.millrace.record.ErasureFilter;
import io.millrace.record.RecordReader;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.Optional;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The keys of consecutive records of a log, in their order: the digest and offset of each, and its
 * bytes if it was read from the log. Its size is limited, so it may end within a batch. Records
 * without a key are left out. It names the last batch that cannot be read although its CRC is
 * right.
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
  private final KeyList keys = new KeyList();
  private final long fromOffset;

  /** The memory for the bytes of keys; 0 if they are not kept. */
  private final long maxKeyBytes;

  private boolean dependsOnMarkers;
  private long logBytes;
  private long[] words = new long[4 * WORDS];
  private int size;
  private long contentBytes;
  private long endOffset;
  private Optional<UnreadBatch> unreadBatch = Optional.empty();

  private KeyBlock(NodeKeyIndexes node, long fromOffset, long maxKeyBytes) {
    this.node = node;
    this.maxKeyBytes = maxKeyBytes;
    this.digest = node.newDigest();
    this.fromOffset = fromOffset;
    this.endOffset = fromOffset;
  }

  /**
   * Reads the keys of committed records; blocks, and releases the outcome's slice. The block is
   * empty if the log had nothing to read.
   *
   * @param outcome of {@link io.millrace.log.PartitionLog#readCommitted} from that offset
   * @param erased the records that are about to leave the log, and are left out
   * @throws IOException if the log is damaged or cannot be read
   */
  public static KeyBlock read(
      NodeKeyIndexes node,
      TopicPartition name,
      ReadOutcome outcome,
      long fromOffset,
      ErasureFilter erased)
      throws IOException {
    KeyBlock block = new KeyBlock(node, fromOffset, node.memory().blockBytes());
    StoredBatches stored = StoredBatches.load(outcome);
    ByteBuffer batches = stored.bytes();
    AbortedBatchFilter aborted = new AbortedBatchFilter(stored.aborted());
    for (int at = 0;
        at < batches.limit() && !block.isFull();
        at += BatchHeader.sizeBytes(batches, at)) {
      long nextOffset = BatchHeader.nextOffset(batches, at);
      block.dependsOnMarkers |= BatchHeader.isTransactional(batches, at);
      boolean isBegun = at == 0 && fromOffset > BatchHeader.baseOffset(batches, at);
      block.logBytes += isBegun ? 1 : BatchHeader.sizeBytes(batches, at);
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
        block.add(name, batches, at, BatchHeader.baseOffset(batches, at), erased);
      }
    }
    return block;
  }

  /** The keys of a client's batch that was appended at this offset. */
  public static KeyBlock of(
      NodeKeyIndexes node, TopicPartition name, ByteBuffer batch, long baseOffset) {
    KeyBlock block = new KeyBlock(node, baseOffset, 0);
    block.add(name, batch, batch.position(), baseOffset, ErasureFilter.NONE);
    return block;
  }

  private boolean isFull() {
    return !takesKeys() || contentBytes >= MAX_CONTENT_BYTES;
  }

  private boolean takesKeys() {
    return size < MAX_KEYS
        && (maxKeyBytes == 0
            || keys.keyBytes() + (long) size * RecentKeys.ENTRY_BYTES < maxKeyBytes);
  }

  private void add(
      TopicPartition name, ByteBuffer batch, int at, long baseOffset, ErasureFilter erased) {
    long shift = baseOffset - BatchHeader.baseOffset(batch, at);
    try (RecordReader record = RecordReader.of(batch, at, node.decompressionBytes())) {
      while (record.advance()) {
        contentBytes += Math.max(0, record.keySizeBytes()) + Math.max(0, record.valueSizeBytes());
        long offset = record.offset() + shift;
        ByteBuffer key = offset < endOffset ? null : Erasure.rowKeyOf(record);
        if (key != null && !takesKeys()) {
          endOffset = offset;
          return;
        } else if (key != null && erased.hides(key, offset)) {
          dependsOnMarkers = true;
        } else if (key != null) {
          if (record.valueSizeBytes() >= 0) {
            hashes.add(key, name.partition());
          }
          add(key, KeyVersion.of(offset, record.valueSizeBytes() < 0));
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

  private void add(ByteBuffer key, long version) {
    int at = size++ * WORDS;
    if (at == words.length) {
      words = Arrays.copyOf(words, 2 * at);
    }
    if (maxKeyBytes > 0) {
      keys.add(IndexKey.storedForm(key), version);
    }
    digest.of(key);
    words[at] = digest.first();
    words[at + 1] = digest.second();
    words[at + 2] = version;
  }

  /** The keys as files store them, each with its {@link KeyVersion}. */
  KeyList keys() {
    return keys;
  }

  /** Whether its keys may depend on later markers of transactions or erasures. */
  boolean dependsOnMarkers() {
    return dependsOnMarkers;
  }

  /** About the size of its batches; more than 0 unless it is empty. */
  long logBytes() {
    return logBytes;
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
    return KeyVersion.offset(words[index * WORDS + 2]);
  }

  public boolean isTombstone(int index) {
    return KeyVersion.isTombstone(words[index * WORDS + 2]);
  }
}
