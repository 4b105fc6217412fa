package io.millrace.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import com.hazelcast.config.Config;
import com.hazelcast.config.ConfigAccessor;
import com.hazelcast.config.NetworkConfig;
import io.millrace.model.config.BrokerSettings;
import java.net.InetSocketAddress;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class HazelcastSetupTest {
  @Test
  void shouldNameTheClusterByHazelcastsMinorVersion() {
    // given
    ClusterConfig cluster =
        ClusterConfig.of(
            BrokerSettings.of(
                Map.of(
                    "cluster.seeds", "127.0.0.1:7701",
                    "cluster.port", "0",
                    "cluster.bus.port", "0")));
    MemberAttributes self =
        new MemberAttributes(Optional.empty(), Optional.empty(), "dir", 1, cluster.bus());

    // when
    Config config = HazelcastSetup.of(cluster, self);

    // then
    assertThat(config.getClusterName())
        .as("members of another minor version are refused under the same name")
        .isEqualTo("millrace-5.7");
  }

  @Test
  void shouldGiveHazelcastTheAddressesOfTheSeedsThatResolveAndFilterNone() {
    // given
    ClusterConfig cluster =
        ClusterConfig.of(
            BrokerSettings.of(
                Map.of(
                    "cluster.host",
                    "127.0.0.13",
                    "cluster.seeds",
                    "localhost:7701,[no:address]:7702,127.0.0.14:7703")));
    MemberAttributes self =
        new MemberAttributes(Optional.empty(), Optional.empty(), "dir", 1, cluster.bus());

    // when
    NetworkConfig network =
        ConfigAccessor.getActiveMemberNetworkConfig(HazelcastSetup.of(cluster, self));

    // then
    assertThat(network.getInterfaces().isEnabled()).as("the filter drops named seeds").isFalse();
    assertThat(network.getJoin().getTcpIpConfig().getMembers())
        .contains("127.0.0.1:7701", "127.0.0.14:7703")
        .noneMatch(seed -> seed.contains("localhost") || seed.endsWith(":7702"));
    assertThat(network.getMemberAddressProviderConfig().getImplementation().getBindAddress())
        .isEqualTo(new InetSocketAddress("127.0.0.13", 7800));
  }
}
