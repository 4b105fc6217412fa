package io.millrace.access.login;

import io.millrace.model.ErrorCode;
import io.millrace.model.group.OpaqueBytes;
import javax.security.sasl.SaslException;
import javax.security.sasl.SaslServer;
import org.apache.kafka.common.errors.AuthenticationException;

/** The authentication with a user name and password, by PLAIN. */
public final class PasswordExchange implements LoginExchange {
  /** For wrong passwords and unknown users. */
  public static final LoginReply WRONG =
      new LoginReply.Refused(ErrorCode.AUTHENTICATION_FAILED, "wrong user name or password");

  /**
   * Longer messages are refused: names and passwords have up to 255 bytes, and the patterns that
   * read SCRAM messages need stack for each character.
   */
  static final int MAX_MESSAGE_BYTES = 1_024;

  private final SaslServer server;
  private final ClaimedUser claimed;

  PasswordExchange(SaslServer server, ClaimedUser claimed) {
    this.server = server;
    this.claimed = claimed;
  }

  @Override
  public String mechanism() {
    return server.getMechanismName();
  }

  @Override
  public String user() {
    return claimed.name();
  }

  @Override
  public boolean isExpensive() {
    return true;
  }

  @Override
  public LoginReply evaluate(byte[] message) {
    if (message.length > MAX_MESSAGE_BYTES) {
      return tooLong(message);
    }
    try {
      OpaqueBytes data = OpaqueBytes.of(server.evaluateResponse(message));
      return server.isComplete()
          ? new LoginReply.LoggedIn(claimed.identity(), data)
          : new LoginReply.Challenge(data);
    } catch (SaslException | AuthenticationException | IllegalArgumentException e) {
      // Its message may tell whether the user exists.
      return WRONG;
    }
  }

  static LoginReply tooLong(byte[] message) {
    return new LoginReply.Refused(
        ErrorCode.AUTHENTICATION_FAILED,
        "an authentication message of "
            + message.length
            + " bytes; the longest possible has "
            + MAX_MESSAGE_BYTES);
  }
}
