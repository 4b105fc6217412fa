package io.millrace.record;

import java.util.List;

/**
 * The erasure markers that an application has read and writes again, as Kafka Streams does with all
 * headers. They erase nothing, and a refusal would stop the application permanently.
 *
 * <p>Threading: immutable.
 *
 * @param stripsHeaders whether the topic has real markers, from which Kafka's consumers could not
 *     tell them
 * @param dropsKeyless whether the topic cannot store a record without a key
 */
public record ForwardedMarkers(boolean stripsHeaders, boolean dropsKeyless) {
  /** Whether the record is left out. It has no content, and its offset stays unused. */
  public boolean drops(RecordReader record) {
    return dropsKeyless
        && record.keySizeBytes() < 0
        && record.valueSizeBytes() < 0
        && isForwarded(record);
  }

  /** Whether the record is stored without the headers of a marker. */
  public boolean strips(RecordReader record) {
    return stripsHeaders && isForwarded(record);
  }

  private static boolean isForwarded(RecordReader record) {
    for (RecordHeader header : record.headers()) {
      if (header.key().equals(ErasureMarker.HEADER)) {
        return true;
      }
    }
    return false;
  }

  static List<RecordHeader> otherHeaders(RecordReader record) {
    return record.headers().stream()
        .filter(header -> !header.key().equals(ErasureMarker.HEADER))
        .filter(header -> !header.key().equals(ErasureMarker.KEY_HEADER))
        .toList();
  }
}
