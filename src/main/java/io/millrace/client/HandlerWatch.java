package io.millrace.client;

import io.millrace.model.ErrorCode;
import io.millrace.model.StreamException;
import io.millrace.model.config.SettingValues;
import io.vertx.core.Future;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The limit of {@code max.poll.interval.ms} for a group member's plain handler off the loop. The
 * broker cannot tell that it hangs, because the loop still sends signs of life.
 *
 * <p>Threading: the loop.
 */
final class HandlerWatch {
  private static final Logger LOG = LoggerFactory.getLogger(HandlerWatch.class);
  private static final int TICK_MS = 100;

  private final EventLoop loop;
  private final ConsumerStream stream;
  private final int limitMs;
  private EventLoop.Timer tick = () -> {};
  private @Nullable Subscription left; // To join with again.
  private boolean isClosed;

  HandlerWatch(SettingValues settings, EventLoop loop, ConsumerStream stream) {
    this.loop = loop;
    this.stream = stream;
    this.limitMs = settings.get(ConsumerSettings.MAX_POLL_INTERVAL_MS);
  }

  /** Watches a new subscription of the application. */
  void begin() {
    end();
    GroupMembership group = stream.group();
    if (group != null && !isClosed && loop.callbacks().isOffLoop()) {
      tick = loop.repeat(TICK_MS, () -> onTick(group));
    }
  }

  void end() {
    tick.cancel();
    left = null;
  }

  void close() {
    isClosed = true;
    end();
  }

  private void onTick(GroupMembership group) {
    boolean hangs = stream.delivery().msInHandler() >= limitMs;
    if (hangs && stream.isOpen()) {
      LOG.error(
          "A handler has run for max.poll.interval.ms. The consumer leaves its group until the handler returns, and its record is delivered again.");
      stream.connection().metrics().errors.incrementAndGet();
      left = stream.subscription();
      group.leave();
      group.onStreamLost();
      stream.unsubscribe();
    } else if (!hangs && left != null) {
      Subscription wanted = left;
      left = null;
      Future.<Void>future(joined -> stream.subscribe(wanted, joined))
          .onFailure(failure -> onNotJoined(ClientExceptions.of(failure)));
    }
  }

  private void onNotJoined(StreamException failure) {
    // CLOSED means that the application has ended the subscription meanwhile.
    if (failure.code() != ErrorCode.CLOSED) {
      stream.delivery().handlers().tell(failure);
      stream.delivery().handlers().tellEnd();
    }
  }
}
