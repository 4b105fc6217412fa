package io.millrace.model.access;

import io.millrace.model.system.IpAddresses;
import java.math.BigInteger;
import java.net.InetAddress;
import java.util.Optional;

/**
 * The IP addresses that the host of an ACL stands for: one, or a block in CIDR notation such as
 * {@code 10.0.0.0/8}. As in Kafka, a block of one IP version has no address of the other.
 */
public record AddressRange(InetAddress network, int prefixBits) {
  /** The range in a text; empty for other texts, such as names of hosts. */
  public static Optional<AddressRange> parse(String text) {
    String[] parts = text.split("/", 2);
    InetAddress network = IpAddresses.parse(parts[0]).orElse(null);
    if (network == null) {
      return Optional.empty();
    }
    int bits = network.getAddress().length * Byte.SIZE;
    if (parts.length == 1) {
      return Optional.of(new AddressRange(network, bits));
    }
    // In ::ffff:10.0.0.0/24, the prefix is one of IPv6 and the address one of IPv4.
    boolean isMapped = bits == Integer.SIZE && text.contains(":");
    return isMapped || !parts[1].matches("\\d{1,3}") || Integer.parseInt(parts[1]) > bits
        ? Optional.empty()
        : Optional.of(new AddressRange(network, Integer.parseInt(parts[1])));
  }

  /** Whether a client's numeric address is in the range. */
  public boolean contains(String address) {
    byte[] own = network.getAddress();
    return IpAddresses.parse(IpAddresses.withoutZone(address))
        .map(InetAddress::getAddress)
        .filter(other -> other.length == own.length)
        .map(other -> new BigInteger(1, own).xor(new BigInteger(1, other)))
        .filter(difference -> difference.bitLength() <= own.length * Byte.SIZE - prefixBits)
        .isPresent();
  }
}
