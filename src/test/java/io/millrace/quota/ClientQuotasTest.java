package io.millrace.quota;

import static io.millrace.model.quota.QuotaKey.CONNECTION_CREATION_RATE;
import static io.millrace.model.quota.QuotaKey.CONTROLLER_MUTATION_RATE;
import static io.millrace.model.quota.QuotaKey.PRODUCER_BYTE_RATE;
import static io.millrace.model.quota.QuotaKey.REQUEST_PERCENTAGE;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.millrace.model.access.Principal;
import io.millrace.model.access.TicketHolder;
import io.millrace.model.quota.Quota;
import io.millrace.model.quota.QuotaEntity;
import io.millrace.model.quota.QuotaKey;
import io.millrace.testing.MonotonicTime;
import io.millrace.testing.TestQuotas;
import java.util.Collections;
import java.util.PriorityQueue;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;

class ClientQuotasTest {
  private static final Principal ANN = new Principal("ann");

  private final TestQuotas quotas = new TestQuotas();
  private long nowNanos = Long.MAX_VALUE - 5;
  private final NodeQuotas node = quotas.node((MonotonicTime) () -> nowNanos);

  private void limitUsers(QuotaKey key, double rate) {
    quotas.set(new Quota(QuotaEntity.ofUser(QuotaEntity.DEFAULT), key, rate));
  }

  private void pass(long ms) {
    nowNanos += TimeUnit.MILLISECONDS.toNanos(ms);
  }

  @Test
  void shouldPauseAClientThatUsesMoreThanItsRate() {
    // given
    limitUsers(PRODUCER_BYTE_RATE, 1_000);
    ClientQuotas client = node.of(ANN);
    ClientQuotas sameUser = node.of(ANN);
    client.use(PRODUCER_BYTE_RATE, 10_000);
    assertThat(client.pauseMs(PRODUCER_BYTE_RATE)).as("after what 10 s allow").isZero();

    // when
    client.use(PRODUCER_BYTE_RATE, 2_500);

    // then
    assertThat(sameUser.pauseMs(PRODUCER_BYTE_RATE)).isEqualTo(2_500);
    assertThat(node.of(new Principal("bob")).pauseMs(PRODUCER_BYTE_RATE)).isZero();
    pass(2_499);
    assertThat(client.isExceeded(PRODUCER_BYTE_RATE)).isTrue();
    pass(1);
    assertThat(client.isExceeded(PRODUCER_BYTE_RATE)).isFalse();
  }

  @Test
  void shouldLetTheRestBeOwedAfterTheLongestPause() {
    // given
    limitUsers(PRODUCER_BYTE_RATE, 1_000);
    ClientQuotas client = node.of(ANN);

    // when
    client.use(PRODUCER_BYTE_RATE, 35_000);

    // then
    assertThat(client.pauseMs(PRODUCER_BYTE_RATE)).isEqualTo(10_000);
    pass(10_000);
    assertThat(client.pauseMs(PRODUCER_BYTE_RATE)).isEqualTo(10_000);
    pass(10_000);
    assertThat(client.pauseMs(PRODUCER_BYTE_RATE)).isEqualTo(5_000);
  }

  @Test
  void shouldForgetWhatWasOwedToAnotherQuota() {
    // given
    limitUsers(PRODUCER_BYTE_RATE, 1);
    ClientQuotas client = node.of(ANN);
    client.use(PRODUCER_BYTE_RATE, 1e12);
    assertThat(client.isExceeded(PRODUCER_BYTE_RATE)).isTrue();

    // when
    limitUsers(PRODUCER_BYTE_RATE, 1e9);

    // then
    assertThat(client.isExceeded(PRODUCER_BYTE_RATE)).isFalse();
  }

  @Test
  void shouldCountTheTimeOfRequestsOnceAndPauseShortly() {
    // given
    limitUsers(REQUEST_PERCENTAGE, 10);
    ClientQuotas client = node.of(ANN);

    // when
    client.timed(
        () -> {
          pass(600);
          client.timed(() -> pass(450));
        });

    // then
    pass(1);
    assertThat(client.pauseMs(REQUEST_PERCENTAGE))
        .as("1.05 s are 10.5 s of a tenth")
        .isEqualTo(499);
    client.timed(() -> pass(500));
    assertThat(client.pauseMs(REQUEST_PERCENTAGE)).isEqualTo(1_000);
  }

  @Test
  void shouldRefuseChangesOfTopicsOnlyToClientsThatKnowTheError() {
    // given
    limitUsers(CONTROLLER_MUTATION_RATE, 1);
    ClientQuotas client = node.of(ANN);
    client.changeTopics(12);
    assertThat(client.pauseAfterChangesMs()).as("of the change that was allowed").isZero();

    // then
    assertThatThrownBy(() -> client.changeTopics(1))
        .hasMessageContaining("controller_mutation_rate");
    assertThat(client.pauseAfterChangesMs()).isEqualTo(2_000);
    client.setLenient(true);
    client.changeTopics(1);
    assertThat(client.pauseAfterChangesMs()).isEqualTo(3_000);
  }

