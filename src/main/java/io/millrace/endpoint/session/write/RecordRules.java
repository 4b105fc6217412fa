package io.millrace.endpoint.session.write;

import io.millrace.endpoint.access.ClientAccess;
import io.millrace.endpoint.session.SessionLoop;
import io.millrace.model.ErrorCode;
import io.millrace.model.StreamException;
import io.millrace.model.config.SettingValues;
import io.millrace.model.config.TopicSettings;
import io.millrace.model.config.TopicSettings.CleanupPolicy;
import io.millrace.model.image.TopicImage;
import io.millrace.protocol.stream.message.PlainRecord;
import io.millrace.record.BatchHeader;
import io.millrace.record.RecordBatchBuilder;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.function.ObjIntConsumer;
import org.jspecify.annotations.Nullable;

/**
 * The rules for single records, checked for a whole request in advance. Partitions check them batch
 * by batch, and by then other records of the request may be stored.
 */
public final class RecordRules {
  /** An upper bound for the headers that the broker adds, without a ticket's subject. */
  private static final int OWN_HEADER_BYTES = 128;

  private RecordRules() {}

  /** The size of the header with a ticket's subject, if the client's records get one. */
  public static int stampBytes(ClientAccess access, TopicImage topic) {
    return topic.settings().get(TopicSettings.TICKET_SUBJECT_HEADER).isEmpty()
            || !access.identity().holder().isNamed()
        ? 0
        : SubjectStamp.sizeBytes(topic, access.identity().holder());
  }

  private static int overheadBytes(ClientAccess access, TopicImage topic) {
    return BatchHeader.SIZE_BYTES
        + OWN_HEADER_BYTES
        + SubjectStamp.sizeBytes(topic, access.identity().holder());
  }

  /** The size of the largest value that the topic takes with this key, and without headers. */
  public static int maxValueBytes(
      SessionLoop loop, ClientAccess access, TopicImage topic, @Nullable ByteBuffer key) {
    return loop.settings().ofTopic(topic).get(TopicSettings.MAX_MESSAGE_BYTES)
        - overheadBytes(access, topic)
        - Math.toIntExact(RecordBatchBuilder.recordSizeUpperBoundBytes(key, null, List.of()));
  }

  /**
   * Checks that the topic takes each record.
   *
   * @param onInvalid gets the refusal and the index of each other record
   */
  public static void check(
      SessionLoop loop,
      ClientAccess access,
      TopicImage topic,
      List<PlainRecord> records,
      ObjIntConsumer<StreamException> onInvalid) {
    SettingValues settings = loop.settings().ofTopic(topic);
    boolean needsKeys = settings.get(TopicSettings.CLEANUP_POLICY).contains(CleanupPolicy.COMPACT);
    int maxBytes = settings.get(TopicSettings.MAX_MESSAGE_BYTES);
    int overheadBytes = overheadBytes(access, topic);
    for (int index = 0; index < records.size(); index++) {
      PlainRecord record = records.get(index);
      long sizeBytes =
          overheadBytes
              + RecordBatchBuilder.recordSizeUpperBoundBytes(
                  record.getKey(), record.getValue(), PlainBatch.headers(record));
      if (sizeBytes > maxBytes) {
        onInvalid.accept(
            StreamException.ofPublic(
                ErrorCode.MESSAGE_TOO_LARGE,
                "record %s needs up to %s bytes, and the topic's max.message.bytes is %s"
                    .formatted(index, sizeBytes, maxBytes)),
            index);
      } else if (needsKeys && record.getKey() == null) {
        onInvalid.accept(
            StreamException.ofPublic(
                ErrorCode.INVALID_RECORD,
                "record %s has no key, which a compacted topic needs".formatted(index)),
            index);
      }
    }
  }
}
