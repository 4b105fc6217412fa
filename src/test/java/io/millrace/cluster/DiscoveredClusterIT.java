package io.millrace.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import com.hazelcast.cluster.Cluster;
import com.hazelcast.cluster.MembershipEvent;
import com.hazelcast.core.HazelcastInstance;
import com.hazelcast.core.LifecycleEvent;
import com.hazelcast.core.LifecycleEvent.LifecycleState;
import com.hazelcast.core.OperationTimeoutException;
import io.millrace.model.TimeSource;
import io.millrace.model.config.BrokerSettings;
import io.millrace.testing.FreePorts;
import io.millrace.testing.LogLines;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import io.vertx.core.Vertx;
import io.vertx.core.spi.cluster.NodeListener;
import io.vertx.spi.cluster.hazelcast.HazelcastClusterManager;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Function;
import org.junit.jupiter.api.Test;

class DiscoveredClusterIT {
  private static DiscoveredCluster alone() {
    ClusterConfig config =
        ClusterConfig.of(
            BrokerSettings.of(
                Map.of(
                    "cluster.seeds",
                    "127.0.0.1:" + FreePorts.next(),
                    "cluster.port",
                    "0",
                    "cluster.bus.port",
                    "0")));
    MemberAttributes self =
        new MemberAttributes(Optional.empty(), Optional.empty(), "dir", 1, config.bus());
    return new DiscoveredCluster(
        config,
        self,
        new RouteTable(),
        new PeerClusters(TimeSource.SYSTEM),
        new HostResolver(),
        hint -> {});
  }

  @Test
  void shouldJoinAgainWhenACallToAnotherMemberTimesOut() {
    // given
    DiscoveredCluster cluster = alone();
    Vertx vertx = Vertx.vertx();
    cluster.init(vertx);
    List<HazelcastInstance> members = new CopyOnWriteArrayList<>();
    Function<Void, Future<Void>> failFirst =
        joined -> {
          members.add(cluster.getHazelcastInstance());
          return members.size() == 1
              ? Future.failedFuture(new OperationTimeoutException("no answer"))
              : Future.succeededFuture();
        };
    try {
      // when
      BusNode.await(cluster.joinWithRetries(() -> cluster.joinOnce().compose(failFirst), 2));

      // then
      assertThat(members)
          .extracting(member -> member.getLifecycleService().isRunning())
          .containsExactly(false, true);
    } finally {
      BusNode.await(Future.<Void>future(cluster::leave));
      BusNode.await(vertx.close());
    }
  }

  @Test
  void shouldBearAMergeAndADepartureBeforeItsBusListens() {
    // given
    DiscoveredCluster cluster = alone();
    Vertx vertx = Vertx.vertx();
    cluster.init(vertx);
    try (LogLines lines = new LogLines(HazelcastClusterManager.class)) {
      BusNode.await(cluster.joinOnce());
      Cluster members = cluster.getHazelcastInstance().getCluster();
      Promise<String> added = Promise.promise();
      cluster.nodeListener(
          new NodeListener() {
            @Override
            public void nodeAdded(String nodeId) {
              added.tryComplete(nodeId);
            }

            @Override
            public void nodeLeft(String nodeId) {}
          });

      // when
      cluster.stateChanged(new LifecycleEvent(LifecycleState.MERGED));
      cluster.memberRemoved(event(members, MembershipEvent.MEMBER_REMOVED));
      cluster.memberAdded(event(members, MembershipEvent.MEMBER_ADDED));
      BusNode.await(added.future()); // One thread handles the events in their order.

      // then
      assertThat(lines.all()).isEmpty();
    } finally {
      BusNode.await(Future.<Void>future(cluster::leave));
      BusNode.await(vertx.close());
    }
  }

  private static MembershipEvent event(Cluster members, int type) {
    return new MembershipEvent(members, members.getLocalMember(), type, members.getMembers());
  }
}
