package io.millrace.share;

import io.millrace.model.share.ShareLimits;
import io.millrace.model.share.Worker;

/** The records that one fetch still wants, from all of its partitions together. */
public final class Demand {
  private final Worker worker;
  private final ShareLimits limits;
  private int records;
  private long bytes;
  private boolean isClosed;

  public Demand(Worker worker, ShareLimits limits) {
    this.worker = worker;
    this.limits = limits;
  }

  Worker worker() {
    return worker;
  }

  ShareLimits limits() {
    return limits;
  }

  /** Whether the fetch takes nothing, and only waits until there is something to take. */
  boolean onlyWatches() {
    return limits.maxRecords() == 0;
  }

  int recordsLeft() {
    return limits.maxRecords() - records;
  }

  long bytesLeft() {
    return limits.maxBytes() - bytes;
  }

  /** Whether it has got nothing so far. */
  public boolean isEmpty() {
    return records == 0;
  }

  /** Whether it takes more records; its first batch may have any size. */
  public boolean isOpen() {
    return !isClosed && recordsLeft() > 0 && (isEmpty() || bytesLeft() > 0);
  }

  void take(int count, long sizeBytes) {
    records += count;
    bytes += sizeBytes;
  }

  /** Makes it take no more. */
  public void close() {
    isClosed = true;
  }
}
