package io.millrace.cluster;

import io.millrace.model.ErrorCode;
import io.millrace.model.StreamException;
import io.millrace.model.config.ClusterSettings;
import io.millrace.model.config.Setting;
import io.millrace.model.config.SettingValues;
import java.io.IOException;
import java.net.InetAddress;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * The checked cluster settings of this node.
 *
 * @param seeds the addresses where members are looked for
 * @param configured the seeds as the setting spells them, by their addresses in {@code seeds}
 * @param discovery this node's address for discovery; the port is never 0
 * @param bus this node's address for messages on the bus; the port is never 0
 * @param tls TLS of the bus, if it is configured
 * @param frameMaxBytes the longest message that is read
 */
public record ClusterConfig(
    List<HostPort> seeds,
    Map<HostPort, HostPort> configured,
    HostPort discovery,
    HostPort bus,
    Optional<ClusterTls> tls,
    int frameMaxBytes) {

  public ClusterConfig {
    seeds = List.copyOf(seeds);
    configured = Map.copyOf(configured);
  }

  /**
   * An address as {@code cluster.seeds} spells it. The lowest seed founds the cluster, so all nodes
   * must compare the same spellings.
   */
  HostPort asConfigured(HostPort address) {
    return configured.getOrDefault(address, address);
  }

  /** Whether the settings make this node part of a cluster. */
  public static boolean isWanted(SettingValues settings) {
    return !settings.get(ClusterSettings.CLUSTER_SEEDS).isEmpty();
  }

  /**
   * Reads and checks the settings; reads files and resolves names.
   *
   * @throws StreamException INVALID_CONFIG or POLICY_VIOLATION with what to change
   */
  public static ClusterConfig of(SettingValues settings) {
    return of(settings, LoopbackName.SYSTEM);
  }

  static ClusterConfig of(SettingValues settings, LoopbackName.Network network) {
    String host = settings.get(ClusterSettings.CLUSTER_HOST);
    boolean isPrivate = settings.get(ClusterSettings.CLUSTER_PRIVATE_NETWORK);
    // In a private network the name may resolve only later; the start waits for that.
    Optional<InetAddress> address =
        isPrivate ? network.find(host) : Optional.of(resolve(host, network));
    if (address.filter(InetAddress::isAnyLocalAddress).isPresent()) {
      throw new StreamException(
          ErrorCode.INVALID_CONFIG,
          "%s is '%s', expected the one address that the other nodes reach this one at"
              .formatted(ClusterSettings.CLUSTER_HOST, host));
    }
    if (address.filter(InetAddress::isLoopbackAddress).isEmpty() && !isPrivate) {
      throw new StreamException(
          ErrorCode.POLICY_VIOLATION,
          String.format(
              "%s is '%s', which others than this machine can reach, and discovery has neither TLS"
                  + " nor passwords; see that only this cluster's nodes can connect to %s and %s,"
                  + " then set %s=true",
              ClusterSettings.CLUSTER_HOST,
              host,
              ClusterSettings.CLUSTER_PORT,
              ClusterSettings.CLUSTER_BUS_PORT,
              ClusterSettings.CLUSTER_PRIVATE_NETWORK));
    }
    List<HostPort> seeds =
        settings.get(ClusterSettings.CLUSTER_SEEDS).stream()
            .map(seed -> HostPort.parse(ClusterSettings.CLUSTER_SEEDS.name(), seed))
            .toList();
    HostPort named = new HostPort(host, settings.get(ClusterSettings.CLUSTER_PORT));
    // Only a private network allows an address that other machines reach.
    Optional<String> real =
        isPrivate
            ? LoopbackName.of(network, named, seeds).flatMap(LoopbackName::realAddress)
            : Optional.empty();
    String bound = real.orElse(host);
    HostPort discovery = new HostPort(bound, port(settings, ClusterSettings.CLUSTER_PORT, bound));
    Optional<InetAddress> own = real.isPresent() ? network.find(bound) : address;
    List<HostPort> reached = new ArrayList<>();
    Map<HostPort, HostPort> configured = new HashMap<>();
    for (HostPort seed : seeds) {
      boolean isMoved = real.isPresent() && network.find(seed.host()).equals(address);
      HostPort moved = isMoved ? new HostPort(bound, seed.port()) : seed;
      reached.add(
          own.filter(at -> moved.isAt(at, discovery.port())).isPresent() ? discovery : moved);
      configured.putIfAbsent(reached.get(reached.size() - 1), seed);
    }
    return new ClusterConfig(
        reached,
        configured,
        discovery,
        new HostPort(bound, port(settings, ClusterSettings.CLUSTER_BUS_PORT, bound)),
        ClusterTls.of(settings),
        settings.get(ClusterSettings.CLUSTER_FRAME_MAX_BYTES));
  }

  private static InetAddress resolve(String host, LoopbackName.Network network) {
    return network
        .find(host)
        .orElseThrow(
            () ->
                new StreamException(
                    ErrorCode.INVALID_CONFIG,
                    "%s is '%s', which is neither an address nor a name that resolves"
                        .formatted(ClusterSettings.CLUSTER_HOST, host)));
  }

  /**
   * The port of the setting. For 0 a free one is reserved here, since the other nodes are told the
   * port before anything listens on it.
   */
  private static int port(SettingValues settings, Setting<Integer> setting, String host) {
    int given = settings.get(setting);
    if (given != 0) {
      return given;
    }
    InetAddress address = resolve(host, LoopbackName.SYSTEM);
    try {
      return PortReservation.reserve(address);
    } catch (IOException e) {
      throw new StreamException(
          ErrorCode.INVALID_CONFIG,
          "no port of " + address.getHostAddress() + " is free for " + setting,
          e);
    }
  }
}
