package io.millrace.diagnosis;

import java.util.OptionalLong;
import org.jspecify.annotations.Nullable;

/**
 * The time until a disk is full, at the rate since a sample that is one to two minutes old. It
 * takes its samples when it is asked, which a node does at least once a minute.
 *
 * <p>Threading: thread-safe.
 */
public final class DiskTrend {
  private static final long SAMPLE_MS = 60_000;

  private @Nullable Sample before;
  private @Nullable Sample last;

  private record Sample(long atMs, long freeBytes) {}

  /**
   * @param nowMs monotonic
   * @return empty in the first minute, and if the disk does not fill
   */
  public synchronized OptionalLong fullInMs(long nowMs, long freeBytes) {
    if (last == null || nowMs - last.atMs() >= SAMPLE_MS) {
      // After a long time without questions, the last sample tells nothing of the present rate.
      before = last != null && nowMs - last.atMs() < 5 * SAMPLE_MS ? last : null;
      last = new Sample(nowMs, freeBytes);
    }
    return before == null || freeBytes >= before.freeBytes()
        ? OptionalLong.empty()
        : OptionalLong.of(
            (long)
                ((double) freeBytes * (nowMs - before.atMs()) / (before.freeBytes() - freeBytes)));
  }
}
