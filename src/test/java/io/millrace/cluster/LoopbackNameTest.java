package io.millrace.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.model.config.BrokerSettings;
import io.millrace.testing.SettingPairs;
import io.netty.util.NetUtil;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class LoopbackNameTest {
  private static final Map<String, String> NAMES =
      Map.of("vm1", "127.0.1.1", "localhost", "127.0.0.1");

  /** A machine with a bridge for containers beside its address. */
  private static final LoopbackName.Network DEBIAN =
      new LoopbackName.Network() {
        @Override
        public Optional<InetAddress> find(String host) {
          return Optional.ofNullable(
              NetUtil.createInetAddressFromIpAddressString(NAMES.getOrDefault(host, host)));
        }

        @Override
        public List<InetAddress> own() {
          return Stream.of("127.0.0.1", "203.0.113.1", "192.0.2.1")
              .flatMap(host -> find(host).stream())
              .toList();
        }

        @Override
        public Optional<InetAddress> sourceFor(InetSocketAddress remote) {
          return find("192.0.2.1").filter(own -> remote.getHostString().startsWith("192.0.2."));
        }
      };

  @ParameterizedTest
  @CsvSource({
    "vm1, 192.0.2.1:7800 192.0.2.2:7800, true, 192.0.2.1, false",
    "vm1, 192.0.2.2:7800, true, 192.0.2.1, false",
    "vm1, 192.0.2.2:7800, false, vm1, true",
    "vm1, 198.51.100.1:7800, true, vm1, true",
    "vm1, unknown:7900, true, vm1, true",
    "vm1, 127.0.1.1:7810, true, vm1, false",
    "localhost, 192.0.2.2:7800, true, localhost, false",
    "127.0.1.1, 192.0.2.2:7800, true, 127.0.1.1, false"
  })
  void shouldListenWhereTheSeedsReachItOrWarn(
      String host, String seeds, String isPrivate, String bound, boolean warns) {
    // when
    ClusterConfig config = config(host, seeds, isPrivate);

    // then
    assertThat(config.discovery()).isEqualTo(new HostPort(bound, 7800));
    assertThat(config.bus()).isEqualTo(new HostPort(bound, 7801));
    assertThat(
            LoopbackName.of(DEBIAN, config.discovery(), config.seeds())
                .flatMap(LoopbackName::warning)
                .filter(text -> text.contains("127.0.1.1") && text.contains("/etc/hosts"))
                .isPresent())
        .isEqualTo(warns);
  }

  @ParameterizedTest
  @CsvSource({"7800", "7810"})
  void shouldFindTheNodesOfItsMachineAtTheRealAddress(int port) {
    assertThat(config("vm1", "vm1:" + port + " 192.0.2.2:7800", "true").seeds())
        .containsExactly(new HostPort("192.0.2.1", port), new HostPort("192.0.2.2", 7800));
  }

  @ParameterizedTest
  @CsvSource({"vm1, vm1", "vm1, 192.0.2.1"})
  void shouldChooseTheFounderByTheSpellingThatAllNodesShare(String host, String seed) {
    // when
    ClusterConfig config = config(host, seed + ":7800 192.0.2.2:7800", "true");

    // then
    assertThat(config.asConfigured(config.discovery())).isEqualTo(new HostPort(seed, 7800));
  }

  private static ClusterConfig config(String host, String seeds, String isPrivate) {
    return ClusterConfig.of(
        BrokerSettings.of(
            SettingPairs.of(
                "cluster.host",
                host,
                "cluster.seeds",
                seeds.replace(' ', ','),
                "cluster.private.network",
                isPrivate)),
        DEBIAN);
  }
}
