package io.millrace.cli;

import io.millrace.client.StartPosition;
import io.millrace.model.ErrorCode;
import io.millrace.model.StreamException;
import io.millrace.model.TopicPartition;
import java.time.ZoneId;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * Parser of the {@code --from} option: earliest, latest, table, an offset, last:N, timestamp:T or
 * resume:TOKEN.
 */
final class StartOption {
  private static final String LAST = "last:";
  static final String TIMESTAMP = "timestamp:";
  private static final String RESUME = "resume:";

  private StartOption() {}

  /**
   * The start position that the text describes.
   *
   * @param partitions those that an offset is for
   * @throws StreamException INVALID_START_OFFSET that says what was expected
   */
  static StartPosition parse(String text, String topic, List<Integer> partitions) {
    try {
      if (text.equals("earliest")) {
        return StartPosition.earliest();
      } else if (text.equals("latest")) {
        return StartPosition.latest();
      } else if (text.equals("table")) {
        return StartPosition.table();
      } else if (text.startsWith(LAST)) {
        return StartPosition.last(Long.parseLong(text.substring(LAST.length())));
      } else if (text.startsWith(RESUME)) {
        return StartPosition.resume(text.substring(RESUME.length()));
      } else if (text.startsWith(TIMESTAMP)) {
        return StartPosition.timestamp(timestampMs(text.substring(TIMESTAMP.length())));
      }
      return offsets(Long.parseLong(text), topic, partitions);
    } catch (NumberFormatException e) {
      throw new StreamException(
          ErrorCode.INVALID_START_OFFSET,
          "--from is '"
              + text
              + "', expected earliest, latest, table, an offset, last:N, timestamp:MILLISECONDS, "
              + "timestamp:2026-01-31T12:00:00Z or resume:TOKEN",
          e);
    }
  }

  /**
   * The timestamp to look up offsets by.
   *
   * @param text milliseconds, or a time that {@link TimeParser} reads
   * @throws NumberFormatException if it is neither
   */
  static long timestampMs(String text) {
    if (text.matches("-?\\d+")) {
      return Math.max(0, Long.parseLong(text));
    }
    return TimeParser.timestampMs(
        TimeParser.read(text, ZoneId.systemDefault())
            .orElseThrow(() -> new NumberFormatException("no time: " + text)));
  }

  private static StartPosition offsets(long offset, String topic, List<Integer> partitions) {
    if (partitions.isEmpty()) {
      throw new StreamException(
          ErrorCode.INVALID_START_OFFSET,
          "an offset needs to know of which partition: add --partition N");
    }
    Map<TopicPartition, Long> offsets = new HashMap<>();
    partitions.forEach(partition -> offsets.put(TopicPartition.of(topic, partition), offset));
    return StartPosition.offsets(offsets);
  }
}
