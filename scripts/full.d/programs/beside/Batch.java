package beside;

import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.zip.CRC32C;
import org.apache.kafka.common.compress.Compression;
import org.apache.kafka.common.header.Header;
import org.apache.kafka.common.header.internals.RecordHeader;
import org.apache.kafka.common.record.TimestampType;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.MemoryRecordsBuilder;
import org.apache.kafka.common.record.internal.RecordBatch;
import org.apache.kafka.common.utils.Utils;

/**
 * A record batch to produce, built for each broker with its id of the producer.
 *
 * @param times of the records, in milliseconds after {@link #YESTERDAY}
 */
record Batch(Object producerId, long epoch, int sequence, boolean transactional, String compression, List<Integer> times, Flaw flaw) {

  /** Records are a day old, so that their times differ from those that a broker sets. */
  static final long YESTERDAY = System.currentTimeMillis() - 86_400_000;

  enum Flaw {
    NONE, NO_KEY, FUTURE, NO_TIME, CHECKSUM, CUT, EMPTY, TWICE, OLD_FORMAT, UNKNOWN_FORMAT, CONTROL, APPEND_TIME, UNKNOWN_COMPRESSION,
    BASE_OFFSET, LEADER_EPOCH, NO_RECORDS, COUNT, LAST_OFFSET, MAX_TIME, RECORD_BYTES
  }

  private static final int LEADER_EPOCH_AT = 12;
  private static final int MAGIC_AT = 16;
  private static final int CRC_AT = 17;
  private static final int ATTRIBUTES_AT = 21;
  private static final int LAST_OFFSET_AT = 23;
  private static final int MAX_TIME_AT = 35;
  private static final int SEQUENCE_AT = 53;
  private static final int COUNT_AT = 57;
  private static final int RECORDS_AT = 61;

  MemoryRecords encode(Ids ids) {
    ByteBuffer bytes = flaw == Flaw.OLD_FORMAT ? oldFormat() : build(((Number) ids.resolve(producerId)).longValue());
    short attributes = bytes.getShort(ATTRIBUTES_AT);
    switch (flaw) {
      case CHECKSUM -> bytes.putInt(CRC_AT, bytes.getInt(CRC_AT) + 1);
      case CUT -> bytes.limit(bytes.limit() - 1);
      case EMPTY -> bytes.limit(0);
      case TWICE -> bytes = ByteBuffer.allocate(2 * bytes.limit()).put(bytes.duplicate()).put(bytes).flip();
      case UNKNOWN_FORMAT -> bytes.put(MAGIC_AT, (byte) 3);
      case BASE_OFFSET -> bytes.putLong(0, 5);
      case LEADER_EPOCH -> bytes.putInt(LEADER_EPOCH_AT, 5);
      case CONTROL -> sign(bytes.putShort(ATTRIBUTES_AT, (short) (attributes | 0x20)));
      case APPEND_TIME -> sign(bytes.putShort(ATTRIBUTES_AT, (short) (attributes | 0x08)));
      case UNKNOWN_COMPRESSION -> sign(bytes.putShort(ATTRIBUTES_AT, (short) (attributes | 0x07)));
      case NO_RECORDS -> sign(bytes.putInt(COUNT_AT, 0));
      case COUNT -> sign(bytes.putInt(COUNT_AT, times.size() + 1));
      case LAST_OFFSET -> sign(bytes.putInt(LAST_OFFSET_AT, times.size()));
      case MAX_TIME -> sign(bytes.putLong(MAX_TIME_AT, YESTERDAY - 1));
      case RECORD_BYTES -> sign(bytes.put(RECORDS_AT, (byte) 2));
      default -> {}
    }
    return MemoryRecords.readableRecords(bytes);
  }

  private ByteBuffer build(long producer) {
    MemoryRecordsBuilder builder = MemoryRecords.builder(ByteBuffer.allocate(1024), RecordBatch.MAGIC_VALUE_V2,
        Compression.of(compression).build(), TimestampType.CREATE_TIME, 0, RecordBatch.NO_TIMESTAMP, producer, (short) epoch,
        Math.max(sequence, 0), transactional, RecordBatch.NO_PARTITION_LEADER_EPOCH);
    for (int time : times) {
      long timestamp = flaw == Flaw.NO_TIME ? -1 : YESTERDAY + time + (flaw == Flaw.FUTURE ? 2 * 86_400_000 : 0);
      byte[] key = flaw == Flaw.NO_KEY ? null : new byte[] {(byte) ('a' + time % 3)};
      byte[] value = time % 7 == 0 ? null : ("v" + time).getBytes(StandardCharsets.UTF_8);
      builder.append(timestamp, key, value, time % 5 == 0 ? new Header[] {new RecordHeader("h", key)} : new Header[0]);
    }
    ByteBuffer bytes = builder.build().buffer();
    sign(bytes.putInt(SEQUENCE_AT, sequence));
    return bytes;
  }

  private ByteBuffer oldFormat() {
    MemoryRecordsBuilder builder =
        MemoryRecords.builder(ByteBuffer.allocate(1024), RecordBatch.MAGIC_VALUE_V1, Compression.NONE, TimestampType.CREATE_TIME, 0);
    builder.append(YESTERDAY, new byte[1], new byte[100]);
    return builder.build().buffer();
  }

  private static void sign(ByteBuffer batch) {
    CRC32C crc = new CRC32C();
    crc.update(batch.duplicate().position(ATTRIBUTES_AT));
    batch.putInt(CRC_AT, (int) crc.getValue());
  }

  /** The whole batches of a fetch, as a consumer sees them. */
  static List<Fields> decode(MemoryRecords records) {
    List<Fields> batches = new ArrayList<>();
    for (RecordBatch batch : records.batches()) {
      List<Fields> entries = new ArrayList<>();
      batch.forEach(record -> entries.add(Fields.of("offset", record.offset(), "timestamp", record.timestamp(), "key", text(record.key()),
          "value", text(record.value()), "headers", record.headers().length)));
      batches.add(Fields.of("base_offset", batch.baseOffset(), "last_offset", batch.lastOffset(), "intact", batch.isValid(),
          "leader_epoch", batch.partitionLeaderEpoch(), "producer_id", batch.producerId(), "producer_epoch", batch.producerEpoch(),
          "sequence", batch.baseSequence(), "transactional", batch.isTransactional(), "control", batch.isControlBatch(),
          "compression", batch.compressionType().name, "timestamp_type", batch.timestampType().name, "max_timestamp", batch.maxTimestamp(),
          "entries", entries));
    }
    return batches;
  }

  private static String text(ByteBuffer bytes) {
    return bytes == null ? null : HexFormat.of().formatHex(Utils.toArray(bytes));
  }
}
