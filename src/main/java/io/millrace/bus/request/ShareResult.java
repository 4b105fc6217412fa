package io.millrace.bus.request;

import io.millrace.model.ErrorCode;
import io.millrace.model.share.Acknowledgement;
import io.millrace.model.share.AcquiredRecords;
import io.millrace.record.RecordSlice;
import java.util.List;
import java.util.Optional;

/** The outcome of a {@link ShareRequest} in one partition. */
public record ShareResult(Acknowledged acknowledged, Fetched fetched) {
  public static final ShareResult NOTHING = new ShareResult(Acknowledged.NOTHING, Fetched.NOTHING);

  /**
   * The outcome of the acknowledgements and of a release.
   *
   * @param acknowledgeError NONE if all but the refused are committed; after a retriable one any of
   *     them may be
   * @param refused the parts that the worker did not hold
   * @param renewedMs the duration of renewed locks
   */
  public record Acknowledged(
      ErrorCode acknowledgeError,
      String acknowledgeReason,
      List<Acknowledgement> refused,
      int renewedMs) {
    public static final Acknowledged NOTHING = failed(ErrorCode.NONE, "");

    public static Acknowledged failed(ErrorCode error, String reason) {
      return new Acknowledged(error, reason, List.of(), 0);
    }
  }

  /**
   * The outcome of the fetch.
   *
   * @param slice whole batches with the acquired records, and possibly others; the receiver
   *     releases it
   * @param acquired in ascending order; with an error, the {@link
   *     io.millrace.model.share.AcknowledgeType#UNSENT} ones
   * @param lockMs the duration of their locks
   * @param isAvailable for a fetch of no records: whether there may be some
   * @param isLastAttempt for a worker whose hand is known: whether the acquired record is in its
   *     last attempt and must run alone; without one, whether such a record is next
   */
  public record Fetched(
      ErrorCode error,
      String reason,
      Optional<RecordSlice> slice,
      List<AcquiredRecords> acquired,
      int lockMs,
      boolean isAvailable,
      boolean isLastAttempt) {
    public static final Fetched NOTHING = failed(ErrorCode.NONE, "");
    public static final Fetched AVAILABLE =
        new Fetched(ErrorCode.NONE, "", Optional.empty(), List.of(), 0, true);
    public static final Fetched LAST_ATTEMPT_IS_NEXT =
        new Fetched(ErrorCode.NONE, "", Optional.empty(), List.of(), 0, false, true);

    public Fetched(
        ErrorCode error,
        String reason,
        Optional<RecordSlice> slice,
        List<AcquiredRecords> acquired,
        int lockMs,
        boolean isAvailable) {
      this(error, reason, slice, acquired, lockMs, isAvailable, false);
    }

    /** Whether the fetch is to take nothing from further shards. */
    public boolean endsFetch() {
      return isLastAttempt || !acquired.isEmpty();
    }

    public static Fetched failed(ErrorCode error, String reason) {
      return new Fetched(error, reason, Optional.empty(), List.of(), 0, false);
    }
  }

  /** The result of an entry that has failed as a whole. */
  public static ShareResult failed(ShareRequest.Entry entry, ErrorCode error, String reason) {
    boolean fetches = entry.action() == ShareRequest.Action.FETCH;
    return new ShareResult(
        fetches && entry.acknowledgements().isEmpty()
            ? Acknowledged.NOTHING
            : Acknowledged.failed(error, reason),
        fetches ? Fetched.failed(error, reason) : Fetched.NOTHING);
  }

  /** Releases the slice. */
  public void release() {
    fetched.slice().ifPresent(RecordSlice::release);
  }
}
