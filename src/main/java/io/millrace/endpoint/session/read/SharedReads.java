package io.millrace.endpoint.session.read;

import io.millrace.endpoint.session.LoopScheduler.Priority;
import io.millrace.endpoint.session.Rounds;
import io.millrace.endpoint.session.SessionLoop;
import java.util.ArrayList;
import java.util.List;

/**
 * The parts that all record streams of one event loop share: tailers, filters, live views and the
 * rounds of progress reports.
 *
 * <p>Threading: its loop's event loop.
 */
public final class SharedReads {
  static final int PROGRESS_MS = 5_000;

  final Tailers tailers;
  final FilteredTailers filteredTailers;
  final SharedFilters filters;
  final LiveViews liveViews;
  final Rounds<RecordStream> progressRounds;
  final RecentReads recent;

  /** The retries of tailers that wait for a new leader. */
  private final List<Runnable> leaderRetries = new ArrayList<>();

  /** The filtered streams that are reading or scanning for themselves. */
  int filteredReads;

  /**
   * @param tableMemory shared by all loops of the node
   */
  public SharedReads(SessionLoop loop, TableMemory tableMemory) {
    this.progressRounds =
        new Rounds<>(loop, Priority.BACKLOG, PROGRESS_MS, PROGRESS_MS, RecordStream::onRound);
    this.filters = new SharedFilters(loop.services().socketMemory());
    this.recent = new RecentReads(loop);
    this.tailers = new Tailers(loop, leaderRetries::add);
    this.liveViews = new LiveViews(tableMemory);
    this.filteredTailers = new FilteredTailers(loop, liveViews, leaderRetries::add);
  }

  /** The number of tailers, filtered or not. */
  public int tailerCount() {
    return tailers.size() + filteredTailers.size();
  }

  public void tick() {
    retryLeaders();
    filteredTailers.tick();
    recent.tick();
    progressRounds.tick();
  }

  /**
   * Lets the tailers that wait for a new leader try again, as each tick does. Call it for a new
   * image.
   */
  public void retryLeaders() {
    List<Runnable> due = List.copyOf(leaderRetries);
    leaderRetries.clear();
    due.forEach(Runnable::run);
  }

  public void close() {
    tailers.close();
  }
}
