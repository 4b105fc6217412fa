package io.millrace.endpoint.session;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.protocol.stream.WireFormat;
import io.millrace.protocol.stream.message.CreateTopic;
import io.millrace.protocol.stream.message.ErasePrefix;
import io.millrace.protocol.stream.message.OpenOutput;
import io.millrace.protocol.stream.message.SubscribeOutput;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Map;
import org.apache.avro.specific.SpecificRecord;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.FieldSource;

/** The requests that wait until no node of the last release can run. */
final class OutputVersionTest {
  static final List<SpecificRecord> REQUESTS =
      List.of(
          CreateTopic.newBuilder()
              .setRequestId(1)
              .setTopic("u")
              .setPartitions(1)
              .setSettings(Map.of("output.enable", "true"))
              .build(),
          new OpenOutput(1L, "t", "k", null),
          new SubscribeOutput(1, "t", "k", -1L, 0L, false, 0, 1L, 1L),
          new ErasePrefix(1L, "t", ByteBuffer.allocate(1), false));

  @ParameterizedTest
  @FieldSource("REQUESTS")
  void shouldAskForTheUpgrade(SpecificRecord request) {
    try (SessionFixture fixture = SessionFixture.greeted(WireFormat.JSON)) {
      // given
      fixture.broker.topic("t", 1, Map.of("erasure.enable", "true"));

      // when
      fixture.send(request);

      // then
      assertThat(fixture.transport.takeText()).singleElement().asString().contains("older release");
    }
  }
}
