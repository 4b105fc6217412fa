package io.millrace.diagnosis;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.diagnosis.Problem.Kind;
import io.millrace.model.NodeId;
import io.millrace.model.PartitionId;
import io.millrace.model.TopicId;
import io.millrace.model.TopicName;
import io.millrace.model.config.BrokerSettings;
import io.millrace.model.config.TopicSettings;
import io.millrace.model.image.ClusterImage;
import io.millrace.model.image.NodeSettings;
import io.millrace.model.image.PartitionImage;
import io.millrace.model.image.TopicImage;
import io.millrace.testing.TestImage;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class ReplicationRulesTest {
  private static final NodeId ONE = new NodeId(1);
  private static final NodeId TWO = new NodeId(2);
  private static final TopicId TOPIC = new TopicId(7, 1);

  /** Partition 0 has both replicas in sync, 1 lacks the one on node 2, 2 is only on node 2. */
  private static List<Problem> examine(boolean isTwoAway, String subject, PartitionId... unserved) {
    ClusterImage image =
        TestImage.of(
            3,
            "c",
            List.of(TestImage.broker(ONE, 1, false), TestImage.broker(TWO, 1, isTwoAway)),
            List.of(
                new TopicImage(
                    TOPIC,
                    new TopicName("t"),
                    List.of(
                        partition(0, ONE, List.of(ONE, TWO), List.of(ONE, TWO)),
                        partition(1, ONE, List.of(ONE, TWO), List.of(ONE)),
                        partition(2, isTwoAway ? null : TWO, List.of(TWO), List.of(TWO))),
                    TopicSettings.of(Map.of()),
                    false)));
    return new ReplicationRules(
            image,
            Set.of(unserved),
            new NodeSettings(BrokerSettings.of(Map.of()), ClusterImage::empty),
            50)
        .examine(subject);
  }

  private static Problem ofEmptiedNodeOne(NodeId... replicas) {
    List<NodeId> none = List.of();
    PartitionImage emptied =
        new PartitionImage(
            0,
            Optional.empty(),
            1,
            1,
            List.of(replicas),
            none,
            none,
            none,
            List.of(ONE),
            false,
            none,
            List.of(ONE),
            -1,
            0,
            Optional.empty());
    TopicImage topic =
        new TopicImage(
            TOPIC, new TopicName("t"), List.of(emptied), TopicSettings.of(Map.of()), false);
    ClusterImage image =
        TestImage.of(
            3,
            "c",
            List.of(TestImage.broker(ONE, 1, false), TestImage.broker(TWO, 1, false)),
            List.of(topic));
    return new ReplicationRules(
            image, Set.of(), new NodeSettings(BrokerSettings.of(Map.of()), ClusterImage::empty), 50)
        .examine("")
        .get(0);
  }

  private static PartitionImage partition(
      int number,
      @org.jspecify.annotations.Nullable NodeId leader,
      List<NodeId> all,
      List<NodeId> inSync) {
    return new PartitionImage(number, Optional.ofNullable(leader), 1, 1, all, inSync);
  }

  @Test
  void shouldExplainWhatANodeTookAwayByTheNode() {
    // when
    List<Problem> problems = examine(true, "");

    // then
    assertThat(problems).extracting(Problem::kind).containsExactly(Kind.NODE_AWAY, Kind.NO_LEADER);
    assertThat(problems.get(1).text()).startsWith("Partition t 2 has no leader");
    assertThat(problems.get(1).cause())
        .isEqualTo("A complete copy of its records exists only on node 2, which is down.");
  }

  @Test
  void shouldSayWhyAReplicaIsMissingWhenAsked() {
    // when // then
    assertThat(examine(true, "partition t 1").get(1).cause())
        .isEqualTo("Its other replica is on node 2, currently down.");
    assertThat(examine(false, "").get(0).cause()).startsWith("Its replica on node 2 is lagging");
  }

  @Test
  void shouldFindAPartitionWhoseLeaderCannotUseItsLog() {
    // when // then
    assertThat(examine(false, "partition t 0", new PartitionId(TOPIC, 0)).get(0).text())
        .isEqualTo("Partition t 0 is offline: its leader cannot use its log.");
  }

  @Test
  void shouldNameTheCommandForAPartitionThatHasLostRecords() {
    // when
    Problem ofEmptied = ofEmptiedNodeOne(ONE);
    Problem ofUnserved = examine(false, "partition t 0", new PartitionId(TOPIC, 0)).get(0);

    // then
    assertThat(ofEmptied.cause())
        .contains("only on node 1, whose data directory has been replaced");
    assertThat(List.of(ofEmptied.todo(), ofUnserved.todo()))
        .allSatisfy(todo -> assertThat(todo).contains("topic accept-loss t --partition 0"));
  }

  @Test
  void shouldAdviseNoDrainForANodeThatIsAwayAndLeaveALossToTheOperator() {
    // when
    List<Problem> problems = examine(true, "");

    // then
    assertThat(problems.get(0).todo())
        .contains("an empty node with node.id=2", "millrace cluster forget 2")
        .doesNotContain("drain");
    assertThat(problems.get(1).todo()).contains("millrace topic accept-loss t --partition 2");
  }

  @Test
  void shouldFindATopicWithFewerReplicasThanItsFactor() {
    // given
    List<NodeId> both = List.of(ONE, TWO);
    TopicImage topic =
        new TopicImage(
            TOPIC,
            new TopicName("t"),
            List.of(partition(0, ONE, both, both), partition(1, ONE, List.of(ONE), List.of(ONE))),
            TopicSettings.of(Map.of()),
            false);
    ClusterImage image =
        TestImage.of(3, "c", List.of(TestImage.broker(ONE, 1, false)), List.of(topic));

    // when
    List<Problem> problems = new MissingReplicas().problems(image);

    // then
    assertThat(problems).hasSize(1);
    assertThat(problems.get(0).subjects()).containsExactly("topic t", "partition t 1");
    assertThat(problems.get(0).text())
        .isEqualTo("Topic t has partitions with 1 of its 2 replicas.");
    assertThat(problems.get(0).todo()).contains("millrace topic alter t --replication-factor 1");
  }

  @Test
  void shouldNameTheOtherReplicasOfAPartitionThatHasLostRecords() {
    // when
    Problem problem = ofEmptiedNodeOne(ONE, TWO, new NodeId(3));

    // then
    assertThat(problem.cause())
        .contains("last in sync on node 1", "on nodes 2, 3 may be missing")
        .doesNotContain("only on");
    assertThat(problem.todo()).contains("Start node 3", "continues with the longest log");
  }

  @Test
  void shouldGiveOneCommandIfTheNodeWasOutOfSyncBeforeThePowerCut() {
    // given
    List<NodeId> none = List.of();
    List<PartitionImage> waiting =
        IntStream.range(0, 2)
            .mapToObj(
                number ->
                    new PartitionImage(
                        number,
                        Optional.empty(),
                        1,
                        1,
                        List.of(ONE, TWO),
                        none,
                        none,
                        none,
                        List.of(ONE),
                        false,
                        none,
                        none,
                        -1,
                        0,
                        Optional.empty()))
            .toList();
    ClusterImage image =
        TestImage.of(
            3,
            "c",
            List.of(TestImage.broker(ONE, 1, false), TestImage.broker(TWO, 1, true)),
            List.of(
                new TopicImage(
                    TOPIC, new TopicName("t"), waiting, TopicSettings.of(Map.of()), false)));

    // when
    Optional<Problem> problem = new AwaitedNodes(image).problem();

    // then
    assertThat(problem).map(Problem::command).contains("millrace cluster accept-loss 2 --dry-run");
  }

  @Test
  void shouldGiveOneProblemAndOneCommandForAllPartitionsThatWaitForANode() {
    // given
    List<PartitionImage> waiting =
        IntStream.range(0, 56)
            .mapToObj(number -> partition(number, null, List.of(ONE, TWO), List.of(TWO)))
            .toList();
    ClusterImage image =
        TestImage.of(
            3,
            "c",
            List.of(TestImage.broker(ONE, 1, false), TestImage.broker(TWO, 1, true)),
            List.of(
                new TopicImage(
                    TOPIC, new TopicName("t"), waiting, TopicSettings.of(Map.of()), false)));
    ReplicationRules rules =
        new ReplicationRules(
            image,
            Set.of(),
            new NodeSettings(BrokerSettings.of(Map.of()), ClusterImage::empty),
            50);

    // when
    List<Problem> problems = rules.examine("");

    // then
    assertThat(problems).extracting(Problem::kind).containsExactly(Kind.NO_LEADER, Kind.NODE_AWAY);
    assertThat(problems.get(0).text())
        .isEqualTo("56 partitions have no leader and are waiting for node 2.");
    assertThat(problems.get(0).command()).isEqualTo("millrace cluster accept-loss 2 --dry-run");
    assertThat(rules.examine("partition t 7"))
        .extracting(Problem::id)
        .contains("no-leader:partition t 7");
    assertThat(rules.examine("topic t"))
        .filteredOn(problem -> problem.kind() == Kind.NO_LEADER)
        .first()
        .satisfies(
            problem -> {
              assertThat(problem.cause()).isEqualTo(problems.get(0).cause());
              assertThat(problem.todo())
                  .startsWith("Start node 2.")
                  .contains("'millrace cluster accept-loss 2'");
            });
  }
}
