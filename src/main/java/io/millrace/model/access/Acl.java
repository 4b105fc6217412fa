package io.millrace.model.access;

import io.millrace.model.ErrorCode;
import io.millrace.model.StreamException;
import io.millrace.model.system.IpAddresses;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * A rule that allows or denies a principal an operation on resources. Its meaning is that of the
 * same ACL in Kafka.
 *
 * @param principal a user, a group or {@link Principal#EVERYONE}
 * @param host the client's IP address, an {@link AddressRange}, or {@link #ANY_HOST}
 */
public record Acl(
    ResourcePattern pattern,
    Principal principal,
    String host,
    Operation operation,
    Permission permission) {
  /** The host of an ACL that applies to clients at all addresses. */
  public static final String ANY_HOST = "*";

  /**
   * Denies clients that have not logged in everything in the cluster. Only nodes that enforce ACLs
   * can hold to it, so others do not start.
   */
  public static final Acl LOGIN_REQUIRED =
      new Acl(
          new ResourcePattern(
              ResourceType.CLUSTER, PatternType.LITERAL, ResourcePattern.CLUSTER_NAME),
          Principal.ANONYMOUS,
          ANY_HOST,
          Operation.ALL,
          Permission.DENY);

  /** The reason why a node without access control takes no new ACL. */
  public static final String REFUSED_WHILE_OPEN =
      "security.mode is open, so an ACL would stop no client; start the nodes with"
          + " security.mode=report to prepare ACLs while clients keep working, or with enforce";

  private static final int MAX_LENGTH = 2_000;

  /**
   * @throws StreamException INVALID_REQUEST if the host is empty or the names are too long
   */
  public Acl {
    if (operation == Operation.CANCEL) {
      throw new StreamException(
          ErrorCode.INVALID_REQUEST, "only tickets have the operation CANCEL; an ACL needs WRITE");
    }
    if (host.isEmpty()) {
      throw new StreamException(
          ErrorCode.INVALID_REQUEST, "the host is empty; '*' stands for all addresses");
    }
    int length = pattern.name().length() + principal.name().length() + host.length();
    if (length > MAX_LENGTH) {
      throw new StreamException(
          ErrorCode.INVALID_REQUEST,
          "the names in an ACL have " + length + " characters, expected at most " + MAX_LENGTH);
    }
  }

  /** Whether the host is all addresses, or one in the spelling that the broker uses for clients. */
  public boolean hasPlainHost() {
    String address = IpAddresses.withoutZone(host);
    return host.equals(ANY_HOST)
        || IpAddresses.parse(address)
            .filter(one -> one.getHostAddress().equals(address))
            .isPresent();
  }

  /** Whether it has a group, a range or an address that release 0.2.0 matches with no client. */
  public boolean hasGroupOrRange() {
    return principal.isGroup() || (!hasPlainHost() && hasValidHost());
  }

  /** Whether any client can have the host; never if it is a name. */
  public boolean hasValidHost() {
    return hasPlainHost() || AddressRange.parse(host).isPresent();
  }

  /** A sentence if a name begins or ends with a space, which is most likely a typing error. */
  public Optional<String> straySpace() {
    return Stream.of(principal.name().replaceFirst("^Group:", ""), pattern.name())
        .filter(name -> !name.equals(name.strip()))
        .findFirst()
        .map(
            name ->
                "the space in '%s' is part of the name, so the ACL does not apply to '%s'"
                    .formatted(name, name.strip()));
  }
}
