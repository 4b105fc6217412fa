package io.millrace.cli.setup;

import io.millrace.model.ErrorCode;
import io.millrace.model.StreamException;
import io.millrace.model.system.ShellCommand;
import io.netty.util.NetUtil;
import java.net.InetAddress;
import java.util.Locale;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * The DNS name or IP address of a node. Names are not resolved, since the machines may not exist
 * yet.
 */
record Host(String name) {
  private static final int MAX_LENGTH = 253;
  private static final String LABEL = "[a-z0-9]([a-z0-9-]{0,61}[a-z0-9])?";

  /** The names that a certificate can have (RFC 1123); a last label of digits is a bad address. */
  private static final Pattern DNS_NAME = Pattern.compile("(" + LABEL + "\\.)*(?!\\d+$)" + LABEL);

  /**
   * Reads a name or an address, in the one spelling by which hosts are compared.
   *
   * @throws StreamException INVALID_CONFIG if no client could connect to it
   */
  static Host parse(String text) {
    InetAddress address = literal(text);
    if (address != null && !address.isAnyLocalAddress()) {
      return new Host(NetUtil.toAddressString(address));
    }
    String name = text.toLowerCase(Locale.ROOT);
    if (name.length() > MAX_LENGTH || !DNS_NAME.matcher(name).matches()) {
      throw new StreamException(
          ErrorCode.INVALID_CONFIG,
          "%s is no host; give the DNS name or IP address at which others reach the node, without a port"
              .formatted(ShellCommand.quoted(text)));
    }
    return new Host(name);
  }

  private static @Nullable InetAddress literal(String text) {
    return NetUtil.createInetAddressFromIpAddressString(text);
  }

  boolean isLoopback() {
    InetAddress address = literal(name);
    return address == null ? name.equals("localhost") : address.isLoopbackAddress();
  }

  boolean sharesMachineWith(Host other) {
    return equals(other) || (isLoopback() && other.isLoopback());
  }

  /** The address on which the node listens for clients. */
  String bindAddress() {
    if (isLoopback()) {
      return name;
    }
    return name.contains(":") ? "::" : "0.0.0.0";
  }

  /** The host as a URL has it. */
  String inUrl() {
    return name.contains(":") ? "[" + name + "]" : name;
  }

  /** The host as keytool takes it for a subject alternative name. */
  String alternativeName() {
    return (literal(name) == null ? "dns:" : "ip:") + name;
  }
}
