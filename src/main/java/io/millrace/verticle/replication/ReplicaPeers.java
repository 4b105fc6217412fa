package io.millrace.verticle.replication;

import io.millrace.bus.client.ReplicaClient;
import io.millrace.model.NodeId;

/**
 * The connection from a shard to leaders on other nodes. Messages may be lost; a fetch ends at its
 * deadline at the latest.
 *
 * <p>Threading: called on the shard's thread, and calls the listener there.
 */
@FunctionalInterface
public interface ReplicaPeers {
  void fetch(NodeId leader, ReplicaClient.Question question, ReplicaClient.Listener listener);
}
