package io.millrace.partition;

import io.millrace.record.BatchIdentity;
import java.util.Optional;

/**
 * The last batch of a log that was opened with records, until a leader has shown the same batch or
 * this replica is followed. Equal leader epochs prove equal records only if no epoch is used twice,
 * and a cluster whose disks were put back may have forgotten some.
 *
 * <p>Threading: safe from any thread.
 */
public final class UncomparedTail {
  private volatile Optional<BatchIdentity> batch = Optional.empty();

  /** Sets the last batch after the log was opened or cut; empty if there is none to compare. */
  public void set(Optional<BatchIdentity> last) {
    batch = last;
  }

  public boolean isPending() {
    return batch.isPresent();
  }

  void clear() {
    if (isPending()) { // Spares each fetch a volatile write.
      batch = Optional.empty();
    }
  }

  /** The batch to compare, if the log still ends with it. */
  Optional<BatchIdentity> at(long endOffset) {
    return batch.filter(last -> last.nextOffset() == endOffset);
  }
}
