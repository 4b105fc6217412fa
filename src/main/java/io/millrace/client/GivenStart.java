package io.millrace.client;

import io.millrace.model.StreamException;
import io.millrace.model.TopicPartition;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import java.util.Map;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * The start of a subscription outside a group, which is the place to continue from until the broker
 * has said where each partition begins.
 *
 * <p>Threading: the loop.
 */
final class GivenStart {
  private @Nullable StartPosition start; // Null before the first subscription.
  private Promise<Void> begun = Promise.promise();

  /** A subscription begins, or a table begins afresh. */
  void set(StartPosition given) {
    start = given;
    begun = Promise.promise();
  }

  /** The delivered positions are known, and stay valid after the subscription's end. */
  void onBegun() {
    begun.tryComplete();
  }

  void onEnded(StreamException cause) {
    begun.tryFail(cause);
  }

  boolean hasBegun() {
    return begun.future().succeeded();
  }

  /** The token that was given, while it is the place to continue from; otherwise null. */
  @Nullable String token() {
    return !hasBegun() && start instanceof StartPosition.Resume given ? given.token() : null;
  }

  /** The offsets to continue from. A start that has none waits for the broker's. */
  Future<Map<TopicPartition, Long>> offsets(Supplier<Map<TopicPartition, Long>> reached) {
    if (start == null || hasBegun()) {
      return Future.succeededFuture(reached.get());
    } else if (start instanceof StartPosition.Offsets given) {
      return Future.succeededFuture(given.offsets());
    }
    return begun.future().map(open -> reached.get());
  }
}
