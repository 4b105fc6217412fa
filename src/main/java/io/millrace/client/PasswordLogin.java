package io.millrace.client;

import io.millrace.model.ErrorCode;
import io.millrace.model.StreamException;
import io.millrace.model.config.SettingValues;
import io.millrace.protocol.stream.message.Authenticate;
import io.millrace.protocol.stream.message.Authentication;
import java.nio.ByteBuffer;
import java.security.NoSuchAlgorithmException;
import java.util.Map;
import javax.security.auth.callback.Callback;
import javax.security.auth.callback.CallbackHandler;
import javax.security.auth.callback.NameCallback;
import javax.security.auth.callback.PasswordCallback;
import javax.security.auth.login.AppConfigurationEntry;
import javax.security.sasl.Sasl;
import javax.security.sasl.SaslClient;
import javax.security.sasl.SaslException;
import org.apache.kafka.common.config.types.Password;
import org.apache.kafka.common.security.JaasContext;
import org.apache.kafka.common.security.scram.internals.ScramMechanism;
import org.apache.kafka.common.security.scram.internals.ScramSaslClient;
import org.jspecify.annotations.Nullable;

/**
 * The authentication of one connection, with the user name and password in {@code sasl.username}
 * and {@code sasl.password}, or in {@code sasl.jaas.config}.
 *
 * <p>Threading: the loop; hashing the password takes it some milliseconds.
 */
final class PasswordLogin implements ClientLogin {
  private final String mechanism;
  private final SaslClient client;
  private boolean done;

  /**
   * @throws StreamException INVALID_CONFIG if the settings have no user name and password, or
   *     another mechanism
   */
  PasswordLogin(SettingValues settings) {
    this.mechanism = settings.get(ClientSettings.SASL_MECHANISM);
    Map<String, ?> options = options(settings);
    String user = option(options, "username");
    String password = option(options, "password");
    this.client = client(mechanism, callbacks -> answer(callbacks, user, password));
  }

  private static Map<String, ?> options(SettingValues settings) {
    String jaasConfig = settings.get(ClientSettings.SASL_JAAS_CONFIG);
    if (jaasConfig.isEmpty()) {
      return Map.of(
          "username", settings.get(ClientSettings.SASL_USERNAME),
          "password", ClientSettings.password(settings));
    }
    try {
      AppConfigurationEntry entry =
          JaasContext.loadClientContext(Map.of("sasl.jaas.config", new Password(jaasConfig)))
              .configurationEntries()
              .get(0);
      return entry.getOptions();
    } catch (IllegalArgumentException e) {
      // Its message may have the password.
      throw ClientSettings.contradiction(
          "sasl.jaas.config cannot be read, expected as for Kafka clients: "
              + "org.apache.kafka.common.security.scram.ScramLoginModule required"
              + " username=\"...\" password=\"...\";");
    }
  }

  private static String option(Map<String, ?> options, String name) {
    if (options.get(name) instanceof String value) {
      return value;
    }
    throw ClientSettings.contradiction("sasl.jaas.config has no " + name);
  }

  private static SaslClient client(String mechanism, CallbackHandler callbacks) {
    try {
      ScramMechanism scram = ScramMechanism.forMechanismName(mechanism);
      SaslClient made =
          scram != null
              ? new ScramSaslClient(scram, callbacks)
              : mechanism.equals("PLAIN")
                  ? Sasl.createSaslClient(
                      new String[] {mechanism}, null, "millrace", "", Map.of(), callbacks)
                  : null;
      if (made != null) {
        return made;
      }
    } catch (SaslException | NoSuchAlgorithmException e) {
      throw new IllegalStateException("every JDK has " + mechanism, e);
    }
    throw ClientSettings.contradiction(
        "sasl.mechanism is '" + mechanism + "', expected SCRAM-SHA-256, SCRAM-SHA-512 or PLAIN");
  }

  private static void answer(Callback[] callbacks, String user, String password) {
    for (Callback callback : callbacks) {
      if (callback instanceof NameCallback name) {
        name.setName(user);
      } else if (callback instanceof PasswordCallback secret) {
        secret.setPassword(password.toCharArray());
      }
    }
  }

  @Override
  public @Nullable Authenticate reply(Authentication message, long nowNanos) {
    byte[] challenge = new byte[message.getData().remaining()];
    message.getData().get(challenge);
    try {
      if (message.getDone()) {
        if (!client.isComplete()) {
          var _ = client.evaluateChallenge(challenge);
        }
        done = client.isComplete();
        return null;
      }
      return new Authenticate(mechanism, ByteBuffer.wrap(client.evaluateChallenge(challenge)));
    } catch (SaslException e) {
      throw new StreamException(
          ErrorCode.AUTHENTICATION_FAILED,
          "the broker could not prove that it knows the password of this user",
          e);
    }
  }

  @Override
  public boolean isDone() {
    return done;
  }
}
