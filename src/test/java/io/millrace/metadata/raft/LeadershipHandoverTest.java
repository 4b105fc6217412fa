package io.millrace.metadata.raft;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.metadata.LogMembers;
import io.millrace.metadata.MemberId;
import io.millrace.model.NodeId;
import io.millrace.model.config.BrokerSettings;
import io.millrace.testing.SimulatedTime;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** A leader of the metadata log that stops. */
class LeadershipHandoverTest {
  private static final int ELECTED_MS = 20_000;
  private static final int AT_ONCE_MS = 50;

  private final SimulatedTime time = SimulatedTime.startingAt(0);
  private final SimulatedTransports network =
      new SimulatedTransports(time, new SplittableRandom(1));
  private final History history = new History();

  private List<SimulatedMember> start(int size) throws IOException {
    Set<MemberId> voters =
        IntStream.range(0, size)
            .mapToObj(number -> new MemberId(new NodeId(number), "dir" + number))
            .collect(Collectors.toUnmodifiableSet());
    List<SimulatedMember> members =
        voters.stream()
            .map(
                id ->
                    new SimulatedMember(
                        id,
                        time,
                        network,
                        new SplittableRandom(id.nodeId().value()),
                        BrokerSettings.of(Map.of()),
                        new LogMembers(voters, Set.of()),
                        history))
            .toList();
    for (SimulatedMember member : members) {
      member.start();
    }
    assertThat(time.runUntil(() -> members.stream().anyMatch(SimulatedMember::leads), ELECTED_MS))
        .isTrue();
    return members;
  }

  private static SimulatedMember leader(List<SimulatedMember> members) {
    return members.stream().filter(SimulatedMember::leads).findFirst().orElseThrow();
  }

  @Test
  void shouldLeadAtOnceWhenTheLeaderStops() throws IOException {
    // given
    List<SimulatedMember> members = start(3);
    SimulatedMember stopping = leader(members);
    stopping.propose();

    // when
    stopping.stop();

    // then
    assertThat(
            time.runUntil(
                () -> members.stream().anyMatch(m -> m != stopping && m.leads()), AT_ONCE_MS))
        .isTrue();
    assertThat(time.runUntil(() -> !stopping.isAlive(), AT_ONCE_MS)).isTrue();
    assertThat(history.violations()).isEmpty();
  }

  @Test
  void shouldLeadAtOnceWhenALeaderWithAHungDiskResigns() throws IOException {
    // given
    List<SimulatedMember> members = start(3);
    SimulatedMember hung = leader(members);
    hung.slowDisk(() -> 60_000);

    // when
    hung.log().resign();

    // then
    assertThat(hung.leads()).isFalse();
    assertThat(time.runUntil(() -> members.stream().anyMatch(SimulatedMember::leads), AT_ONCE_MS))
        .isTrue();
    assertThat(history.violations()).isEmpty();
  }

  @Test
  void shouldLeadAgainIfNobodyTakesOver() throws IOException {
    // given
    SimulatedMember sole = start(1).get(0);
    long term = sole.term();

    // when
    sole.log().resign();

    // then
    assertThat(time.runUntil(() -> sole.leads() && sole.term() > term, ELECTED_MS)).isTrue();
  }

  /** A successor whose election fails raises its term with every attempt, without a pre-vote. */
  @Test
  void shouldElectTheLongerLogBesideAVoterWithALaterTerm() throws IOException {
    // given
    List<SimulatedMember> members = start(3);
    SimulatedMember leader = leader(members);
    List<SimulatedMember> others = members.stream().filter(member -> member != leader).toList();
    MemberId behind = others.get(0).id();
    network.cut(behind.key(), others.get(1).id().key());
    network.cut(behind.key(), leader.id().key());
    network.cut(leader.id().key(), behind.key());
    leader.propose();
    time.runMs(ELECTED_MS);
    network.transportOf("anyone").send(behind.key(), voteRequest(leader.id(), 10));
    time.runMs(AT_ONCE_MS);

    // when
    leader.crash();
    network.heal();

    // then
    assertThat(time.runUntil(others.get(1)::leads, ELECTED_MS)).isTrue();
    assertThat(history.violations()).isEmpty();
  }

  private static ByteBuffer voteRequest(MemberId sender, int term) {
    return ByteBuffer.wrap(
        RaftMessageEncoding.encode(
            RaftBytesReader.MODELS
                .createVoteRequestBuilder()
                .setGroupId(RaftMessageDecoding.GROUP)
                .setSender(new RaftMember(sender))
                .setTerm(term)
                .build()));
  }

  @Test
  void shouldStopWhenNobodyCanTakeOver() throws IOException {
    // given
    List<SimulatedMember> members = start(3);
    SimulatedMember stopping = leader(members);
    members.stream().filter(member -> member != stopping).forEach(SimulatedMember::crash);

    // when
    stopping.stop();

    // then
    assertThat(time.runUntil(() -> !stopping.isAlive(), 2_000)).isTrue();
  }
}
