package io.millrace.verticle.controller;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.model.ErrorCode;
import io.millrace.model.NodeId;
import io.millrace.model.PartitionId;
import io.millrace.model.StreamException;
import io.millrace.model.TopicId;
import io.millrace.model.TopicName;
import io.millrace.model.config.TopicSettings;
import io.millrace.model.control.BrokerRegistration;
import io.millrace.model.control.ControllerCommand;
import io.millrace.model.control.ControllerResult;
import io.millrace.model.control.HeartbeatReply;
import io.millrace.model.control.HeartbeatRequest;
import io.millrace.model.control.ReplicaPosition;
import io.millrace.model.image.BrokerEndpoint;
import io.millrace.model.image.ClusterImage;
import io.millrace.model.image.PartitionImage;
import io.millrace.model.image.ProcessIncarnation;
import io.millrace.model.image.TopicImage;
import io.millrace.model.status.RecordLoss;
import io.millrace.testing.MonotonicTime;
import io.millrace.testing.TestImage;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class BrokerLifecycleTest {
  private static final NodeId NODE = new NodeId(2);
  private static final ProcessIncarnation LIFE = new ProcessIncarnation(7, "life");

  private final List<ControllerCommand<?>> asked = new ArrayList<>();
  private final List<Promise<ControllerResult>> answers = new ArrayList<>();
  private final Map<PartitionId, ReplicaPosition> positions = new HashMap<>();
  private long nowMs = 10_000;
  private final MonotonicTime time = () -> nowMs * 1_000_000;
  private final BrokerLease lease = new BrokerLease(time);
  private final BrokerLifecycle life = lifecycle(List.of());

  private BrokerLifecycle lifecycle(List<BrokerEndpoint> endpoints) {
    return new BrokerLifecycle(
        "cluster",
        new BrokerRegistration(NODE, "disk", Optional.empty(), endpoints, 2, true, LIFE),
        (ask, timeoutMs) -> {
          asked.add(ask);
          answers.add(Promise.promise());
          return answers.get(answers.size() - 1).future();
        },
        lease,
        wanted -> Future.succeededFuture(positions),
        time,
        3_000,
        false);
  }

  @Test
  void shouldStopWithoutAHandoverOnceItsLeaseHasLapsed() {
    // given
    registered(1);
    Future<Void> stopped = life.beginControlledShutdown();
    answer(
        new ControllerResult.BrokerStatus(new HeartbeatReply(3_000, false, 5, false, List.of())));
    nowMs += 2_900;
    life.onHeartbeatDue();
    assertThat(stopped.isComplete()).isFalse();

    // when
    nowMs += 200;
    life.onHeartbeatDue();

    // then
    assertThat(stopped.succeeded()).isTrue();
  }

  @Test
  void shouldNameItsListenersAndLeadOnlyThen() {
    // given
    List<BrokerEndpoint> named =
        List.of(
            BrokerEndpoint.labelled("KAFKA:IN", "a", 1),
            BrokerEndpoint.labelled("KAFKA:OUT", "b", 2));
    BrokerLifecycle broker = lifecycle(named);
    broker.onHeartbeatDue();
    answer(new ControllerResult.Registered(1, 3));

    // when
    broker.onImageApplied(image(5, 1));
    answers.get(1).fail(new StreamException(ErrorCode.THROTTLED));
    broker.onHeartbeatDue();

    // then
    assertThat(registration(0).endpoints())
        .containsExactly(BrokerEndpoint.labelled("KAFKA", "a", 1));
    assertThat(asked.subList(1, 3))
        .containsOnly(new ControllerCommand.NameListeners(NODE, 1, named));
    assertThat(((ControllerCommand.BrokerStatus) asked.get(3)).request().isReady()).isFalse();
  }

  @Test
  void shouldStayFencedWhileItIsHeld() {
    // given
    Future<Void> applied = life.hold();
    registered(1);
    life.onImageApplied(image(5, 1));

    // when
    life.onHeartbeatDue();
    Future<Void> active = life.release();

    // then
    assertThat(applied.succeeded()).isTrue();
    assertThat(active.isComplete()).isFalse();
    assertThat(asked.subList(1, 3))
        .extracting(ask -> ((ControllerCommand.BrokerStatus) ask).request().isReady())
        .containsExactly(false, true);
  }

  @Test
  void shouldEndAHeldStartThatIsRefused() {
    // given
    Future<Void> applied = life.hold();
    life.onHeartbeatDue();

    // when
    answers.get(0).fail(new StreamException(ErrorCode.DATA_DIRECTORY_INVALID));

    // then
    assertThat(applied.failed()).isTrue();
  }

  @Test
  void shouldCountItsLeaseFromWhenItSentTheHeartbeat() {
    // given
    registered(1);
    life.onImageApplied(image(5, 1));

    // when
    life.onHeartbeatDue();
    nowMs += 1_000;
    answer(heard(false, 5));

    // then
    assertThat(life.active().succeeded()).isTrue();
    nowMs += 1_999;
    assertThat(lease.isValid()).isTrue();
    nowMs += 1;
    assertThat(lease.isValid()).isFalse();
  }

  @Test
  void shouldCountALapseFromTheEndOfTheLastLeaseThatItCouldUse() {
    // given
    lease.onImageApplied(5);
    lease.grant(time.monotonicNanos(), 3_000, 5);

    // when
    nowMs += 1_000;
    lease.grant(time.monotonicNanos(), 3_000, 6);

    // then
    assertThat(lease.lapsedMs()).as("while it applies an image").isZero();
    nowMs += 2_500;
    assertThat(lease.lapsedMs()).isEqualTo(500);
    lease.onImageApplied(6);
    assertThat(lease.lapsedMs()).isZero();
    lease.end();
    nowMs += 100;
    lease.end();
    assertThat(lease.lapsedMs()).isEqualTo(100);
  }

  @Test
  void shouldHaveNoLeaseBeforeItFollowsWhatHappenedToIt() {
    // given
    registered(1);
    life.onImageApplied(image(5, 1));
    life.onHeartbeatDue();

    // when
    answer(heard(false, 6));

    // then
    assertThat(lease.isValid()).isFalse();
    life.onImageApplied(image(6, 1));
    assertThat(lease.isValid()).isTrue();
  }

  @Test
  void shouldHaveNoLeaseWhileFencedAndHeedNoOvertakenAnswer() {
    // given
    registered(1);
    life.onImageApplied(image(5, 1));
    life.onHeartbeatDue();
    nowMs += 500;
    life.onHeartbeatDue();

    // when
    answers.get(2).complete(heard(true, 5));
    answers.get(1).complete(heard(false, 5));

    // then
    assertThat(lease.isValid()).isFalse();
  }

  @Test
  void shouldSayThatItIsReadyOnceItsShardsKnowOfThisLife() {
    // given
    registered(4);

    // when
    life.onImageApplied(image(5, 3));
    life.onHeartbeatDue();
    life.onImageApplied(image(6, 4));
    life.onHeartbeatDue();

    // then
    assertThat(asked.subList(1, 3))
        .extracting(ask -> ((ControllerCommand.BrokerStatus) ask).request().isReady())
        .containsExactly(false, true);
  }

  @Test
  void shouldRegisterAgainWhenItIsNotKnownAndNotAsUnclean() {
    // given
    registered(1);
    life.onImageApplied(image(5, 1));
    life.onHeartbeatDue();
    answer(heard(false, 5));
    life.onHeartbeatDue();

    // when
    answers.get(2).fail(new StreamException(ErrorCode.STALE_BROKER_EPOCH));
    life.onHeartbeatDue();

    // then
    assertThat(lease.isValid()).isFalse();
    assertThat(registration(0).unclean()).isTrue();
    assertThat(registration(3).unclean()).isFalse();
  }

  @ParameterizedTest
  @CsvSource({"DATA_DIRECTORY_INVALID, 1", "DUPLICATE_BROKER_REGISTRATION, 0", "NOT_CONTROLLER, 0"})
  void shouldEndARunningNodeOnlyIfItIsRefusedAsAnOlderCopy(ErrorCode refusal, int ends) {
    // given
    List<Throwable> causes = new ArrayList<>();
    life.onSuperseded(causes::add);
    registered(1);
    life.onImageApplied(image(5, 1));
    life.onHeartbeatDue();
    answer(heard(false, 5));
    life.onHeartbeatDue();
    answers.get(2).fail(new StreamException(ErrorCode.STALE_BROKER_EPOCH));

    // when
    for (int attempt = 3; attempt <= 4; attempt++) {
      life.onHeartbeatDue();
      answers.get(attempt).fail(new StreamException(refusal));
    }

    // then
    assertThat(causes).hasSize(ends);
  }

  @Test
  void shouldFailToStartWhereAskingAgainIsOfNoUse() {
    // when
    life.onHeartbeatDue();
    answers.get(0).fail(new StreamException(ErrorCode.CLUSTER_ID_MISMATCH));

    // then
    assertThat(life.active().failed()).isTrue();
  }

  @Test
  void shouldFailToStartWhereItsSettingsAreRefused() {
    // given
    registered(1);
    life.onHeartbeatDue();

    // when
    answers.get(1).fail(new StreamException(ErrorCode.POLICY_VIOLATION, "log in"));

    // then
    assertThat(life.active().cause()).hasMessage("log in");
  }

  @Test
  void shouldStopOnceOthersLead() {
    // given
    registered(1);

    // when
    Future<Void> stopped = life.beginControlledShutdown();
    boolean early = stopped.isComplete();
    answer(new ControllerResult.BrokerStatus(new HeartbeatReply(3_000, true, 5, true, List.of())));

    // then
    assertThat(early).isFalse();
    assertThat(stopped.succeeded()).isTrue();
    assertThat(((ControllerCommand.BrokerStatus) asked.get(1)).request().wantsToStop()).isTrue();
  }

  @Test
  void shouldReportItsPositionsAtOnceWhenItIsReady() {
    // given
    registered(1);
    List<PartitionImage> leaderless =
        IntStream.range(0, 2)
            .mapToObj(
                number ->
                    new PartitionImage(
                        number, Optional.empty(), 1, 1, List.of(NODE), List.of(NODE)))
            .toList();
    TopicImage topic =
        new TopicImage(
            new TopicId(1, 2), new TopicName("t"), leaderless, TopicSettings.of(Map.of()), false);
    positions.put(topic.partitionId(0), new ReplicaPosition(0, 10));
    positions.put(
        topic.partitionId(1),
        ReplicaPosition.offline(1, Optional.of(new RecordLoss(0, 10, 10, 10, true))));

    // when
    life.onImageApplied(image(5, 1).withTopic(topic));

    // then
    HeartbeatRequest sent = ((ControllerCommand.BrokerPositions) asked.get(1)).request();
    assertThat(sent.isReady()).isTrue();
    assertThat(sent.positions()).hasSize(2).containsKey(topic.partitionId(0));
  }

  private BrokerRegistration registration(int index) {
    return ((ControllerCommand.RegisterBroker) asked.get(index)).registration();
  }

  private void registered(long incarnation) {
    life.onHeartbeatDue();
    answer(new ControllerResult.Registered(incarnation, 3));
  }

  private void answer(ControllerResult answer) {
    answers.get(answers.size() - 1).complete(answer);
  }

  private static ControllerResult heard(boolean isFenced, long leaseVersion) {
    return new ControllerResult.BrokerStatus(
        new HeartbeatReply(3_000, isFenced, leaseVersion, false, List.of()));
  }

  private static ClusterImage image(long version, long incarnation) {
    return TestImage.of(
        version, "cluster", List.of(TestImage.broker(NODE, incarnation, true)), List.of());
  }
}
