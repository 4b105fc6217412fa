package io.millrace.endpoint.session.read;

import io.millrace.endpoint.session.LoopScheduler.Priority;
import io.millrace.endpoint.session.Rounds;
import io.millrace.endpoint.session.SessionLoop;
import io.millrace.endpoint.session.cursor.LiveViews;
import io.millrace.endpoint.session.cursor.TableMemory;
import io.millrace.endpoint.session.feed.FeedClient;
import io.millrace.endpoint.session.feed.NodeFeeds;
import io.millrace.endpoint.session.tail.Broadcasts;
import io.millrace.endpoint.session.tail.SharedFilters;
import io.millrace.endpoint.session.tail.SharedScans;
import io.millrace.endpoint.session.tail.Tail;
import java.util.ArrayList;
import java.util.List;

/**
 * The parts that all record streams of one event loop share: the access to the feeds, broadcasts,
 * scans, filters, live views and the rounds of progress reports.
 *
 * <p>Threading: its loop's event loop.
 */
public final class SharedReads {
  static final int PROGRESS_MS = 5_000;

  private final FeedClient feeds;
  final Broadcasts broadcasts;
  final SharedScans scans;
  final SharedFilters filters;
  final LiveViews liveViews;
  final Rounds<RecordStream> progressRounds;
  final RecentReads recent;

  /** The retries of tails that wait for a new leader. */
  private final List<Runnable> leaderRetries = new ArrayList<>();

  /** The filtered streams that are reading or scanning for themselves. */
  int filteredReads;

  /**
   * @param tableMemory shared by all loops of the node
   */
  public SharedReads(SessionLoop loop, TableMemory tableMemory, NodeFeeds feeds) {
    this.feeds = new FeedClient(loop, feeds);
    this.progressRounds =
        new Rounds<>(loop, Priority.BACKLOG, PROGRESS_MS, PROGRESS_MS, RecordStream::onRound);
    this.filters = new SharedFilters(loop.services().socketMemory());
    this.recent = new RecentReads(loop);
    Tail.Context context = new Tail.Context(loop, this.feeds, leaderRetries::add);
    this.broadcasts = new Broadcasts(context);
    this.liveViews = new LiveViews(tableMemory);
    this.scans = new SharedScans(context, liveViews);
  }

  /** The number of broadcasts and shared scans. */
  public int tailCount() {
    return broadcasts.size() + scans.size();
  }

  public void tick() {
    retryLeaders();
    scans.tick();
    recent.tick();
    progressRounds.tick();
  }

  /**
   * Lets the tails that wait for a new leader try again, as each tick does. Call it for a new
   * image.
   */
  public void retryLeaders() {
    List<Runnable> due = List.copyOf(leaderRetries);
    leaderRetries.clear();
    due.forEach(Runnable::run);
  }

  public void close() {
    broadcasts.close();
    feeds.close();
  }
}
