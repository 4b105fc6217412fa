package io.millrace.model.config;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import com.code_intelligence.jazzer.junit.FuzzTest;
import io.millrace.model.ErrorCode;
import io.millrace.model.StreamException;
import java.util.Map;

/** Any three lines as the settings of listeners. */
final class KafkaListenersFuzzTest {
  @FuzzTest
  void shouldReadOrRefuseAnyText(byte[] data) {
    String[] lines = (new String(data, UTF_8) + "\n\n").split("\n", -1);
    Map<String, String> given =
        Map.of(
            "listeners",
            lines[0],
            "advertised.listeners",
            lines[1],
            "listener.security.protocol.map",
            lines[2]);
    try {
      assertThat(KafkaListeners.of(BrokerSettings.of(given)))
          .isNotEmpty()
          .allSatisfy(listener -> assertThat(listener.address().port()).isBetween(0, 65_535))
          .extracting(KafkaListener::name)
          .doesNotHaveDuplicates();
    } catch (StreamException e) {
      assertThat(e.code()).isEqualTo(ErrorCode.INVALID_CONFIG);
    }
  }
}
