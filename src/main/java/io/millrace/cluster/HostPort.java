package io.millrace.cluster;

import io.millrace.model.ErrorCode;
import io.millrace.model.StreamException;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.net.UnknownHostException;
import java.util.Arrays;
import java.util.List;

/** A network address: host name or IP address, and port. */
public record HostPort(String host, int port) {
  private static final int MAX_PORT = 65_535;
  private static final int CONNECT_MS = 1_000;

  /** An IPv6 address may come in brackets, and is kept without. */
  public HostPort {
    host = host.startsWith("[") && host.endsWith("]") ? host.substring(1, host.length() - 1) : host;
  }

  /**
   * Reads {@code host:port}; an IPv6 address is in brackets.
   *
   * @param setting named in the error
   * @throws StreamException INVALID_CONFIG if the text has another form
   */
  public static HostPort parse(String setting, String text) {
    int colon = text.lastIndexOf(':');
    if (colon > 0) {
      String host = text.substring(0, colon);
      boolean bracketed = host.startsWith("[") && host.endsWith("]");
      int port = port(text.substring(colon + 1));
      if (port > 0 && (bracketed || host.indexOf(':') < 0)) {
        return new HostPort(host, port);
      }
    }
    throw new StreamException(
        ErrorCode.INVALID_CONFIG, setting + " has '" + text + "', expected host:port");
  }

  /** Whether this is the same address and port, however the host is written; resolves a name. */
  boolean isAt(InetAddress address, int atPort) {
    try {
      return port == atPort && InetAddress.getByName(host).equals(address);
    } catch (UnknownHostException e) {
      return false; // A name that does not resolve now is nowhere now.
    }
  }

  /**
   * The numeric addresses of the host, with this port; none for a name that does not resolve now.
   */
  List<HostPort> resolved() {
    try {
      return Arrays.stream(InetAddress.getAllByName(host))
          .map(address -> new HostPort(address.getHostAddress(), port))
          .toList();
    } catch (UnknownHostException e) {
      return List.of();
    }
  }

  /** Whether a process accepts connections here; blocks for up to a second. */
  boolean isListening() {
    try (Socket socket = new Socket()) {
      socket.connect(new InetSocketAddress(host, port), CONNECT_MS);
      return true;
    } catch (IOException e) {
      return false; // Refused, silent or unknown: none of them shows a process.
    }
  }

  private static int port(String text) {
    try {
      int port = Integer.parseInt(text);
      return port <= MAX_PORT ? port : -1;
    } catch (NumberFormatException e) {
      return -1;
    }
  }

  @Override
  public String toString() {
    return (host.indexOf(':') < 0 ? host : "[" + host + "]") + ":" + port;
  }
}
