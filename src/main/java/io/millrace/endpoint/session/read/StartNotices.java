package io.millrace.endpoint.session.read;

import io.millrace.endpoint.session.cursor.LeaderChange;
import io.millrace.endpoint.session.cursor.StartPosition;
import io.millrace.endpoint.session.cursor.StreamCursor;
import io.millrace.protocol.stream.message.Gap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/**
 * The truncations and gaps that a stream has met at its start or in a seek. They are held back
 * until the client knows the positions that it asked for.
 *
 * <p>Threading: its session's.
 */
final class StartNotices {
  private final RecordStream stream;
  private final Map<StreamCursor, Long> truncations = new LinkedHashMap<>();
  private final Map<StreamCursor, Gap> gapsBeforeStart = new LinkedHashMap<>();

  StartNotices(RecordStream stream) {
    this.stream = stream;
  }

  /** Notes what the client has to hear about a cursor's new position, if anything. */
  void add(StreamCursor cursor, StartPosition to) {
    if (LeaderChange.hasTruncated(to.offset(), to.commonEndOffset())) {
      truncations.put(cursor, to.commonEndOffset());
    } else if (to.skipped() != null) {
      StartPosition.Skipped skipped = to.skipped();
      gapsBeforeStart.put(
          cursor, stream.gapOf(cursor, skipped.fromOffset(), to.offset(), skipped.cause()));
    }
  }

  void remove(StreamCursor cursor) {
    truncations.remove(cursor);
    gapsBeforeStart.remove(cursor);
  }

  /** Tells the client, and moves or ends the cursors that were truncated. */
  void tell() {
    if (!gapsBeforeStart.isEmpty()) {
      List<Gap> gaps = List.copyOf(gapsBeforeStart.values());
      gapsBeforeStart.clear();
      gaps.forEach(stream.session()::send);
    }
    Map<StreamCursor, Long> told = Map.copyOf(truncations);
    truncations.clear();
    told.forEach(stream.reader.failures::truncated);
    told.keySet().forEach(stream.reader::updateQueue);
  }
}
