package io.millrace.verticle.shard;

import io.millrace.bus.client.NodeClients;
import io.millrace.model.limit.StateMemory;
import java.util.function.Supplier;

/**
 * The dependencies of the queues in a log shard.
 *
 * @param memory the node's budget for state
 * @param clients returns those of the event loop that asks for them
 */
public record ShareEnvironment(StateMemory memory, Supplier<NodeClients> clients) {}
