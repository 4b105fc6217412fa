package io.millrace.endpoint.session;

import io.millrace.endpoint.BoundedCalls;
import io.millrace.model.ErrorCode;
import io.millrace.model.StreamException;
import io.millrace.model.image.TopicImage;
import io.millrace.protocol.stream.message.PlainRecord;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * The writes of one session that wait for their {@link KeyPartitions}. They are looked up side by
 * side, and passed on in the order in which they came. Each is a request in flight, so the limits
 * of the connection bound them.
 *
 * <p>A key that is deleted outside the partition of its hash returns to that partition if no index
 * tells of the tombstone. The writes behind such a deletion therefore wait for its result, and are
 * looked up again.
 *
 * <p>Threading: its session's.
 */
public final class KeyedWrites {
  private final SessionLoop loop;
  private final ArrayDeque<Write> waiting = new ArrayDeque<>(0);
  private boolean isDeleting;
  private boolean isDraining;

  KeyedWrites(SessionLoop loop) {
    this.loop = loop;
  }

  /** Whether a write to this topic has to go through {@link #add}. */
  public boolean concerns(TopicImage topic) {
    return KeyPartitions.areLookedUp(topic)
        || (!waiting.isEmpty()
            && waiting.stream()
                .flatMap(write -> write.topics.stream())
                .anyMatch(keys -> keys.topic().id().equals(topic.id())));
  }

  /**
   * Queues a write.
   *
   * @param done completes when the write has its result
   * @param pass called once: with whether records were given a partition, when they are to be
   *     passed on, or with the reason why they are not written
   */
  public void add(
      List<KeyPartitions> topics, long deadlineNanos, Future<?> done, Promise<Boolean> pass) {
    add(Future.succeededFuture(), topics, deadlineNanos, done, pass);
  }

  /** Queues a write as above, whose keys are final only once {@code keyed} has succeeded. */
  public void add(
      Future<?> keyed,
      List<KeyPartitions> topics,
      long deadlineNanos,
      Future<?> done,
      Promise<Boolean> pass) {
    Write write = new Write(keyed, topics, deadlineNanos, done, pass);
    waiting.add(write);
    write.lookUp();
  }

  private void passOn() {
    if (isDraining) {
      return;
    }
    isDraining = true;
    try {
      while (!isDeleting && !waiting.isEmpty() && waiting.element().isFound()) {
        waiting.remove().pass();
      }
    } finally {
      isDraining = false;
    }
  }

  private void onDeleted() {
    List.copyOf(waiting).forEach(Write::lookUp);
    isDeleting = false;
    passOn();
  }

  /** A write leaves the queue only between lookups, since those read the buffers of its keys. */
  private final class Write {
    private final Future<?> keyed;
    private final List<KeyPartitions> topics;
    private final long deadlineNanos;
    private final Future<?> done;
    private final Promise<Boolean> pass;
    private List<List<Integer>> partitions = List.of();
    private boolean isLookingUp;
    private boolean isOutdated;
    private LoopTimers.@Nullable Timer expiry;

    Write(
        Future<?> keyed,
        List<KeyPartitions> topics,
        long deadlineNanos,
        Future<?> done,
        Promise<Boolean> pass) {
      this.keyed = keyed;
      this.topics = topics;
      this.deadlineNanos = deadlineNanos;
      this.done = done;
      this.pass = pass;
    }

    boolean isFound() {
      return !isLookingUp;
    }

    void lookUp() {
      cancelExpiry();
      isOutdated = isLookingUp;
      if (!isLookingUp) {
        isLookingUp = true;
        keyed
            .compose(_ -> BoundedCalls.forEach(topics, 1, keys -> keys.find(deadlineNanos)))
            .onComplete(this::onFound, this::fail);
      }
    }

    private void onFound(List<List<Integer>> found) {
      isLookingUp = false;
      if (isOutdated) {
        lookUp();
        return;
      }
      partitions = found;
      if (isDeleting || waiting.peek() != this) {
        long leftMs = TimeUnit.NANOSECONDS.toMillis(deadlineNanos - loop.nowNanos());
        expiry = loop.after(Math.max(0, leftMs), this::expire);
      }
      passOn();
    }

    private void expire() {
      fail(
          new StreamException(
              ErrorCode.REQUEST_TIMED_OUT,
              "timed out while waiting for earlier records to be written"));
    }

    private void fail(Throwable cause) {
      waiting.remove(this);
      pass.fail(cause);
      passOn();
    }

    void pass() {
      cancelExpiry();
      List<PlainRecord> moved = new ArrayList<>();
      try {
        for (int at = 0; at < topics.size(); at++) {
          moved.addAll(topics.get(at).assign(partitions.get(at)));
        }
      } catch (StreamException e) {
        pass.fail(e);
        return;
      }
      if (moved.stream().anyMatch(record -> record.getValue() == null)) {
        isDeleting = true;
        done.onComplete(result -> onDeleted());
      }
      pass.complete(!moved.isEmpty());
    }

    private void cancelExpiry() {
      if (expiry != null) {
        expiry.cancel();
        expiry = null;
      }
    }
  }
}
