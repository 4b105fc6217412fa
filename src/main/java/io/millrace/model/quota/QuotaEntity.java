package io.millrace.model.quota;

import io.millrace.model.ErrorCode;
import io.millrace.model.StreamException;
import io.millrace.model.system.IpAddresses;
import java.net.InetAddress;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * The clients that a quota is for: those of a user, with a client id, or both; or those at an IP
 * address. Each of them shares the quota, except where a name is {@link #DEFAULT}: then everyone
 * who has no quota of their own gets one of this size.
 */
public record QuotaEntity(
    Optional<String> user, Optional<String> clientId, Optional<String> address) {
  /** The name that stands for all users, client ids or addresses without a quota of their own. */
  public static final String DEFAULT = "";

  private static final int MAX_LENGTH = 2_000;

  /**
   * @throws StreamException INVALID_REQUEST if no client can be meant
   */
  public QuotaEntity {
    address = address.map(QuotaEntity::normalized);
    if (address.isPresent() && (user.isPresent() || clientId.isPresent())) {
      throw invalid(
          "Invalid quota entity combination: an IP address goes without user and client id");
    }
    if (user.isEmpty() && clientId.isEmpty() && address.isEmpty()) {
      throw invalid("a quota needs a user, a client id or an IP address");
    }
    int length = Stream.of(user, clientId).mapToInt(name -> name.orElse("").length()).sum();
    if (length > MAX_LENGTH) {
      throw invalid(
          "the names in a quota have " + length + " characters, expected at most " + MAX_LENGTH);
    }
  }

  public static QuotaEntity ofUser(String user) {
    return new QuotaEntity(Optional.of(user), Optional.empty(), Optional.empty());
  }

  public static QuotaEntity ofClientId(String clientId) {
    return new QuotaEntity(Optional.empty(), Optional.of(clientId), Optional.empty());
  }

  public static QuotaEntity of(String user, String clientId) {
    return new QuotaEntity(Optional.of(user), Optional.of(clientId), Optional.empty());
  }

  public static QuotaEntity ofAddress(String address) {
    return new QuotaEntity(Optional.empty(), Optional.empty(), Optional.of(address));
  }

  /** The address as {@link InetAddress#getHostAddress} writes it; never asks a name server. */
  private static String normalized(String address) {
    return address.equals(DEFAULT)
        ? address
        : IpAddresses.parse(address)
            .map(InetAddress::getHostAddress)
            .orElseThrow(
                () ->
                    invalid(
                        "'"
                            + address
                            + "' is not a valid IP address; names of hosts are not supported"));
  }

  private static StreamException invalid(String reason) {
    return new StreamException(ErrorCode.INVALID_REQUEST, reason);
  }
}
