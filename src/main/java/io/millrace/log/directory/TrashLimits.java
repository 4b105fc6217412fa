package io.millrace.log.directory;

import io.millrace.log.Disk;
import io.millrace.model.config.LogSettings;
import io.millrace.model.config.SettingValues;

/**
 * The limits of a node's {@link Trash}; {@link LogSettings} explains each.
 *
 * @param ampleFreeBytes free space that suffices on a volume of any size, unless the logs are
 *     larger
 */
public record TrashLimits(
    long keepMs, long extraBytes, int minFreePercent, int maxEntries, long ampleFreeBytes) {
  private static final long DEFAULT_AMPLE_FREE_BYTES = 10L << 30;

  /** Limits whose percentage holds on a volume of any size. */
  public TrashLimits(long keepMs, long extraBytes, int minFreePercent, int maxEntries) {
    this(keepMs, extraBytes, minFreePercent, maxEntries, Long.MAX_VALUE);
  }

  public static TrashLimits of(SettingValues settings) {
    return new TrashLimits(
        settings.get(LogSettings.LOG_TRASH_MS),
        settings.get(LogSettings.LOG_TRASH_EXTRA_BYTES),
        settings.get(LogSettings.LOG_TRASH_MIN_FREE_PERCENT),
        settings.get(LogSettings.LOG_TRASH_ENTRIES_MAX),
        settings.given().containsKey(LogSettings.LOG_TRASH_MIN_FREE_PERCENT.name())
            ? Long.MAX_VALUE
            : DEFAULT_AMPLE_FREE_BYTES);
  }

  /** The size that the trash may have beside logs of this size and peak. */
  long maxBytes(long logBytes, long peakBytes) {
    return peakBytes - logBytes + Math.max(peakBytes / 10, extraBytes);
  }

  /** The bytes that must be freed on this volume; negative if it has so many to spare. */
  long lackingBytes(Disk.Space space, long logBytes) {
    long share = space.totalBytes() / 100 * minFreePercent;
    return Math.min(share, Math.max(ampleFreeBytes, logBytes)) - space.usableBytes();
  }
}
