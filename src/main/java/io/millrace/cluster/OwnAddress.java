package io.millrace.cluster;

import io.millrace.model.config.ClusterSettings;
import io.netty.util.NetUtil;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.net.UnknownHostException;
import java.util.Optional;

/**
 * The check that {@code cluster.host} is an address of this machine. The name of a new pod resolves
 * only some time after its start, and that of a restarted pod to its former address at first.
 *
 * <p>Threading: any thread; blocks for the name server.
 */
public final class OwnAddress {
  private OwnAddress() {}

  /** Whether the host is a name, so that waiting may cure its {@link #problem}. */
  public static boolean isName(String host) {
    return !NetUtil.isValidIpV4Address(host) && !NetUtil.isValidIpV6Address(host);
  }

  /** The reason why this node cannot listen on the host now; empty if it can. */
  public static Optional<String> problem(String host) {
    String setting = "%s is '%s'".formatted(ClusterSettings.CLUSTER_HOST, host);
    InetAddress address;
    try {
      address = InetAddress.getByName(host);
    } catch (UnknownHostException e) {
      return Optional.of(setting + ", which does not resolve");
    }
    // No interface lists 127.0.0.13, so only a bind can tell.
    try (Socket socket = new Socket()) {
      socket.bind(new InetSocketAddress(address, 0));
      return Optional.empty();
    } catch (IOException e) {
      return Optional.of(
          "%s, but %s is not an address of this machine (%s)"
              .formatted(setting, address.getHostAddress(), e.getMessage()));
    }
  }
}
