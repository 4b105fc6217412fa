package io.millrace.metadata;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.diagnosis.ControllerProblems;
import io.millrace.model.NodeId;
import io.millrace.model.TopicName;
import io.millrace.model.config.BrokerSettings;
import io.millrace.model.control.BrokerRegistration;
import io.millrace.model.control.ControllerCommand;
import io.millrace.model.control.PartitionResult;
import io.millrace.model.control.ReplicaPosition;
import io.millrace.model.image.BrokerImage;
import io.millrace.model.image.PartitionImage;
import io.millrace.model.image.TopicImage;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.concurrent.CompletionStage;
import java.util.function.Supplier;
import org.junit.jupiter.api.Test;

/** The states between the parts of a decision, with one partition to a part. */
class InterruptedDecisionsTest {
  private static final NodeId A = new NodeId(1);
  private static final NodeId B = new NodeId(2);
  private static final NodeId C = new NodeId(3);
  private static final TopicName TOPIC = new TopicName("topic");
  private static final EntryLimit TINY = new EntryLimit(0, (record, version) -> 1);

  private final RulesFixture rules = new RulesFixture();
  private final BrokerDecisions brokers = rules.controller.brokers();
  private final InMemoryMetadataLog log = new InMemoryMetadataLog();
  private final Controller successor =
      new Controller(BrokerSettings.of(Map.of()), new SplittableRandom(1));
  private final ControllerDriver driver =
      new ControllerDriver(B, log, successor, state -> {}, failure -> {});
  private final BrokerSupervisor supervisor = new BrokerSupervisor(driver, 600_000, 600_000);

  InterruptedDecisionsTest() {
    rules.brokers(A, B, C);
    rules.take(rules.controller.createTopic(TOPIC, 9, 3, Map.of(), false));
    rules.controller.parts().setLimit(TINY);
    successor.parts().setLimit(TINY);
  }

  private <T> Supplier<Decision<T>> commitFirstPart(Decision<T> decision) {
    Decision.Part<T> part = (Decision.Part<T>) decision;
    rules.commit(part.proposal());
    return part.rest();
  }

  private static List<PartitionImage> partitions(MetadataState state) {
    return state.cluster().topic(TOPIC).orElseThrow().partitions();
  }

  private void takeOverHalfway() {
    commitFirstPart(brokers.fence(List.of(rules.broker(A))));
    log.state = rules.state();
    driver.start();
    log.run();
    supervisor.onLeading(log.state.cluster(), 0);
  }

  private void tick() {
    supervisor.tick(0);
    log.run();
  }

  private List<String> why() {
    return new ControllerProblems(B, driver::failures)
        .problems(log.state.cluster()).stream().map(each -> each.text()).toList();
  }

  @Test
  void shouldFinishTheFailoverOfAFormerController() {
    // given
    takeOverHalfway();
    assertThat(why()).containsExactly("Node 1 is down, and is still the leader of 2 partitions.");

    // when
    tick();

    // then
    assertThat(partitions(log.state)).noneMatch(each -> each.mayLead(A));
    assertThat(why()).isEmpty();
  }

  @Test
  void shouldShowAFailedDecisionUntilItsRetrySucceeds() {
    // given
    takeOverHalfway();
    log.next = InMemoryMetadataLog.Fate.REFUSED;

    // when // then
    tick();
    assertThat(why()).contains("The controller, node 2, cannot move partitions off stopped nodes.");
    tick();
    assertThat(why()).isEmpty();
  }

  @Test
  void shouldNotShowARefusedRequestAsAFailure() {
    // given
    takeOverHalfway();

    // when
    CompletionStage<BrokerImage> answer =
        driver.attempt(
            "register", each -> each.brokers().register(rules.registration(C, "other", false)));

    // then
    assertThat(answer).isCompletedExceptionally();
    assertThat(driver.failures()).isEmpty();
  }

  @Test
  void shouldNotFenceANodeAgainThatReturnsBetweenTwoParts() {
    // given
    Supplier<Decision<Integer>> rest = commitFirstPart(brokers.fence(List.of(rules.broker(A))));
    rules.unfence(A);

    // when
    rules.take(rest.get());

    // then
    assertThat(rules.broker(A).fenced()).isFalse();
    assertThat(partitions(rules.state())).filteredOn(each -> each.isLedBy(A)).hasSize(2);
  }

  @Test
  void shouldFenceFirstAndRegisterLast() {
    // given
    BrokerRegistration afterPowerLoss = rules.registration(A, "disk" + A, true);
    rules.onCommit =
        proposal -> {
          assertThat(rules.broker(A).fenced()).isTrue();
          if (rules.broker(A).incarnation() > 1) {
            assertThat(partitions(rules.state())).noneMatch(each -> each.mayLead(A));
          }
        };
    commitFirstPart(brokers.register(afterPowerLoss));

    // when
    BrokerImage retried = rules.take(brokers.register(afterPowerLoss));

    // then
    assertThat(retried.incarnation()).isEqualTo(2);
  }

  @Test
  void shouldLowerTheMinimumOnlyOnceNoReplicaIsEligible() {
    // given
    rules.fence(B, C);

    // when
    Supplier<Decision<TopicImage>> rest =
        commitFirstPart(rules.controller.alterTopic(TOPIC, Map.of("min.insync.replicas", "1")));

    // then
    assertThat(rules.state().cluster().topic(TOPIC).orElseThrow().settings().given()).isEmpty();
    assertThat(rules.take(rest.get()).partitions())
        .allMatch(each -> each.eligibleLeaderReplicas().isEmpty());
  }

  @Test
  void shouldFinishAFailoverBeforeItForgetsTheNode() {
    // given
    commitFirstPart(brokers.fence(List.of(rules.broker(A))));

    // when
    rules.take(brokers.forget(A));

    // then
    assertThat(partitions(rules.state()))
        .allMatch(each -> each.leader().isPresent() && !each.mayLead(A));
  }

  @Test
  void shouldReportEveryAcceptedLossOfATopicThatIsPartlyServed() {
    // given
    TopicImage topic =
        rules.take(rules.controller.createTopic(new TopicName("single"), 9, 1, Map.of(), false));
    rules.fence(A);
    rules.register(A, "empty", false);
    rules.unfence(A);
    ControllerCommand.AcceptLoss command =
        new ControllerCommand.AcceptLoss(topic.name(), List.of(), false);
    assertThat(brokers.acceptLoss(command)).isInstanceOf(Decision.Refused.class);
    for (NodeId node : List.of(A, B, C)) {
      rules
          .positionsWanted(node)
          .forEach(
              id ->
                  brokers.onPositions(rules.broker(node), Map.of(id, new ReplicaPosition(-1, 0))));
    }

    // when
    List<PartitionResult> results = rules.take(brokers.acceptLoss(command));

    // then
    assertThat(results).hasSize(3).allMatch(each -> each.reason().contains("is lost"));
    assertThat(brokers.acceptLoss(command))
        .as("the next command waits for new reports")
        .isInstanceOf(Decision.Refused.class);
  }

  @Test
  void shouldFinishADrainInMaintenance() {
    // given
    commitFirstPart(brokers.drain(A, true));

    // when
    rules.settleVoters();
    rules.maintain();

    // then
    assertThat(partitions(rules.state())).noneMatch(each -> each.isLedBy(A));
  }
}
