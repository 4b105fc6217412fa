package io.millrace.metadata;

import io.millrace.model.StreamException;
import io.millrace.model.control.DecisionFailure;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The controller's decisions whose last attempt failed. Each cause is logged once, however often
 * the attempt is repeated. A failure expires if nobody tries again.
 *
 * <p>Threading: the owner thread of the log; {@link #current} on any thread.
 */
final class FailedDecisions {
  private static final Logger LOG = LoggerFactory.getLogger(FailedDecisions.class);
  private static final long EXPIRY_NANOS = TimeUnit.MINUTES.toNanos(1);

  private final Map<String, Attempt> byAction = new ConcurrentHashMap<>();
  private long nowNanos;

  private record Attempt(DecisionFailure failure, long atNanos) {}

  void onTime(long newNowNanos) {
    nowNanos = newNowNanos;
    byAction.values().removeIf(attempt -> nowNanos - attempt.atNanos() > EXPIRY_NANOS);
  }

  void onFailure(String action, Throwable error) {
    Throwable cause =
        error instanceof CompletionException
            ? Objects.requireNonNullElse(error.getCause(), error)
            : error;
    DecisionFailure failure =
        new DecisionFailure(
            action,
            cause instanceof StreamException
                ? String.valueOf(cause.getMessage())
                : cause.toString());
    Attempt before = byAction.put(action, new Attempt(failure, nowNanos));
    if (before == null || !before.failure().equals(failure)) {
      LOG.warn("the controller cannot {}: {}", action, failure.cause());
    }
  }

  /** Keeps an earlier failure from expiring while the log accepts no further attempt. */
  void onPostponed(String action) {
    byAction.computeIfPresent(action, (same, last) -> new Attempt(last.failure(), nowNanos));
  }

  void onSuccess(String action) {
    byAction.remove(action);
  }

  void clear() {
    byAction.clear();
  }

  List<DecisionFailure> current() {
    return byAction.values().stream()
        .map(Attempt::failure)
        .sorted(Comparator.comparing(DecisionFailure::action))
        .toList();
  }
}
