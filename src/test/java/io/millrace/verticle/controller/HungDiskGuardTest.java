package io.millrace.verticle.controller;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.model.NodeId;
import io.millrace.model.TopicId;
import io.millrace.model.TopicName;
import io.millrace.model.config.BrokerSettings;
import io.millrace.model.config.TopicSettings;
import io.millrace.model.image.ClusterImage;
import io.millrace.model.image.NodeSettings;
import io.millrace.model.image.PartitionImage;
import io.millrace.model.image.QuorumImage;
import io.millrace.model.image.TopicImage;
import io.millrace.model.status.DiskHang;
import io.millrace.testing.SimulatedTime;
import io.millrace.testing.TestImage;
import io.vertx.core.Future;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** The guard of node 0, whose peers have real probes. */
class HungDiskGuardTest implements HungDiskGuard.Cluster {
  private static final NodeId SELF = new NodeId(0);

  private final SimulatedTime time = SimulatedTime.startingAt(0);
  private final List<HangingDisk> disks =
      Stream.generate(() -> new HangingDisk(time)).limit(3).toList();
  private final List<DiskHealth> healths = disks.stream().map(HangingDisk::newHealth).toList();
  private final HangingDisk own = disks.get(0);
  private final Set<Integer> silentPeers = new HashSet<>();
  private ClusterImage image = ClusterImage.empty();
  private final HungDiskGuard guard =
      new HungDiskGuard(
          SELF,
          healths.get(0),
          this,
          new NodeSettings(BrokerSettings.of(Map.of()), () -> image),
          () -> image,
          time);
  private boolean withholds;
  private boolean hasWithheld;
  private boolean hasResigned;

  @Override
  public Future<Boolean> ask(NodeId node, DiskHang hang) {
    return silentPeers.contains(node.value())
        ? Future.failedFuture("no answer")
        : Future.succeededFuture(healths.get(node.value()).answer(hang));
  }

  @Override
  public void withholdHeartbeats(boolean now) {
    withholds = now;
    hasWithheld |= now;
  }

  @Override
  public void resign() {
    hasResigned = true;
  }

  @BeforeEach
  void begin() {
    nodes("012").forEach(node -> image = image.withBroker(TestImage.broker(node, 1, false)));
    setVoters("012");
    setTopic("012", "012", "ack", 2);
    tick();
  }

  private void tick() {
    guard.tick();
    time.afterMs(100, this::tick);
  }

  private static List<NodeId> nodes(String digits) {
    return digits.chars().mapToObj(digit -> new NodeId(digit - '0')).toList();
  }

  private void setVoters(String voters) {
    image =
        image.withQuorum(new QuorumImage(Optional.empty(), Set.copyOf(nodes(voters)), Set.of()));
  }

  private void setTopic(String replicas, String inSync, String mode, int minInSync) {
    List<NodeId> members = nodes(inSync);
    image =
        image.withTopic(
            new TopicImage(
                new TopicId(1, 1),
                new TopicName("orders"),
                List.of(
                    new PartitionImage(
                        0, Optional.of(members.get(0)), 0, 0, nodes(replicas), members)),
                TopicSettings.of(
                    Map.of("flush.mode", mode, "min.insync.replicas", String.valueOf(minInSync))),
                false));
  }

  private void hangFor(long ms) {
    own.hang();
    own.sync(() -> {});
    time.runMs(ms);
  }

  /** Hangs until it is fenced; then the disk responds again. */
  private void beReplaced(String inSyncAfter) {
    image = image.withBroker(TestImage.broker(SELF, 1, false));
    setTopic("012", "012", "ack", 2);
    hangFor(4_000);
    image = image.withBroker(TestImage.broker(SELF, 1, true));
    setTopic("012", inSyncAfter, "ack", 2);
    time.runMs(3_000);
    assertThat(withholds).isTrue();
    own.resume();
  }

  private long secondsUntilReturn() {
    long beganNanos = time.monotonicNanos();
    assertThat(time.runUntil(() -> !withholds, 600_000)).isTrue();
    return Math.round((time.monotonicNanos() - beganNanos) / 1e9);
  }

