package io.millrace.protocol.kafka;

import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.nio.ByteBuffer;
import org.apache.kafka.common.message.ApiMessageType;
import org.apache.kafka.common.message.MetadataRequestData;
import org.junit.jupiter.api.Test;

final class RequestDecoderTest {
  private final RequestDecoder decoder = new RequestDecoder(1_000, 100);

  @Test
  void shouldRefuseALongArrayBeforeItsFirstElement() {
    // given: a first name that would be refused as null
    ByteBuffer frame = metadataRequest(5_000).putShort((short) -1).clear();

    // when // then
    assertThatThrownBy(() -> decoder.body(decoder.head(frame), new MetadataRequestData(), frame))
        .hasMessageContaining("kafka.request.max.fields");
  }

  @Test
  void shouldLimitTheBytesThatItCopiesToTheHeap() {
    // given
    ByteBuffer frame =
        metadataRequest(2).putShort((short) 60).put(new byte[60]).putShort((short) 60).clear();

    // when // then
    assertThatThrownBy(() -> decoder.body(decoder.head(frame), new MetadataRequestData(), frame))
        .hasMessageContaining("more than 100 bytes besides records");
  }

  private static ByteBuffer metadataRequest(int topics) {
    return ByteBuffer.allocate(10_000)
        .putShort(ApiMessageType.METADATA.apiKey())
        .putShort((short) 1)
        .putInt(7)
        .putShort((short) 0)
        .putInt(topics);
  }
}
