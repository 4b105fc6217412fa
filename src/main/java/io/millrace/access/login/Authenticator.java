package io.millrace.access.login;

import io.millrace.model.TimeSource;
import io.millrace.model.access.AccessImage;
import io.millrace.model.access.Identity;
import io.millrace.model.access.ScramMechanism;
import io.millrace.model.access.User;
import io.millrace.model.image.Disconnects;
import java.util.Arrays;
import java.util.List;
import java.util.function.Supplier;
import javax.security.auth.callback.Callback;
import javax.security.auth.callback.NameCallback;
import org.apache.kafka.common.security.plain.PlainAuthenticateCallback;
import org.apache.kafka.common.security.plain.internals.PlainSaslServer;

/**
 * The authentication of clients by the SASL mechanisms of Kafka: SCRAM and, where nobody can listen
 * in, PLAIN and OAUTHBEARER. Unknown users are refused with the same replies, after the same work,
 * as wrong passwords.
 *
 * <p>Threading: thread-safe.
 */
public final class Authenticator {
  private static final List<String> SCRAM =
      List.of(
          ScramMechanism.SCRAM_SHA_256.mechanismName(),
          ScramMechanism.SCRAM_SHA_512.mechanismName());
  private static final List<String> ALL =
      List.of(SCRAM.get(0), SCRAM.get(1), PlainSaslServer.PLAIN_MECHANISM, TokenExchange.MECHANISM);

  private final Supplier<AccessImage> access;
  private final Verifiers verifiers;
  private final PasswordCheck passwords;
  private final TokenIssuers tokens;
  private final Tickets tickets;

  /**
   * @param access the newest image
   * @param disconnects those of that image
   */
  public Authenticator(
      Supplier<AccessImage> access,
      Supplier<Disconnects> disconnects,
      TokenIssuers tokens,
      TimeSource time) {
    this.access = access;
    this.verifiers = new Verifiers(access);
    this.passwords = new PasswordCheck(verifiers);
    this.tokens = tokens;
    this.tickets = new Tickets(access, disconnects, tokens.names().hasGroups(), time);
  }

  /**
   * The mechanisms that a client may choose from.
   *
   * @param confidential whether the connection uses TLS or stays on this machine
   */
  public static List<String> mechanisms(boolean confidential) {
    return confidential ? ALL : SCRAM;
  }

  /**
   * Begins a log-in.
   *
   * @param mechanism one of {@link #mechanisms}
   */
  public LoginExchange begin(String mechanism) {
    if (mechanism.equals(TokenExchange.MECHANISM)) {
      return new TokenExchange(this::check, tokens.names());
    }
    ClaimedUser claimed = new ClaimedUser(access);
    if (mechanism.equals(PlainSaslServer.PLAIN_MECHANISM)) {
      return new PasswordExchange(
          new PlainSaslServer(callbacks -> checkPassword(callbacks, claimed)), claimed);
    }
    ScramMechanism scram =
        Arrays.stream(ScramMechanism.values())
            .filter(each -> each.mechanismName().equals(mechanism))
            .findFirst()
            .orElseThrow();
    return new ScramExchange(scram, verifiers, claimed);
  }

  /** Whether anybody can log in. */
  public boolean hasUsers() {
    return !access.get().users().isEmpty();
  }

  /**
   * The end of the name in {@code name:password}. Names may have colons, so it is the first colon
   * that follows the name of a user, or else the first one; -1 if there is none.
   */
  public int endOfName(String credentials) {
    int first = credentials.indexOf(':');
    for (int end = first;
        end >= 0 && end <= User.MAX_NAME_LENGTH;
        end = credentials.indexOf(':', end + 1)) {
      if (access.get().user(credentials.substring(0, end)).isPresent()) {
        return end;
      }
    }
    return first;
  }

  /** Who a client is that has the right password of a user. */
  public Identity identity(String user) {
    return new ClaimedUser(access).name(user).identity();
  }

  /** Whether this password was right before and still is; takes microseconds. */
  public boolean wasRight(String user, String password) {
    return passwords.wasRight(user, password);
  }

  /** Whether the password is the user's; may take milliseconds of CPU. */
  public boolean isRight(String user, String password) {
    return passwords.isRight(user, password);
  }

  public Tickets tickets() {
    return tickets;
  }

  /** Whether it takes microseconds to check this token or ticket. */
  public boolean isKnown(String token) {
    return Tickets.isTicket(token) || tokens.wasRight(token);
  }

  /** Who a token or ticket is for; may take a millisecond of CPU. */
  public LoginReply check(String token) {
    return Tickets.isTicket(token) ? tickets.check(token) : tokens.check(token);
  }

  private void checkPassword(Callback[] callbacks, ClaimedUser claimed) {
    String name = ((NameCallback) callbacks[0]).getDefaultName();
    claimed.name(name);
    PlainAuthenticateCallback password = (PlainAuthenticateCallback) callbacks[1];
    password.authenticated(passwords.isRight(name, new String(password.password())));
  }
}
