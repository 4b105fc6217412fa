package io.millrace.group.codec;

import io.millrace.coordinator.codec.UnreadableRecordException;
import io.millrace.group.GroupRecord;
import io.millrace.group.GroupRecord.ClassicGroupStored;
import io.millrace.group.GroupRecord.ClassicGroupValue;
import io.millrace.group.GroupRecord.ClassicMemberValue;
import io.millrace.group.GroupRecord.OffsetCommitted;
import io.millrace.group.OffsetCommitValue;
import io.millrace.model.RecordConverter;
import io.millrace.model.TopicName;
import io.millrace.model.group.OpaqueBytes;
import io.millrace.model.image.ClusterImage;
import io.millrace.model.image.TopicImage;
import java.io.ByteArrayOutputStream;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The records of {@code __consumer_offsets} in Kafka's format, for lag monitors and Kafka's
 * formatters: committed offsets and classic groups. Others are left out.
 *
 * <pre>
 *   offset  key    1 (2), group, topic, partition (4)
 *           value  3 (2), offset (8), leader epoch (4), metadata, commit time (8)
 *   group   key    2 (2), group
 *           value  3 (2), protocol type, generation (4), protocol, leader, time of the state (8),
 *                  number of members (4), and for each: id, instance id, client id, host,
 *                  rebalance timeout (4), session timeout (4), subscription, assignment
 * </pre>
 *
 * Numbers are big-endian. Texts have their length (2, -1 for null) before them, bytes theirs (4).
 *
 * <p>Threading: any thread.
 */
public final class KafkaGroupRecords implements RecordConverter {
  private static final Logger LOG = LoggerFactory.getLogger(KafkaGroupRecords.class);
  private static final GroupRecordCodec CODEC = new GroupRecordCodec();
  private static final int OFFSET_KEY = 1;
  private static final int GROUP_KEY = 2;
  private static final int VALUE_VERSION = 3;

  private final ClusterImage image;

  /**
   * Creates the converter.
   *
   * @param image names the topics of deleted offsets, whose records have only the topic's id
   */
  public KafkaGroupRecords(ClusterImage image) {
    this.image = image;
  }

  @Override
  public @Nullable Converted convert(@Nullable ByteBuffer key, @Nullable ByteBuffer value) {
    GroupRecord record;
    try {
      record = key == null ? null : CODEC.decode(key, value).orElse(null);
    } catch (UnreadableRecordException e) {
      // The coordinator reports it when it loads.
      LOG.debug("leaving out a record that this release cannot read", e);
      return null;
    }
    if (record instanceof OffsetCommitted committed) {
      return offset(committed);
    }
    return record instanceof ClassicGroupStored stored ? group(stored) : null;
  }

  private @Nullable Converted offset(OffsetCommitted record) {
    OffsetCommitValue offset = record.value();
    TopicName topic =
        offset != null
            ? offset.topic()
            : image.topic(record.partition().topicId()).map(TopicImage::name).orElse(null);
    if (topic == null) {
      return null;
    }
    return converted(
        new Fields()
            .int16(OFFSET_KEY)
            .text(record.groupId())
            .text(topic.value())
            .int32(record.partition().partition()),
        offset == null
            ? null
            : new Fields()
                .int16(VALUE_VERSION)
                .int64(offset.offset())
                .int32(offset.leaderEpoch())
                .text(offset.metadata())
                .int64(offset.commitTimestampMs()));
  }

  private static @Nullable Converted group(ClassicGroupStored record) {
    Fields key = new Fields().int16(GROUP_KEY).text(record.groupId());
    ClassicGroupValue group = record.value();
    if (group == null) {
      return converted(key, null);
    }
    Fields value = new Fields().int16(VALUE_VERSION).text(group.protocolType());
    value.int32(group.generation()).text(group.protocolName()).text(group.leaderId());
    value.int64(group.sinceMs()).int32(group.members().size());
    for (ClassicMemberValue member : group.members()) {
      value.text(member.memberId()).text(member.instanceId().orElse(null));
      value.text(member.origin().clientId()).text(member.origin().clientHost());
      value.int32(member.rebalanceTimeoutMs()).int32(member.sessionTimeoutMs());
      value.bytes(member.metadata()).bytes(member.assignment());
    }
    return converted(key, value);
  }

  private static @Nullable Converted converted(Fields key, @Nullable Fields value) {
    return key.isTooLong || (value != null && value.isTooLong)
        ? null
        : new Converted(key.toBuffer(), value == null ? null : value.toBuffer());
  }

  /** The fields of a key or value. */
  private static final class Fields {
    private final ByteArrayOutputStream out = new ByteArrayOutputStream();
    private boolean isTooLong; // A text does not fit the format.

    Fields int16(int value) {
      out.write(value >> 8);
      out.write(value);
      return this;
    }

    Fields int32(int value) {
      return int16(value >> 16).int16(value);
    }

    Fields int64(long value) {
      return int32((int) (value >> 32)).int32((int) value);
    }

    Fields text(@Nullable String text) {
      if (text == null) {
        return int16(-1);
      }
      byte[] bytes = text.getBytes(StandardCharsets.UTF_8);
      isTooLong |= bytes.length > Short.MAX_VALUE;
      int16(bytes.length).out.writeBytes(bytes);
      return this;
    }

    Fields bytes(OpaqueBytes bytes) {
      int32(bytes.size()).out.writeBytes(bytes.array());
      return this;
    }

    ByteBuffer toBuffer() {
      return ByteBuffer.wrap(out.toByteArray());
    }
  }
}
