package io.millrace.share.state;

import com.code_intelligence.jazzer.junit.FuzzTest;
import io.millrace.coordinator.codec.UnreadableRecordException;
import io.millrace.model.PartitionId;
import io.millrace.model.TopicId;
import io.millrace.model.group.OpaqueBytes;
import io.millrace.model.group.ShareProgress;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Objects;
import org.junit.jupiter.api.Assertions;

/** Any bytes as the body of a head's or a page's key or value. */
final class ShareStateCodecFuzzTest {
  private static final ShareStateCodec CODEC = new ShareStateCodec();
  private static final PartitionId PARTITION = new PartitionId(new TopicId(1, 2), 3);
  private static final List<ShareStateRecord> SAMPLES =
      List.of(
          new ShareStateRecord.PageStored("workers", PARTITION, 4, OpaqueBytes.EMPTY),
          new ShareStateRecord.HeadStored(
              "workers",
              PARTITION,
              new ShareStateRecord.Head(1, 2, 3, 4, ShareProgress.at(5), List.of())));

  /**
   * The first byte chooses the kind and the part, so that bodies are tried and not only headers.
   */
  @FuzzTest
  void shouldReadOrRefuseAnyRecord(byte[] input) {
    if (input.length == 0) {
      return;
    }
    ShareStateRecord sample = SAMPLES.get(input[0] & 1);
    boolean isKey = (input[0] & 2) != 0;
    byte[] key = CODEC.key(sample);
    byte[] value = Objects.requireNonNull(CODEC.value(sample));
    try {
      ShareStateRecord record =
          isKey ? decode(withBody(key, 2, input), value) : decode(key, withBody(value, 10, input));
      Assertions.assertEquals(
          record, decode(CODEC.key(record), Objects.requireNonNull(CODEC.value(record))));
    } catch (UnreadableRecordException e) {
      Assertions.assertNotNull(e.getMessage());
    }
  }

  private static ShareStateRecord decode(byte[] key, byte[] value) {
    return CODEC.decode(ByteBuffer.wrap(key), ByteBuffer.wrap(value)).orElseThrow();
  }

  private static byte[] withBody(byte[] sample, int headerBytes, byte[] input) {
    return ByteBuffer.allocate(headerBytes + input.length - 1)
        .put(sample, 0, headerBytes)
        .put(input, 1, input.length - 1)
        .array();
  }
}
