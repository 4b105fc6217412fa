package io.millrace.metadata;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.model.NodeId;
import io.millrace.model.image.BrokerImage;
import io.millrace.model.image.ClusterImage;
import io.millrace.model.image.ProcessIncarnation;
import io.millrace.model.image.QuorumImage;
import io.millrace.testing.TestImage;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class QuorumReconcilerTest {
  private final InMemoryMetadataLog log = new InMemoryMetadataLog();
  private QuorumMembers known = QuorumMembers.NONE;
  private final QuorumReconciler reconciler = new QuorumReconciler(log, now -> known = now);
  private LogMembers committed = members(1);
  private ClusterImage image =
      TestImage.of(1, "cluster", brokers(), List.of())
          .withQuorum(new QuorumImage(Optional.of(new NodeId(1)), Set.of(), Set.of()));

  QuorumReconcilerTest() {
    reconciler.onFounders(committed.voters());
    reconciler.onMembers(committed);
  }

  private static List<BrokerImage> brokers() {
    return IntStream.rangeClosed(1, 5)
        .mapToObj(
            id ->
                new BrokerImage(
                    new NodeId(id),
                    "disk" + id,
                    1,
                    id > 3,
                    false,
                    Optional.empty(),
                    List.of(),
                    2,
                    ProcessIncarnation.UNKNOWN))
        .toList();
  }

  private static LogMembers members(int... ids) {
    return new LogMembers(
        IntStream.of(ids)
            .mapToObj(id -> new MemberId(new NodeId(id), "disk" + id))
            .collect(Collectors.toSet()),
        Set.of());
  }

  private void commit(LogMembers now) {
    committed = now;
    reconciler.onMembers(now);
  }

  /** What the controller does after each change, as often as the image differs from the log. */
  private void control() {
    QuorumImage next = known.toRecord(image);
    while (!next.equals(image.quorum())) {
      image = image.withQuorum(next);
      reconciler.keep(image);
      next = known.toRecord(image);
    }
  }

  private static Set<NodeId> nodes(int... ids) {
    return IntStream.of(ids).mapToObj(NodeId::new).collect(Collectors.toSet());
  }

  @Test
  void shouldNameAVoterOnceTheLogHasCommittedIt() {
    // when
    control();

    // then
    assertThat(log.wantedMembers).isEqualTo(members(1, 2, 3));
    assertThat(image.voters()).isEqualTo(nodes(1));
    assertThat(image.learners()).isEqualTo(nodes(2, 3));

    // when
    commit(members(1, 2, 3));
    control();

    // then
    assertThat(image.voters()).isEqualTo(nodes(1, 2, 3));
    assertThat(image.learners()).isEmpty();
  }

  @Test
  void shouldKeepTheMembersWhileNoBrokerIsUsable() {
    // given
    control();
    commit(members(1, 2, 3));
    log.membersChanged.complete(null);
    brokers().forEach(broker -> image = image.withBroker(broker.marked(true, false)));

    // when
    reconciler.keep(image);

    // then
    assertThat(image.learners())
        .as("the metadata has yet to name the new voters")
        .isEqualTo(nodes(2, 3));
    assertThat(known.wanted(image).voters()).isEqualTo(nodes(1, 2, 3));
    assertThat(known.wanted(image).learners()).isEmpty();
  }

  @Test
  void shouldPlanNoNodeAsBothVoterAndLearnerWhileNoBrokerIsUsable() {
    // given
    MemberId formerDisk = new MemberId(new NodeId(2), "former");
    commit(
        new LogMembers(
            Set.of(new MemberId(new NodeId(1), "disk1"), formerDisk), members(2).voters()));

    // when
    brokers().forEach(broker -> image = image.withBroker(broker.marked(true, false)));

    // then
    assertThat(known.wanted(image).voters()).isEqualTo(nodes(1, 2));
    assertThat(known.wanted(image).learners()).isEmpty();
  }

  /** A member that it does not name would leave when the leader is gone, though it has a vote. */
  @ParameterizedTest
  @ValueSource(longs = {1, 2, 3, 4, 5, 6, 7, 8, 9, 10})
  void shouldNameEveryMemberWhateverHappensDuringAChange(long seed) {
    // given
    SplittableRandom random = new SplittableRandom(seed);
    control();

    for (int i = 0; i < 2_000; i++) {
      // when
      switch (random.nextInt(4)) {
        case 0 -> {
          BrokerImage broker = image.broker(new NodeId(2 + random.nextInt(4))).orElseThrow();
          image = image.withBroker(broker.marked(!broker.fenced(), random.nextInt(5) == 0));
        }
        case 1 -> endChange(random.nextBoolean());
        default -> changeOne();
      }

      // then
      assertThat(named()).containsAll(committedNodes());
      control();
      assertThat(image.voters()).isEqualTo(committedNodes());
    }
  }

  private Set<NodeId> named() {
    Set<NodeId> named = new HashSet<>(image.voters());
    named.addAll(image.learners());
    return named;
  }

  private Set<NodeId> committedNodes() {
    return committed.voters().stream().map(MemberId::nodeId).collect(Collectors.toSet());
  }

  /** The next step of the change under way: new voters come first. */
  private void changeOne() {
    if (log.membersChanged.isDone()) {
      return;
    }
    Set<MemberId> voters = new HashSet<>(committed.voters());
    Optional<MemberId> missing =
        log.wantedMembers.voters().stream().filter(one -> !voters.contains(one)).findFirst();
    missing.ifPresentOrElse(
        voters::add,
        () ->
            voters.stream()
                .filter(one -> !log.wantedMembers.voters().contains(one))
                .findFirst()
                .ifPresent(voters::remove));
    commit(new LogMembers(voters, Set.of()));
  }

  private void endChange(boolean fails) {
    if (fails) {
      log.membersChanged.completeExceptionally(new IllegalStateException("no leader"));
    } else if (committed.voters().equals(log.wantedMembers.voters())) {
      log.membersChanged.complete(null);
    }
    reconciler.keep(image);
  }
}
