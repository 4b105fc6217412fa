package io.millrace.server;

import io.millrace.model.config.ServerSettings;
import io.millrace.model.config.SettingValues;
import io.netty.util.internal.PlatformDependent;

/**
 * The number of event loops. By default half of the processors are left to all other threads, and
 * each loop has memory for its buffers and for the message that it is working on.
 *
 * @param reason why there are so many, for the log
 */
record LoopCount(int count, String reason) {
  private static final long HEAP_BYTES_PER_LOOP = 64L << 20;
  private static final long DIRECT_BYTES_PER_LOOP = 32L << 20;

  static LoopCount ofProcess(SettingValues settings) {
    Runtime jvm = Runtime.getRuntime();
    return of(
        settings.get(ServerSettings.EVENT_LOOPS),
        jvm.availableProcessors(),
        jvm.maxMemory(),
        PlatformDependent.maxDirectMemory());
  }

  /**
   * @param given {@code event.loops}; 0 for the default
   */
  static LoopCount of(int given, int processors, long heapBytes, long directBytes) {
    // Rounded, since some collectors report a little less heap than -Xmx.
    long ofHeap = Math.round((double) heapBytes / HEAP_BYTES_PER_LOOP);
    long fitting = Math.max(1, Math.min(ofHeap, directBytes / DIRECT_BYTES_PER_LOOP));
    String memory =
        "%s MiB of heap and %s MiB of direct memory are enough for %s"
            .formatted(heapBytes >> 20, directBytes >> 20, fitting);
    if (given > 0) {
      return new LoopCount(
          given, "set by event.loops" + (given > fitting ? ", though " + memory : ""));
    }
    int half = Math.max(1, processors / 2);
    return half <= fitting
        ? new LoopCount(half, "one per two processors")
        : new LoopCount((int) fitting, memory + "; the processors would allow " + half);
  }
}
