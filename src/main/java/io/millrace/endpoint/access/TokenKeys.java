package io.millrace.endpoint.access;

import io.millrace.access.login.TokenValidator;
import io.millrace.model.ErrorCode;
import io.millrace.model.StreamException;
import io.millrace.model.TimeSource;
import io.millrace.model.config.SecuritySettings;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import io.vertx.core.Vertx;
import io.vertx.core.internal.ContextInternal;
import java.io.IOException;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The keys of one issuer of tokens. They are fetched in the background when the node starts, at the
 * interval in the settings, when a token may be of an unknown one, and at any log-in after a fetch
 * has failed, but at most every 10 s. The old keys hold until there are new ones.
 *
 * <p>Threading: thread-safe. Futures complete on the caller's context.
 */
final class TokenKeys {
  private static final Logger LOG = LoggerFactory.getLogger(TokenKeys.class);
  private static final long SHORTEST_INTERVAL_NANOS = TimeUnit.SECONDS.toNanos(10);

  private final Vertx vertx;
  private final TokenValidator tokens;
  private final KeySource source;
  private final TimeSource time;
  private final Future<Void> first;
  private Future<Void> last = Future.succeededFuture();
  private @Nullable Future<Void> next;
  private long lastNanos;

  TokenKeys(Vertx vertx, TokenValidator tokens, TimeSource time) {
    this.vertx = vertx;
    this.tokens = tokens;
    this.source = new KeySource(tokens.settings());
    this.time = time;
    this.first = fetch();
    vertx.setPeriodic(
        tokens.settings().get(SecuritySettings.OAUTH_JWKS_REFRESH_MS), now -> refresh());
  }

  private synchronized void refresh() {
    if (next == null && last.isComplete() && untilNextNanos() <= 0) {
      var _ = fetch();
    }
  }

  /** Completes when there are any keys; fails as {@link #awaitKeyOf}. */
  Future<Void> awaitAny() {
    retry();
    return tokens.hasKeys() ? Future.succeededFuture() : onCallersContext(first);
  }

  /** Tries again in the background if the last fetch has failed. */
  private synchronized void retry() {
    if (last.failed()) {
      refresh();
    }
  }

  /**
   * Completes when the key that a token names is known, or known not to exist; fails with
   * CONNECTION_LOST if the keys cannot be fetched.
   */
  Future<Void> awaitKeyOf(String token) {
    if (!tokens.lacksKeyOf(token)) {
      retry();
      return Future.succeededFuture();
    }
    return onCallersContext(
        lastFetch()
            .transform(ended -> tokens.lacksKeyOf(token) ? nextFetch() : Future.succeededFuture()));
  }

  /** Completes when the keys are those that the issuer has now; fails as {@link #awaitKeyOf}. */
  Future<Void> awaitNewest() {
    return onCallersContext(lastFetch().transform(ended -> nextFetch()));
  }

  private Future<Void> onCallersContext(Future<Void> fetched) {
    Promise<Void> here = ((ContextInternal) vertx.getOrCreateContext()).promise();
    fetched.onComplete(here);
    return here.future();
  }

  private synchronized Future<Void> lastFetch() {
    return last;
  }

  /**
   * The fetch after the one that the caller has seen end, as soon as the interval allows it: an
   * earlier one cannot tell that a key does not exist, and clients take a refusal for final. Nobody
   * waits for an issuer that has just failed.
   */
  private synchronized Future<Void> nextFetch() {
    long waitMs = TimeUnit.NANOSECONDS.toMillis(untilNextNanos());
    if (next != null) {
      return next;
    } else if (!last.isComplete() || (waitMs > 0 && last.failed())) {
      return last;
    } else if (waitMs <= 0) {
      return fetch();
    }
    Promise<Void> fetched = Promise.promise();
    next = fetched.future();
    vertx.setTimer(waitMs, due -> fetch().onComplete(fetched));
    return fetched.future();
  }

  private long untilNextNanos() {
    return lastNanos + SHORTEST_INTERVAL_NANOS - time.monotonicNanos();
  }

  private synchronized Future<Void> fetch() {
    next = null;
    lastNanos = time.monotonicNanos();
    last = vertx.executeBlocking(this::read, false);
    return last;
  }

  private @Nullable Void read() {
    try {
      tokens.setKeys(source.fetch());
      return null;
    } catch (IOException | IllegalArgumentException | StreamException e) {
      LOG.warn("cannot fetch the keys of tokens: url={} cause={}", source, e.toString());
      throw new StreamException(
          ErrorCode.CONNECTION_LOST, "tokens cannot be checked at the moment: no keys", e);
    }
  }
}
