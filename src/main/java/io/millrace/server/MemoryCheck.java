package io.millrace.server;

import com.sun.management.OperatingSystemMXBean;
import java.lang.management.ManagementFactory;
import java.util.Optional;

/** The warning of a machine or container that is too small for a broker and a command beside it. */
final class MemoryCheck {
  /** A little below 512 MB, of which a virtual machine's kernel keeps some. */
  private static final long MIN_BYTES = 450L << 20;

  private MemoryCheck() {}

  static Optional<String> warning() {
    return ManagementFactory.getOperatingSystemMXBean() instanceof OperatingSystemMXBean system
        ? warning(system.getTotalMemorySize())
        : Optional.empty();
  }

  static Optional<String> warning(long totalBytes) {
    return totalBytes >= MIN_BYTES
        ? Optional.empty()
        : Optional.of(
            ("this machine or container has %s MB of memory, and a broker needs 512 MB;"
                    + " with less, the kernel may kill it, for example when a command runs beside it")
                .formatted(totalBytes >> 20));
  }
}
