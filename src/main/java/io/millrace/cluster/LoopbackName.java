package io.millrace.cluster;

import io.millrace.model.config.ClusterSettings;
import io.netty.util.NetUtil;
import java.io.IOException;
import java.net.DatagramSocket;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.NetworkInterface;
import java.net.SocketException;
import java.net.UnknownHostException;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * A {@code cluster.host} that only this machine resolves to a loopback address. Debian and Ubuntu
 * write the machine's name into {@code /etc/hosts} at 127.0.1.1, where no other machine reaches it.
 *
 * <p>Threading: any thread; blocks for the name server.
 */
final class LoopbackName {
  private static final String DEBIANS_ADDRESS = "127.0.1.1";

  /** The machine's view of the network. */
  interface Network {
    Optional<InetAddress> find(String host);

    /** The addresses of the interfaces that are up. */
    List<InetAddress> own();

    /** The address from which this machine would connect; empty without a route. */
    Optional<InetAddress> sourceFor(InetSocketAddress remote);
  }

  static final Network SYSTEM = new SystemNetwork();

  private final Network network;
  private final HostPort self;
  private final InetAddress loopback;
  private final List<HostPort> seeds;

  private LoopbackName(Network network, HostPort self, InetAddress loopback, List<HostPort> seeds) {
    this.network = network;
    this.self = self;
    this.loopback = loopback;
    this.seeds = seeds;
  }

  /** Empty unless the host is a name other than localhost, and resolves to a loopback address. */
  static Optional<LoopbackName> of(Network network, HostPort self, List<HostPort> seeds) {
    if (!OwnAddress.isName(self.host())
        || self.host().toLowerCase(Locale.ROOT).matches("(.*\\.)?localhost")) {
      return Optional.empty();
    }
    return network
        .find(self.host())
        .filter(InetAddress::isLoopbackAddress)
        .map(loopback -> new LoopbackName(network, self, loopback, seeds));
  }

  /** The address at which the seeds reach this machine; empty if it is not needed or not known. */
  Optional<String> realAddress() {
    List<InetSocketAddress> others = elsewhere().toList();
    if (others.isEmpty()) {
      return Optional.empty();
    }
    List<InetAddress> own = network.own();
    return others.stream()
        .filter(seed -> !own.contains(seed.getAddress()))
        .flatMap(seed -> network.sourceFor(seed).stream())
        .filter(source -> !source.isLoopbackAddress() && !source.isAnyLocalAddress())
        .findFirst()
        .or(() -> remaining(own, others))
        .map(NetUtil::toAddressString);
  }

  /** The one address that is left, if the seeds have this port on the machine's other addresses. */
  private Optional<InetAddress> remaining(List<InetAddress> own, List<InetSocketAddress> others) {
    List<InetAddress> free =
        own.stream()
            .filter(address -> !address.isLoopbackAddress() && !address.isLinkLocalAddress())
            .filter(address -> address.getClass() == others.get(0).getAddress().getClass())
            .filter(address -> !others.contains(new InetSocketAddress(address, self.port())))
            .toList();
    return seeds.contains(self) && free.size() == 1 ? Optional.of(free.get(0)) : Optional.empty();
  }

  /**
   * The warning for a node that stays at the loopback address; empty if its seeds are there too.
   */
  Optional<String> warning() {
    boolean mayBeElsewhere =
        loopback.getHostAddress().equals(DEBIANS_ADDRESS)
            && seeds.stream().anyMatch(seed -> network.find(seed.host()).isEmpty());
    if (!mayBeElsewhere && elsewhere().findAny().isEmpty()) {
      return Optional.empty();
    }
    return Optional.of(
        ("%s is '%s', which this machine resolves to %s, so other machines cannot reach this node;"
                + " give the name its real address in /etc/hosts, set %s=true, and restart")
            .formatted(
                ClusterSettings.CLUSTER_HOST,
                self.host(),
                loopback.getHostAddress(),
                ClusterSettings.CLUSTER_PRIVATE_NETWORK));
  }

  private Stream<InetSocketAddress> elsewhere() {
    return seeds.stream()
        .flatMap(
            seed ->
                network.find(seed.host()).filter(address -> !address.isLoopbackAddress()).stream()
                    .map(address -> new InetSocketAddress(address, seed.port())));
  }

  private static final class SystemNetwork implements Network {
    @Override
    public Optional<InetAddress> find(String host) {
      try {
        return Optional.of(InetAddress.getByName(host));
      } catch (UnknownHostException e) {
        return Optional.empty();
      }
    }

    @Override
    public List<InetAddress> own() {
      try {
        List<InetAddress> own = new ArrayList<>();
        for (NetworkInterface each : NetworkInterface.networkInterfaces().toList()) {
          if (each.isUp()) {
            each.inetAddresses().forEach(own::add);
          }
        }
        return own;
      } catch (SocketException e) {
        return new ArrayList<>(); // The routes may still tell the address.
      }
    }

    @Override
    public Optional<InetAddress> sourceFor(InetSocketAddress remote) {
      // Connecting a datagram socket chooses a route, and sends nothing.
      try (DatagramSocket socket = new DatagramSocket()) {
        socket.connect(remote);
        return Optional.of(socket.getLocalAddress());
      } catch (IOException e) {
        return Optional.empty();
      }
    }
  }
}
