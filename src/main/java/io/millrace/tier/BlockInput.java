package io.millrace.tier;

import io.millrace.model.AbortedTransaction;
import io.millrace.record.BatchHeader;
import java.io.BufferedInputStream;
import java.io.DataInputStream;
import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.zip.CRC32C;
import java.util.zip.CheckedInputStream;
import org.jspecify.annotations.Nullable;

/**
 * The download of one block, batch by batch. Nothing of it may be served before {@link #next} has
 * returned null, since only then is the block's checksum known.
 *
 * <p>Threading: one worker.
 */
final class BlockInput implements AutoCloseable {
  private static final int BUFFER_BYTES = 64 << 10;

  private final Manifest.Block block;
  private final CRC32C crc = new CRC32C();
  private final DataInputStream in;
  private final List<AbortedTransaction> aborted = new ArrayList<>();
  private ByteBuffer batch = ByteBuffer.allocate(BUFFER_BYTES);
  private int leftBytes;
  private long nextOffset;

  BlockInput(ObjectStore store, Manifest.Block block) throws IOException {
    InputStream range = store.range(block.object(), block.position(), block.sizeBytes());
    this.block = block;
    this.in =
        new DataInputStream(
            new BufferedInputStream(new CheckedInputStream(range, crc), BUFFER_BYTES));
    this.leftBytes = block.batchBytes();
    this.nextOffset = block.baseOffset();
  }

  /** The aborted transactions that overlap the block, once its first batch is read. */
  List<AbortedTransaction> aborted() {
    return aborted;
  }

  /** The next batch, valid until the next call; null after the last. */
  @Nullable ByteBuffer next() throws IOException {
    try {
      while (aborted.size() < block.abortedCount()) {
        aborted.add(new AbortedTransaction(in.readLong(), in.readLong()));
      }
      return leftBytes == 0 ? end() : readBatch();
    } catch (EOFException e) {
      throw damaged("it is truncated");
    }
  }

  private @Nullable ByteBuffer end() throws IOException {
    if ((int) crc.getValue() != block.crc()) {
      throw damaged("its checksum is wrong");
    } else if (nextOffset != block.nextOffset()) {
      throw damaged("it ends at offset " + nextOffset);
    }
    return null;
  }

  private ByteBuffer readBatch() throws IOException {
    int prefix = BatchHeader.LENGTH_PREFIX_BYTES;
    if (leftBytes < prefix) {
      throw damaged("it ends within a batch");
    }
    in.readFully(batch.clear().array(), 0, prefix);
    int size = BatchHeader.sizeBytes(batch, 0);
    if (size < BatchHeader.SIZE_BYTES || size > leftBytes) {
      throw damaged("a batch claims to have " + size + " bytes");
    } else if (size > batch.capacity()) {
      batch = ByteBuffer.allocate(size).put(0, batch, 0, prefix);
    }
    in.readFully(batch.array(), prefix, size - prefix);
    leftBytes -= size;
    long baseOffset = BatchHeader.baseOffset(batch, 0);
    if (baseOffset < nextOffset || BatchHeader.nextOffset(batch, 0) <= baseOffset) {
      throw damaged("a batch at offset " + baseOffset + " is out of order");
    }
    nextOffset = BatchHeader.nextOffset(batch, 0);
    return batch.limit(size);
  }

  DamagedObjectException damaged(String what) {
    return new DamagedObjectException(
        block.object(),
        "in offsets " + block.baseOffset() + " to " + (block.nextOffset() - 1) + ", " + what);
  }

  @Override
  public void close() throws IOException {
    in.close();
  }
}
