package io.millrace.link;

import io.millrace.record.RecordReader;
import java.util.Objects;

/**
 * The comparison of one partition's records on both sides of a link, up to the first difference.
 *
 * <p>Threading: one thread at a time.
 */
public final class RecordComparison {
  private final long endOffset;
  private final boolean isCompacted;
  private String difference = "";
  private long oneSided;

  /**
   * @param isCompacted whether each side removes records in its own time
   */
  public RecordComparison(long endOffset, boolean isCompacted) {
    this.endOffset = endOffset;
    this.isCompacted = isCompacted;
  }

  /** Compares two replies for the same offset; returns the offset at which to go on. */
  public long compare(FetchedRecords atSource, FetchedRecords here) {
    long until = Math.min(endOffset, Math.min(atSource.nextOffset(), here.nextOffset()));
    RecordReader theirs = atSource.nextBefore(until);
    RecordReader ours = here.nextBefore(until);
    while (theirs != null || ours != null) {
      long theirOffset = theirs == null ? until : theirs.offset();
      long ourOffset = ours == null ? until : ours.offset();
      String what = "";
      if (theirs != null && ours != null && theirOffset == ourOffset) {
        what = difference(theirs, ours);
      } else if (isCompacted) {
        oneSided++;
      } else {
        what = theirOffset < ourOffset ? "is missing here" : "exists only here";
      }
      if (!what.isEmpty()) {
        difference = "the record at offset %s %s".formatted(Math.min(theirOffset, ourOffset), what);
        return endOffset;
      }
      theirs = theirOffset <= ourOffset ? atSource.nextBefore(until) : theirs;
      ours = ourOffset <= theirOffset ? here.nextBefore(until) : ours;
    }
    return until;
  }

  private static String difference(RecordReader theirs, RecordReader ours) {
    if (!Objects.equals(theirs.key(), ours.key())) {
      return "has another key here";
    } else if (!Objects.equals(theirs.value(), ours.value())) {
      return "has another value here";
    } else if (!theirs.headers().equals(ours.headers())) {
      return "has other headers here";
    }
    return theirs.timestampMs() == ours.timestampMs() ? "" : "has another timestamp here";
  }

  /** A sentence about the first record that differs; empty if none does. */
  public String difference() {
    return difference;
  }

  /** The number of records of a compacted partition that only one side has. */
  public long oneSided() {
    return oneSided;
  }
}
