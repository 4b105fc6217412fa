package io.millrace.endpoint.session;

import io.millrace.protocol.stream.message.PlainHeader;
import io.millrace.protocol.stream.message.PlainRecord;
import io.millrace.protocol.stream.message.ProduceBatches;
import io.millrace.protocol.stream.message.ProduceIf;
import io.millrace.protocol.stream.message.ProduceOnce;
import io.millrace.protocol.stream.message.ProduceRecords;
import io.millrace.protocol.stream.message.ProduceTransaction;
import io.millrace.protocol.stream.message.ProduceWithId;
import io.millrace.protocol.stream.message.WriteOutput;
import java.nio.ByteBuffer;
import java.util.List;
import org.apache.avro.specific.SpecificRecord;
import org.jspecify.annotations.Nullable;

/**
 * The size of a request's plain records in a log. It can be far above the request's own size: the
 * broker repeats a key for each event, stamps a ticket's subject, and fills in a schema's defaults.
 */
final class WrittenBytes {
  /** The lengths, attributes, timestamp and offset of a record, at their shortest. */
  private static final int RECORD_OVERHEAD_BYTES = 7;

  /** The same with the headers of an output's record. */
  private static final int OUTPUT_RECORD_BYTES = 70;

  private WrittenBytes() {}

  /** The size before compression; 0 for a message without plain records. */
  static long of(SpecificRecord message) {
    return switch (message) {
      case ProduceRecords write -> of(write.getRecords());
      case ProduceIf write -> of(write.getRecords());
      case ProduceOnce write -> of(write.getRecords());
      case ProduceBatches write ->
          write.getBatches().stream().mapToLong(batch -> of(batch.getRecords())).sum();
      case ProduceWithId write -> of(write.getRecords());
      case ProduceTransaction write ->
          write.getTopics().stream().mapToLong(topic -> of(topic.getRecords())).sum();
      case WriteOutput write ->
          write.getPieces().stream()
              .mapToLong(
                  piece -> OUTPUT_RECORD_BYTES + write.getKey().length() + size(piece.getValue()))
              .sum();
      default -> 0;
    };
  }

  private static long of(List<PlainRecord> records) {
    long bytes = 0;
    for (PlainRecord record : records) {
      bytes += RECORD_OVERHEAD_BYTES + size(record.getKey()) + size(record.getValue());
      for (PlainHeader header : record.getHeaders()) {
        bytes += header.getName().length() + size(header.getValue());
      }
    }
    return bytes;
  }

  private static long size(@Nullable ByteBuffer bytes) {
    return bytes == null ? 0 : bytes.remaining();
  }
}
