package io.millrace.client;

import io.millrace.model.ErrorCode;
import io.millrace.model.StreamException;
import io.vertx.core.AsyncResult;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import java.util.ArrayDeque;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;

/**
 * Overlapping attempts to reach a node, of which the first to succeed wins. An attempt starts when
 * the one before it has failed or is slow. At most two run at once, until {@link #liftLimit}.
 *
 * <p>Threading: the loop.
 */
final class ProbeRace {
  private static final int STAGGER_MS = 300;
  private static final int AT_ONCE = 2;

  private final EventLoop loop;
  private final BooleanSupplier isWanted;
  private final ArrayDeque<Supplier<Future<NodeProbe>>> waiting = new ArrayDeque<>();
  private final Promise<NodeProbe> winner = Promise.promise();
  private EventLoop.Timer stagger = () -> {};
  private Throwable lastFailure =
      new StreamException(ErrorCode.CONNECTION_LOST, "no node was tried");
  private int running;
  private int limit = AT_ONCE;

  /**
   * @param isWanted once it is false, no attempt starts or wins
   */
  ProbeRace(EventLoop loop, BooleanSupplier isWanted) {
    this.loop = loop;
    this.isWanted = isWanted;
  }

  /** Adds an attempt, which must have a timeout. The race may be running. */
  void add(Supplier<Future<NodeProbe>> attempt) {
    waiting.add(attempt);
  }

  /** Completes with the winner, or with the last failure. The other probes are closed. */
  Future<NodeProbe> run() {
    startNext();
    return winner.future();
  }

  /** Lets the waiting attempts of a running race start without waiting for others to end. */
  void liftLimit() {
    limit = Integer.MAX_VALUE;
    startNext();
  }

  private boolean isOpen() {
    return !winner.future().isComplete() && isWanted.getAsBoolean();
  }

  private void startNext() {
    stagger.cancel();
    if (isOpen() && !waiting.isEmpty() && running < limit) {
      running++;
      stagger = loop.schedule(STAGGER_MS, this::startNext);
      waiting.remove().get().onComplete(this::onDone);
    } else if (running == 0) {
      winner.tryFail(lastFailure);
    }
  }

  private void onDone(AsyncResult<NodeProbe> attempt) {
    running--;
    if (attempt.failed()) {
      lastFailure = attempt.cause();
    } else if (isOpen()) {
      winner.complete(attempt.result());
    } else {
      attempt.result().close();
    }
    startNext();
  }
}
