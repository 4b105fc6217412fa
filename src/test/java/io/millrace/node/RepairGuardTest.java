package io.millrace.node;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.millrace.model.image.BrokerEndpoint;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The repair of the first of three voters, whose buses have the node's id as their port. */
class RepairGuardTest {
  private StoredNode node;

  private record Running(Set<Integer> ports, Optional<RepairGuard.Health> answer)
      implements RepairGuard.Network {
    @Override
    public boolean listens(BrokerEndpoint endpoint) {
      return ports.contains(endpoint.port());
    }

    @Override
    public Optional<RepairGuard.Health> health(BrokerEndpoint http) {
      return answer;
    }
  }

  @BeforeEach
  void store(@TempDir Path scratch) throws IOException {
    node = StoredNode.released("three-nodes/node-1", scratch);
    node.register();
    node.write(
        "nodes.properties",
        "1=127.0.0.1\\:1\n2=127.0.0.1\\:2\n3=127.0.0.1\\:3\n4=a\\:99999\n=\\u"
            .getBytes(StandardCharsets.UTF_8));
  }

  @Test
  void shouldRejoinOnlyBesideAMajority() {
    // when // then
    assertThatCode(() -> guard(null, 2, 3).requireMajorityWithout()).doesNotThrowAnyException();
    assertThatThrownBy(() -> guard(null, 2).requireMajorityWithout())
        .hasMessageContainingAll("[1, 2, 3]", "[2]", "--force");
  }

  @Test
  void shouldNotCountNodesThatHaveNoController() {
    // given
    RepairGuard.Health waiting = new RepairGuard.Health(false, Optional.empty());

    // when // then
    assertThatThrownBy(() -> guard(waiting, 2, 3).requireMajorityWithout())
        .hasMessageContaining("no majority");
  }

  @Test
  void shouldRejoinASurvivorThatWasRecovered() {
    // given
    RepairGuard.Health survivor = new RepairGuard.Health(true, Optional.of("another"));

    // when // then
    assertThatCode(() -> guard(survivor, 2).requireMajorityWithout()).doesNotThrowAnyException();
  }

  @Test
  void shouldKnowTheOthersWithoutItsJournal() throws IOException {
    // when
    node.write(node.newestLog(), new byte[100]);

    // then
    assertThatCode(() -> guard(null, 2, 3).requireMajorityWithout()).doesNotThrowAnyException();
    assertThatThrownBy(() -> guard(null, 3).requireMajorityWithout())
        .hasMessageContaining("no majority");
  }

  @Test
  void shouldNotAskTheOnlyVoterToStartOtherVoters() throws IOException {
    // given
    node.write(node.newestLog(), new byte[100]);
    node.write("nodes.properties", "1=127.0.0.1\\:1".getBytes(StandardCharsets.UTF_8));

    // when // then
    assertThatThrownBy(() -> guard(null).requireMajorityWithout())
        .hasMessageContainingAll("the only voter", "--force", "cluster recover");
  }

  @Test
  void shouldNotRecoverBesideARunningNodeEvenAfterARejoin() throws IOException {
    // when
    assertThat(StoppedNode.open(node.place(), StoredNode.MACHINE).rejoin(new Random(1)))
        .hasFileName("metadata.1.old");

    // then
    assertThatCode(() -> guard(null, 1).requireOthersStopped()).doesNotThrowAnyException();
    assertThatThrownBy(() -> guard(null, 3).requireOthersStopped())
        .hasMessageContainingAll("node 3 at 127.0.0.1:3", "--ignore-running");
  }

  private RepairGuard guard(RepairGuard.Health answer, Integer... running) throws IOException {
    return new RepairGuard(
        StoppedNode.open(node.place(), StoredNode.MACHINE),
        new Running(Set.of(running), Optional.ofNullable(answer)));
  }
}
