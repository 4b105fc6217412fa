package io.millrace.testing;

import io.millrace.model.access.Acl;
import io.millrace.model.access.Operation;
import io.millrace.model.access.PatternType;
import io.millrace.model.access.Permission;
import io.millrace.model.access.Principal;
import io.millrace.model.access.ResourcePattern;
import io.millrace.model.access.ResourceType;
import io.millrace.model.access.ScramMechanism;
import io.millrace.model.access.ScramVerifier;
import io.millrace.model.group.OpaqueBytes;
import java.util.stream.Stream;

/** ACLs and verifiers for tests. */
public final class TestAccess {
  private TestAccess() {}

  /** An ACL that allows a user to read a topic. */
  public static Acl mayRead(String user, String topic) {
    return new Acl(
        new ResourcePattern(ResourceType.TOPIC, PatternType.LITERAL, topic),
        new Principal(user),
        Acl.ANY_HOST,
        Operation.READ,
        Permission.ALLOW);
  }

  private static OpaqueBytes bytes(int value) {
    return OpaqueBytes.of(new byte[] {(byte) value});
  }

  /** A verifier that no password passes. */
  public static ScramVerifier verifier(ScramMechanism mechanism, int salt) {
    return new ScramVerifier(mechanism, bytes(salt), 4_096, bytes(1), bytes(2));
  }

  /**
   * The settings of a node that takes ACLs from clients without a log-in, and enforces none.
   *
   * @param more further names and values
   */
  public static String[] reporting(String... more) {
    return Stream.concat(
            Stream.of("security.mode", "report", "super.users", "User:ANONYMOUS"), Stream.of(more))
        .toArray(String[]::new);
  }
}
