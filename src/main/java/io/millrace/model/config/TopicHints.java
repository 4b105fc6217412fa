package io.millrace.model.config;

import java.util.List;
import java.util.Map;

/**
 * The Kafka topic settings that are checked and kept for tools that declare them, but have no
 * effect: they tune how Kafka stores records, and change nothing that a client can read. The
 * exception is {@code file.delete.delay.ms}, which counts only where a topic sets it.
 */
public final class TopicHints {
  private static final Setting<Long> FILE_DELETE_DELAY_MS =
      Setting.longInteger("file.delete.delay.ms", 60_000, 0, Long.MAX_VALUE)
          .doc("If set, the maximum time that deleted records stay in the trash.");
  private static final Setting<?> PREALLOCATE =
      Setting.bool("preallocate", false)
          .doc("Whether a new segment's file is created with its full size.");

  /** The hints that every release of Kafka knows. */
  static final List<Setting<?>> OLD = List.of(FILE_DELETE_DELAY_MS, PREALLOCATE);

  static final List<Setting<?>> ALL =
      List.of(
          Setting.integer("compression.gzip.level", -1, -1, 9)
              .restricted("-1, or 1 to 9", level -> level != 0)
              .doc("Compression level of gzip on the server."),
          Setting.integer("compression.lz4.level", 9, 1, 17)
              .doc("Compression level of lz4 on the server."),
          Setting.integer("compression.zstd.level", 3, -131_072, 22)
              .doc("Compression level of zstd on the server."),
          FILE_DELETE_DELAY_MS,
          PREALLOCATE,
          Setting.longInteger("remote.copy.lag.ms", 0, -1, Long.MAX_VALUE)
              .notMirrored()
              .doc("Minimum age of a closed segment before it is copied to tiered storage."),
          Setting.longInteger("remote.copy.lag.bytes", -1, -1, Long.MAX_VALUE)
              .notMirrored()
              .doc(
                  "Minimum size of the log after a closed segment before it is copied to"
                      + " tiered storage."));

  private TopicHints() {}

  /**
   * The {@code file.delete.delay.ms} among a topic's own settings; the largest long without one.
   */
  public static long ownDeleteDelayMs(Map<String, String> given) {
    String text = given.get(FILE_DELETE_DELAY_MS.name());
    return text == null ? Long.MAX_VALUE : FILE_DELETE_DELAY_MS.parse(text);
  }
}
