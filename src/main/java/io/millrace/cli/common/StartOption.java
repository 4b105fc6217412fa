package io.millrace.cli.common;

import io.millrace.client.StartPosition;
import io.millrace.model.ErrorCode;
import io.millrace.model.StreamException;
import io.millrace.model.TimeSource;
import io.millrace.model.TopicPartition;
import java.time.Instant;
import java.time.ZoneId;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;

/**
 * Parser of the {@code --from} option: earliest, latest, table, an offset, last:N, a time,
 * timestamp:T or resume:TOKEN.
 */
public final class StartOption {
  private static final String LAST = "last:";
  private static final String RESUME = "resume:";

  private StartOption() {}

  /** The text in this program's words, if it is in those of kcat or rpk. */
  public static String canonical(String text) {
    return switch (text) {
      case "beginning", "start", "oldest" -> "earliest";
      case "end", "newest" -> "latest";
      default -> text.matches("-[1-9][0-9]*") ? LAST + text.substring(1) : text;
    };
  }

  /**
   * The time that a position names; empty for a bare number, which is an offset.
   *
   * @throws NumberFormatException if it is neither
   */
  public static OptionalLong timeOf(String position) {
    if (position.matches("[-+]?[0-9]+")) {
      return OptionalLong.empty();
    } else if (position.matches("@[0-9]{10}")) {
      // For rpk, ten digits are seconds.
      return OptionalLong.of(Long.parseLong(position.substring(1)) * 1_000);
    }
    return OptionalLong.of(timestampMs(position.replaceFirst("^(timestamp:|s?@)", "")));
  }

  /**
   * The time of an option that takes no offset, so that 10 or 13 digits are seconds or
   * milliseconds.
   *
   * @throws NumberFormatException if the text is no time
   */
  public static Instant instantOf(String text) {
    return Instant.ofEpochMilli(
        timeOf(text.matches("[0-9]{10}|[0-9]{13}") ? "@" + text : text)
            .orElseThrow(NumberFormatException::new));
  }

  /**
   * The start position that the text describes.
   *
   * @param partitions those that an offset is for
   * @throws StreamException INVALID_START_OFFSET that says what was expected
   */
  public static StartPosition parse(String text, String topic, List<Integer> partitions) {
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
      }
      OptionalLong time = timeOf(text);
      return time.isPresent()
          ? StartPosition.timestamp(time.getAsLong())
          : offsets(Long.parseLong(text), topic, partitions);
    } catch (NumberFormatException e) {
      throw new StreamException(
          ErrorCode.INVALID_START_OFFSET,
          "--from is '"
              + text
              + "', expected earliest, latest, table, an offset, last:N, timestamp:MILLISECONDS, "
              + "a time such as 2026-01-31T12:00:00Z, an age such as 1h30m, or resume:TOKEN",
          e);
    }
  }

  /**
   * The timestamp to look up offsets by.
   *
   * @param text milliseconds, or a time or an age that {@link TimeParser} reads
   * @throws NumberFormatException if it is neither
   */
  private static long timestampMs(String text) {
    if (text.matches("-?\\d+")) {
      return Math.max(0, Long.parseLong(text));
    }
    return TimeParser.timestampMs(
        TimeParser.read(text, ZoneId.systemDefault())
            .or(() -> TimeParser.ago(text, Instant.ofEpochMilli(TimeSource.SYSTEM.wallClockMs())))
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
