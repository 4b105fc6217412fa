package io.millrace.endpoint.session;

import io.millrace.bus.Admission;

/**
 * The node's limit on the heap of filtered HTTP reads: their matches so far, and the blocks that
 * wait for a scan.
 *
 * <p>Threading: thread-safe; each share belongs to one event loop.
 */
public final class FilterMemory {
  private final Admission held;

  /** A limit of a sixteenth of this heap, since scans make copies. A larger block passes alone. */
  public FilterMemory(long heapBytes) {
    this.held = new Admission(Integer.MAX_VALUE, heapBytes / 16);
  }

  public Share newShare() {
    return new Share();
  }

  /** The memory of one read. Each call replaces what it held before, and a refusal frees it. */
  public final class Share {
    private long heldBytes;

    /** Holds a block and the earlier matches during a scan, if there is room. */
    public boolean tryHoldForScan(long sizeBytes) {
      release();
      if (sizeBytes > 0 && !held.tryTake(sizeBytes)) {
        return false;
      }
      heldBytes = sizeBytes;
      return true;
    }

    /**
     * Holds matches during a fetch, within half of the limit. A fetch can wait for a failover, and
     * the reads of other partitions need the other half meanwhile.
     */
    public boolean tryHoldForFetch(long sizeBytes) {
      if (tryHoldForScan(sizeBytes) && (sizeBytes == 0 || !held.isCrowded())) {
        return true;
      }
      release();
      return false;
    }

    public void release() {
      if (heldBytes > 0) {
        held.release(heldBytes);
        heldBytes = 0;
      }
    }
  }
}