  @ParameterizedTest
  @CsvSource({
    "012, 012, 012, ack,   2, true",
    "012, 01,  01,  ack,   1, true",
    "1,   01,  01,  ack,   1, true",
    "012, 012, 012, async, 2, false",
    "012, 012, 012, ack,   3, false",
    "012, 012, 01,  ack,   2, false",
    "012, 012, 12,  ack,   2, false",
    "012, 0,   0,   ack,   1, false",
    "01,  01,  01,  ack,   1, false",
    "0,   01,  01,  ack,   1, false"
  })
  void shouldWithholdHeartbeatsOnlyIfWritesWouldContinueWithoutIt(
      String voters, String replicas, String inSync, String mode, int minInSync, boolean expected) {
    // given
    setVoters(voters);
    setTopic(replicas, inSync, mode, minInSync);

    // when
    hangFor(1_000);

    // then
    assertThat(withholds).isEqualTo(expected);
  }

  @Test
  void shouldProbeNoDiskThatKeepsUp() {
    // when
    own.sync(150, () -> {});
    time.runMs(60_000);

    // then
    assertThat(disks).allMatch(disk -> disk.probes() == 0);
  }

  @ParameterizedTest
  @CsvSource({"29000, false", "32000, true"})
  void shouldAllowALongFsyncWhileProbesReturn(long ms, boolean expected) {
    // when
    own.sync(ms, () -> {});
    time.runMs(ms);

    // then
    assertThat(hasWithheld).isEqualTo(expected);
  }

  @Test
  void shouldResumeAtOnceAfterAShortHang() {
    // given
    hangFor(1_400);

    // when
    own.resume();
    time.runMs(200);

    // then
    assertThat(List.of(hasWithheld, withholds, hasResigned)).containsExactly(true, false, false);
  }

  @Test
  void shouldResignBeforeItsSessionEnds() {
    // when
    hangFor(2_500);

    // then
    assertThat(hasResigned).isTrue();
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void shouldHoldStillIfAnotherVoterHangsToo(boolean blocksWrites) {
    // given
    disks.get(1).hang();
    if (blocksWrites) {
      own.hangWrites();
    }

    // when
    hangFor(60_000);

    // then
    assertThat(hasWithheld || hasResigned).isFalse();
  }

  @Test
  void shouldResumeBeforeItsLeaseEndsIfOtherDisksFollow() {
    // given
    hangFor(1_000);

    // when
    disks.forEach(HangingDisk::hang);
    time.runMs(1_700);

    // then
    assertThat(List.of(hasWithheld, withholds)).containsExactly(true, false);
  }

  @Test
  void shouldHoldStillIfAVoterDoesNotAnswer() {
    // given
    silentPeers.add(2);

    // when
    hangFor(60_000);

    // then
    assertThat(hasWithheld).isFalse();
  }

  @Test
  void shouldNeedNoAnswersAndNoDurableTopicIfWritesBlock() {
    // given
    silentPeers.addAll(List.of(1, 2));
    setTopic("012", "012", "async", 2);
    own.hangWrites();

    // when
    hangFor(1_000);

    // then
    assertThat(withholds).isTrue();
  }

  @Test
  void shouldWaitLongerAfterEachRelapseUntilItIsForgotten() {
    for (long expected : List.of(5L, 10L, 20L, 40L, 80L, 160L, 160L)) {
      beReplaced("12");
      assertThat(secondsUntilReturn()).isEqualTo(expected);
    }
    time.runMs(600_000);
    beReplaced("12");
    assertThat(secondsUntilReturn()).isEqualTo(5);
  }

  @Test
  void shouldReturnSoonIfAPartitionNeedsIt() {
    // given
    beReplaced("12");
    secondsUntilReturn();

    // when
    beReplaced("1");

    // then
    assertThat(secondsUntilReturn()).isEqualTo(5);
  }

  @Test
  void shouldReturnWithASlowDiskOnlyIfAPartitionNeedsIt() {
    // given
    beReplaced("12");
    own.setSyncMs(1_500);
    time.runMs(60_000);
    assertThat(withholds).isTrue();

    // when
    setTopic("012", "1", "ack", 2);

    // then
    assertThat(secondsUntilReturn()).isEqualTo(5);
  }

  @Test
  void shouldNotReturnAtOnceIfItMayNotHaveSeenItsFence() {
    // given
    hangFor(4_000);

    // when
    own.resume();

    // then
    assertThat(secondsUntilReturn()).isEqualTo(5);
  }

  @Test
  void shouldTellOtherNodesOfTheHangUntilItReturns() {
    // when
    beReplaced("12");

    // then
    DiskHealth peer = healths.get(1);
    assertThat(peer.hangs()).singleElement().matches(hang -> !hang.isOver());
    time.runMs(2_000);
    assertThat(peer.hangs()).singleElement().matches(DiskHang::isOver);
    time.runMs(7_000);
    assertThat(peer.hangs()).isEmpty();
  }
}
