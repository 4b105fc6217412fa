package io.millrace.share;

import io.millrace.model.group.ShareProgress;
import io.millrace.model.share.RecordState;
import io.millrace.model.share.Run;
import io.millrace.model.share.ShareInspection;
import io.millrace.model.share.SharePage;
import io.millrace.model.share.ShareSnapshot;
import io.millrace.model.share.ShareStateReply;
import io.millrace.model.share.ShareStateRequest;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.NavigableMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/** The reading of a queue's state for a backup, and its writes for a restore. */
public final class QueueSnapshots {
  private static final int PAGES_PER_WRITE = 128;

  /** The coordinator's successful answers to {@link ShareStateRequest.Read}. */
  @FunctionalInterface
  public interface PageSource {
    ShareStateReply.Loaded from(long page) throws IOException;
  }

  private QueueSnapshots() {}

  /**
   * Reads a state while its workers continue. That skips no job, as long as none returns to a page
   * that is already read: only a reset and a redelivery do that.
   */
  public static ShareSnapshot read(PageSource source) throws IOException {
    ShareStateReply.Loaded whole = source.from(0);
    if (!whole.hasMore()) {
      return new ShareSnapshot(whole.progress().orElseThrow(), withoutLocks(whole.pages()));
    }
    ShareStateReply.Loaded before = source.from(SharePage.LEDGER);
    ShareStateReply.Loaded part = source.from(0);
    List<SharePage> pages = new ArrayList<>(part.pages());
    while (part.hasMore()) {
      part = source.from(pages.get(pages.size() - 1).number() + 1);
      pages.addAll(part.pages());
    }
    if (part.stateEpoch() != before.stateEpoch() || redelivered(part) != redelivered(before)) {
      throw new IOException("a queue was moved, reset or redelivered while its state was read");
    }
    return new ShareSnapshot(before.progress().orElseThrow(), withoutLocks(pages));
  }

  private static List<SharePage> withoutLocks(List<SharePage> pages) {
    return pages.stream().filter(page -> !page.isOfLocks()).toList();
  }

  private static long redelivered(ShareStateReply.Loaded part) {
    Ledger ledger = new Ledger(ShareProgress.at(0));
    part.pages().stream()
        .filter(page -> page.number() == SharePage.LEDGER)
        .forEach(page -> ledger.load(page.runs()));
    return ledger.get(Ledger.Figure.REDELIVERED);
  }

  /**
   * The writes that give a queue this state after its reset. Each ends before the first unfinished
   * record that is not written yet, so an interruption skips no job.
   *
   * @param logEndOffset the end of the restored records
   */
  public static List<ShareSnapshot> toWrites(ShareSnapshot saved, long logEndOffset) {
    ShareProgress old = saved.progress();
    long end = Math.min(old.endOffset(), logEndOffset);
    NavigableMap<Long, SharePage> pages = new TreeMap<>();
    for (SharePage page : saved.pages()) {
      SharePage kept =
          page.number() == SharePage.LEDGER
              ? page
              : trimmed(page, end, pages.get(page.number() - SharePage.FIRST_OF_DEAD));
      if (kept.runs().size() > 0) {
        pages.put(kept.number(), kept);
      }
    }
    List<ShareSnapshot> writes = new ArrayList<>();
    long start = end;
    long unfinished = 0;
    do {
      List<SharePage> part = pages.values().stream().limit(PAGES_PER_WRITE).toList();
      for (SharePage page : part) {
        pages.remove(page.number());
        for (Run run :
            page.isOfUnfinished() ? RunCodec.decode(page.number(), page.runs()) : List.<Run>of()) {
          start = Math.min(start, run.firstOffset());
          unfinished += run.length();
        }
      }
      long until =
          pages.headMap(SharePage.FIRST_OF_DEAD).isEmpty()
              ? end
              : pages.firstKey() * SharePage.OFFSETS;
      writes.add(
          new ShareSnapshot(
              new ShareProgress(
                  start, until, -1, old.longestLockMs(), unfinished, old.deadLetters()),
              part));
    } while (!pages.isEmpty());
    return writes;
  }

  /**
   * A page without the offsets from the end on, and without dead letters that were unfinished when
   * their other page was read.
   */
  private static SharePage trimmed(SharePage page, long end, @Nullable SharePage unfinished) {
    long number = page.number() % SharePage.FIRST_OF_DEAD;
    Runs runs = new Runs();
    runs.load(new SharePage(number, page.runs()));
    if (unfinished != null) {
      for (Run open : RunCodec.decode(number, unfinished.runs())) {
        runs.find(RecordState.DEAD, open.firstOffset(), open.lastOffset(), Long.MAX_VALUE)
            .forEach(dead -> runs.remove(dead.firstOffset(), dead.lastOffset()));
      }
    }
    runs.remove(end, ShareInspection.ALL);
    return new SharePage(
        page.number(), RunCodec.encode(runs.find(null, 0, ShareInspection.ALL, Long.MAX_VALUE)));
  }
}
