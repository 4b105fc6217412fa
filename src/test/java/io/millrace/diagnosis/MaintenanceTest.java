package io.millrace.diagnosis;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.model.Feature;
import io.millrace.model.MoveProgress;
import io.millrace.model.MoveProgress.Move;
import io.millrace.model.NodeId;
import io.millrace.model.TopicId;
import io.millrace.model.TopicName;
import io.millrace.model.config.BrokerSettings;
import io.millrace.model.config.TopicSettings;
import io.millrace.model.image.BrokerImage;
import io.millrace.model.image.ClusterImage;
import io.millrace.model.image.MovingReplicas.Replica;
import io.millrace.model.image.NodeSettings;
import io.millrace.model.image.PartitionImage;
import io.millrace.model.image.QuorumImage;
import io.millrace.model.image.TopicImage;
import io.millrace.testing.TestImage;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** The answers to an operator who stops or drains one of four nodes. */
class MaintenanceTest {
  private final Map<Integer, Replica> reported = new HashMap<>();
  private ClusterImage image = ClusterImage.empty().withMetadataVersion(Feature.latestVersion());

  MaintenanceTest() {
    nodes(1, 2, 3, 4).forEach(node -> image = TestImage.withDeclared(image, node, Map.of(), false));
    quorum(nodes(1, 2, 3), nodes());
    partition(nodes(1, 2, 3), nodes(1, 2, 3), nodes(), nodes());
  }

  @Test
  void shouldLetANodeStopOnlyWhileEnoughOthersAreInSync() {
    assertThat(objections(1, 2, 3, 4)).isEmpty();

    partition(nodes(1, 2, 3), nodes(1, 2), nodes(), nodes());

    assertThat(objections(1, 2, 3, 4))
        .singleElement()
        .asString()
        .contains("1 partition (t-0) would fall below min.insync.replicas", "Wait until");
    assertThat(objections(3, 1, 2, 4)).isEmpty();
  }

  @Test
  void shouldNotCountOnANodeThatIsSilentAndNotFencedYet() {
    assertThat(objections(1, 2, 4)).hasSize(2).first().asString().contains("Only 1 of 3 voters");
    assertThat(objections(4, 1, 2)).isEmpty();
  }

  @Test
  void shouldKeepTheOnlyVoterAndVotersThatAreChanging() {
    partition(nodes(4), nodes(4), nodes(), nodes());
    quorum(nodes(1), nodes(2));
    assertThat(objections(2, 1, 3, 4)).singleElement().asString().contains("voters are changing");
    assertThat(notes("node 2")).containsExactly("Node 2 is not a voter yet.");

    mark(3, false, true);
    mark(4, false, true);

    assertThat(objections(2, 1, 3, 4)).isEmpty();
    assertThat(objections(1, 2, 3, 4)).singleElement().asString().contains("the only voter");
  }

  @Test
  void shouldCountTopicsThatItMustNotName() {
    partition(nodes(4), nodes(4), nodes(), nodes());
    mark(4, false, true);

    assertThat(check(4, 1, 2, 3).objections(topic -> false))
        .singleElement()
        .asString()
        .startsWith("1 partition would have no in-sync replica. Waiting does not help");
    assertThat(MoveProgress.of(moves(), topic -> false))
        .isEqualTo(new MoveProgress(1, 0, 0, List.of()));
  }

  @Test
  void shouldShowAHealthyDrainAsProgressAndNotAsAFault() {
    // given
    mark(3, false, true);
    reported.put(1, new Replica(9_000, 9_000, 0));
    assertThat(step()).isEqualTo("queued 9000 0: its turn (cluster.balance.moves.max)");

    // when
    partition(nodes(1, 2, 4, 3), nodes(1, 2, 3), nodes(4), nodes(3));
    reported.put(4, new Replica(2_000, 2_000, 500));

    // then
    assertThat(step()).isEqualTo("copying 7000 500: node 4 to catch up");
    assertThat(notes("node 3"))
        .isEqualTo(notes(""))
        .containsExactly(
            "Node 3 is being drained: 1 partition and 7.0 kB are left, at 500 bytes/s.");
    assertThat(new ReplicationRules(image, Set.of(), settings(), 10).examine("")).isEmpty();
  }

