package io.millrace.log.history;

import io.millrace.log.segment.BatchAddress;
import io.millrace.log.segment.SegmentBatches;
import io.millrace.model.PartitionId;
import io.millrace.record.BatchHeader;
import java.nio.ByteBuffer;
import java.util.Optional;
import java.util.zip.CRC32C;

/**
 * The batches of one segment that an index file lists. It is stored in the file's footer:
 *
 * <pre>
 *  byte  size  field
 *     0     4  magic MRKH
 *     4     4  version, 1
 *     8    20  topic id and partition
 *    28    52  the components of this record, in their order
 *    80     4  number of pages before the footer
 *    84     4  CRC-32C of the bytes before it
 * </pre>
 *
 * @param first the {@link BatchAddress} of the first batch
 * @param last that of the last batch, which identifies the log together with the checksum
 * @param end that of the batch after it
 * @param lastChecksum see {@link #checksumOf}
 * @param maxBatchOffsets the most offsets that a listed batch spans
 * @param compactedEndOffset the end of the last batch that lacks records; 0 if none does
 * @param kinds a bit for each kind of {@link Terms} in the file
 */
record Coverage(
    long segmentOffset,
    long first,
    long last,
    long end,
    int lastChecksum,
    int maxBatchOffsets,
    long compactedEndOffset,
    int kinds) {
  static final int FOOTER_BYTES = 88;

  private static final int MAGIC = 0x4d524b48;
  private static final int VERSION = 1;
  private static final int COMPONENTS_AT = 28;

  /** The CRC-32C of a batch's header, which has its offset, its leader epoch and its own CRC. */
  static int checksumOf(SegmentBatches batch) {
    CRC32C crc = new CRC32C();
    crc.update(batch.buffer().slice(batch.at(), BatchHeader.SIZE_BYTES));
    return (int) crc.getValue();
  }

  long fromOffset() {
    return segmentOffset + BatchAddress.relativeOffset(first);
  }

  long endOffset() {
    return segmentOffset + BatchAddress.relativeOffset(end);
  }

  int logBytes() {
    return BatchAddress.position(end) - BatchAddress.position(first);
  }

  boolean has(byte kind) {
    return (kinds & (1 << kind)) != 0;
  }

  /** These batches and those that follow them. */
  Coverage plus(Coverage next) {
    return new Coverage(
        segmentOffset,
        first,
        next.last,
        next.end,
        next.lastChecksum,
        Math.max(maxBatchOffsets, next.maxBatchOffsets),
        Math.max(compactedEndOffset, next.compactedEndOffset),
        kinds | next.kinds);
  }

  /** The checksum of a page, which fails for a page of another file or position. */
  int pageChecksum(byte[] page, int number) {
    CRC32C crc = new CRC32C();
    crc.update(page, Integer.BYTES, page.length - Integer.BYTES);
    return (int) crc.getValue() + number + lastChecksum + Long.hashCode(31 * first + last);
  }

  ByteBuffer footer(PartitionId id, int pages) {
    ByteBuffer footer = ByteBuffer.allocate(FOOTER_BYTES).putInt(MAGIC).putInt(VERSION);
    footer.putLong(id.topicId().mostSignificantBits()).putLong(id.topicId().leastSignificantBits());
    footer.putInt(id.partition()).putLong(segmentOffset).putLong(first).putLong(last).putLong(end);
    footer.putInt(lastChecksum).putInt(maxBatchOffsets).putLong(compactedEndOffset).putInt(kinds);
    CRC32C crc = new CRC32C();
    crc.update(footer.putInt(pages).array(), 0, footer.position());
    return footer.putInt((int) crc.getValue()).flip();
  }

  /** Parses a footer; empty if it is corrupt, or of another version, partition or file size. */
  static Optional<Coverage> parse(ByteBuffer footer, PartitionId id, int pages) {
    ByteBuffer in = footer.duplicate().position(COMPONENTS_AT);
    Coverage found =
        new Coverage(
            in.getLong(),
            in.getLong(),
            in.getLong(),
            in.getLong(),
            in.getInt(),
            in.getInt(),
            in.getLong(),
            in.getInt());
    return found.footer(id, pages).equals(footer) ? Optional.of(found) : Optional.empty();
  }
}
