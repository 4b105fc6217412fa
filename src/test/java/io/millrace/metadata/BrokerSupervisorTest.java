package io.millrace.metadata;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.model.ErrorCode;
import io.millrace.model.NodeId;
import io.millrace.model.StreamException;
import io.millrace.model.TopicId;
import io.millrace.model.TopicName;
import io.millrace.model.access.AccessChange;
import io.millrace.model.access.Acl;
import io.millrace.model.config.BrokerSettings;
import io.millrace.model.config.TopicSettings;
import io.millrace.model.control.HeartbeatReply;
import io.millrace.model.control.HeartbeatRequest;
import io.millrace.model.image.ClusterImage;
import io.millrace.model.image.PartitionImage;
import io.millrace.model.image.TopicImage;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SplittableRandom;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

class BrokerSupervisorTest {
  private static final NodeId NODE = new NodeId(0);
  private static final int SESSION_MS = 3_000;
  private static final long NOW = 7_000_000_000L;

  private final InMemoryMetadataLog log = new InMemoryMetadataLog();
  private final ControllerDriver driver =
      new ControllerDriver(
          NODE,
          log,
          new Controller(BrokerSettings.of(Map.of()), new SplittableRandom(1)),
          state -> {},
          failure -> {});
  private final BrokerSupervisor supervisor = new BrokerSupervisor(driver, SESSION_MS, 1_000);

  @BeforeEach
  void lead() {
    driver.start();
    driver.join(new Membership("clusterA", NODE));
    log.run();
    supervisor.onLeading(log.state.cluster(), NOW);
  }

  private CompletableFuture<HeartbeatReply> beat() {
    return supervisor
        .onHeartbeat(new HeartbeatRequest(NODE, 1, true, false, Map.of()), NOW)
        .toCompletableFuture();
  }

  @Test
  void shouldGrantASessionOnlyOnceItIsConfirmedThatItLeads() {
    // when
    CompletableFuture<HeartbeatReply> answer = beat();

    // then
    assertThat(answer).isNotDone();
    log.run();
    assertThat(answer).isCompletedWithValueMatching(given -> !given.isFenced());
  }

  @Test
  void shouldConfirmOnlyRoutineHeartbeatsAtTheNextTick() {
    // given
    assertThat(answerAfter(0, 7)).as("the first").isCompleted();

    // when
    CompletableFuture<HeartbeatReply> routine = answerAfter(500, 7);

    // then
    assertThat(routine).isNotDone();
    supervisor.tick(NOW + 510_000_000L);
    log.run();
    assertThat(routine).isCompleted();
    assertThat(answerAfter(1_000, 8)).as("with a new image").isCompleted();
    assertThat(answerAfter(2_000, 8)).as("overdue").isCompleted();
    supervisor.onDeposed();
    supervisor.onLeading(log.state.cluster(), NOW + 2_400_000_000L);
    assertThat(answerAfter(2_500, 8)).as("after an election").isCompleted();
  }

  private CompletableFuture<HeartbeatReply> answerAfter(long ms, long imageVersion) {
    HeartbeatRequest report =
        new HeartbeatRequest(NODE, 1, true, false, Map.of(), imageVersion, false);
    CompletableFuture<HeartbeatReply> answer =
        supervisor.onHeartbeat(report, NOW + ms * 1_000_000L).toCompletableFuture();
    log.run();
    return answer;
  }

  @Test
  void shouldGrantNothingOnceAnotherLeads() {
    // given
    CompletableFuture<HeartbeatReply> answer = beat();

    // when
    supervisor.onDeposed();
    log.run();

    // then
    assertThat(answer)
        .failsWithin(Duration.ZERO)
        .withThrowableThat()
        .havingCause()
        .isInstanceOfSatisfying(
            StreamException.class, e -> assertThat(e.code()).isEqualTo(ErrorCode.NOT_CONTROLLER));
  }

