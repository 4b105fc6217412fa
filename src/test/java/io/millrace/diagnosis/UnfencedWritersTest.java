package io.millrace.diagnosis;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.model.TopicId;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

final class UnfencedWritersTest {
  @Test
  void shouldRememberFewWritersForAWhile() {
    // given
    UnfencedWriters writers = new UnfencedWriters();
    TopicId topic = new TopicId(1, 2);

    writers.onWrite(topic, SplitRisk.END_OFFSET, "ledger", "host", 0);

    // when
    for (int i = 0; i < 100; i++) {
      writers.onWrite(topic, SplitRisk.KAFKA_PRODUCER, "c\n" + i / 2, "host", 0);
    }

    // then
    assertThat(writers.describe(topic, TimeUnit.MINUTES.toNanos(10)))
        .map(each -> each.text().split(":", 2)[0])
        .hasSize(12)
        .doesNotHaveDuplicates()
        .contains(
            "Kafka producer 'c?0' at host",
            "possibly more producers",
            "writer 'ledger' at host with ifEndOffset");
    assertThat(writers.describe(topic, TimeUnit.MINUTES.toNanos(11))).isEmpty();
  }

  @Test
  void shouldForgetAWriterWithIdsAfterTheirWindow() {
    // given
    UnfencedWriters writers = new UnfencedWriters();
    TopicId topic = new TopicId(1, 2);

    // when
    writers.onWrite(topic, SplitRisk.MESSAGE_IDS, "shop", "host", 0);
    writers.onWrite(topic, SplitRisk.MESSAGE_IDS, "shop", "host", TimeUnit.SECONDS.toNanos(2));

    // then
    assertThat(writers.describe(topic, TimeUnit.SECONDS.toNanos(302))).hasSize(1);
    assertThat(writers.describe(topic, TimeUnit.MILLISECONDS.toNanos(302_200))).isEmpty();
  }
}
