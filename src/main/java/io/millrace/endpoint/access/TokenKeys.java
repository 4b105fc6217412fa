package io.millrace.endpoint.access;

import io.millrace.access.login.TokenValidator;
import io.millrace.model.ErrorCode;
import io.millrace.model.StreamException;
import io.millrace.model.TimeSource;
import io.millrace.model.config.SecuritySettings;
import io.millrace.model.config.SettingValues;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import io.vertx.core.Vertx;
import io.vertx.core.internal.ContextInternal;
import java.io.IOException;
import java.io.InputStream;
import java.net.URI;
import java.net.URLConnection;
import java.nio.charset.StandardCharsets;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The keys of the issuer of tokens. They are fetched in the background when the node starts, at the
 * interval in the settings, and when a token names an unknown one, at most every 10 s. The old keys
 * hold until there are new ones.
 *
 * <p>Threading: thread-safe. Futures complete on the caller's context.
 */
final class TokenKeys {
  private static final Logger LOG = LoggerFactory.getLogger(TokenKeys.class);
  private static final long SHORTEST_INTERVAL_NANOS = TimeUnit.SECONDS.toNanos(10);
  private static final int TIMEOUT_MS = 5_000;
  private static final int MAX_BYTES = 1 << 20;

  private final Vertx vertx;
  private final TokenValidator tokens;
  private final String url;
  private final TimeSource time;
  private @Nullable Future<Void> last;
  private long lastNanos;

  TokenKeys(Vertx vertx, TokenValidator tokens, SettingValues settings, TimeSource time) {
    this.vertx = vertx;
    this.tokens = tokens;
    this.url = settings.get(SecuritySettings.OAUTH_JWKS_URL);
    this.time = time;
    if (tokens.isConfigured()) {
      refresh();
      vertx.setPeriodic(settings.get(SecuritySettings.OAUTH_JWKS_REFRESH_MS), now -> refresh());
    }
  }

  private void refresh() {
    var unused = fetch();
  }

  /**
   * Completes when the key that a token names is known, or known not to exist; fails with
   * CONNECTION_LOST if the keys cannot be fetched.
   */
  Future<Void> awaitKeyOf(String token) {
    if (!tokens.lacksKeyOf(token)) {
      return Future.succeededFuture();
    }
    Promise<Void> fetched = ((ContextInternal) vertx.getOrCreateContext()).promise();
    fetch().onComplete(fetched);
    return fetched.future();
  }

  private synchronized Future<Void> fetch() {
    long nowNanos = time.monotonicNanos();
    Future<Void> present = last;
    if (present == null
        || (present.isComplete() && nowNanos - lastNanos >= SHORTEST_INTERVAL_NANOS)) {
      lastNanos = nowNanos;
      present = vertx.executeBlocking(this::read, false);
      last = present;
    }
    return present;
  }

  private @Nullable Void read() {
    try {
      URLConnection connection = URI.create(url).toURL().openConnection();
      connection.setConnectTimeout(TIMEOUT_MS);
      connection.setReadTimeout(TIMEOUT_MS);
      connection.setUseCaches(false);
      try (InputStream body = connection.getInputStream()) {
        tokens.setKeys(new String(body.readNBytes(MAX_BYTES), StandardCharsets.UTF_8));
      }
      return null;
    } catch (IOException | IllegalArgumentException | StreamException e) {
      LOG.warn("cannot fetch the keys of tokens: url={} cause={}", url, e.toString());
      throw new StreamException(
          ErrorCode.CONNECTION_LOST, "tokens cannot be checked at the moment: no keys", e);
    }
  }
}
