package io.millrace.workload;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import org.apache.kafka.clients.producer.MockProducer;
import org.apache.kafka.common.errors.TimeoutException;
import org.junit.jupiter.api.Test;

final class TransactionalSenderTest {
  @Test
  void shouldWaitForACoordinatorWhoseTopicIsBeingCreated() {
    // given
    SlowProducer producer = new SlowProducer(2);

    // when
    TransactionalSender.beginFirstSession(producer, "flights");

    // then
    assertThat(producer.transactionInitialized()).isTrue();
  }

  @Test
  void shouldGiveUpOnACoordinatorThatNeverAnswers() {
    // given
    SlowProducer producer = new SlowProducer(Integer.MAX_VALUE);

    // when
    assertThatThrownBy(() -> TransactionalSender.beginFirstSession(producer, "flights"))
        .hasMessage("no coordinator");

    // then
    assertThat(producer.attempts).isEqualTo(6);
  }

  @Test
  void shouldNotWaitForTheCoordinatorAtAWrongAddress() {
    // given
    SlowProducer producer = new SlowProducer(Integer.MAX_VALUE);
    producer.partitionsForException = new TimeoutException("no broker");

    // when
    assertThatThrownBy(() -> TransactionalSender.beginFirstSession(producer, "flights"))
        .hasMessage("no broker");

    // then
    assertThat(producer.attempts).isZero();
  }

  /** A producer whose first attempts to begin a session time out. */
  private static final class SlowProducer extends MockProducer<String, String> {
    private final int timeouts;
    private int attempts;

    SlowProducer(int timeouts) {
      this.timeouts = timeouts;
    }

    @Override
    public void initTransactions() {
      if (++attempts <= timeouts) {
        throw new TimeoutException("no coordinator");
      }
      super.initTransactions();
    }
  }
}
