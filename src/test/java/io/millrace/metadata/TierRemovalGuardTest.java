package io.millrace.metadata;

import static io.millrace.metadata.TierFixture.FLIGHTS;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.millrace.metadata.TierRemovalGuard.Replica;
import io.millrace.model.NodeId;
import io.millrace.model.config.BrokerSettings;
import io.millrace.model.control.TierChange;
import io.millrace.model.image.TierPointer;
import java.util.HashMap;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class TierRemovalGuardTest {
  private static final String OFF = "remote.storage.enable=false remote.log.delete.on.disable=true";

  private final TierFixture tiers = new TierFixture("remote.storage.url=/store");

  private void upload(int replicas, String settings) {
    tiers.rules.brokers(new NodeId(2), new NodeId(3));
    tiers.change(new TierChange.SetOwner(1));
    tiers.rules.take(
        tiers.controller.createTopic(
            FLIGHTS,
            1,
            replicas,
            TierFixture.settings("remote.storage.enable=true " + settings),
            false));
    tiers.commit(TierPointer.request(0));
    tiers.commit(TierFixture.next(tiers.pointer(), 0, 100));
  }

  private static TierRemovalGuard guard(String changes) {
    return new TierRemovalGuard(
        BrokerSettings.of(Map.of()), FLIGHTS, TierFixture.settings(changes));
  }

  private void turnOff(long... starts) {
    Map<Replica, Long> told = new HashMap<>();
    for (int i = 0; i < starts.length; i++) {
      told.put(new Replica(tiers.topic().partitionId(0), new NodeId(i + 1)), starts[i]);
    }
    guard(OFF).check(tiers.image(), told);
  }

  @Test
  void shouldRefuseUntilTheRecordsThatOneReplicaLacksAreDeleted() {
    // given
    upload(3, "");

    // when // then
    assertThatThrownBy(() -> turnOff(0, 60, 20))
        .hasMessageContainingAll(
            "node 2 lacks the offsets 0 to 59 of partition 0, which node 1 has",
            "delete-records flights --partition 0 --before 60");
    tiers.commit(tiers.pointer().startingAtLeast(60));
    assertThatCode(() -> turnOff(0, 60, 20)).doesNotThrowAnyException();
  }

  @Test
  void shouldRefuseUntilEachReplicaHasAnswered() {
    // given
    upload(3, "");

    // when // then
    assertThatThrownBy(() -> turnOff(40, 40)).hasMessageContaining("node 3 has not told");
    assertThatCode(() -> turnOff(40, 40, 40)).doesNotThrowAnyException();
  }

  @ParameterizedTest
  @CsvSource({
    "3, remote.log.delete.on.disable=true, remote.storage.enable=, 3",
    "3, remote.log.delete.on.disable=true, retention.ms=1, 0",
    "3, '', remote.storage.enable=false, 0",
    "3, cleanup.policy=compact, " + OFF + ", 0",
    "1, '', " + OFF + ", 0"
  })
  void shouldAskOnlyIfReplicasCanLoseHistory(int replicas, String own, String changes, int asked) {
    // given
    upload(replicas, own);

    // when // then
    assertThat(guard(changes).replicas(tiers.image())).hasSize(asked);
  }
}
