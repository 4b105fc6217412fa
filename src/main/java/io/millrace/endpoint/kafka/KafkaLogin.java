package io.millrace.endpoint.kafka;

import io.millrace.access.login.LoginExchange;
import io.millrace.model.access.Identity;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * The log-in of a Kafka connection's client, and its user. It may log in again on the open
 * connection, as the same user (KIP-368); until that is done, it stays who it was. A client with a
 * certificate may log in as another user than its owner.
 *
 * <pre>
 * connected -- SaslHandshake --> exchange -- SaslAuthenticate, once or more --> logged in
 *                                   ^                                              |
 *                                   +--------------- SaslHandshake ----------------+
 * </pre>
 *
 * <p>Threading: the connection's event loop.
 */
public final class KafkaLogin {
  private Identity identity;
  private boolean loggedIn;
  private @Nullable LoginExchange exchange;
  private boolean isHeaderless;
  private long validForMs;
  private long completedNanos;

  /**
   * @param identity who the client is until it logs in
   */
  KafkaLogin(Identity identity) {
    this.identity = identity;
  }

  boolean isAnonymous() {
    return identity.isAnonymous();
  }

  /**
   * @param withoutHeaders whether its messages are whole frames, as after SaslHandshake 0
   */
  public void begin(LoginExchange begun, boolean withoutHeaders) {
    exchange = begun;
    isHeaderless = withoutHeaders;
  }

  /** The log-in in progress if the next frame is its message and no request; else null. */
  @Nullable LoginExchange headerlessExchange() {
    return isHeaderless ? exchange : null;
  }

  /** The log-in in progress; null if there is none. */
  public @Nullable LoginExchange exchange() {
    return exchange;
  }

  /**
   * Ends the log-in in progress.
   *
   * @param validMs how long it is valid; 0 for ever
   * @return false if the client has logged in as another user before
   */
  boolean complete(Identity proven, long nowNanos, long validMs) {
    exchange = null;
    if (loggedIn && !identity.isRenewedBy(proven)) {
      return false;
    }
    loggedIn = true;
    identity = proven;
    completedNanos = nowNanos;
    validForMs = validMs;
    return true;
  }

  /** Time from the last log-in until the next one must be complete; 0 for ever. */
  public long validForMs() {
    return validForMs;
  }

  boolean isExpired(long nowNanos) {
    return validForMs > 0 && nowNanos - completedNanos > TimeUnit.MILLISECONDS.toNanos(validForMs);
  }
}
