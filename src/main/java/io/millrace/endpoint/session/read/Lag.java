package io.millrace.endpoint.session.read;

import io.millrace.bus.client.RecordTimes;
import io.millrace.endpoint.session.SessionLoop;
import io.millrace.endpoint.session.StreamSession;
import io.millrace.model.Isolation;
import java.util.List;
import java.util.function.Consumer;

/**
 * The lag of cursors that are not being read, such as paused ones.
 *
 * @param records the sum of the offsets between the positions and the last stable offsets
 * @param ms the age of the oldest unread record
 */
record Lag(long records, long ms) {
  /**
   * Measures the lag and calls back, possibly before it returns. Partitions that do not answer
   * count as 0.
   */
  static void measure(
      StreamSession session, List<StreamCursor> cursors, Consumer<Lag> whenMeasured) {
    SessionLoop loop = session.loop();
    Isolation isolation = loop.readIsolation(session.isolation());
    List<RecordTimes.Start> starts =
        cursors.stream()
            .map(cursor -> new RecordTimes.Start(cursor.partition, cursor.position, isolation))
            .toList();
    new RecordTimes(loop.partitions(), loop.image(), loop.requestDeadline())
        .find(starts)
        .onSuccess(found -> whenMeasured.accept(of(starts, found, loop.time().wallClockMs())));
  }

  private static Lag of(List<RecordTimes.Start> starts, List<RecordTimes.Found> found, long nowMs) {
    long records = 0;
    long oldestMs = nowMs;
    for (int i = 0; i < starts.size(); i++) {
      RecordTimes.Found one = found.get(i);
      records +=
          one.first().lag(Math.max(starts.get(i).offset(), one.startOffset()), one.endOffset());
      oldestMs = Math.min(oldestMs, one.first().timestampMs());
    }
    return new Lag(records, nowMs - oldestMs);
  }
}