  @Test
  void shouldLimitConnectionsOfOneAddress() {
    // given
    quotas.set(new Quota(QuotaEntity.ofAddress("10.0.0.1"), CONNECTION_CREATION_RATE, 1));
    for (int i = 0; i < 11; i++) {
      assertThat(node.connect("10.0.0.1")).isZero();
    }

    // then
    assertThat(node.connect("10.0.0.1")).isEqualTo(1_000);
    assertThat(node.connect("fe80:0:0:0:0:0:0:1%eth0")).isZero();
    pass(1_000);
    assertThat(node.connect("10.0.0.1")).as("the refused one is not counted").isZero();
  }

  /** Clients choose their ids, so there can be any number of limits. */
  @Test
  void shouldDropLimitsThatAreNotUsedAnyMore() {
    // given
    quotas.set(new Quota(QuotaEntity.ofClientId(QuotaEntity.DEFAULT), PRODUCER_BYTE_RATE, 100));
    ClientQuotas client = node.of(ANN);

    // when
    for (int i = 0; i < 100_000; i++) {
      client.identify("app-" + i);
      client.use(PRODUCER_BYTE_RATE, 1);
      pass(100);
    }

    // then
    assertThat(node.limitsInUse()).isLessThanOrEqualTo(1_001);
  }

  @Test
  void shouldReportPausesOnlyWhileTheirQuotaApplies() {
    // given
    limitUsers(PRODUCER_BYTE_RATE, 1);
    ClientQuotas client = node.of(ANN);
    client.use(PRODUCER_BYTE_RATE, 100);
    assertThat(client.pauseMs(PRODUCER_BYTE_RATE)).isPositive();
    assertThat(node.pauses()).hasSize(1);

    // when
    quotas.set(new Quota(QuotaEntity.ofUser("ann"), PRODUCER_BYTE_RATE, 1_000));

    // then
    assertThat(node.pauses()).isEmpty();
  }

  @Test
  void shouldHoldWritersToTheirRateByPausesAlone() {
    // given
    limitUsers(PRODUCER_BYTE_RATE, 250_000);
    ClientQuotas client = node.of(ANN);
    PriorityQueue<Long> resumeMs = new PriorityQueue<>(Collections.nCopies(12, 0L));
    long writtenBytes = 0;

    // when: twelve connections write for three hours
    for (long nowMs = 0; nowMs < 10_800_000; writtenBytes += 1_000_000) {
      pass(resumeMs.element() - nowMs);
      nowMs = resumeMs.remove();
      assertThat(client.refusesWrites()).isFalse();
      client.use(PRODUCER_BYTE_RATE, 1_000_000);
      resumeMs.add(nowMs + client.pauseAfterWriteMs());
    }

    // then
    assertThat(writtenBytes / 10_800).isBetween(250_000L, 260_000L);
  }

  @Test
  void shouldTakeABacklogOfFourMinutesWithinTheRequestTimeoutOfLibrdkafka() {
    // given
    limitUsers(PRODUCER_BYTE_RATE, 250_000);
    ClientQuotas client = node.of(ANN);
    long waitedMs = 0;

    // when: twelve connections have five requests each in flight
    for (int request = 0; request < 5; request++) {
      int pauseMs = client.pauseAfterWriteMs();
      pass(pauseMs);
      waitedMs += pauseMs;
      client.use(PRODUCER_BYTE_RATE, 12 * 1_000_000);
    }

    // then
    assertThat(waitedMs).isBetween(40_000L, 59_000L);
  }

  private ClientQuotas visitor(String subject) {
    ClientQuotas client = node.of(ANN);
    client.setHolder(new TicketHolder(subject, 10_000, 10_000));
    return client;
  }

  @ParameterizedTest
  @EnumSource(names = {"PRODUCER_BYTE_RATE", "CONSUMER_BYTE_RATE"})
  void shouldPauseOnlyTheSubjectThatGoesFarBeyondItsRate(QuotaKey key) {
    // given
    limitUsers(key, 100_000);

    // when
    visitor("greedy").use(key, 15_000_000);

    // then
    assertThat(visitor("other").isExceeded(key)).isFalse();
    pass(1_400_000);
    assertThat(visitor("greedy").isExceeded(key)).isTrue();
  }

  @ParameterizedTest
  @CsvSource({"11, 100000", "3, 50000000"})
  void shouldHoldManySubjectsToTheirIssuersQuota(int subjects, int bytesEach) {
    // given
    limitUsers(PRODUCER_BYTE_RATE, 100_000);

    // when
    for (int i = 0; i < subjects; i++) {
      visitor("visitor-" + i).use(PRODUCER_BYTE_RATE, bytesEach);
    }

    // then
    assertThat(visitor("next").isExceeded(PRODUCER_BYTE_RATE)).isTrue();
  }
}
