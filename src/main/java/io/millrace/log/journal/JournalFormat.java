package io.millrace.log.journal;

import io.millrace.log.DiskFile;
import io.millrace.log.Flush.Tail;
import io.millrace.log.segment.CheckedFile;
import io.millrace.model.PartitionId;
import io.millrace.model.TopicId;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.LinkedHashSet;
import java.util.Set;
import java.util.zip.CRC32C;

/**
 * The format of the journal's two files, which hold its generations in turn. A file begins with a
 * {@link CheckedFile} header that has the generation's number and the file's size. Blocks follow.
 * Each begins on a page of its own, so a torn write spares the earlier ones. Big-endian:
 *
 * <pre>
 *  block: 4 CRC-32C of the rest, 4 size of the block, 8 generation, entries
 *  entry: 16 topic id, 4 partition, 8 base offset of the segment, 8 end offset,
 *         4 position in the segment, 4 n, n bytes of whole batches
 * </pre>
 *
 * <p>A block is synced before the next is written. So only the last can be torn, and a bad block
 * before a good one is damage.
 */
final class JournalFormat {
  static final int PAGE_BYTES = 4096;
  static final int MAX_BLOCK_BYTES = 1 << 20;
  static final int FILE_HEADER_BYTES = 28;
  static final int BLOCK_HEADER_BYTES = 16;
  static final int ENTRY_HEADER_BYTES = 44;
  static final int PARTITION_BYTES = 20;

  private static final int MAGIC = 0x4d52574a;
  private static final int VERSION = 1;
  private static final byte[] PADDING = new byte[PAGE_BYTES];

  /** Batches with their place in a segment; the buffer is valid only during the visit. */
  record Entry(
      PartitionId partition, long segment, long endOffset, int position, ByteBuffer batches) {}

  interface Visitor {
    void visit(Entry entry) throws IOException;
  }

  /** A file that is whole, but does not fit the state. Nothing tells which of them is right. */
  static final class OtherGenerationException extends IOException {
    private static final long serialVersionUID = 1;

    OtherGenerationException() {
      super("it or " + JournalState.FILE + " is stale");
    }
  }

  private JournalFormat() {}

  static Path file(Path directory, long generation) {
    return directory.resolve("write-journal." + (generation & 1));
  }

  static ByteBuffer fileHeader(long generation, int sizeBytes) {
    return CheckedFile.frame(
        MAGIC, VERSION, ByteBuffer.allocate(12).putLong(generation).putInt(sizeBytes).flip());
  }

  static void putPartition(ByteBuffer target, PartitionId id) {
    target.putLong(id.topicId().mostSignificantBits()).putLong(id.topicId().leastSignificantBits());
    target.putInt(id.partition());
  }

  static Set<PartitionId> getPartitions(ByteBuffer source) throws IOException {
    Set<PartitionId> partitions = new LinkedHashSet<>();
    while (source.hasRemaining()) {
      partitions.add(getPartition(source));
    }
    return partitions;
  }

  private static PartitionId getPartition(ByteBuffer source) throws IOException {
    TopicId topic = new TopicId(source.getLong(), source.getLong());
    int number = source.getInt();
    if (number < 0) {
      throw new IOException("it names partition " + number);
    }
    return new PartitionId(topic, number);
  }

  /** Appends an entry with bytes that it reads from the segment, or nothing if it throws. */
  static void putEntry(ByteBuffer block, PartitionId id, Tail tail) throws IOException {
    ByteBuffer batches = block.slice(block.position() + ENTRY_HEADER_BYTES, tail.sizeBytes());
    if (!tail.copy().test(batches)
        && tail.writer().read(batches, tail.position()) != tail.sizeBytes()) {
      throw new IOException(tail.file() + " is shorter than what was written to it");
    }
    putPartition(block, id);
    block.putLong(tail.segment()).putLong(tail.endOffset());
    block.putInt(tail.position()).putInt(tail.sizeBytes());
    block.position(block.position() + tail.sizeBytes());
  }