  @Test
  void shouldSayWhatAStuckDrainWaitsFor() {
    mark(3, false, true);
    mark(4, true, false);
    assertThat(step()).isEqualTo("waiting -1 0: a running node that can host the replica");

    partition(nodes(1, 2, 4, 3), nodes(1, 2, 3), nodes(4), nodes(3));

    assertThat(step()).isEqualTo("waiting -1 0: node 4, which is down");
  }

  @Test
  void shouldShowAVerificationAndAnUnfinishedUpgrade() {
    partition(nodes(1, 2), nodes(1, 2), nodes(), nodes(2));
    reported.put(1, new Replica(9_000, 4_000, 100));
    assertThat(step()).isEqualTo("verifying 4000 100: node 1 to verify the replica that stays");

    image = image.withMetadataVersion(Feature.latestVersion() - 1);

    assertThat(notes("node 4"))
        .singleElement()
        .asString()
        .contains("stays at version " + image.metadataVersion());
  }

  @Test
  void shouldNoteReplicasThatShareARackWhileAnotherHasNone() {
    for (BrokerImage old : image.brokers()) {
      Optional<String> rack = Optional.of(old.id().value() < 4 ? "a" : "b");
      image =
          image.withBroker(
              new BrokerImage(old.id(), "", 1, false, false, rack, old.endpoints(), 7, old.life()));
    }
    assertThat(notes("topic t")).singleElement().asString().contains("replicas in one rack");

    partition(nodes(1, 2, 4), nodes(1, 2, 4), nodes(), nodes());

    assertThat(notes("")).isEmpty();
  }

  private List<String> objections(int node, int... answering) {
    return check(node, answering).objections(topic -> true);
  }

  private StopCheck check(int node, int... answering) {
    return new StopCheck(image, settings(), new NodeId(node), Set.copyOf(nodes(answering)));
  }

  private NodeSettings settings() {
    return new NodeSettings(BrokerSettings.of(Map.of()), () -> image);
  }

  private List<Move> moves() {
    return PendingMoves.of(
        image, (node, id) -> Optional.ofNullable(reported.get(node.value())), Optional.empty());
  }

  private String step() {
    Move move = moves().get(0);
    return "%s %s %s: %s"
        .formatted(move.state(), move.bytesLeft(), move.bytesPerSecond(), move.waitsFor());
  }

  private List<String> notes(String subject) {
    List<Problem> notes = ClusterNotes.about(subject, image, moves());
    assertThat(notes).allMatch(note -> note.kind().level().equals("note"));
    return notes.stream().map(Problem::text).toList();
  }

  private void mark(int node, boolean fenced, boolean draining) {
    image = image.withBroker(image.broker(new NodeId(node)).orElseThrow().marked(fenced, draining));
  }

  private void quorum(List<NodeId> voters, List<NodeId> learners) {
    image =
        image.withQuorum(
            new QuorumImage(Optional.of(voters.get(0)), Set.copyOf(voters), Set.copyOf(learners)));
  }

  private void partition(
      List<NodeId> replicas, List<NodeId> inSync, List<NodeId> adding, List<NodeId> removing) {
    PartitionImage partition =
        new PartitionImage(
            0,
            Optional.of(inSync.get(0)),
            0,
            0,
            replicas,
            inSync,
            adding,
            removing,
            List.of(),
            false,
            List.of());
    image =
        image.withTopic(
            new TopicImage(
                new TopicId(1, 1),
                new TopicName("t"),
                List.of(partition),
                TopicSettings.of(Map.of()),
                false));
  }

  private static List<NodeId> nodes(int... ids) {
    return IntStream.of(ids).mapToObj(NodeId::new).toList();
  }
}
