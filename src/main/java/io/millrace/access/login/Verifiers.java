package io.millrace.access.login;

import io.millrace.model.access.AccessImage;
import io.millrace.model.access.ClusterKey;
import io.millrace.model.access.KeyPurpose;
import io.millrace.model.access.ScramMechanism;
import io.millrace.model.access.ScramVerifier;
import io.millrace.model.group.OpaqueBytes;
import java.nio.charset.StandardCharsets;
import java.security.GeneralSecurityException;
import java.security.SecureRandom;
import java.util.function.Supplier;
import javax.crypto.Mac;
import javax.crypto.spec.SecretKeySpec;

/**
 * The verifiers of the users' passwords. For names that no user has there are some, too, which look
 * the same and fit no password, so that a log-in does not tell which users exist (RFC 5802, section
 * 9). They stay the same, on all brokers.
 *
 * <p>Threading: thread-safe.
 */
final class Verifiers {
  private static final String HASH = "HmacSHA512";
  private static final int KEY_BYTES = 32;

  private final Supplier<AccessImage> access;
  private final OpaqueBytes keyBeforeAnyUser;

  Verifiers(Supplier<AccessImage> access) {
    this.access = access;
    byte[] random = new byte[KEY_BYTES];
    new SecureRandom().nextBytes(random);
    this.keyBeforeAnyUser = OpaqueBytes.of(random);
  }

  boolean isUser(String name) {
    return access.get().user(name).isPresent();
  }

  ScramVerifier find(String name, ScramMechanism mechanism) {
    return access
        .get()
        .user(name)
        .flatMap(user -> user.verifier(mechanism))
        .orElseGet(() -> unknown(name, mechanism));
  }

  private ScramVerifier unknown(String name, ScramMechanism mechanism) {
    return new ScramVerifier(
        mechanism,
        OpaqueBytes.of(ScramVerifier.salt(hmac("salt", name, mechanism))),
        ScramVerifier.MIN_ITERATIONS,
        OpaqueBytes.of(hmac("stored key", name, mechanism)),
        OpaqueBytes.of(hmac("server key", name, mechanism)));
  }

  private byte[] hmac(String purpose, String name, ScramMechanism mechanism) {
    try {
      Mac mac = Mac.getInstance(HASH);
      mac.init(new SecretKeySpec(key().array(), HASH));
      mac.update((purpose + '\0' + mechanism + '\0').getBytes(StandardCharsets.UTF_8));
      return mac.doFinal(name.getBytes(StandardCharsets.UTF_8));
    } catch (GeneralSecurityException e) {
      throw new IllegalStateException("every JDK has " + HASH, e);
    }
  }

  private OpaqueBytes key() {
    return access.get().keys(KeyPurpose.UNKNOWN_USERS).stream()
        .findFirst()
        .map(ClusterKey::value)
        .orElse(keyBeforeAnyUser);
  }
}
