package io.millrace.access.login;

import io.millrace.model.access.AccessImage;
import io.millrace.model.access.ClusterKey;
import io.millrace.model.access.KeyPurpose;
import io.millrace.model.access.ScramMechanism;
import io.millrace.model.access.ScramVerifier;
import io.millrace.model.access.User;
import io.millrace.model.group.OpaqueBytes;
import java.math.BigInteger;
import java.nio.charset.StandardCharsets;
import java.security.SecureRandom;
import java.util.Arrays;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;

/** Users in memory, of whom {@code admin} may do everything. */
public final class TestUsers implements Supplier<AccessImage> {
  private volatile AccessImage image =
      AccessImage.EMPTY
          .withKey(KeyPurpose.UNKNOWN_USERS, new ClusterKey(OpaqueBytes.of(new byte[] {1}), 0))
          .withKey(KeyPurpose.TICKETS, new ClusterKey(OpaqueBytes.of(new byte[32]), 0));

  private final Consumer<UnaryOperator<AccessImage>> cluster;

  public TestUsers() {
    this(change -> {});
  }

  /**
   * @param cluster where the users are stored, too
   */
  public TestUsers(Consumer<UnaryOperator<AccessImage>> cluster) {
    this.cluster = cluster;
  }

  /** Gives a user a password, in place of an earlier one. */
  public void set(String user, String password) {
    // As Kafka's tools make it.
    byte[] salt =
        new BigInteger(130, new SecureRandom()).toString(36).getBytes(StandardCharsets.UTF_8);
    User stored =
        new User(
            user,
            user.equals("admin"),
            Arrays.stream(ScramMechanism.values())
                .map(mechanism -> ScramVerifier.of(mechanism, password, salt, 4_096))
                .toList());
    image = image.withUser(stored);
    ClusterKey ticketKey = image.keys(KeyPurpose.TICKETS).get(0);
    cluster.accept(access -> access.withUser(stored).withKey(KeyPurpose.TICKETS, ticketKey));
  }

  @Override
  public AccessImage get() {
    return image;
  }
}
