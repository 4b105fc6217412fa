package io.millrace.metadata.raft;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.metadata.LogMembers;
import io.millrace.metadata.MemberId;
import io.millrace.model.config.BrokerSettings;
import io.millrace.model.config.SettingValues;
import io.millrace.testing.SimulatedTime;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.stream.IntStream;

/** Simulated voters with default timeouts, whose leader has just crashed. */
final class Failover {
  private static final SettingValues DEFAULTS = BrokerSettings.of(Map.of());
  private static final long DEADLINE_MS = 120_000;
  private static final int HEARTBEAT_MS = 1_000;
  private static final int LEADER_TIMEOUT_MS = 2_000;

  /**
   * The election of the next leader.
   *
   * @param terms 1 if the first term had a winner
   * @param ms from the crash, or from the end of a freeze
   */
  record Election(long seed, long terms, long ms) {}

  private final SimulatedTime time = SimulatedTime.startingAt(0);
  private final History history = new History();
  private final List<SimulatedMember> voters = new ArrayList<>();
  private final SimulatedTransports network;
  private final long seed;
  private final long lostTerm;
  private long beganMs;

  /** The seed decides which voter led, and whether only one survivor has its last entry. */
  Failover(long seed, int voterCount, int fsyncMs) throws IOException {
    this.seed = seed;
    SplittableRandom random = new SplittableRandom(seed);
    network = new SimulatedTransports(time, random.split());
    network.keepOrder(true);
    start(voterCount, random);
    assertThat(time.runUntil(() -> voters.stream().anyMatch(SimulatedMember::leads), DEADLINE_MS))
        .isTrue();
    time.runMs(HEARTBEAT_MS + random.nextInt(HEARTBEAT_MS));
    SimulatedMember leader = voters.stream().filter(SimulatedMember::leads).findAny().orElseThrow();
    voters.remove(leader);
    if (random.nextInt(4) == 0) {
      List<SimulatedMember> behind = new ArrayList<>(voters);
      behind.remove(random.nextInt(behind.size()));
      behind.forEach(voter -> network.cut(leader.id().key(), voter.id().key()));
      leader.propose();
      time.runMs(10);
    }
    lostTerm = leader.term();
    leader.crash();
    voters.forEach(voter -> voter.slowDisk(() -> fsyncMs));
    beganMs = time.wallClockMs();
  }

  private void start(int voterCount, SplittableRandom random) throws IOException {
    List<MemberId> ids =
        IntStream.range(0, voterCount).mapToObj(number -> RaftSamples.member(number).id()).toList();
    LogMembers members = new LogMembers(Set.copyOf(ids), Set.of());
    for (MemberId id : ids) {
      voters.add(
          new SimulatedMember(id, time, network, random.split(), DEFAULTS, members, history));
    }
    List<SimulatedMember> unstarted = new ArrayList<>(voters);
    while (!unstarted.isEmpty()) {
      unstarted.remove(random.nextInt(unstarted.size())).start();
      time.runMs(random.nextInt(HEARTBEAT_MS));
    }
  }

  /** Freezes the survivors, so that all notice the loss at the same moment. Returns just before. */
  Failover noticedAtOnce() {
    long frozenMs = LEADER_TIMEOUT_MS + 10;
    voters.forEach(voter -> voter.freeze(frozenMs));
    time.runMs(frozenMs - 1);
    beganMs += frozenMs;
    return this;
  }

  /** Lets messages overtake each other, and arrive up to 20 ms late. */
  Failover reordered() {
    network.keepOrder(false);
    network.disturb(0, 0, 20);
    return this;
  }

  /** Crashes the survivor with the lowest id, once it has asked for pre-votes. */
  Failover withoutFavorite() {
    time.runMs(1);
    voters.remove(0).crash();
    return this;
  }

  /** Lets the survivor with the lowest id send, but not receive. */
  Failover withDeafFavorite() {
    voters.forEach(voter -> network.cut(voter.id().key(), voters.get(0).id().key()));
    return this;
  }

  /** Runs until a leader has committed an entry. */
  Election elect() {
    assertThat(time.runUntil(() -> voters.stream().anyMatch(SimulatedMember::leads), DEADLINE_MS))
        .as("a leader with seed %d: %s", seed, voters)
        .isTrue();
    assertThat(history.violations()).as("seed %d", seed).isEmpty();
    long term = voters.stream().mapToLong(SimulatedMember::term).max().orElseThrow();
    return new Election(seed, term - lostTerm, time.wallClockMs() - beganMs);
  }
}
