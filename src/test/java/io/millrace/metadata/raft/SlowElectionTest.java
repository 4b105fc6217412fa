package io.millrace.metadata.raft;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.metadata.LogMembers;
import io.millrace.metadata.MemberId;
import io.millrace.model.NodeId;
import io.millrace.model.config.BrokerSettings;
import io.millrace.testing.SimulatedTime;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.stream.IntStream;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Voters on a starved machine, where a vote takes longer than the election timeout. */
class SlowElectionTest {
  private static final int RUN_MS = 60_000;

  private final SimulatedTime time = SimulatedTime.startingAt(0);
  private final SimulatedTransports network =
      new SimulatedTransports(time, new SplittableRandom(1));
  private final History history = new History();

  private List<SimulatedMember> startThree() throws IOException {
    List<MemberId> ids =
        IntStream.range(0, 3)
            .mapToObj(number -> new MemberId(new NodeId(number), "dir" + number))
            .toList();
    List<SimulatedMember> members = new ArrayList<>();
    for (MemberId id : ids) {
      ids.forEach(other -> network.keep(id.key(), other.key()));
      SimulatedMember member =
          new SimulatedMember(
              id,
              time,
              network,
              new SplittableRandom(id.nodeId().value()),
              BrokerSettings.of(Map.of()),
              new LogMembers(Set.copyOf(ids), Set.of()),
              history);
      member.start();
      members.add(member);
    }
    return members;
  }

  @ParameterizedTest
  @ValueSource(ints = {650, 900})
  void shouldElectALeaderAndKeepIt(int messageDelayMs) throws IOException {
    // given
    List<SimulatedMember> members = startThree();

    // when
    while (time.wallClockMs() < RUN_MS) {
      time.runMs(messageDelayMs);
      network.deliverKept();
    }

    // then
    assertThat(members).anyMatch(SimulatedMember::leads);
    assertThat(history.terms()).as("leaders").isLessThanOrEqualTo(2);
    assertThat(history.violations()).isEmpty();
  }
}
