package io.millrace.share;

import io.millrace.model.group.OpaqueBytes;
import io.millrace.model.share.RecordState;
import io.millrace.model.share.Run;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * The runs of {@link SharePage#OFFSETS} offsets. A page that is not in use keeps only their encoded
 * form, a fifth of the size, and its figures.
 *
 * <p>Invariants: runs are in ascending order and do not overlap; at least one of the two forms is
 * present.
 */
final class Page {
  static final long NEVER = Long.MAX_VALUE;

  /** With its entries in the indexes of {@link Runs}. */
  private static final int PAGE_BYTES = 300;

  private static final int RUN_BYTES = 48;

  private final long number;
  private final short[] counts = new short[RecordState.values().length];
  private long earliestDueMs = NEVER;
  private long latestDueMs;
  private @Nullable List<Run> runs;
  private @Nullable OpaqueBytes encoded;

  Page(long number, OpaqueBytes stored) {
    this.number = number;
    this.encoded = stored;
    RunCodec.decode(number, stored).forEach(this::add);
  }

  long number() {
    return number;
  }

  /** The number of its records in this state. */
  int count(RecordState state) {
    return counts[state.id()];
  }

  /** The earliest due time of its records; {@link #NEVER} if none waits for a time. */
  long earliestDueMs() {
    return earliestDueMs;
  }

  /** The latest due time of its records; 0 if none waits for a time. */
  long latestDueMs() {
    return latestDueMs;
  }

  boolean isDecoded() {
    return runs != null;
  }

  /** Its runs; a view until the next change. */
  List<Run> runs() {
    List<Run> decoded = runs;
    if (decoded == null) {
      decoded = RunCodec.decode(number, Objects.requireNonNull(encoded));
      runs = decoded;
    }
    return decoded;
  }

  OpaqueBytes encoded() {
    OpaqueBytes bytes = encoded;
    if (bytes == null) {
      bytes = RunCodec.encode(runs());
      encoded = bytes;
    }
    return bytes;
  }

  /** Drops the decoded form. */
  void shrink() {
    encoded = encoded();
    runs = null;
  }

  /** The index of the first run that ends at or after this offset. */
  int indexOf(long offset) {
    List<Run> all = runs();
    int low = 0;
    int high = all.size();
    while (low < high) {
      int middle = (low + high) >>> 1;
      if (all.get(middle).lastOffset() < offset) {
        low = middle + 1;
      } else {
        high = middle;
      }
    }
    return low;
  }

  /** Gives these offsets of the page the state of a run, or finishes them if it is null. */
  void set(long first, long last, @Nullable Run like) {
    List<Run> all = runs();
    encoded = null;
    int at = splitBefore(first);
    List<Run> replaced = all.subList(at, splitBefore(last + 1));
    boolean losesBound = false;
    for (Run run : replaced) {
      counts[run.state().id()] -= (short) run.length();
      losesBound |=
          run.state().isTimed() && (run.dueMs() == earliestDueMs || run.dueMs() == latestDueMs);
    }
    replaced.clear();
    if (losesBound) {
      latestDueMs = 0;
      earliestDueMs = NEVER;
      all.forEach(this::noteDue);
    }
    if (like != null) {
      Run added = like.of(first, last);
      all.add(at, added);
      add(added);
      joinWithNext(at);
      joinWithNext(at - 1);
    }
  }

  /**
   * Makes a run begin at this offset if one has it; returns the index of the first run from it on.
   */
  private int splitBefore(long offset) {
    List<Run> all = runs();
    int at = indexOf(offset);
    if (at == all.size() || all.get(at).firstOffset() >= offset) {
      return at;
    }
    Run run = all.get(at);
    all.set(at, run.of(run.firstOffset(), offset - 1));
    all.add(at + 1, run.of(offset, run.lastOffset()));
    return at + 1;
  }

  private void joinWithNext(int at) {
    List<Run> all = runs();
    if (at >= 0 && at + 1 < all.size() && all.get(at).isContinuedBy(all.get(at + 1))) {
      Run run = all.get(at);
      all.set(at, run.of(run.firstOffset(), all.remove(at + 1).lastOffset()));
    }
  }

  private void add(Run run) {
    counts[run.state().id()] += (short) run.length();
    noteDue(run);
  }

  private void noteDue(Run run) {
    if (run.state().isTimed()) {
      earliestDueMs = Math.min(earliestDueMs, run.dueMs());
      latestDueMs = Math.max(latestDueMs, run.dueMs());
    }
  }

  /** An estimate of its heap. */
  long sizeBytes() {
    return PAGE_BYTES
        + (runs == null ? 0 : (long) RUN_BYTES * runs.size())
        + (encoded == null ? 0 : encoded.size());
  }
}
