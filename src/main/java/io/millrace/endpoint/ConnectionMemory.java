package io.millrace.endpoint;

import io.millrace.bus.Admission;
import io.millrace.bus.MemoryBudget;
import io.millrace.model.Metrics;
import io.millrace.model.config.RequestSizes;
import io.millrace.model.config.ServerSettings;
import io.millrace.model.config.Setting;
import io.millrace.model.config.SettingValues;
import io.netty.util.internal.PlatformDependent;

/**
 * The memory budgets that all connections of the node share, whatever protocol they use.
 *
 * @param incoming for requests, from their arrival until they are released
 * @param outgoing for responses, until the kernel has taken them
 * @param disconnected for the unread requests of closed connections; half as much as {@code
 *     incoming}
 * @param spilled the disk space for more of those
 */
public record ConnectionMemory(
    MemoryBudget incoming, OutgoingMemory outgoing, Admission disconnected, Admission spilled) {
  private static final long MIN_BYTES = 32L << 20;

  /** The budgets from the settings; each defaults to a quarter of direct memory. */
  public static ConnectionMemory of(SettingValues settings) {
    return new ConnectionMemory(
        new MemoryBudget(bytes(settings, ServerSettings.REQUEST_MEMORY_BYTES)),
        new OutgoingMemory(bytes(settings, ServerSettings.RESPONSE_MEMORY_BYTES)),
        new Admission(Integer.MAX_VALUE, bytes(settings, ServerSettings.REQUEST_MEMORY_BYTES) / 2),
        new Admission(Integer.MAX_VALUE, settings.get(ServerSettings.REQUEST_SPILL_BYTES)));
  }

  /** The largest request on Kafka's port. */
  public int kafkaRequestBytes(SettingValues settings) {
    return RequestSizes.kafkaRequestBytes(settings, incoming.largeLimitBytes());
  }

  /** Registers gauges for the memory in use. */
  public void measure(Metrics metrics) {
    metrics.gauge(
        "request.memory.used.bytes",
        "Memory of requests that are being received or processed.",
        incoming::usedBytes);
    metrics.gauge(
        "response.memory.used.bytes",
        "Memory of responses that wait to be sent to clients.",
        outgoing::waitingBytes);
  }

  private static long bytes(SettingValues settings, Setting<Long> setting) {
    long given = settings.get(setting);
    return given > 0 ? given : Math.max(PlatformDependent.maxDirectMemory() / 4, MIN_BYTES);
  }
}
