package io.millrace.endpoint.session;

import static io.millrace.model.quota.QuotaKey.CONSUMER_BYTE_RATE;
import static io.millrace.model.quota.QuotaKey.PRODUCER_BYTE_RATE;
import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.model.image.TopicImage;
import io.millrace.model.quota.Quota;
import io.millrace.model.quota.QuotaEntity;
import io.millrace.protocol.stream.WireFormat;
import io.millrace.protocol.stream.message.Credit;
import io.millrace.protocol.stream.message.ProduceRecords;
import io.millrace.protocol.stream.message.Throttle;
import io.millrace.quota.ClientQuotas;
import java.util.List;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

final class SessionThrottleTest {
  @AutoClose
  private final SessionFixture fixture =
      SessionFixture.greeted(WireFormat.AVRO, "connections.max.idle.ms", "5000");

  private final TopicImage topic = fixture.broker.topic("t", 1);

  @Test
  void shouldNotReadAWriterThatMustPauseNorTakeItForIdle() {
    // given
    fixture.quotas.set(new Quota(QuotaEntity.ofClientId("test"), PRODUCER_BYTE_RATE, 10));
    String value = "v".repeat(300);

    // when
    fixture.send(new ProduceRecords(1L, "t", List.of(SessionFixture.plain(null, value)), -1, 0));

    // then
    assertThat(fixture.transport.reading).isFalse();
    assertThat(fixture.transport.take()).contains(throttle(10_000));
    fixture.pass(1_000);
    assertThat(fixture.transport.take())
        .as("repeated, or the client would take the server for dead")
        .containsExactly(throttle(9_000));
    fixture.pass(8_999);
    assertThat(fixture.transport.reading).isFalse();
    fixture.pass(1);
    assertThat(fixture.transport.reading).isTrue();
    assertThat(fixture.transport.closedWith).isNull();
  }

  @ParameterizedTest
  @ValueSource(ints = {-1, 0})
  void shouldMuteAWriterUntilItOwesFiveMinutesAndRefuseNothing(int acks) {
    // given
    limitWrites(50);
    fixture.session.quotas().use(PRODUCER_BYTE_RATE, 240 * 50);

    // when
    fixture.send(write(acks));
    fixture.broker.answerProduces();

    // then
    fixture.pass(39_000);
    assertThat(fixture.transport.reading).isFalse();
    fixture.pass(3_000);
    assertThat(fixture.transport.reading).isTrue();
    fixture.send(write(acks));
    assertThat(fixture.broker.produces).hasSize(2);
  }

  @Test
  void shouldEndALongPauseAfterInflatingWhenTheQuotaIsRaised() {
    // given
    limitWrites(10);
    fixture.session.throttle().onInflated(5_500);
    fixture.send(SessionFixture.subscribe(1, "t", "earliest"));
    fixture.pass(60_000);
    assertThat(fixture.transport.reading).isFalse();

    // when
    limitWrites(1_000_000);
    fixture.pass(1_000);
    passPause();

    // then
    assertThat(fixture.transport.reading).isTrue();
  }

  @Test
  void shouldTakeNoWriteBehindARefusedOne() {
    // given
    limitWrites(1);
    fixture.session.quotas().use(PRODUCER_BYTE_RATE, 10 + 601);
    fixture.send(write(-1));

    // when
    fixture.pass(2_000);
    fixture.send(write(-1));
    passPause();

    // then
    assertThat(fixture.transport.take().toString()).contains(ClientQuotas.OVERDRAWN);
    assertThat(fixture.broker.produces).isEmpty();
    assertThat(fixture.transport.closedWith).isEqualTo(CloseCode.GOING_AWAY);
  }

  private void limitWrites(int rate) {
    fixture.quotas.set(new Quota(QuotaEntity.ofClientId("test"), PRODUCER_BYTE_RATE, rate));
  }

  @ParameterizedTest
  @CsvSource({"600, 1", "601, 0"})
  void shouldDropAWriteWithoutAcksOnlyFarBeyondTheQuota(int owedSeconds, int written) {
    // given
    fixture.quotas.set(new Quota(QuotaEntity.ofClientId("test"), PRODUCER_BYTE_RATE, 1));
    fixture.session.quotas().use(PRODUCER_BYTE_RATE, 10 + owedSeconds);

    // when
    fixture.send(write(0));

    // then
    assertThat(fixture.broker.produces).hasSize(written);
  }

  private void passPause() {
    fixture.pass(9_999);
    fixture.pass(1);
  }

  private static ProduceRecords write(int acks) {
    return new ProduceRecords(
        1L, "t", List.of(SessionFixture.plain(null, "v".repeat(5_500))), acks, 0);
  }

  private static Throttle throttle(int delayMs) {
    return new Throttle(delayMs, "the client has used up a quota");
  }

  @Test
  void shouldLeaveRecordsInTheLogWhileAReaderMustPause() {
    // given
    fixture.quotas.set(new Quota(QuotaEntity.ofClientId("test"), CONSUMER_BYTE_RATE, 100));
    fixture.send(SessionFixture.subscribe(1, "t", "earliest"));
    fixture.send(new Credit(1, 1L << 40, 1L << 40));

    // when
    fixture.broker.append(topic, 0, "v".repeat(1_100));
    fixture.broker.append(topic, 0, "later");

    // then
    assertThat(SessionFixture.values(fixture.transport.take())).hasSize(1);
    fixture.pass(3_000);
    assertThat(SessionFixture.values(fixture.transport.take())).containsExactly("later");
  }
}
