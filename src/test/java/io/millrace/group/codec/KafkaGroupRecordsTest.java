package io.millrace.group.codec;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.group.GroupRecord;
import io.millrace.group.OffsetCommitValue;
import io.millrace.model.PartitionId;
import io.millrace.model.RecordConverter;
import io.millrace.model.group.GroupRequest;
import io.millrace.model.group.OpaqueBytes;
import io.millrace.model.image.TopicImage;
import io.millrace.testing.TestImage;
import io.millrace.verticle.shard.TestNode;
import java.nio.ByteBuffer;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class KafkaGroupRecordsTest {
  private static final TopicImage TOPIC = TestNode.topic("t", 4, 4, Map.of());

  private final GroupRecordCodec codec = new GroupRecordCodec();
  private final KafkaGroupRecords converter =
      new KafkaGroupRecords(TestImage.of(1, "c", List.of(), List.of(TOPIC)));

  private String converted(GroupRecord record) {
    byte[] value = codec.value(record);
    RecordConverter.Converted converted =
        converter.convert(
            ByteBuffer.wrap(codec.key(record)), value == null ? null : ByteBuffer.wrap(value));
    return converted == null ? "nothing" : hex(converted.key()) + "=" + hex(converted.value());
  }

  private static String hex(ByteBuffer bytes) {
    return bytes == null ? "null" : HexFormat.of().formatHex(bytes.array());
  }

  private static GroupRecord offset(String metadata) {
    return new GroupRecord.OffsetCommitted(
        "g",
        TOPIC.partitionId(3),
        new OffsetCommitValue(TOPIC.name(), 1L << 40, -1, metadata, 17, 4, 0));
  }

  @Test
  void shouldWriteAnOffsetAsKafkaDoes() {
    assertThat(converted(offset("ü")))
        .isEqualTo(
            "0001 000167 000174 00000003=0003 0000010000000000 ffffffff 0002c3bc 0000000000000011"
                .replace(" ", ""));
  }

  @Test
  void shouldWriteAClassicGroupAsKafkaDoes() {
    // given
    GroupRecord.ClassicMemberValue member =
        new GroupRecord.ClassicMemberValue(
            "m",
            Optional.empty(),
            new GroupRequest.ClientOrigin("c", "h"),
            1,
            2,
            OpaqueBytes.of(new byte[] {7}),
            OpaqueBytes.EMPTY);
    GroupRecord group =
        new GroupRecord.ClassicGroupStored(
            "g", new GroupRecord.ClassicGroupValue("t", 5, "p", "m", 9, "why", List.of(member)));

    // when // then
    assertThat(converted(group))
        .isEqualTo(
            ("0002 000167=0003 000174 00000005 000170 00016d 0000000000000009 00000001"
                    + " 00016d ffff 000163 000168 00000001 00000002 0000000107 00000000")
                .replace(" ", ""));
  }

  @Test
  void shouldKeepTombstones() {
    assertThat(converted(new GroupRecord.OffsetCommitted("g", TOPIC.partitionId(3), null)))
        .isEqualTo("000100016700017400000003=null");
    assertThat(converted(new GroupRecord.ClassicGroupStored("g", null)))
        .isEqualTo("0002000167=null");
  }

  @Test
  void shouldLeaveOutWhatTheFormatCannotSay() {
    PartitionId ofDeletedTopic = new PartitionId(GroupRecordSamples.TOPIC, 0);
    assertThat(converted(new GroupRecord.OffsetCommitted("g", ofDeletedTopic, null)))
        .isEqualTo("nothing");
    assertThat(converted(new GroupRecord.TargetAssignmentEpoch("g", 12))).isEqualTo("nothing");
    assertThat(converted(offset("x".repeat(Short.MAX_VALUE + 1)))).isEqualTo("nothing");
    assertThat(converter.convert(ByteBuffer.allocate(1), null)).isNull();
  }
}
