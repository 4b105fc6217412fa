package io.millrace.endpoint.session;

import io.millrace.access.login.Authenticator;
import io.millrace.access.login.LoginExchange;
import io.millrace.access.login.LoginReply;
import io.millrace.access.login.TokenExchange;
import io.millrace.endpoint.access.ClientLogins;
import io.millrace.model.ErrorCode;
import io.millrace.model.access.Identity;
import io.millrace.model.group.OpaqueBytes;
import io.millrace.protocol.stream.WireFormat;
import io.millrace.protocol.stream.message.Authenticate;
import io.millrace.protocol.stream.message.Authentication;
import java.nio.ByteBuffer;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The log-in of a stream session's client between {@code hello} and {@code welcome}; while one of
 * its messages is checked, the connection is not read. Later the client may log in again as the
 * same user, to stay connected when its token expires; meanwhile its requests are served.
 *
 * <p>Threading: its session's.
 */
public final class SessionLogin {
  private static final Logger LOG = LoggerFactory.getLogger(SessionLogin.class);

  private final StreamSession session;
  private Runnable whenLoggedIn = () -> {};
  private @Nullable LoginExchange exchange;
  private @Nullable Identity done;
  private boolean isChecking;
  private boolean allowsTicketChanges;

  SessionLogin(StreamSession session) {
    this.session = session;
  }

  /** Sends the mechanisms that the client can choose from. */
  void begin(Runnable then) {
    whenLoggedIn = then;
    send(OpaqueBytes.EMPTY, false, 0);
  }

  /** Whether the client has logged in on this connection. */
  boolean isDone() {
    return done != null;
  }

  /** Notes that the client expects a ticket with other permissions to end its streams. */
  public void allowTicketChanges() {
    allowsTicketChanges = true;
  }

  /** Whether the connection may carry a password or a ticket. */
  public boolean isConfidential() {
    return session.transport().isConfidential(session.peer());
  }

  private List<String> mechanisms() {
    return Authenticator.mechanisms(isConfidential());
  }

  private void send(OpaqueBytes data, boolean isLast, long expiresInMs) {
    session.send(
        new Authentication(mechanisms(), ByteBuffer.wrap(data.array()), isLast, expiresInMs));
  }

  public void evaluate(Authenticate message) {
    if (isChecking) {
      refuse(ErrorCode.INVALID_REQUEST, "authenticate came before the reply to the last one");
      return;
    }
    ClientLogins logins = session.loop().services().logins();
    LoginExchange current = exchange;
    if (current == null) {
      if (!mechanisms().contains(message.getMechanism())) {
        if (session.format() == WireFormat.JSON
            && message.getMechanism().equals(TokenExchange.MECHANISM)) {
          var _ = logins.refuseWithoutTls(session.peer());
        }
        refuse(
            ErrorCode.AUTHENTICATION_FAILED,
            "the mechanism must be one of " + String.join(", ", mechanisms()));
        return;
      }
      current = logins.begin(message.getMechanism());
      exchange = current;
    }
    byte[] data = new byte[message.getData().remaining()];
    message.getData().get(data);
    isChecking = true;
    boolean isOpening = !isDone();
    if (isOpening) {
      session.transport().setReading(false);
    }
    logins
        .evaluate(current, data, session.peer())
        .onSuccess(
            reply -> {
              isChecking = false;
              if (isOpening) {
                session.transport().setReading(true);
              }
              onReply(reply);
            })
        .onFailure(
            cause -> {
              LOG.warn("cannot verify credentials: peer={}", session.peer(), cause);
              session.close(CloseCode.INTERNAL_ERROR, CloseCode.INTERNAL_ERROR.advice());
            });
  }

  private void onReply(LoginReply reply) {
    switch (reply) {
      case LoginReply.Challenge challenge -> send(challenge.data(), false, 0);
      case LoginReply.LoggedIn right -> onLoggedIn(right);
      case LoginReply.Refused refused -> refuse(refused.code(), refused.reason());
    }
  }

  private void onLoggedIn(LoginReply.LoggedIn right) {
    Identity identity = right.identity();
    Identity before = done;
    if (before != null
        && !(allowsTicketChanges ? before.isSamePerson(identity) : before.isRenewedBy(identity))) {
      refuse(ErrorCode.AUTHENTICATION_FAILED, ClientLogins.ANOTHER_USER);
      return;
    }
    exchange = null;
    done = identity;
    session.onLoggedIn(identity);
    send(right.data(), true, identity.validForMs(session.loop().time().wallClockMs()));
    whenLoggedIn.run();
  }

  /** Closes the connection: the client has not proved who it is. */
  public void refuse(ErrorCode code, String reason) {
    if (code == ErrorCode.CREDENTIAL_EXPIRED) {
      LOG.debug("a ticket or token has expired: peer={}", session.peer());
    } else {
      LOG.info("authentication failed: peer={} cause={}", session.peer(), reason);
    }
    session.sendError(null, null, code, reason);
    session.close(
        switch (code) {
          case CREDENTIAL_EXPIRED -> CloseCode.CREDENTIAL_EXPIRED;
          case CONNECTION_LOST -> CloseCode.INTERNAL_ERROR; // No keys to check it with.
          default -> CloseCode.AUTHENTICATION_FAILED;
        },
        reason);
  }
}
