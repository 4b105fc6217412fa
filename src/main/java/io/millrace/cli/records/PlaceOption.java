package io.millrace.cli.records;

import io.millrace.cli.common.AdminSession;
import io.millrace.cli.common.StartOption;
import io.millrace.client.Admin;
import io.millrace.model.TopicPartition;
import java.util.Collection;
import java.util.HashMap;
import java.util.Map;
import java.util.OptionalLong;
import picocli.CommandLine.ITypeConverter;
import picocli.CommandLine.TypeConversionException;

/**
 * A place in partitions, as people type it: an offset, or a time for the first record that is not
 * older.
 */
public record PlaceOption(long offset, long timestampMs) {
  private static final long NONE = -1;

  /** Parser of the option's value. */
  static final class Parser implements ITypeConverter<PlaceOption> {
    @Override
    public PlaceOption convert(String text) {
      try {
        OptionalLong time = StartOption.timeOf(text);
        return time.isPresent()
            ? new PlaceOption(NONE, time.getAsLong())
            : new PlaceOption(offset(text), NONE);
      } catch (NumberFormatException e) {
        throw unreadable(text);
      }
    }
  }

  /** Parser for deletions, which takes no {@code 5m} for an age: it may mean five million. */
  public static final class StrictParser implements ITypeConverter<PlaceOption> {
    @Override
    public PlaceOption convert(String text) {
      if (!text.matches("[-+]?[0-9]+|timestamp:.*")) {
        throw unreadable(text);
      }
      return new Parser().convert(text);
    }
  }

  private static TypeConversionException unreadable(String text) {
    return new TypeConversionException(
        "expected an offset, timestamp:MILLISECONDS or timestamp:2026-01-31T12:00:00Z, not '"
            + text
            + "'");
  }

  private static long offset(String text) {
    long offset = Long.parseLong(text);
    if (offset < 0) {
      throw new NumberFormatException("negative");
    }
    return offset;
  }

  /** The offset in each partition; behind its last record if none is that new. */
  public Map<TopicPartition, Long> in(Admin admin, Collection<TopicPartition> partitions)
      throws InterruptedException {
    Map<TopicPartition, Long> places = new HashMap<>();
    if (timestampMs == NONE) {
      partitions.forEach(each -> places.put(each, offset));
      return places;
    }
    places.putAll(AdminSession.offsets(admin, partitions, Admin.LATEST));
    AdminSession.offsets(admin, partitions, timestampMs)
        .forEach((partition, found) -> places.merge(partition, found, PlaceOption::ifFound));
    return places;
  }

  private static long ifFound(long end, long found) {
    return found < 0 ? end : found;
  }
}
