package io.millrace.endpoint;

import io.millrace.bus.Admission;
import io.millrace.bus.MemoryBudget;
import io.millrace.model.Metrics;
import io.millrace.model.config.RequestSizes;
import io.millrace.model.config.ServerSettings;
import io.millrace.model.config.SettingValues;
import io.millrace.model.memory.Budget;
import io.millrace.model.memory.MemoryPlan;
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

  /** The budgets of endpoints that run without a node. */
  public static ConnectionMemory of(SettingValues settings) {
    return of(settings, MemoryPlan.ofProcess(settings, PlatformDependent.maxDirectMemory()));
  }

  public static ConnectionMemory of(SettingValues settings, MemoryPlan plan) {
    MemoryBudget incoming = new MemoryBudget(plan.ceilingBytes(Budget.REQUESTS));
    OutgoingMemory outgoing = new OutgoingMemory(plan.ceilingBytes(Budget.RESPONSES));
    plan.register(Budget.REQUESTS, incoming::usedBytes);
    plan.register(Budget.RESPONSES, outgoing::waitingBytes);
    return new ConnectionMemory(
        incoming,
        outgoing,
        new Admission(Integer.MAX_VALUE, incoming.limitBytes() / 2),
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
}
