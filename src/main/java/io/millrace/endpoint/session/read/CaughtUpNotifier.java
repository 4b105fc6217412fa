package io.millrace.endpoint.session.read;

import static io.millrace.endpoint.session.cursor.StreamCursor.State.ENDED;
import static io.millrace.endpoint.session.cursor.StreamCursor.State.TAILING;

import io.millrace.bus.client.RecordTimes;
import io.millrace.endpoint.session.SessionLoop;
import io.millrace.endpoint.session.cursor.StreamCursor;
import io.millrace.model.Isolation;
import io.millrace.protocol.stream.message.CaughtUp;
import java.util.List;

/**
 * The notifier that tells a stream's client when nothing is left to read, once each time the stream
 * catches up. A table with {@code onSlow=latest} may never get there, so it is first told when it
 * has all rows.
 *
 * <p>Threading: its session's.
 */
final class CaughtUpNotifier {
  private final RecordStream stream;
  private final StreamCursors cursors;
  private boolean behind = true;
  private int timesAtEnd;
  private boolean hasTold;

  CaughtUpNotifier(RecordStream stream) {
    this.stream = stream;
    this.cursors = stream.cursors;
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

    SessionLoop loop = stream.session().loop();
    Isolation isolation = stream.session().isolation();
    List<RecordTimes.Start> starts =
        cursors.unfolded().stream()
            .filter(cursor -> !cursor.isIn(TAILING))
            .map(cursor -> new RecordTimes.Start(cursor.partition(), cursor.position(), isolation))
            .toList();
    int mine = ++timesAtEnd;
    new RecordTimes(loop.partitions(), loop.image(), loop.requestDeadline())
        .find(starts)
        .onSuccess(found -> tell(mine, starts, found));
  }

  private boolean isAtEnd() {
    return cursors.unfolded().stream()
        .allMatch(c -> c.isAtEnd() || isLeftOut(c) || (!hasTold && c.hasAllRows()));
  }

  /** A table is complete only with all its partitions. */
  private boolean isLeftOut(StreamCursor cursor) {
    return cursor.table() == null && (cursor.isPaused() || cursor.isIn(ENDED));
  }

  /**
   * Notifies the client unless the stream fell behind while its lag was measured. The lag is the
   * unread offsets, and the age of the oldest unread record. A partition that does not answer has
   * none.
   */
  private void tell(int time, List<RecordTimes.Start> starts, List<RecordTimes.Found> found) {
    if (!stream.isOpen() || behind || time != timesAtEnd) {
      return;
    } else if (stream.options.keepsLatest() && stream.isInBatch()) {
      behind = true;
      return;
    }
    hasTold = true;
    long nowMs = stream.session().loop().time().wallClockMs();
    long lag = 0;
    long oldestMs = nowMs;
    for (int i = 0; i < starts.size(); i++) {
      RecordTimes.Found one = found.get(i);
      lag += one.first().lag(Math.max(starts.get(i).offset(), one.startOffset()), one.endOffset());
      oldestMs = Math.min(oldestMs, one.first().timestampMs());
    }
    if (stream.filter() != null) {
      stream.filter().onCaughtUp();
    }
    stream.session().send(new CaughtUp(stream.id(), stream.tokens.take(), lag, nowMs - oldestMs));
  }
}
