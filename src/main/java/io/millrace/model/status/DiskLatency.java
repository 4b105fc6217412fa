package io.millrace.model.status;

/**
 * The present latency of a node's disk.
 *
 * @param runningSyncMs the age of the oldest fsync that has not returned; 0 if there is none
 * @param runningWriteMs the same for the calls that write, open or rename a file
 * @param quickestSyncMs the time that even the quickest fsyncs have lately taken; 0 if unknown
 */
public record DiskLatency(long runningSyncMs, long runningWriteMs, long quickestSyncMs) {
  /** The age of the oldest call that has not returned. */
  public long runningMs() {
    return Math.max(runningSyncMs, runningWriteMs);
  }
}
