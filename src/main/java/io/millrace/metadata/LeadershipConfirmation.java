package io.millrace.metadata;

import io.millrace.model.ErrorCode;
import io.millrace.model.StreamException;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.jspecify.annotations.Nullable;

/**
 * Confirmations from the metadata log that this node still leads, batched for all waiting requests:
 * at most one round is in progress, and rounds are spaced so that their number does not grow with
 * the number of brokers. A request that arrives during a round waits for the next, since the
 * present answer may be older than the request.
 *
 * <p>Threading: the owner thread of the log; times are monotonic and given.
 */
final class LeadershipConfirmation {
  private static final long INTERVAL_NANOS = 100_000_000;

  private final MetadataLog log;
  private List<CompletableFuture<Void>> waiting = new ArrayList<>();
  private @Nullable Round underWay;
  private boolean hasBegun;
  private long begunNanos;

  /** The requests that one confirmation answers. */
  private static final class Round {
    private final List<CompletableFuture<Void>> asking;

    Round(List<CompletableFuture<Void>> asking) {
      this.asking = asking;
    }
  }

  LeadershipConfirmation(MetadataLog log) {
    this.log = log;
  }

  /**
   * Completes when this node was confirmed to lead at a time after this call; fails with
   * StreamException.
   */
  CompletionStage<Void> confirm(long nowNanos) {
    CompletionStage<Void> confirmed = confirmWithOthers();
    tick(nowNanos);
    return confirmed;
  }

  /** The same, but it begins no round before the next {@link #tick}. */
  CompletionStage<Void> confirmWithOthers() {
    CompletableFuture<Void> confirmed = new CompletableFuture<>();
    waiting.add(confirmed);
    return confirmed;
  }

  /** Begins the next round if it is due; call this often. */
  void tick(long nowNanos) {
    boolean isTooEarly = hasBegun && nowNanos - begunNanos < INTERVAL_NANOS;
    if (waiting.isEmpty() || underWay != null || isTooEarly) {
      return;
    }
    hasBegun = true;
    begunNanos = nowNanos;
    Round round = new Round(waiting);
    waiting = new ArrayList<>();
    underWay = round;
    log.confirmLeadership().whenComplete((confirmed, error) -> onDone(round, error));
  }

  private void onDone(Round round, @Nullable Throwable error) {
    if (underWay == round) {
      underWay = null;
    }
    for (CompletableFuture<Void> one : round.asking) {
      if (error == null) {
        one.complete(null);
      } else {
        one.completeExceptionally(error);
      }
    }
  }

  /** This node lost leadership: fails all waiting requests. */
  void onDeposed() {
    List<CompletableFuture<Void>> refused = waiting;
    waiting = new ArrayList<>();
    if (underWay != null) {
      refused.addAll(underWay.asking);
      underWay = null;
    }
    refused.forEach(
        one -> one.completeExceptionally(new StreamException(ErrorCode.NOT_CONTROLLER)));
  }
}
