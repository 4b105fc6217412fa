package io.millrace.client;

import io.millrace.model.ErrorCode;
import io.millrace.model.StreamException;
import io.millrace.model.config.SettingValues;
import io.vertx.core.Completable;
import io.vertx.core.Future;
import java.util.Objects;
import java.util.function.BiConsumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The limit of {@code max.poll.interval.ms} for a group member's handlers. The broker cannot tell
 * that one hangs, because the loop still sends heartbeats. The member leaves its group, and joins
 * again when no handler hangs.
 *
 * <p>Threading: the loop.
 */
final class HandlerWatch {
  private static final Logger LOG = LoggerFactory.getLogger(HandlerWatch.class);
  private static final int TICK_MS = 100;

  private final EventLoop loop;
  private final StreamState state;
  private final ConsumerDelivery delivery;
  private final @Nullable GroupMembership group;
  private final BiConsumer<Subscription, Completable<Void>> subscribe;
  private final Runnable unsubscribe;
  private final int limitMs;
  private EventLoop.Timer tick = () -> {};
  private @Nullable Subscription watched;
  private boolean mustJoin;
  private boolean isClosed;

  HandlerWatch(
      SettingValues settings,
      EventLoop loop,
      StreamState state,
      ConsumerDelivery delivery,
      @Nullable GroupMembership group,
      BiConsumer<Subscription, Completable<Void>> subscribe,
      Runnable unsubscribe) {
    this.loop = loop;
    this.state = state;
    this.delivery = delivery;
    this.group = group;
    this.subscribe = subscribe;
    this.unsubscribe = unsubscribe;
    this.limitMs = settings.get(ConsumerSettings.MAX_POLL_INTERVAL_MS);
  }

  /** Watches a new subscription. */
  void begin(Subscription subscription) {
    end();
    watched = subscription;
    if (group != null && !isClosed) {
      tick = loop.repeat(TICK_MS, () -> onTick(subscription));
    }
  }

  void end() {
    tick.cancel();
    watched = null;
    mustJoin = false;
  }

  void close() {
    isClosed = true;
    tick.cancel();
  }

  /** Gives up all partitions, and soon joins the group as a new member. */
  void rejoin() {
    Subscription subscription = watched;
    GroupMembership member = Objects.requireNonNull(group);
    member.leave();
    member.onStreamLost();
    // The listener may have ended or replaced the subscription.
    if (subscription != null && subscription.equals(watched)) {
      unsubscribe.run();
      begin(subscription);
      mustJoin = true;
    }
  }

  private void onTick(Subscription subscription) {
    boolean hangs = delivery.target().busyMs() >= limitMs;
    if (hangs && state.isOpen()) {
      LOG.error(
          "A handler has run for max.poll.interval.ms. The consumer leaves its group until the handler returns, and its record is delivered again.");
      state.connection().metrics().errors.incrementAndGet();
      rejoin();
    } else if (!hangs && mustJoin) {
      Future.<Void>future(joined -> subscribe.accept(subscription, joined))
          .onFailure(failure -> onNotJoined(ClientExceptions.of(failure)));
    }
  }

  private void onNotJoined(StreamException failure) {
    // CLOSED means that the application has ended the subscription meanwhile.
    if (failure.code() != ErrorCode.CLOSED) {
      delivery.handlers().tell(failure);
      delivery.handlers().tell(new StreamEnd(ClientExceptions.reason(failure)));
    }
  }
}
