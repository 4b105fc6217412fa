package io.millrace.endpoint.kafka;

import io.vertx.core.net.NetSocket;

/**
 * The host and port at which a client reaches this node.
 *
 * @param host a name or a numeric address
 */
public record ClientAddress(String host, int port) {

  /**
   * The address that a client connected to: the TLS server name if it sent one, otherwise the
   * address of the socket. So a client on another machine never gets a loopback address, without
   * any setting.
   */
  public static ClientAddress of(NetSocket connection) {
    String name = connection.isSsl() ? connection.indicatedServerName() : null;
    return new ClientAddress(
        name == null || name.isEmpty() ? connection.localAddress().hostAddress() : name,
        connection.localAddress().port());
  }
}
