package io.millrace.access.login;

import io.millrace.model.access.ScramMechanism;
import io.millrace.model.access.ScramVerifier;
import io.millrace.model.group.OpaqueBytes;
import java.nio.charset.StandardCharsets;
import java.security.GeneralSecurityException;
import java.security.MessageDigest;
import java.security.SecureRandom;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import javax.crypto.Mac;
import javax.crypto.spec.SecretKeySpec;

/**
 * A check of passwords that arrive as text, against the verifiers that users have for SCRAM. The
 * last right password of each user is kept as a keyed hash until its verifier changes, because
 * PBKDF2 takes milliseconds, and HTTP clients send the password with each request.
 *
 * <p>Threading: thread-safe.
 */
final class PasswordCheck {
  private static final String HASH = "HmacSHA256";
  private static final int KEY_BYTES = 32;

  private final Verifiers verifiers;
  private final SecretKeySpec key;
  private final Map<String, Right> rightBefore = new ConcurrentHashMap<>();

  PasswordCheck(Verifiers verifiers) {
    this.verifiers = verifiers;
    byte[] random = new byte[KEY_BYTES];
    new SecureRandom().nextBytes(random);
    this.key = new SecretKeySpec(random, HASH);
  }

  /** Whether this password was right before and still is; takes microseconds. */
  boolean wasRight(String user, String password) {
    byte[] hash = hash(user, password);
    Right last = rightBefore.get(user);
    return last != null
        && MessageDigest.isEqual(last.hash().array(), hash)
        && last.verifier().equals(verifiers.find(user, last.verifier().mechanism()));
  }

  /** Whether the password is the user's; takes milliseconds of CPU unless it was right before. */
  boolean isRight(String user, String password) {
    if (password.isEmpty()) {
      return false;
    }
    if (wasRight(user, password)) {
      return true;
    }
    // All mechanisms for every name, so that the time does not tell which ones a user has.
    for (ScramMechanism mechanism : ScramMechanism.values()) {
      ScramVerifier verifier = verifiers.find(user, mechanism);
      if (fits(password, verifier)) {
        rightBefore.keySet().removeIf(name -> !verifiers.isUser(name));
        rightBefore.put(user, new Right(verifier, OpaqueBytes.of(hash(user, password))));
        return true;
      }
    }
    return false;
  }

  private static boolean fits(String password, ScramVerifier verifier) {
    ScramVerifier given =
        ScramVerifier.of(
            verifier.mechanism(), password, verifier.salt().array(), verifier.iterations());
    return MessageDigest.isEqual(given.storedKey().array(), verifier.storedKey().array());
  }

  private byte[] hash(String user, String password) {
    try {
      Mac mac = Mac.getInstance(HASH);
      mac.init(key);
      return mac.doFinal((user + '\0' + password).getBytes(StandardCharsets.UTF_8));
    } catch (GeneralSecurityException e) {
      throw new IllegalStateException("every JDK has " + HASH, e);
    }
  }

  /** A user's last right password, as a hash, and the verifier that it fits. */
  private record Right(ScramVerifier verifier, OpaqueBytes hash) {}
}
