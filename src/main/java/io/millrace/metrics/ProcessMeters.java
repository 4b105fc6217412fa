package io.millrace.metrics;

import io.micrometer.core.instrument.Gauge;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.binder.jvm.ClassLoaderMetrics;
import io.micrometer.core.instrument.binder.jvm.JvmGcMetrics;
import io.micrometer.core.instrument.binder.jvm.JvmMemoryMetrics;
import io.micrometer.core.instrument.binder.jvm.JvmThreadMetrics;
import io.micrometer.core.instrument.binder.system.FileDescriptorMetrics;
import io.micrometer.core.instrument.binder.system.ProcessorMetrics;
import io.micrometer.core.instrument.binder.system.UptimeMetrics;
import io.netty.util.internal.PlatformDependent;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The meters of the JVM and its process, registered at first use. Creating them loads the
 * management classes, which takes tens of milliseconds that would delay the start.
 *
 * <p>Threading: thread-safe.
 */
final class ProcessMeters implements AutoCloseable {
  private @Nullable JvmGcMetrics pauses;
  private boolean closed;

  synchronized void bindOnce(MeterRegistry registry) {
    if (pauses != null || closed) {
      return;
    }
    new ClassLoaderMetrics().bindTo(registry);
    new JvmMemoryMetrics().bindTo(registry);
    countUnseenDirectMemory(registry);
    new JvmThreadMetrics().bindTo(registry);
    new ProcessorMetrics().bindTo(registry);
    new UptimeMetrics().bindTo(registry);
    new FileDescriptorMetrics().bindTo(registry);
    pauses = new JvmGcMetrics();
    pauses.bindTo(registry);
  }

  /**
   * Adds the buffers that Netty has allocated without the JVM, which it does if it may not use
   * {@code sun.misc.Unsafe}, as with a plain {@code java -jar}.
   */
  private static void countUnseenDirectMemory(MeterRegistry registry) {
    if (PlatformDependent.hasUnsafe() && !PlatformDependent.useDirectBufferNoCleaner()) {
      return;
    }
    for (String name : List.of("jvm.buffer.memory.used", "jvm.buffer.total.capacity")) {
      Gauge seen = registry.get(name).tag("id", "direct").gauge();
      registry.remove(seen);
      Gauge.builder(name, () -> seen.value() + Math.max(0, PlatformDependent.usedDirectMemory()))
          .tags(seen.getId().getTags())
          .description(seen.getId().getDescription())
          .baseUnit(seen.getId().getBaseUnit())
          .register(registry);
    }
  }

  @Override
  public synchronized void close() {
    closed = true;
    if (pauses != null) {
      pauses.close();
    }
  }
}
