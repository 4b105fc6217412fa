package io.millrace.server;

import java.lang.management.GarbageCollectorMXBean;
import java.lang.management.ManagementFactory;
import java.util.List;
import java.util.Optional;

/**
 * The warning of a large heap with the serial collector. The JVM takes that one by itself if it has
 * one processor, and edited options of an earlier release name it.
 */
final class CollectorCheck {
  private static final long LARGE_HEAP_BYTES = 1L << 30;
  private static final String SERIAL = "MarkSweepCompact";

  private CollectorCheck() {}

  static Optional<String> warning() {
    return warning(
        Runtime.getRuntime().maxMemory(),
        ManagementFactory.getGarbageCollectorMXBeans().stream()
            .map(GarbageCollectorMXBean::getName)
            .toList());
  }

  static Optional<String> warning(long heapBytes, List<String> collectors) {
    return heapBytes > LARGE_HEAP_BYTES && collectors.contains(SERIAL)
        ? Optional.of(
            ("the serial collector can stop a heap of %s MB for seconds, which gets a node fenced;"
                    + " start Java with -XX:+UseG1GC, and without -XX:+UseSerialGC")
                .formatted(heapBytes >> 20))
        : Optional.empty();
  }
}
