package io.millrace.share;

import io.millrace.model.group.OpaqueBytes;
import io.millrace.model.share.RecordState;
import io.millrace.model.share.Run;
import io.millrace.model.share.SharePage;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The unfinished records of a queue's partition, in pages that are found by offset, by the states
 * in them and by their earliest due time.
 */
final class Runs {
  static final long NONE = Long.MAX_VALUE;

  private static final int MAX_DECODED_PAGES = 16;
  private static final RecordState[] STATES = RecordState.values();

  private final TreeMap<Long, Page> pages = new TreeMap<>();
  private final List<TreeMap<Long, Page>> byState =
      Stream.generate(() -> new TreeMap<Long, Page>()).limit(STATES.length).toList();
  private final TreeSet<Due> byDue =
      new TreeSet<>(Comparator.comparingLong(Due::dueMs).thenComparingLong(Due::number));
  private final long[] counts = new long[STATES.length];
  private final int[] countsBefore = new int[STATES.length];
  private final Set<Page> decoded = new LinkedHashSet<>();
  private final Set<Long> changed = new TreeSet<>();
  private long sizeBytes;

  private record Due(long dueMs, long number) {}

  /** Adds a page as it was stored. */
  void load(SharePage stored) {
    Page page = new Page(stored.number(), stored.runs());
    pages.put(page.number(), page);
    sizeBytes += page.sizeBytes();
    Arrays.fill(countsBefore, 0);
    index(page, Page.NEVER);
  }

  /** Gives the offsets of a run its state. */
  void put(Run run) {
    for (long number = pageOf(run.firstOffset()); number <= pageOf(run.lastOffset()); number++) {
      Page page = pages.get(number);
      if (page == null) {
        page = new Page(number, OpaqueBytes.EMPTY);
        pages.put(number, page);
        sizeBytes += page.sizeBytes();
      }
      set(page, run.firstOffset(), run.lastOffset(), run);
    }
  }

  /** Finishes these offsets. */
  void remove(long first, long last) {
    for (Page page = next(pages, pageOf(first));
        page != null && page.number() <= pageOf(last);
        page = next(pages, page.number() + 1)) {
      set(page, first, last, null);
    }
  }

  private void set(Page page, long first, long last, @Nullable Run like) {
    use(page);
    for (RecordState state : STATES) {
      countsBefore[state.id()] = page.count(state);
    }
    long dueBeforeMs = page.earliestDueMs();
    long base = page.number() * SharePage.OFFSETS;
    sizeBytes -= page.sizeBytes();
    page.set(Math.max(first, base), Math.min(last, base + SharePage.OFFSETS - 1), like);
    index(page, dueBeforeMs);
    changed.add(page.number());
    if (page.runs().isEmpty()) {
      pages.remove(page.number());
      decoded.remove(page);
    } else {
      sizeBytes += page.sizeBytes();
    }
  }

  private void index(Page page, long dueBeforeMs) {
    for (RecordState state : STATES) {
      int before = countsBefore[state.id()];
      int now = page.count(state);
      counts[state.id()] += now - before;
      if (before == 0 && now > 0) {
        byState.get(state.id()).put(page.number(), page);
      } else if (before > 0 && now == 0) {
        byState.get(state.id()).remove(page.number());
      }
    }
    if (dueBeforeMs != page.earliestDueMs()) {
      byDue.remove(new Due(dueBeforeMs, page.number()));
      if (page.earliestDueMs() != Page.NEVER) {
        byDue.add(new Due(page.earliestDueMs(), page.number()));
      }
    }
  }

  /** Decodes a page, in place of the one that was decoded first if there are too many. */
  private List<Run> use(Page page) {
    if (page.isDecoded()) {
      return page.runs();
    }
    if (decoded.size() == MAX_DECODED_PAGES) {
      Page oldest = decoded.iterator().next();
      decoded.remove(oldest);
      sizeBytes -= oldest.sizeBytes();
      oldest.shrink();
      sizeBytes += oldest.sizeBytes();
    }
    decoded.add(page);
    sizeBytes -= page.sizeBytes();
    List<Run> runs = page.runs();
    sizeBytes += page.sizeBytes();
    return runs;
  }

