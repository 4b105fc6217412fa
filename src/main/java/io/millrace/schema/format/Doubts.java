package io.millrace.schema.format;

import java.util.LinkedHashMap;
import java.util.Map;

/**
 * The parts of one value that its schema accepts, but that a writer of that schema hardly sends.
 *
 * <p>Threading: one thread, one conversion.
 */
public final class Doubts {
  /** The number of texts that are taken for bytes, and are not the standard base64 of those. */
  int oddBytes;

  /** The first unlikely time of each field and likely unit. */
  final Map<UnlikelyTime.Key, UnlikelyTime> times = new LinkedHashMap<>(0);

  Doubts() {}

  boolean isEmpty() {
    return oddBytes == 0 && times.isEmpty();
  }
}