  @Test
  void shouldBeCalmOnceNoBrokerHasComeOrGoneForAWhile() {
    // given
    long second = 1_000_000_000L;
    ClusterImage alone = log.state.cluster();
    ClusterImage without = ClusterImage.empty();

    // when
    boolean atOnce = supervisor.isCalm(2 * second, NOW + second);
    supervisor.onImage(alone, NOW + second);
    boolean afterTwo = supervisor.isCalm(2 * second, NOW + 2 * second);
    supervisor.onImage(without, NOW + 3 * second);
    boolean afterALoss = supervisor.isCalm(2 * second, NOW + 4 * second);
    boolean afterTwoMore = supervisor.isCalm(2 * second, NOW + 5 * second);
    supervisor.onDeposed();

    // then
    assertThat(List.of(atOnce, afterTwo, afterALoss, afterTwoMore))
        .containsExactly(false, true, false, true);
    assertThat(supervisor.isCalm(2 * second, NOW + 9 * second)).isFalse();
  }

  @Test
  void shouldWaitWithLeadershipsForReplicasThatCatchUpButNotForEver() {
    // given
    long second = 1_000_000_000L;
    NodeId other = new NodeId(1);
    List<NodeId> both = List.of(NODE, other);
    PartitionImage behind = new PartitionImage(0, Optional.of(other), 0, 0, both, List.of(other));
    TopicImage topic =
        new TopicImage(
            new TopicId(1, 2),
            new TopicName("t"),
            List.of(behind),
            TopicSettings.of(Map.of()),
            false);

    // when
    supervisor.onImage(log.state.cluster().withTopic(topic), NOW);

    // then
    assertThat(supervisor.isCalm(2 * second, NOW + 31 * second)).isFalse();
    assertThat(supervisor.isCalm(2 * second, NOW + 32 * second)).isTrue();
  }

  @Test
  void shouldGrantNoSessionToABrokerThatItIsAboutToFence() {
    // given
    supervisor.tick(NOW + (SESSION_MS + 1) * 1_000_000L);
    log.hold();

    // when
    CompletableFuture<HeartbeatReply> answer = beat();
    log.run();

    // then
    assertThat(log.state.cluster().broker(NODE).orElseThrow().fenced()).isFalse();
    assertThat(answer).isCompletedWithValueMatching(HeartbeatReply::isFenced);
  }

  @Test
  void shouldWaitUntilAllBrokersHaveAppliedAnImage() {
    // given
    CompletableFuture<Void> applied = supervisor.applied(7, NOW).toCompletableFuture();

    // when
    applying(6, false);
    boolean early = applied.isDone();
    applying(7, false);

    // then
    assertThat(early).isFalse();
    assertThat(applied).isCompleted();
    assertThat(supervisor.applied(7, NOW)).isCompleted();
  }

  private CompletableFuture<HeartbeatReply> applying(long imageVersion, boolean requiresLogin) {
    return supervisor
        .onHeartbeat(
            new HeartbeatRequest(NODE, 1, true, false, Map.of(), imageVersion, requiresLogin), NOW)
        .toCompletableFuture();
  }

  @Test
  void shouldNotWaitLongerThanASessionForABrokerThatDoesNotFollow() {
    // given
    CompletableFuture<Void> applied = supervisor.applied(7, NOW).toCompletableFuture();

    // when
    supervisor.tick(NOW + SESSION_MS * 1_000_000L);

    // then
    assertThat(applied).isCompleted();
  }

  @Test
  void shouldKeepABrokerFencedThatServesClientsWithoutLogInWhereThatIsRequired() {
    // given
    driver.execute(
        controller ->
            controller.changeAccess(new AccessChange.AddAcls(List.of(Acl.LOGIN_REQUIRED))));
    driver.execute(
        controller -> controller.brokers().fence(controller.committed().cluster().brokers()));
    log.run();
    supervisor.onImage(log.state.cluster(), NOW);

    // when
    CompletableFuture<HeartbeatReply> open = applying(7, false);
    log.run();
    boolean afterOpen = log.state.cluster().broker(NODE).orElseThrow().fenced();
    applying(7, true);
    log.run();

    // then
    assertThat(afterOpen).isTrue();
    assertThat(open)
        .failsWithin(Duration.ZERO)
        .withThrowableThat()
        .withMessageContaining("start node 0 with security.mode=enforce");
    assertThat(log.state.cluster().broker(NODE).orElseThrow().fenced()).isFalse();
  }

  @Test
  void shouldAskOnceForManyBrokers() {
    // given
    int before = log.confirmations;

    // when
    for (int i = 0; i < 200; i++) {
      beat();
      log.run();
    }
    supervisor.tick(NOW + 100_000_000);

    // then
    assertThat(log.confirmations - before).isEqualTo(2);
  }
}
