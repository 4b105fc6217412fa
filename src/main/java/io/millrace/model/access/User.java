package io.millrace.model.access;

import io.millrace.model.ErrorCode;
import io.millrace.model.StreamException;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;

/**
 * A user that the cluster stores, who logs in with a password.
 *
 * @param admin whether the user may do everything, whatever the ACLs say
 * @param verifiers of the user's password, at most one for each mechanism, in its order
 */
public record User(String name, boolean admin, List<ScramVerifier> verifiers) {
  /** The first administrator, who logs in with a password only. */
  public static final String ADMIN = "admin";

  public static final int MAX_NAME_LENGTH = 255;

  /**
   * @throws StreamException INVALID_REQUEST if the name is empty, too long, or has a meaning of its
   *     own in ACLs
   */
  public User {
    verifiers = verifiers.stream().sorted(Comparator.comparing(ScramVerifier::mechanism)).toList();
    if (name.isEmpty() || name.length() > MAX_NAME_LENGTH) {
      throw new StreamException(
          ErrorCode.INVALID_REQUEST,
          "a user name has " + name.length() + " characters, expected 1 to " + MAX_NAME_LENGTH);
    }
    if (name.equals(Principal.EVERYONE.name()) || name.equals(Principal.ANONYMOUS.name())) {
      throw new StreamException(
          ErrorCode.INVALID_REQUEST, "no user can have the name '" + name + "'; use another one");
    }
  }

  /** Whether no certificate or token can prove that a client is this user. */
  public static boolean isReserved(String name) {
    return name.equals(ADMIN)
        || new Principal(name).isGroup()
        || name.equals(Principal.EVERYONE.name())
        || name.equals(Principal.ANONYMOUS.name());
  }

  public Optional<ScramVerifier> verifier(ScramMechanism mechanism) {
    return verifiers.stream().filter(verifier -> verifier.mechanism() == mechanism).findFirst();
  }
}
