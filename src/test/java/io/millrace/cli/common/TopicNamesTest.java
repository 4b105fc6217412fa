package io.millrace.cli.common;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import org.junit.jupiter.api.Test;

class TopicNamesTest {
  private static final List<String> NAMES = List.of("flights", "Flight", "orders");

  @Test
  void shouldFindTheNameThatWasMeant() {
    assertThat(TopicNames.similar("fligths", NAMES)).contains("flights");
    assertThat(TopicNames.similar("FLIGHT", NAMES)).contains("Flight");
    assertThat(TopicNames.similar("ORDERS", NAMES)).contains("orders");
    assertThat(TopicNames.similar("payments", NAMES)).isEmpty();
  }
}