  /**
   * The runs among these offsets in order, cut to them and to the limit of records.
   *
   * @param state null for any
   */
  List<Run> find(@Nullable RecordState state, long first, long last, long maxRecords) {
    TreeMap<Long, Page> index = state == null ? pages : byState.get(state.id());
    if (index.isEmpty() || first > last) {
      return new ArrayList<>();
    }
    List<Run> found = new ArrayList<>();
    long left = maxRecords;
    for (Page page = next(index, pageOf(first));
        page != null && page.number() <= pageOf(last) && left > 0;
        page = next(index, page.number() + 1)) {
      List<Run> runs = use(page);
      for (int i = page.indexOf(first);
          i < runs.size() && runs.get(i).firstOffset() <= last && left > 0;
          i++) {
        Run run = runs.get(i);
        if (state == null || run.state() == state) {
          long from = Math.max(first, run.firstOffset());
          long length = Math.min(left, Math.min(last, run.lastOffset()) - from + 1);
          found.add(run.of(from, from + length - 1));
          left -= length;
        }
      }
    }
    return found;
  }

  /**
   * The first offset in this state (null for any) from this one on; {@link #NONE} if there is none.
   */
  long first(@Nullable RecordState state, long from) {
    List<Run> found = find(state, from, NONE, 1);
    return found.isEmpty() ? NONE : found.get(0).firstOffset();
  }

  /** The run of this one offset; null if it is finished. */
  @Nullable Run at(long offset) {
    List<Run> found = find(null, offset, offset, 1);
    return found.isEmpty() ? null : found.get(0);
  }

  /** The runs that are due in the page with the earliest due time. */
  List<Run> due(long nowMs) {
    if (earliestDueMs() > nowMs) {
      return List.of();
    }
    Page page = Objects.requireNonNull(pages.get(byDue.first().number()));
    return use(page).stream().filter(run -> run.state().isTimed() && run.dueMs() <= nowMs).toList();
  }

  /**
   * The records whose time has come, and that no worker has asked for since.
   *
   * @param firstOffset {@link #NONE} if there are none
   * @param nextDueMs the earliest due time of the others; {@link Page#NEVER} if there are none
   */
  record Overdue(long count, long firstOffset, long nextDueMs) {}

  Overdue overdue(long nowMs) {
    long count = 0;
    long firstOffset = NONE;
    long nextDueMs = Page.NEVER;
    for (Due due : byDue) {
      if (due.dueMs() > nowMs) {
        return new Overdue(count, firstOffset, Math.min(nextDueMs, due.dueMs()));
      }
      for (Run run : use(Objects.requireNonNull(pages.get(due.number())))) {
        if (run.state().isTimed() && run.dueMs() <= nowMs) {
          count += run.length();
          firstOffset = Math.min(firstOffset, run.firstOffset());
        } else if (run.state().isTimed()) {
          nextDueMs = Math.min(nextDueMs, run.dueMs());
        }
      }
    }
    return new Overdue(count, firstOffset, nextDueMs);
  }

  /** The earliest due time; {@link Page#NEVER} if no record waits for one. */
  long earliestDueMs() {
    return byDue.isEmpty() ? Page.NEVER : byDue.first().dueMs();
  }

  long count(RecordState state) {
    return counts[state.id()];
  }

  /** The number of records in a state below an offset. It decodes at most one page. */
  long countBelow(RecordState state, long offset) {
    long number = pageOf(offset);
    return byState.get(state.id()).headMap(number).values().stream()
            .mapToLong(page -> page.count(state))
            .sum()
        + find(state, number * SharePage.OFFSETS, offset - 1, Long.MAX_VALUE).stream()
            .mapToLong(Run::length)
            .sum();
  }

  /** The latest due time; 0 if no record waits for one. */
  long latestDueMs() {
    return pages.values().stream().mapToLong(Page::latestDueMs).max().orElse(0);
  }

  long count() {
    long all = 0;
    for (long count : counts) {
      all += count;
    }
    return all;
  }

  int changedPages() {
    return changed.size();
  }

  /** The pages that have changed since the last call. */
  List<SharePage> takeChanges() {
    List<SharePage> taken = new ArrayList<>(changed.size());
    for (long number : changed) {
      Page page = pages.get(number);
      if (page == null) {
        taken.add(new SharePage(number, OpaqueBytes.EMPTY));
      } else {
        sizeBytes -= page.sizeBytes();
        taken.add(new SharePage(number, page.encoded()));
        sizeBytes += page.sizeBytes();
      }
    }
    changed.clear();
    return taken;
  }

  /** An estimate of their heap. */
  long sizeBytes() {
    return sizeBytes;
  }

  private static @Nullable Page next(NavigableMap<Long, Page> index, long number) {
    Map.Entry<Long, Page> entry = index.ceilingEntry(number);
    return entry == null ? null : entry.getValue();
  }

  private static long pageOf(long offset) {
    return offset / SharePage.OFFSETS;
  }
}
