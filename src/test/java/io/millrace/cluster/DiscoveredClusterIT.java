package io.millrace.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import com.hazelcast.core.HazelcastInstance;
import com.hazelcast.core.OperationTimeoutException;
import io.millrace.model.TimeSource;
import io.millrace.model.config.BrokerSettings;
import io.millrace.testing.FreePorts;
import io.vertx.core.Future;
import io.vertx.core.Vertx;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Function;
import org.junit.jupiter.api.Test;

class DiscoveredClusterIT {

  @Test
  void shouldJoinAgainWhenACallToAnotherMemberTimesOut() {
    // given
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
    DiscoveredCluster cluster =
        new DiscoveredCluster(
            config,
            self,
            new RouteTable(),
            new PeerClusters(TimeSource.SYSTEM),
            new HostResolver(),
            hint -> {});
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
}
