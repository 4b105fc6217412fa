package io.millrace.endpoint.session.read;

import io.millrace.endpoint.session.SessionLoop;

/**
 * The parts that all record streams of one event loop share: tailers, live views and the rounds of
 * progress reports.
 *
 * <p>Threading: its loop's event loop.
 */
public final class SharedReads {
  final Tailers tailers;
  final FilteredTailers filteredTailers;
  final LiveViews liveViews;
  final ProgressRounds progressRounds;

  /** The fetches in flight of filtered streams that read for themselves. */
  int filteredFetches;

  /**
   * @param tableMemory shared by all loops of the node
   */
  public SharedReads(SessionLoop loop, TableMemory tableMemory) {
    this.progressRounds = new ProgressRounds(loop);
    this.tailers = new Tailers(loop);
    this.liveViews = new LiveViews(tableMemory);
    this.filteredTailers = new FilteredTailers(loop, liveViews);
  }

  /** The number of tailers, filtered or not. */
  public int tailerCount() {
    return tailers.size() + filteredTailers.size();
  }

  public void tick() {
    progressRounds.tick();
  }

  public void close() {
    tailers.close();
  }
}
