package io.millrace.cli.common;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.Map;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class AdminSessionTest {
  @ParameterizedTest
  @CsvSource({
    "0.0.0.0:9092, broker.example:7070, broker.example:9092",
    "[::]:9092, [2001:db8::1]:7070, [2001:db8::1]:9092",
    "[0:0:0:0:0:0:0:0]:9092, broker.example:7070, broker.example:9092",
    "10.0.0.0:9092, broker.example:7070, 10.0.0.0:9092",
    "[::1]:9092, broker.example:7070, [::1]:9092"
  })
  void shouldNameAHostForAListenerOnEveryAddress(String listener, String bootstrap, String told) {
    assertThat(AdminSession.reachable(listener, Map.of("bootstrap.servers", bootstrap)))
        .isEqualTo(told);
  }
}