  /** Completes a block whose entries end at its position, and flips it. */
  static ByteBuffer finish(ByteBuffer block, long generation) {
    int size = block.position();
    block.putInt(4, size).putLong(8, generation).putInt(0, crc(block, size));
    return block.put(PADDING, 0, padded(size) - size).flip();
  }

  private static int padded(int sizeBytes) {
    return (sizeBytes + PAGE_BYTES - 1) & -PAGE_BYTES;
  }

  private static int crc(ByteBuffer block, int sizeBytes) {
    CRC32C crc = new CRC32C();
    crc.update(block.slice(4, sizeBytes - 4));
    return (int) crc.getValue();
  }

  /**
   * Visits the entries of all good blocks.
   *
   * @throws IOException at once if the file is not this generation's, and at the end for damage
   */
  static void read(DiskFile file, long generation, Visitor visitor) throws IOException {
    long size = file.size();
    int expectedSize = readHeader(file, generation);
    // A file that is cut to its header is a generation that was released on a full disk.
    boolean isWhole = size == expectedSize || size == FILE_HEADER_BYTES;
    String damage = readBlocks(file, generation, size, visitor);
    if (!isWhole) {
      throw new IOException("it has " + size + " bytes, expected " + expectedSize);
    } else if (!damage.isEmpty()) {
      throw new IOException(damage);
    }
  }

  /** Visits the entries of the good blocks before a position; returns the first damage, if any. */
  static String readBlocks(DiskFile file, long generation, long end, Visitor visitor)
      throws IOException {
    String damage = "";
    ByteBuffer block = ByteBuffer.allocate((int) Math.min(MAX_BLOCK_BYTES, end));
    long expected = PAGE_BYTES;
    for (long at = PAGE_BYTES; at < end; at = Math.max(expected, at + PAGE_BYTES)) {
      if (readBlock(file, at, generation, block)) {
        if (at != expected && damage.isEmpty()) {
          damage = "the block at byte " + expected + " is corrupt";
        }
        expected = at + padded(block.limit());
        while (block.hasRemaining()) {
          visitor.visit(getEntry(block));
        }
      }
    }
    return damage;
  }

  private static int readHeader(DiskFile file, long generation) throws IOException {
    ByteBuffer found = ByteBuffer.allocate(FILE_HEADER_BYTES);
    file.read(found, 0);
    ByteBuffer payload = CheckedFile.unframe(MAGIC, VERSION, found.flip());
    if (found.limit() < FILE_HEADER_BYTES || payload.getLong() != generation) {
      throw new OtherGenerationException();
    }
    return payload.getInt();
  }

  private static boolean readBlock(DiskFile file, long at, long generation, ByteBuffer block)
      throws IOException {
    if (file.read(block.clear().limit(BLOCK_HEADER_BYTES), at) < BLOCK_HEADER_BYTES) {
      return false;
    }
    int size = block.getInt(4);
    if (block.getLong(8) != generation || size < BLOCK_HEADER_BYTES || size > block.capacity()) {
      return false;
    }
    boolean isWhole = file.read(block.clear().limit(size), at) == size;
    block.position(BLOCK_HEADER_BYTES);
    return isWhole && block.getInt(0) == crc(block, size);
  }

  private static Entry getEntry(ByteBuffer block) throws IOException {
    if (block.remaining() < ENTRY_HEADER_BYTES) {
      throw new IOException("a block ends within an entry");
    }
    PartitionId partition = getPartition(block);
    long segment = block.getLong();
    long endOffset = block.getLong();
    int position = block.getInt();
    int size = block.getInt();
    if (segment < 0 || endOffset < 0 || position < 0 || size < 0 || size > block.remaining()) {
      throw new IOException("an entry has a number that is out of range");
    }
    ByteBuffer batches = block.slice(block.position(), size);
    block.position(block.position() + size);
    return new Entry(partition, segment, endOffset, position, batches);
  }
}
