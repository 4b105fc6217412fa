package io.millrace.verticle.shard;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.Map;
import org.junit.jupiter.api.Test;

final class MoveDurabilityTest {
  @Test
  void shouldNotBringAnAddedReplicaInSyncBeforeItsCopyIsSynced() {
    // given
    try (ShardPair pair = ShardPair.moving(Map.of())) {
      pair.produce(0, 10);

      // when
      pair.pass(400);
      int proposedBeforeSync = pair.proposals.size();
      pair.runFollowersTasks();
      pair.pass(400);

      // then
      assertThat(pair.followerEndOffset(0)).isEqualTo(10);
      assertThat(proposedBeforeSync).isZero();
      assertThat(pair.proposals.get(0).inSync()).hasSize(2);
    }
  }
}
