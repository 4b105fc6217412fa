package io.millrace.endpoint.session.queue;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.model.PartitionId;
import io.millrace.model.TopicId;
import io.millrace.model.share.AcknowledgeType;
import io.millrace.model.share.Acknowledgement;
import io.millrace.model.share.AcquiredRecords;
import java.util.List;
import org.junit.jupiter.api.Test;

class HeldRecordsTest {
  private static final PartitionId PARTITION = new PartitionId(new TopicId(7, 1), 0);

  private final HeldRecords held = new HeldRecords();

  private static Acknowledgement of(long first, long last, int deliveryCount) {
    return new Acknowledgement(
        first, last, AcknowledgeType.RELEASE, deliveryCount, Acknowledgement.BACKOFF);
  }

  @Test
  void shouldEndOnlyTheNamedDeliveryAndOnlyOnce() {
    // given
    held.add(PARTITION, List.of(new AcquiredRecords(10, 19, 1)), 1_000, 50);

    // when
    held.end(PARTITION, of(12, 13, 1));
    held.end(PARTITION, of(13, 14, 1));
    held.end(PARTITION, of(0, 100, 2));

    // then
    assertThat(held.acknowledgeAll(AcknowledgeType.RELEASE).get(PARTITION))
        .containsExactly(of(10, 11, 1), of(15, 19, 1));
    assertThat(held.records()).isEqualTo(7);
    assertThat(held.bytes()).isEqualTo(700);
  }

  @Test
  void shouldCountARecordOnceThatIsDeliveredAgain() {
    // given
    held.add(PARTITION, List.of(new AcquiredRecords(0, 3, 1)), 400, 50);

    // when
    held.add(PARTITION, List.of(new AcquiredRecords(2, 5, 2)), 40, 90);

    // then
    assertThat(held.acknowledgeAll(AcknowledgeType.RELEASE).get(PARTITION))
        .containsExactly(of(0, 1, 1), of(2, 5, 2));
    assertThat(held.bytes()).isEqualTo(240);
  }

  @Test
  void shouldKeepRenewedRecordsUntilTheirNewEnd() {
    // given
    held.add(PARTITION, List.of(new AcquiredRecords(0, 3, 1)), 400, 50);

    // when
    held.renew(PARTITION, of(1, 1, 1), 80);

    // then
    assertThat(held.expire(49)).hasValue(50);
    assertThat(held.expire(50)).hasValue(80);
    assertThat(held.records()).isEqualTo(1);
    assertThat(held.expire(80)).isEmpty();
    assertThat(held.bytes()).isZero();
  }
}
