package io.millrace.cli.common;

import io.millrace.client.Admin;
import io.millrace.client.ClientSettings;
import io.millrace.client.ClusterDetails;
import io.millrace.client.ClusterDetails.NodeDetails;
import io.millrace.model.ErrorCode;
import io.millrace.model.StreamException;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Function;

/**
 * The schema registry of the broker that a command talks to. The ids of any other one, such as that
 * of a broker on this machine, would name other schemas there.
 */
final class BrokerRegistry {
  private static final String USUAL_PORT = "8080";
  private static final String USUAL_TCP_PORT = "7070";
  private static final Set<String> THIS_MACHINE = Set.of("127.0.0.1", "localhost", "[::1]");

  private BrokerRegistry() {}

  /**
   * Finds it, on the host of a bootstrap server.
   *
   * @param settings of the client
   * @param at the registry at a URL
   * @throws StreamException INVALID_CONFIG if another cluster answers there
   */
  static RegistryOptions find(
      Map<String, String> settings, Admin admin, Function<String, RegistryOptions> at)
      throws InterruptedException {
    if ("websocket".equals(settings.get("via"))) {
      String http = addresses(settings).get(0);
      return at.apply(url(hasTls(settings), hostOf(http), portOf(http, USUAL_PORT)));
    }
    ClusterDetails cluster;
    try {
      cluster = AdminSession.await(admin.describeCluster());
    } catch (StreamException e) {
      if (e.code() != ErrorCode.CLUSTER_AUTHORIZATION_FAILED) {
        throw e;
      } else if (!portOf(addresses(settings).get(0), USUAL_TCP_PORT).equals(USUAL_TCP_PORT)) {
        throw new StreamException(
            ErrorCode.INVALID_CONFIG, "say where the broker's registry is with --registry", e);
      }
      return at.apply(url(settings, List.of()));
    }
    RegistryOptions registry = at.apply(url(settings, cluster.nodes()));
    try {
      requireCluster(registry, cluster.clusterId());
    } catch (StreamException e) {
      if (e.code() != ErrorCode.CONNECTION_LOST || !registry.hasUnusedTlsFiles()) {
        throw e;
      }
      // Nodes do not advertise whether their HTTP port has TLS.
      registry = at.apply(registry.url().replaceFirst("^http:", "https:"));
      requireCluster(registry, cluster.clusterId());
    }
    return registry;
  }

  /** The address by what the nodes advertise; an older single node advertises no HTTP port. */
  static String url(Map<String, String> settings, List<NodeDetails> nodes) {
    List<String> addresses = addresses(settings);
    String address =
        addresses.stream()
            .filter(
                one ->
                    nodes.stream()
                        .noneMatch(
                            node -> node.fenced() && one.equals(node.endpoints().get("tcp"))))
            .findFirst()
            .orElse(addresses.get(0));
    String port =
        nodes.stream()
            .max(Comparator.comparingInt(node -> likeness(node, address)))
            .map(node -> portOf(node.endpoints().getOrDefault("http", ""), USUAL_PORT))
            .orElse(USUAL_PORT);
    return url(needsTls(hasTls(settings), address), hostOf(address), port);
  }

  /** The host of a client's first bootstrap server. */
  static String bootstrapHost(Map<String, String> settings) {
    return hostOf(addresses(settings).get(0));
  }

  private static List<String> addresses(Map<String, String> settings) {
    List<String> given =
        ClientSettings.of(AdminSession.common(settings)).get(ClientSettings.BOOTSTRAP_SERVERS);
    return given.isEmpty() ? List.of("127.0.0.1") : given;
  }

  private static boolean hasTls(Map<String, String> settings) {
    return ClientSettings.of(AdminSession.common(settings)).get(ClientSettings.TLS_ENABLED);
  }

  /** A password that TLS protects over TCP does not leave this machine without it over HTTP. */
  private static boolean needsTls(boolean tcpHasTls, String address) {
    return tcpHasTls && !THIS_MACHINE.contains(hostOf(address));
  }

  /** How well an address fits a node: a name may stand for its host, and a proxy for all of it. */
  private static int likeness(NodeDetails node, String address) {
    String own = node.endpoints().getOrDefault("tcp", "");
    return own.equals(address)
        ? 2
        : portOf(own, "").equals(portOf(address, USUAL_TCP_PORT)) ? 1 : 0;
  }

  private static String url(boolean isTls, String host, String port) {
    return (isTls ? "https://" : "http://") + host + ":" + port + "/registry";
  }

  private static String hostOf(String address) {
    return address.replaceFirst(":[0-9]+$", "");
  }

  private static String portOf(String address, String otherwise) {
    String host = hostOf(address);
    return host.equals(address) ? otherwise : address.substring(host.length() + 1);
  }

  /** A port that is guessed, or mapped as those of containers are, may lead to another broker. */
  static void requireCluster(RegistryOptions registry, String clusterId)
      throws InterruptedException {
    if (!clusterId.equals(registry.askBroker("v1/cluster").getString("clusterId"))) {
      throw new StreamException(
          ErrorCode.INVALID_CONFIG,
          "the registry at %s belongs to another cluster than the broker; say where the broker's is with --registry"
              .formatted(registry.url()));
    }
  }
}
