package io.millrace.client;

import io.millrace.model.ErrorCode;
import io.millrace.model.StreamException;
import io.millrace.model.config.Setting;
import io.millrace.model.config.SettingValues;
import io.millrace.protocol.stream.message.Authenticate;
import io.millrace.protocol.stream.message.Authentication;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The log-in of one connection.
 *
 * <p>Threading: the loop.
 */
interface ClientLogin {
  /**
   * The log-in that the settings ask for; null if there is none.
   *
   * @throws StreamException INVALID_CONFIG if they cannot be read or ask for several
   */
  static @Nullable ClientLogin of(SettingValues settings) {
    List<Setting<String>> given = given(settings);
    if (given.size() > 1) {
      throw ClientSettings.contradiction(
          "%s and %s are both set; choose one authentication method"
              .formatted(given.get(0), given.get(1)));
    } else if (given.isEmpty()) {
      return null;
    }
    return given.contains(ClientSettings.SASL_USERNAME)
            || given.contains(ClientSettings.SASL_JAAS_CONFIG)
        ? new PasswordLogin(settings)
        : new TokenLogin(settings);
  }

  private static List<Setting<String>> given(SettingValues settings) {
    return Stream.of(
            ClientSettings.SASL_USERNAME,
            ClientSettings.SASL_JAAS_CONFIG,
            ClientSettings.SASL_TOKEN,
            ClientSettings.SASL_TOKEN_FILE)
        .filter(one -> !settings.get(one).isEmpty())
        .toList();
  }

  /** An authentication failure with the settings that caused it; any other error as it is. */
  static StreamException withAdvice(StreamException refusal, SettingValues settings) {
    if (refusal.code() != ErrorCode.AUTHENTICATION_FAILED) {
      return refusal;
    }
    List<Setting<String>> given = given(settings);
    String advice =
        given.isEmpty()
            ? "set sasl.username and sasl.password"
            : given.contains(ClientSettings.SASL_USERNAME)
                ? "check sasl.username and sasl.password"
                : "check " + given.get(0).name();
    return new StreamException(refusal.code(), refusal.getMessage() + "; " + advice);
  }

  /**
   * The reply to a message of the broker; null if there is none.
   *
   * @throws StreamException if the log-in cannot go on
   */
  @Nullable Authenticate reply(Authentication message, long nowNanos);

  /** Whether the broker has accepted the client, and proved itself if the mechanism lets it. */
  boolean isDone();

  /** The first message of a new log-in on the open connection, if one is due; else null. */
  default @Nullable Authenticate renewal(long nowNanos) {
    return null;
  }
}
