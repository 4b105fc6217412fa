package io.millrace.client;

import io.millrace.record.Erasure;
import io.millrace.record.RecordHeader;
import io.millrace.record.RecordReader;
import java.util.AbstractList;
import java.util.List;

/**
 * The headers of a received erasure marker, with its erasure. The headers alone prove nothing,
 * since a producer can write the same ones to a topic without {@code erasure.enable}.
 */
final class MarkerHeaders extends AbstractList<RecordHeader> {
  private final List<RecordHeader> headers;
  private final Erasure erasure;

  private MarkerHeaders(List<RecordHeader> headers, Erasure erasure) {
    this.headers = headers;
    this.erasure = erasure;
  }

  /** The headers of any record. */
  static List<RecordHeader> of(RecordReader record) {
    Erasure erasure = Erasure.of(record);
    return erasure == null ? record.headers() : new MarkerHeaders(record.headers(), erasure);
  }

  Erasure erasure() {
    return erasure;
  }

  @Override
  public RecordHeader get(int index) {
    return headers.get(index);
  }

  @Override
  public int size() {
    return headers.size();
  }
}
