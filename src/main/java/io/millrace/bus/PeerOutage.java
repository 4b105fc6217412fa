package io.millrace.bus;

import io.millrace.model.TimeSource;
import java.util.Objects;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A log filter for failures to reach another node: it logs once when the node becomes unreachable,
 * with the cause, and once when it is reachable again. A write within a second of a failure does
 * not end the outage, since it may have gone into a connection that is already broken. A node that
 * was never reached has some time to start before a warning, since the nodes of a cluster often
 * start together.
 *
 * <p>Threading: any thread.
 */
final class PeerOutage {
  private static final Logger LOG = LoggerFactory.getLogger(PeerOutage.class);
  private static final long CALM_NANOS = 1_000_000_000L;
  private static final long START_NANOS = 10_000_000_000L;
  private static final long NANOS_PER_MS = 1_000_000;
  private static final int MAX_CAUSES = 10;

  private final String key;
  private final TimeSource time;
  private volatile boolean isDown;
  private volatile boolean wasReached;
  private boolean isLogged;
  private long sinceNanos;
  private long lastFailureNanos;
  private long failures;

  PeerOutage(String key, TimeSource time) {
    this.key = key;
    this.time = time;
  }

  /** Called when a message could not be written. */
  synchronized void onFailed(Throwable cause) {
    long now = time.monotonicNanos();
    lastFailureNanos = now;
    if (!isDown) {
      isDown = true;
      isLogged = false;
      sinceNanos = now;
      failures = 0;
    }
    failures++;
    if (!isLogged && (wasReached || now - sinceNanos >= START_NANOS)) {
      isLogged = true;
      LOG.warn(
          "cannot reach node (logged once per outage): nodeId={} cause={}", key, described(cause));
    }
  }

  /** The failure with its first cause, since Vert.x words all failed handshakes alike. */
  private static String described(Throwable failure) {
    String text = failure.toString();
    return Stream.iterate(failure, Objects::nonNull, Throwable::getCause)
        .limit(MAX_CAUSES)
        .map(Throwable::getMessage)
        .filter(Objects::nonNull)
        .reduce((outer, inner) -> inner)
        .filter(first -> !text.contains(first))
        .map(first -> text + " (" + first + ")")
        .orElse(text);
  }

  /** Called when a message was written to a connection. */
  void onWritten() {
    if (isDown) {
      endIfCalm();
    } else if (!wasReached) {
      wasReached = true;
    }
  }

  private synchronized void endIfCalm() {
    long now = time.monotonicNanos();
    if (isDown && now - lastFailureNanos >= CALM_NANOS) {
      isDown = false;
      wasReached = true;
      if (isLogged) {
        LOG.info(
            "node is reachable again: nodeId={} afterMs={} lostMessages={}",
            key,
            (now - sinceNanos) / NANOS_PER_MS,
            failures);
      }
    }
  }
}
