package io.millrace.client;

/**
 * The flow-control window of a consumer, which limits how much the broker may send: what is under
 * way and what waits in the client are together at most the window. One batch may exceed it; the
 * excess is deducted from the next grant.
 *
 * <p>Threading: one thread.
 */
final class CreditWindow {
  /** Paused partitions leave the others at least one in so many parts of the window. */
  private static final int PARTS = 8;

  /** The window after a seek. Each byte that the application takes adds {@link #GROWTH} to it. */
  private static final int RESTART_BYTES = 32 << 10;

  private static final int GROWTH = 4;

  private final long windowRecords;
  private final long windowBytes;
  private long grantedRecords; // Not used by the broker yet; below 0 if it has overdrawn.
  private long grantedBytes;
  private long heldRecords; // Here, not delivered yet.
  private long heldBytes;
  private boolean isGrowing;
  private long deliveredBytes; // Since the last seek.

  /** An amount of credit; both 0 for none. */
  record Grant(long records, long bytes) {
    static final Grant NONE = new Grant(0, 0);

    Grant plus(long moreRecords, long moreBytes) {
      return new Grant(records + moreRecords, bytes + moreBytes);
    }

    boolean isNone() {
      return records == 0 && bytes == 0;
    }
  }

  CreditWindow(long windowRecords, long windowBytes) {
    this.windowRecords = windowRecords;
    this.windowBytes = windowBytes;
  }

  /** A stream begins without credit. */
  void onNewStream() {
    grantedRecords = 0;
    grantedBytes = 0;
  }

  /** Shrinks the window, since the next seek may drop whatever is prefetched. */
  void restartSmall() {
    isGrowing = true;
    deliveredBytes = 0;
  }

  void onDelivered(long bytes) {
    deliveredBytes += bytes;
  }

  void onReceived(long records, long bytes) {
    grantedRecords -= records;
    grantedBytes -= bytes;
    heldRecords += records;
    heldBytes += bytes;
  }

  /** Something that was received is not held any more: delivered, or dropped. */
  void onGone(long records, long bytes) {
    heldRecords -= records;
    heldBytes -= bytes;
  }

  void onGone(RecordChunk chunk) {
    onGone(chunk.creditRecords(), chunk.sizeBytes());
  }

  /**
   * The credit to grant now; none while it is less than half of the largest possible grant, so that
   * not every record costs a message.
   *
   * @param demand the most records that may be under way or held, 0 or more
   */
  Grant next(long demand) {
    return next(demand, Grant.NONE, Grant.NONE);
  }

  /**
   * As {@link #next(long)}, for a client that has records beside those that are held here.
   *
   * @param buffered those that wait for a poll
   * @param paused those of paused partitions
   */
  Grant next(long demand, Grant buffered, Grant paused) {
    if (demand <= 0) {
      return Grant.NONE;
    }
    long wantedRecords = Math.min(left(windowRecords, paused.records()), demand);
    long wantedBytes = left(windowBytes, paused.bytes());
    if (isGrowing) {
      long grownBytes = RESTART_BYTES + GROWTH * Math.max(0, deliveredBytes - buffered.bytes());
      isGrowing = grownBytes < windowBytes;
      wantedBytes = Math.min(wantedBytes, grownBytes);
    }
    long records = wantedRecords - grantedRecords - heldRecords - buffered.records();
    long bytes = wantedBytes - grantedBytes - heldBytes - buffered.bytes();
    boolean worthwhile = 2 * records >= wantedRecords || 2 * bytes >= wantedBytes;
    if (!worthwhile || (records <= 0 && bytes <= 0)) {
      return Grant.NONE;
    }
    Grant grant = new Grant(Math.max(0, records), Math.max(0, bytes));
    grantedRecords += grant.records();
    grantedBytes += grant.bytes();
    return grant;
  }

  private static long left(long window, long paused) {
    return Math.max(window - paused, Math.max(1, window / PARTS));
  }

  /** Undoes {@link #onGone}. */
  void onBack(Grant amount) {
    onGone(-amount.records(), -amount.bytes());
  }

  long heldBytes() {
    return heldBytes;
  }
}
