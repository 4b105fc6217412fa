package io.millrace.endpoint.session.read;

import io.millrace.protocol.stream.message.Gap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;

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
  void add(StreamCursor cursor, StartResolver.StartPosition to) {
    if (to.isTruncated()) {
      truncations.put(cursor, to.commonEndOffset());
    } else if (to.skipped() != null) {
      gapsBeforeStart.put(
          cursor,
          new Gap(
              stream.id(),
              cursor.topic.value(),
              cursor.partition.partition(),
              to.skipped().fromOffset(),
              to.offset(),
              to.skipped().cause()));
    }
  }

  void remove(StreamCursor cursor) {
    truncations.remove(cursor);
    gapsBeforeStart.remove(cursor);
  }

  /**
   * Tells the client.
   *
   * @param onTruncated gets each cursor that a truncation has moved or ended
   */
  void tell(Consumer<StreamCursor> onTruncated) {
    if (!gapsBeforeStart.isEmpty()) {
      List<Gap> gaps = List.copyOf(gapsBeforeStart.values());
      gapsBeforeStart.clear();
      gaps.forEach(stream.session()::send);
    }
    Map<StreamCursor, Long> told = Map.copyOf(truncations);
    truncations.clear();
    told.forEach((cursor, end) -> new ReadFailureHandler(stream, cursor).truncated(end));
    told.keySet().forEach(onTruncated);
  }
}
