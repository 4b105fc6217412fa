package io.millrace.endpoint;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class ForeignProtocolTest {
  private static ForeignProtocol of(String sent) {
    return ForeignProtocol.of(ByteBuffer.wrap(sent.getBytes(StandardCharsets.UTF_8)).getInt())
        .orElseThrow();
  }

  @ParameterizedTest
  @ValueSource(
      strings = {"hello\n", "hi\r\n", "{\"type\":\"hello\"}", "{\n\t\"a\": 1}", "<13>Jan 1"})
  void shouldNameTheFormatForText(String sent) {
    // when
    ForeignProtocol protocol = of(sent);

    // then
    assertThat(protocol.mistake(Listener.TCP)).isEqualTo("sent text to the stream protocol's port");
    assertThat(protocol.explanation(Listener.TCP)).contains("32-bit", "Avro", "http.port");
    assertThat(protocol.explanation(Listener.KAFKA)).contains("Kafka").doesNotContain("Avro");
  }

  @Test
  void shouldTellHttpAndTlsFromText() {
    assertThat(of("GET / HTTP/1.1").mistake(Listener.KAFKA))
        .isEqualTo("sent HTTP to the Kafka port");
    assertThat(of("\26\3\1\2").explanation(Listener.KAFKA)).isEqualTo("this port does not use TLS");
  }

  @ParameterizedTest
  @ValueSource(ints = {0, -1, 65_537, 0x0a20_2020, 1 << 30, Integer.MAX_VALUE})
  void shouldNotTakeAWrongLengthForText(int length) {
    assertThat(ForeignProtocol.of(length)).isEmpty();
  }

  @Test
  void shouldNameTheSettingThatStopsAClientsProbes() {
    assertThat(of("\26\3\1\2").explanation(Listener.TCP)).contains("node.discovery.enable=false");
  }
}
