package io.millrace.tier;

import io.millrace.log.ReadOutcome;
import io.millrace.model.AbortedTransaction;
import io.millrace.model.StreamException;
import io.millrace.record.BatchHeader;
import io.millrace.record.RecordSlice;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.SequenceInputStream;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.stream.Stream;
import java.util.zip.CRC32C;

/**
 * The next object of a round: slices of the log, which it holds until it is cleared. They are read
 * once to verify them, and again for each attempt to upload, so an object needs neither heap nor
 * disk.
 *
 * <p>Threading: one thread at a time.
 */
public final class ObjectDraft {
  public static final int MAX_BYTES = 64 << 20;
  public static final int BLOCK_BYTES = 4 << 20;

  /** Each may hold a file open. */
  private static final int MAX_SLICES = 512;

  private final List<List<ReadOutcome.Batches>> blocks = new ArrayList<>();
  private long sizeBytes;
  private long lastBlockBytes;
  private int slices;

  /** Adds the next committed read, and takes over its slice. */
  public void add(ReadOutcome.Batches read) {
    if (blocks.isEmpty() || lastBlockBytes + read.slice().sizeBytes() > BLOCK_BYTES) {
      blocks.add(new ArrayList<>());
      lastBlockBytes = 0;
    }
    blocks.get(blocks.size() - 1).add(read);
    lastBlockBytes += read.slice().sizeBytes();
    sizeBytes += read.slice().sizeBytes();
    slices++;
  }

  public boolean isEmpty() {
    return blocks.isEmpty();
  }

  public boolean isFull() {
    return sizeBytes + BLOCK_BYTES > MAX_BYTES || slices >= MAX_SLICES;
  }

  /** Verifies and uploads it. Blocks. */
  Manifest.Part upload(ObjectStore store, String name, long nowMs) throws IOException {
    List<Manifest.Block> index = new ArrayList<>();
    long position = 0;
    for (List<ReadOutcome.Batches> reads : blocks) {
      Manifest.Block block = verify(name, position, reads);
      index.add(block);
      position += block.sizeBytes();
    }
    Manifest.Part part = Manifest.Part.ofObject(name, nowMs, index);
    store.put(
        name,
        new ObjectStore.Content() {
          @Override
          public long sizeBytes() {
            return part.sizeBytes();
          }

          @Override
          public InputStream open() {
            return concatenated(blocks.stream().map(ObjectDraft::bytesOf));
          }
        });
    return part;
  }

  /** Whether it has exactly the bytes of an uploaded block. Blocks. */
  public boolean isSameAs(Manifest.Block uploaded) throws IOException {
    Manifest.Block own = verify("", 0, blocks.stream().flatMap(List::stream).toList());
    return own.sizeBytes() == uploaded.sizeBytes() && own.crc() == uploaded.crc();
  }

  private static Manifest.Block verify(String name, long position, List<ReadOutcome.Batches> reads)
      throws IOException {
    byte[] aborted = aborted(reads);
    CRC32C crc = new CRC32C();
    crc.update(aborted);
    int sizeBytes = aborted.length;
    long firstMs = -1;
    long newestMs = -1;
    ByteBuffer batches =
        ByteBuffer.allocate(
            reads.stream().mapToInt(read -> read.slice().sizeBytes()).max().orElseThrow());
    for (ReadOutcome.Batches read : reads) {
      read.slice().readFully(batches.clear().limit(read.slice().sizeBytes()), 0);
      for (int at = 0; at < batches.limit(); at += BatchHeader.sizeBytes(batches, at)) {
        try {
          BatchHeader.requireValid(batches, at);
        } catch (StreamException e) {
          throw new IOException("the local log is corrupt: " + e.getMessage(), e);
        }
        if (!BatchHeader.isControl(batches, at)) {
          newestMs = Math.max(newestMs, BatchHeader.maxTimestampMs(batches, at));
          firstMs = firstMs < 0 ? newestMs : firstMs;
        }
      }
      crc.update(batches.array(), 0, batches.limit());
      sizeBytes += batches.limit();
    }
    return new Manifest.Block(
        name,
        position,
        sizeBytes,
        (int) crc.getValue(),
        aborted.length / Manifest.Block.ABORTED_BYTES,
        reads.get(0).slice().baseOffset(),
        reads.get(reads.size() - 1).slice().nextOffset(),
        firstMs,
        newestMs);
  }

  private static byte[] aborted(List<ReadOutcome.Batches> reads) {
    List<AbortedTransaction> all =
        reads.stream()
            .flatMap(read -> read.aborted().stream())
            .distinct()
            .sorted(Comparator.comparingLong(AbortedTransaction::firstOffset))
            .toList();
    ByteBuffer bytes = ByteBuffer.allocate(all.size() * Manifest.Block.ABORTED_BYTES);
    all.forEach(one -> bytes.putLong(one.producerId()).putLong(one.firstOffset()));
    return bytes.array();
  }

  private static InputStream bytesOf(List<ReadOutcome.Batches> reads) {
    return new SequenceInputStream(
        new ByteArrayInputStream(aborted(reads)),
        concatenated(reads.stream().map(read -> new SliceInput(read.slice()))));
  }

  private static InputStream concatenated(Stream<InputStream> parts) {
    return new SequenceInputStream(Collections.enumeration(parts.toList()));
  }

  private static final class SliceInput extends BulkInput {
    private final RecordSlice slice;
    private int position;

    SliceInput(RecordSlice slice) {
      this.slice = slice;
    }

    @Override
    public int read(byte[] target, int offset, int length) throws IOException {
      if (position == slice.sizeBytes()) {
        return -1;
      }
      int count = Math.min(length, slice.sizeBytes() - position);
      slice.readFully(ByteBuffer.wrap(target, offset, count), position);
      position += count;
      return count;
    }
  }

  /** Releases the slices; the next read begins another object. */
  public void clear() {
    blocks.forEach(reads -> reads.forEach(read -> read.slice().release()));
    blocks.clear();
    sizeBytes = 0;
    slices = 0;
  }
}
