package io.millrace.access.login;

import io.millrace.model.ErrorCode;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.function.Function;
import org.apache.kafka.common.security.oauthbearer.OAuthBearerLoginModule;

/**
 * A log-in with a token (RFC 7628), in one message. Unlike the server of kafka-clients it reads the
 * message without patterns, whose stack grows with its length, and refuses in the first reply.
 */
public final class TokenExchange implements LoginExchange {
  public static final String MECHANISM = OAuthBearerLoginModule.OAUTHBEARER_MECHANISM;

  static final int MAX_MESSAGE_BYTES = 16_384;

  /** The limit of a message with a ticket, which can list thousands of key prefixes. */
  public static final int MAX_TICKET_MESSAGE_BYTES = 1 << 20;

  private static final String SEPARATOR = "\u0001";
  private static final String TOKEN = "auth=bearer ";
  private static final String USER = "n,a=";

  private final Function<String, LoginReply> check;
  private final TokenNames names;
  private String user = "";

  TokenExchange(Function<String, LoginReply> check, TokenNames names) {
    this.names = names;
    this.check = check;
  }

  @Override
  public String mechanism() {
    return MECHANISM;
  }

  @Override
  public String user() {
    return user;
  }

  @Override
  public boolean isExpensive() {
    return true;
  }

  /** The token in a client's message; empty if there is none. */
  public static String token(byte[] message) {
    String token =
        message.length > MAX_TICKET_MESSAGE_BYTES
            ? ""
            : Arrays.stream(new String(message, StandardCharsets.UTF_8).split(SEPARATOR))
                .filter(pair -> pair.regionMatches(true, 0, TOKEN, 0, TOKEN.length()))
                .map(pair -> pair.substring(TOKEN.length()).trim())
                .findFirst()
                .orElse("");
    return message.length <= MAX_MESSAGE_BYTES || Tickets.isTicket(token) ? token : "";
  }

  @Override
  public LoginReply evaluate(byte[] message) {
    String token = token(message);
    if (message.length > MAX_MESSAGE_BYTES && token.isEmpty()) {
      return new LoginReply.Refused(
          ErrorCode.AUTHENTICATION_FAILED,
          ("the authentication message with its token has %s bytes, expected at most %s; have the"
                  + " issuer put fewer claims into tokens")
              .formatted(message.length, MAX_MESSAGE_BYTES));
    }
    user = user(message);
    LoginReply reply = check.apply(token);
    return reply instanceof LoginReply.LoggedIn done
            && !user.isEmpty()
            && !isClaimed(done.identity().principal().name())
        ? new LoginReply.Refused(ErrorCode.AUTHENTICATION_FAILED, "the token is another user's")
        : reply;
  }

  /** Clients know the name in their token, which lacks the prefix. */
  private boolean isClaimed(String name) {
    return name.equals(user) || name.equals(names.prefixOfUser(name) + user);
  }

  /** The user that the client says it is; empty if it leaves that to the token. */
  private static String user(byte[] message) {
    String head = new String(message, StandardCharsets.UTF_8).split(SEPARATOR, 2)[0];
    return head.startsWith(USER)
        ? head.substring(USER.length())
            .replaceFirst(",$", "")
            .replace("=2C", ",")
            .replace("=3D", "=")
        : "";
  }
}
