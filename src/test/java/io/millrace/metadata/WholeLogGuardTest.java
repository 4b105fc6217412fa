package io.millrace.metadata;

import static io.millrace.metadata.TierFixture.FLIGHTS;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.millrace.metadata.TierRemovalGuard.Replica;
import io.millrace.model.NodeId;
import io.millrace.model.config.BrokerSettings;
import io.millrace.model.config.SettingValues;
import io.millrace.model.config.TieredTopics;
import io.millrace.model.config.TopicSettings;
import io.millrace.model.control.TierChange;
import io.millrace.model.image.NodeSettings;
import io.millrace.model.image.TierPointer;
import java.util.HashMap;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** How a tiered topic begins and ends to keep its whole log on the nodes. */
class WholeLogGuardTest {
  private static final String INDEX = "key.index.enable=true";
  private static final String TIERED = "remote.storage.enable=true";

  private final TierFixture tiers = new TierFixture("remote.storage.url=/store");

  private void upload(String settings, long endOffset) {
    tiers.rules.brokers(new NodeId(2), new NodeId(3));
    tiers.change(new TierChange.SetOwner(1));
    tiers.rules.take(
        tiers.controller.createTopic(
            FLIGHTS, 1, 3, TierFixture.settings(TIERED + " " + settings), false));
    tiers.commit(TierPointer.request(0));
    tiers.commit(TierFixture.next(tiers.pointer(), 0, endOffset));
  }

  private void index(String brokerSettings, long... starts) {
    Map<Replica, Long> told = new HashMap<>();
    for (int i = 0; i < starts.length; i++) {
      told.put(new Replica(tiers.topic().partitionId(0), new NodeId(i + 1)), starts[i]);
    }
    new WholeLogGuard(FLIGHTS, TierFixture.settings(INDEX))
        .check(tiers.image(), BrokerSettings.of(TierFixture.settings(brokerSettings)), told);
  }

  @Test
  void shouldRefuseUnlessEveryReplicaHasAllRecords() {
    // given
    upload("", 100);

    // when // then
    assertThatThrownBy(() -> index("", 0, 60, 0))
        .hasMessageContaining("node 2 lacks the offsets 0 to 59 of partition 0")
        .hasMessageNotContainingAny("delete", "compact");
    assertThatThrownBy(() -> index("", 0, 0)).hasMessageContaining("node 3 has not told");
    assertThatCode(() -> index("", 0, 0, 0)).doesNotThrowAnyException();
  }

  @Test
  void shouldRefuseWhileAnInheritedLocalRetentionCanDeleteRecords() {
    // given
    upload("", 100);
    String inherited = "topic.defaults.local.retention.ms=1000";

    // when // then
    assertThatThrownBy(() -> index(inherited, 0, 0, 0))
        .hasMessageContaining("--config local.retention.ms=-2 --config local.retention.bytes=-2");
    tiers.rules.take(tiers.alter("local.retention.ms=-2"));
    assertThatCode(() -> index(inherited, 0, 0, 0)).doesNotThrowAnyException();
  }

  @ParameterizedTest
  @CsvSource({
    "'', 100, " + INDEX + ", 3",
    "'', 100, remote.backup.only=true, 3",
    "'', 0, " + INDEX + ", 0",
    "'', 100, retention.ms=1, 0",
    "remote.backup.only=true, 100, " + INDEX + ", 0",
    "cleanup.policy=compact, 100, " + INDEX + ", 0"
  })
  void shouldAskOnlyIfRecordsCanVanish(String own, long uploaded, String changes, int asked) {
    // given
    upload(own, uploaded);

    // when // then
    assertThat(new WholeLogGuard(FLIGHTS, TierFixture.settings(changes)).replicas(tiers.image()))
        .hasSize(asked);
  }

  @Test
  void shouldStartLocalRetentionOnlyOnRequest() {
    // given
    upload(INDEX, 100);

    // when // then
    tiers.rules.take(tiers.alter("key.index.enable=false"));
    assertThat(TieredTopics.keepsWholeLog(tiers.topic().settings())).isTrue();
    tiers.rules.take(tiers.alter("remote.backup.only="));
    assertThat(TieredTopics.keepsWholeLog(tiers.topic().settings())).isFalse();
  }

  @Test
  void shouldInheritTiering() {
    // given
    tiers.rules.take(tiers.create(INDEX));
    NodeSettings node =
        new NodeSettings(
            BrokerSettings.of(TierFixture.settings("topic.defaults." + TIERED)), tiers::image);

    // when
    SettingValues inForce = node.ofTopic(tiers.topic());

    // then
    assertThat(inForce.get(TopicSettings.REMOTE_STORAGE_ENABLE)).isTrue();
  }
}
