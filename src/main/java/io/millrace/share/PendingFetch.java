package io.millrace.share;

import io.millrace.model.StreamException;
import io.millrace.model.share.AcquiredRecords;
import io.millrace.record.RecordSlice;
import java.util.List;

/**
 * A fetch that waits for records of one partition. It stays in line until it gets {@link #onTaken}
 * or {@link #onFailed}, or is removed.
 *
 * <p>Threading: called on the partition's thread, possibly before it is added or removed
 * completely.
 */
public interface PendingFetch {
  FetchBudget budget();

  /** Called once if its turn has found nothing. */
  void onIdle();

  /** Called if it only watches: there may be records now. */
  void onAvailable();

  /** Called when records are locked for it; {@link #onDelivered} or {@link #onFailed} follows. */
  void onTaken();

  /**
   * Called when the delivery is committed and the locks have begun.
   *
   * @param slice the fetch releases it; it may have further records, which are not the worker's
   */
  void onDelivered(RecordSlice slice, List<AcquiredRecords> records, int lockMs);

  void onFailed(StreamException cause);

  /** Called in place of {@link #onFailed} if the next leader may find these records locked. */
  void onUnsent(StreamException cause, List<AcquiredRecords> records);

  /** Called if its worker holds records, and the next one must run alone. */
  void onLastAttemptIsNext();
}
