package io.millrace.endpoint.session.read;

import io.millrace.protocol.stream.message.CaughtUp;
import java.util.List;

/**
 * The notifier that tells a stream's client when nothing is left to read, once each time the stream
 * catches up.
 *
 * <p>Threading: its session's.
 */
final class CaughtUpNotifier {
  private final RecordStream stream;
  private final StreamCursors cursors;
  private boolean behind = true;
  private int timesAtEnd;

  CaughtUpNotifier(RecordStream stream, StreamCursors cursors) {
    this.stream = stream;
    this.cursors = cursors;
  }

  void fellBehind() {
    behind = true;
  }

  /**
   * Notifies the client if the stream has caught up; a member without partitions is not notified.
   */
  void check() {
    if (!behind || cursors.size() == 0 || !isAtEnd()) {
      return;
    }
    behind = false;
    // Cursors at the end of the log have no lag: new records are delivered to them at once.
    List<StreamCursor> others =
        cursors.unfolded().stream().filter(c -> c.state != StreamCursor.State.TAILING).toList();
    int mine = ++timesAtEnd;
    Lag.measure(stream.session(), others, lag -> tell(mine, lag));
  }

  private boolean isAtEnd() {
    return cursors.unfolded().stream().allMatch(c -> c.isAtEnd() || isLeftOut(c));
  }

  /** A table is complete only with all its partitions. */
  private boolean isLeftOut(StreamCursor cursor) {
    return cursor.table == null && (cursor.paused || cursor.state == StreamCursor.State.ENDED);
  }

  /** Notifies the client unless the stream fell behind while its lag was measured. */
  private void tell(int time, Lag lag) {
    if (stream.isOpen() && !behind && time == timesAtEnd) {
      stream.tellProgress();
      stream
          .session()
          .send(new CaughtUp(stream.id(), stream.tokens().take(), lag.records(), lag.ms()));
      stream.foldLater();
    }
  }
}
