package io.millrace.bus.presence;

import io.millrace.model.TopicId;
import io.millrace.record.RecordHeader;
import io.millrace.record.RecordReader;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.List;

/**
 * The stamp that says who has to delete a row, stored as {@code NODE/EPOCH/TOPIC_ID/SERIAL}.
 *
 * @param process the node and its epoch, which changes with each start
 * @param topic tells the row from its copy in a restored topic, which no connection holds
 * @param serial differs for each row that the process tracks
 */
public record RowOwner(String process, TopicId topic, long serial) {
  private static final String HEADER = "presence.owner";

  public RecordHeader toHeader() {
    return RecordHeader.ofText(HEADER, text());
  }

  /** Whether the only record of a batch has this stamp. */
  boolean owns(ByteBuffer batch) {
    return stampOf(batch).equals(text());
  }

  private String text() {
    return process + "/" + topic + "/" + serial;
  }

  /** The process of the only record of a batch; empty if it was not written to this topic. */
  static String processOf(ByteBuffer batch, TopicId topic) {
    String stamp = stampOf(batch);
    return stamp.substring(0, Math.max(0, stamp.lastIndexOf("/" + topic + "/")));
  }

  private static String stampOf(ByteBuffer batch) {
    try (RecordReader record = RecordReader.of(batch, batch.position(), Long.MAX_VALUE)) {
      for (RecordHeader header : record.advance() ? record.headers() : List.<RecordHeader>of()) {
        ByteBuffer value = header.value();
        if (header.key().equals(HEADER) && value != null) {
          return StandardCharsets.UTF_8.decode(value.duplicate()).toString();
        }
      }
      return "";
    }
  }
}
