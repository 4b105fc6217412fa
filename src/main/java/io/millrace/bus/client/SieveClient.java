package io.millrace.bus.client;

import io.millrace.bus.request.FetchRequest;
import io.millrace.bus.request.ShardReply;
import io.millrace.bus.request.SieveChange;
import io.millrace.model.NodeId;
import java.util.function.Consumer;

/**
 * The interface of a node's feeds to the sieves that other nodes keep for them.
 *
 * <p>Threading: one client per event loop; called and calling back on that loop. A reply may come
 * before the call returns.
 */
public interface SieveClient {
  /** Sends a change of a sieve. It is not answered, and may be lost. */
  void change(NodeId leader, SieveChange change);

  /**
   * Waits for the records of a partition that pass a sieve. The request is answered exactly once.
   *
   * @param version the oldest version of the sieve that the leader may use
   */
  PartitionClient.Waiting fetch(
      NodeId leader,
      FetchRequest.Entry entry,
      long sieveId,
      long version,
      long deadlineNanos,
      Consumer<ShardReply.Sieved> whenDone);
}
