package io.millrace.cluster;

import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The reservation of a free port, for a server that must name its port before it listens.
 *
 * <p>Linux may give a port that was only opened and closed to the next socket that asks for any. So
 * a connection is made to the port, and closed from its side. That leaves the port in TIME_WAIT for
 * a minute, where only a server that names it and sets SO_REUSEADDR gets it.
 *
 * <p>Threading: any thread; blocks.
 */
public final class PortReservation {
  private static final Logger LOG = LoggerFactory.getLogger(PortReservation.class);
  private static final int CONNECT_MS = 1_000;

  private PortReservation() {}

  /**
   * A free port of this address of the machine.
   *
   * @throws IOException if none is free
   */
  public static int reserve(InetAddress address) throws IOException {
    try (ServerSocket server = new ServerSocket()) {
      server.bind(new InetSocketAddress(address, 0));
      try (Socket client = new Socket()) {
        client.connect(server.getLocalSocketAddress(), CONNECT_MS);
        server.setSoTimeout(CONNECT_MS);
        server.accept().close();
      } catch (IOException e) {
        LOG.warn(
            "port {} is free, but another program may take it first: {}",
            server.getLocalPort(),
            e.toString());
      }
      return server.getLocalPort();
    }
  }
}
