package io.millrace.verticle.shard;

import io.millrace.bus.client.GroupClient;
import io.millrace.bus.client.MetadataClient;
import io.millrace.bus.client.PartitionClient;
import io.millrace.bus.client.ShareStateClient;
import io.millrace.model.StateMemory;
import java.util.function.Supplier;

/**
 * The dependencies of the queues in a log shard.
 *
 * @param memory the node's budget for state
 * @param clients returns those of the event loop that asks for them
 */
public record ShareEnvironment(StateMemory memory, Supplier<Clients> clients) {
  /** The clients through which leaders reach coordinators and dead-letter topics, on all nodes. */
  public record Clients(
      ShareStateClient states,
      GroupClient groups,
      PartitionClient partitions,
      MetadataClient metadata) {}
}
