package io.millrace.log.segment;

import io.millrace.log.Disk;
import io.millrace.log.retention.RetentionClock;
import io.millrace.log.segment.LogOpening.Opened;
import io.millrace.model.TimeSource;
import java.nio.file.Path;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicInteger;

/**
 * The state of one open log, shared by its appends, flushes, truncations and retention.
 *
 * <p>Threading: the log's owner thread; during a truncation, that task's thread alone.
 */
final class LogState {
  private final OpenRequest request;
  private final SegmentList segments;
  private final HotWindow window;
  private final LogHealth health = new LogHealth();
  private final RetentionClock retentionClock;
  private final PendingSync pending;
  private EpochTable epochs;
  private ProducerState producers;
  private final AtomicInteger truncations = new AtomicInteger();
  private final AbortedIndex aborted;
  private final ErasureState erasures;
  private LogConfig config;
  private final Optional<LogRecovered> recovered;
  private long startOffset;
  private long lastMarkerOffset = -1;
  private long lastEmptyOffset = -1;
  private CompactionCheckpoint compacted;
  private boolean segmentsPinned;

  LogState(
      OpenRequest request, Opened opened, CompactionCheckpoint compacted, ErasureState erasures) {
    this.compacted = compacted;
    this.erasures = erasures;
    this.request = request;
    this.segments = opened.segments();
    this.epochs = opened.epochs();
    this.producers = opened.producers();
    this.aborted = opened.aborted();
    producers.setCounted(true);
    this.config = LogConfig.of(request.topicSettings());
    this.startOffset = Math.max(request.logStartOffset(), segments.first().baseOffset());
    Segment active = segments.active();
    this.window =
        new HotWindow(
            request.limits().hot(), request.time(), active.windowBase() + active.sizeBytes());
    this.pending = new PendingSync(request.disk(), request.directory(), aborted, endOffset());
    this.retentionClock = new RetentionClock(request.time());
    this.recovered = opened.recovered();
    opened.damage().ifPresent(health::reportUnrecovered);
  }

  OpenRequest request() {
    return request;
  }

  Disk disk() {
    return request.disk();
  }

  Path directory() {
    return request.directory();
  }

  TimeSource time() {
    return request.time();
  }

  LogLimits limits() {
    return request.limits();
  }

  Optional<LogRecovered> recovered() {
    return recovered;
  }

  SegmentList segments() {
    return segments;
  }

  RetentionClock retentionClock() {
    return retentionClock;
  }

  HotWindow window() {
    return window;
  }

  LogHealth health() {
    return health;
  }

  PendingSync pending() {
    return pending;
  }

  EpochTable epochs() {
    return epochs;
  }

  /** Sets a new epoch table, which the next flush writes. */
  void setEpochs(EpochTable next) {
    if (!next.equals(epochs)) {
      epochs = next;
      pending.epochsChanged(next);
    }
  }

  /** Notes the epoch of a batch that was appended at this offset. */
  void epochAppended(int epoch, long offset) {
    if (epoch != epochs.latest()) {
      epochs = epochs.with(epoch, offset);
      pending.epochBegan(epochs, offset);
    }
  }

  ProducerState producers() {
    return producers;
  }

  /** Sets the state of the producers after a truncation or reset. */
  void setProducers(ProducerState next) {
    truncations.incrementAndGet();
    producers.setCounted(false);
    producers = next;
    next.setCounted(true);
  }

  int truncations() {
    return truncations.get();
  }

  /** The aborted transactions. */
  AbortedIndex aborted() {
    return aborted;
  }

  ErasureState erasures() {
    return erasures;
  }

  LogConfig config() {
    return config;
  }

  void setConfig(LogConfig next) {
    config = next;
  }

  long startOffset() {
    return startOffset;
  }

  void setStartOffset(long next) {
    startOffset = next;
  }

  /** The offset of the last marker of a transaction that this process appended; -1 for none. */
  long lastMarkerOffset() {
    return lastMarkerOffset;
  }

  void markerAppended(long offset) {
    lastMarkerOffset = offset;
  }

  /** The last offset of the last empty batch that this process appended; -1 for none. */
  long lastEmptyOffset() {
    return lastEmptyOffset;
  }

  void emptyBatchAppended(long lastOffset) {
    lastEmptyOffset = lastOffset;
  }

  /** The progress of compaction. */
  CompactionCheckpoint compacted() {
    return compacted;
  }

  void setCompacted(CompactionCheckpoint next) {
    compacted = next;
  }

  void setSegmentsPinned(boolean pinned) {
    segmentsPinned = pinned;
  }

  /** The offset up to which whole segments may leave the log now. */
  long deletableEnd() {
    return segmentsPinned ? segments.first().baseOffset() : pending.deletableEnd();
  }

  long endOffset() {
    return segments.active().nextOffset();
  }
}
