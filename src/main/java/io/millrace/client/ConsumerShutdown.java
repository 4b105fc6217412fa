package io.millrace.client;

import io.millrace.model.config.SettingValues;
import io.vertx.core.Future;
import io.vertx.core.Promise;

/**
 * The shutdown of a consumer with a plain handler, a pipe or polls. It waits for the calls and
 * writes that are under way, commits them, and closes the stream. A {@link GroupRunner} has its
 * own.
 *
 * <p>Threading: the loop, unless a method says otherwise.
 */
final class ConsumerShutdown {
  private final SettingValues settings;
  private final EventLoop loop;
  private final ConsumerStream stream;
  private final ConsumerDelivery delivery;
  private final HandlerTarget plain;
  private final Promise<Void> closed = Promise.promise();
  private boolean isClosing;

  ConsumerShutdown(SettingValues settings, EventLoop loop, ConsumerStream stream) {
    this.settings = settings;
    this.loop = loop;
    this.stream = stream;
    this.delivery = stream.delivery();
    this.plain = delivery.plain();
  }

  /**
   * Completes when the connection is closed. Any thread.
   *
   * @param isByOwner true if the consumer's verticle or Vert.x instance is closing
   */
  Future<Void> close(boolean isByOwner) {
    int patienceMs =
        isByOwner
            ? ClientOwner.GRACE_MS
            : settings.get(
                plain.isPiped()
                    ? ClientSettings.REQUEST_TIMEOUT_MS
                    : ConsumerSettings.MAX_POLL_INTERVAL_MS);
    boolean followsContexts = loop.callbacks().followsContexts();
    delivery.submit(
        () -> {
          stream.watch().close();
          if (isByOwner && !followsContexts && !plain.isPiped() && !isClosing) {
            // Such an application expects a last commit only from its own close.
            stream.connection().close();
          }
          if (stream.group() == null && !followsContexts) {
            leave(); // No commit depends on the writes of its pipe.
          } else {
            delivery.stop();
            plain.whenIdle(
                delivery.delivered().offsets().keySet(),
                patienceMs,
                () -> stream.afterMove(this::leave));
          }
        });
    return closed.future();
  }

  private void leave() {
    if (!isClosing) {
      isClosing = true;
      GroupMembership group = stream.group();
      Future<Void> committed = group == null ? Future.succeededFuture() : group.leave();
      committed.onComplete(ended -> stream.leaveAndClose(this::onClosed));
    }
  }

  private void onClosed() {
    if (plain.isPiped() && loop.callbacks().followsContexts()) {
      delivery.handlers().tellEnd();
    }
    closed.tryComplete();
  }
}
