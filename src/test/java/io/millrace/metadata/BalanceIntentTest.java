package io.millrace.metadata;

import static io.millrace.metadata.DiskCluster.GB;
import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.diagnosis.Problem;
import io.millrace.diagnosis.UnreportedDisks;
import io.millrace.model.NodeId;
import io.millrace.model.PartitionId;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Balancing that is interrupted by a change of controller, or by a node that is down or silent. */
class BalanceIntentTest {
  private static final String ENABLE = "cluster.balance.enable";
  private static final String MOVES_MAX = "cluster.balance.moves.max";

  private DiskCluster cluster = new DiskCluster(1, Map.of(MOVES_MAX, "4"));

  /** Begins a rebalance of even counts and uneven sizes, which only a request evens out. */
  private void rebalanceBySize() {
    cluster
        .join(100 * GB, 1, 2, 3)
        .create("t", 27, 1, each -> each.isLedBy(new NodeId(1)) ? 6 * GB : GB);
    assertThat(cluster.settle().rebalance()).isEqualTo(12);
  }

  /** Begins a rebalance onto a fourth node, with automatic balancing off. */
  private void rebalanceOntoNewNode() {
    set(ENABLE, "false");
    cluster.join(100 * GB, 1, 2, 3).create("t", 24, 3, any -> GB / 10);
    cluster.join(100 * GB, 4).settle().rebalance();
    assertThat(cluster.copies).isEqualTo(4);
  }

  @Test
  void shouldFinishARebalanceUnderAnotherController() {
    // given
    rebalanceBySize();

    // when
    cluster.electAnotherController();

    // then
    assertThat(cluster.settle().gap()).isZero();
    assertThat(cluster.copies).isEqualTo(12);
    assertThat(stored()).isEqualTo(BalanceIntent.NONE);
  }

  @ParameterizedTest
  @CsvSource({"false, true", "true, true", "false, false"})
  void shouldFinishARebalanceWhenANodeReturns(boolean sharesVolume, boolean wasController) {
    // given
    cluster.sharesVolume = sharesVolume;
    rebalanceOntoNewNode();
    cluster.rules.fence(new NodeId(2));
    if (wasController) {
      cluster.electAnotherController();
    }
    cluster.settle().maintain(150);
    assertThat(cluster.replicas(4)).isLessThan(18);

    // when
    cluster.revive(2);

    // then
    assertThat(cluster.settle().replicas(4)).isEqualTo(18);
    assertThat(stored()).isEqualTo(BalanceIntent.NONE);
  }

  @Test
  void shouldFillALargerDiskBeyondEvenCountsUnderAnotherController() {
    // given
    cluster.join(100 * GB, 1, 2, 3).create("t", 120, 1, any -> 2 * GB);
    cluster.join(200 * GB, 4).awaitCopies(30);

    // when
    cluster.electAnotherController();

    // then
    assertThat(cluster.settle().gap()).isLessThan(6);
    assertThat(cluster.copiedBytes).isEqualTo(cluster.logBytes(4));
    assertThat(stored()).isEqualTo(BalanceIntent.NONE);
  }

  @ParameterizedTest
  @CsvSource({"2, 20, 10", "4, 0, 15"})
  void shouldBalanceTheOthersUntilASilentNodeReports(int silent, int own, int ofOthers) {
    // given
    cluster.join(100 * GB, 1, 2, 3).create("t", 60, 1, any -> GB);
    cluster.silent.add(silent);
    cluster.electAnotherController();

    // when
    cluster.join(100 * GB, 4, 5).settle();

    // then
    assertThat(cluster.replicas(silent)).isEqualTo(own);
    assertThat(cluster.replicas(5)).isEqualTo(ofOthers);
    assertThat(cluster.rules.controller.brokers().moves().missingReports()).isEmpty();
    assertThat(notesOfNodeOne(1)).containsExactly("Balancing skips node " + silent + ".");
    assertThat(notesOfNodeOne(3)).isEmpty();
    cluster.silent.clear();
    assertThat(cluster.settle().gap()).isZero();
    assertThat(stored()).isEqualTo(BalanceIntent.NONE);
    assertThat(notesOfNodeOne(1)).isEmpty();
  }

  private Stream<String> notesOfNodeOne(int controller) {
    return new UnreportedDisks(
            new NodeId(1), cluster.rules.controller.brokers().moves()::overdueReports)
            .problems(
                cluster
                    .image()
                    .withQuorum(cluster.image().quorum().withController(new NodeId(controller))))
            .stream()
            .map(Problem::text);
  }

  @Test
  void shouldWaitForAReportThatIsOnlyLate() {
    // given
    cluster.join(100 * GB, 1, 2, 3).create("t", 60, 1, any -> GB);
    cluster.settle().silent.add(4);

    // when
    cluster.join(100 * GB, 4).maintain(2);

    // then
    assertThat(cluster.rules.controller.brokers().moves().missingReports())
        .containsExactly(new NodeId(4));
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void shouldNotResumeACancelledRebalance(boolean bySetting) {
    // given
    rebalanceOntoNewNode();
    if (bySetting) {
      set(ENABLE, "true");
      cluster.maintain(1);
      set(ENABLE, "false");
    } else {
      PartitionId any = cluster.sizes.keySet().iterator().next();
      cluster.rules.decide(brokers -> brokers.reassign(Map.of(any, Optional.empty())));
    }

    // when
    cluster.electAnotherController();

    // then
    assertThat(cluster.settle().copies).isEqualTo(4);
    assertThat(stored()).isEqualTo(BalanceIntent.NONE);
  }

  @Test
  void shouldKeepTheIntentInASnapshotAndAcrossARejectedProposal() {
    // given
    rebalanceBySize();

    // when
    cluster.rules.commit(
        new Proposal(1, 0, List.of(new MetadataRecord.BalanceIntentChanged(BalanceIntent.NONE))));
    MetadataState state = cluster.rules.state();

    // then
    assertThat(ImageApplier.restore(state.index(), state.toRecords()).balancing().isRequested())
        .isTrue();
  }

  private BalanceIntent stored() {
    return cluster.rules.state().balancing();
  }

  private void set(String name, String value) {
    cluster.rules.take(
        cluster.rules.controller.alterBrokerSettings(Optional.empty(), Map.of(name, value), false));
  }
}
