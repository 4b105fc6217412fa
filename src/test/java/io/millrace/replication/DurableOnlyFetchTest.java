package io.millrace.replication;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.model.NodeId;
import java.util.Set;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class DurableOnlyFetchTest {
  @ParameterizedTest
  @ValueSource(longs = {0, 4})
  void shouldCountOnlySyncedRecordsThoughTheLeaderIsAsynchronous(long durable) {
    // given
    NodeId self = new NodeId(1);
    NodeId follower = new NodeId(2);
    LeaderReplica leader =
        new LeaderReplica(
            self, 0, InSyncReplicas.of(Set.of(self, follower), Set.of()), 0, 10, 10, 0);
    leader.onSettings(2, false);
    ReplicaFetch fetch = new ReplicaFetch(0, 10, durable, 0, 0).asDurableOnly();

    // when
    leader.onFollowerFetch(follower, 1, fetch.fetchOffset(), fetch.durableOffset(), 0);

    // then
    assertThat(leader.highWatermark()).isEqualTo(durable);
  }
}
