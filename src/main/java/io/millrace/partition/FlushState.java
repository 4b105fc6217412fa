package io.millrace.partition;

import io.millrace.log.PartitionLog;
import io.millrace.model.config.FlushModes;
import io.millrace.model.config.SettingValues;
import io.millrace.model.config.TopicSettings;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * The flush schedule of one partition's log: decides when it must be fsynced. There is one fsync at
 * a time; records written meanwhile are covered by the next (group commit).
 */
final class FlushState {
  /** The delay before a failed flush is tried again. */
  private static final long RETRY_NANOS = 1_000_000_000L;

  /** Decades, and small enough that times can be compared by their difference. */
  private static final long NEVER_NANOS = Long.MAX_VALUE / 4;

  /** The longest delay of a deferred fsync, such as when the leader stops answering. */
  private static final long DEFERRED_NANOS = 5_000_000_000L;

  private final PartitionLog log;
  private boolean inFlight;
  private boolean isDirty;
  private boolean isUrgent;
  private long dirtySinceNanos;
  private boolean hasFailed;
  private long retryAtNanos;
  private boolean beforeAck;
  private boolean isPinned;
  private long longestDelayNanos;
  private long mostRecords;
  private long awaitedEndOffset;
  private boolean mayDefer;
  private long deferredBytes;
  private @Nullable DeferredBytes deferredIn;

  FlushState(PartitionLog log, SettingValues settings) {
    this.log = log;
    configure(settings);
  }

  void configure(SettingValues settings) {
    beforeAck = FlushModes.flushesBeforeAck(settings);
    longestDelayNanos =
        Math.min(NEVER_NANOS, TimeUnit.MILLISECONDS.toNanos(settings.get(TopicSettings.FLUSH_MS)));
    mostRecords = settings.get(TopicSettings.FLUSH_MESSAGES);
    mayDefer = !settings.isGiven(TopicSettings.FLUSH_MS);
  }

  /**
   * Defers the timed fsync for bytes that are about to be written, if the node's limit allows it.
   * It is never deferred for earlier writes.
   */
  void defer(long bytes, DeferredBytes ofNode) {
    if (mayDefer && (!isDirty || deferredIn != null) && ofNode.tryAdd(bytes)) {
      deferredBytes += bytes;
      deferredIn = ofNode;
    } else {
      endDeferral();
    }
  }

  void endDeferral() {
    if (deferredIn != null) {
      deferredIn.release(deferredBytes);
      deferredIn = null;
      deferredBytes = 0;
    }
  }

  /** Whether a write counts only once it is fsynced. */
  boolean isBeforeAck() {
    return beforeAck || isPinned;
  }

  /** Sets whether that holds whatever the settings say. */
  void pin(boolean isSo) {
    isPinned = isSo;
  }

  boolean isPinned() {
    return isPinned;
  }

  /** Notes that the records below this offset count only once they are synced, in any mode. */
  void awaitUpTo(long endOffset) {
    awaitedEndOffset = endOffset;
  }

  /**
   * Whether records of {@link #awaitUpTo} are not synced yet. A truncation may have removed them.
   */
  boolean hasAwaitedRecords() {
    return awaitedEndOffset > 0
        && log.durableEndOffset() < Math.min(awaitedEndOffset, log.endOffset());
  }

  /** Whether an acknowledgement may wait for the next fsync. */
  boolean isAwaited() {
    return isBeforeAck() || hasAwaitedRecords();
  }

  void written(long nowNanos) {
    if (!isDirty) {
      isDirty = true;
      dirtySinceNanos = nowNanos;
    }
  }

  /** Makes the next fsync urgent: a background task waits for what is written now to be durable. */
  void requested(long nowNanos) {
    if (log.needsFlush()) {
      written(nowNanos);
      isUrgent = true;
    }
  }

  /** Whether an fsync must begin now. */
  boolean isDue(long nowNanos) {
    return isDirty && nowNanos - dueNanos() >= 0;
  }

  /**
   * The time at which the next fsync must begin unless something changes; only while dirty. That is
   * at once if it is urgent, and never while one is running.
   */
  long dueNanos() {
    if (inFlight) {
      return dirtySinceNanos + NEVER_NANOS;
    }
    boolean isAtOnce =
        isUrgent || isAwaited() || log.endOffset() - log.durableEndOffset() >= mostRecords;
    long delayNanos = deferredIn == null ? longestDelayNanos : DEFERRED_NANOS;
    long dueNanos = dirtySinceNanos + (isAtOnce ? 0 : delayNanos);
    return hasFailed && retryAtNanos - dueNanos > 0 ? retryAtNanos : dueNanos;
  }

  boolean isDirty() {
    return isDirty;
  }

  /** The time of the oldest unflushed write; only while dirty. */
  long dirtySinceNanos() {
    return dirtySinceNanos;
  }

  void began() {
    if (inFlight) {
      throw new IllegalStateException("an fsync is already running");
    }
    inFlight = true;
    isDirty = false;
    isUrgent = false;
    endDeferral();
  }

  void ended() {
    inFlight = false;
    hasFailed = false;
    awaitedEndOffset = hasAwaitedRecords() ? awaitedEndOffset : 0;
    isDirty &= log.needsFlush(); // The log may have fsynced itself, for example in a truncation.
  }

  /** Called when the fsync failed; the log decides whether it is tried again. */
  void failed(long nowNanos) {
    inFlight = false;
    isDirty = false;
    hasFailed = true;
    endDeferral();
    retryAtNanos = nowNanos + RETRY_NANOS;
    if (log.needsFlush()) {
      written(nowNanos);
    }
  }
}
