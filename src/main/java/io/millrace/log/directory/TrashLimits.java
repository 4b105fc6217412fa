package io.millrace.log.directory;

import io.millrace.log.Disk;
import io.millrace.model.config.LogSettings;
import io.millrace.model.config.SettingValues;

/** The limits of a node's {@link Trash}; {@link LogSettings} explains each. */
public record TrashLimits(long keepMs, long extraBytes, int minFreePercent, int maxEntries) {
  public static TrashLimits of(SettingValues settings) {
    return new TrashLimits(
        settings.get(LogSettings.LOG_TRASH_MS),
        settings.get(LogSettings.LOG_TRASH_EXTRA_BYTES),
        settings.get(LogSettings.LOG_TRASH_MIN_FREE_PERCENT),
        settings.get(LogSettings.LOG_TRASH_ENTRIES_MAX));
  }

  /** The size that the trash may have beside logs of this size and peak. */
  long maxBytes(long logBytes, long peakBytes) {
    return peakBytes - logBytes + Math.max(peakBytes / 10, extraBytes);
  }

  /** The bytes that must be freed on this volume; negative if it has so many to spare. */
  long lackingBytes(Disk.Space space) {
    return space.totalBytes() / 100 * minFreePercent - space.usableBytes();
  }
}
