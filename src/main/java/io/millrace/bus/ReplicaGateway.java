package io.millrace.bus;

import io.millrace.bus.request.Addresses;
import io.millrace.bus.request.ReplicaFetchRequest;
import java.util.ArrayList;
import java.util.List;

/**
 * The dispatcher of followers' fetches to the shards of this node. A part that a shard does not
 * accept is not answered, as if it had been lost; the follower retries.
 *
 * <p>Threading: any one thread.
 */
public final class ReplicaGateway {
  private final TypedBus bus;
  private final List<Sender<ReplicaFetchRequest>> shards = new ArrayList<>();

  /** A dispatcher to the given number of shards. */
  public ReplicaGateway(TypedBus bus, int shardCount) {
    this.bus = bus;
    for (int shard = 0; shard < shardCount; shard++) {
      shards.add(bus.sender(Addresses.shardReplicas(shard)));
    }
  }

  public void split(ReplicaFetchRequest request) {
    List<List<ReplicaFetchRequest.Entry>> parts = new ArrayList<>();
    for (int shard = 0; shard < shards.size(); shard++) {
      parts.add(new ArrayList<>());
    }
    request
        .entries()
        .forEach(entry -> parts.get(entry.partition().shard(shards.size())).add(entry));
    int asked = 0;
    for (List<ReplicaFetchRequest.Entry> part : parts) {
      asked += part.isEmpty() ? 0 : 1;
    }
    // The shards share what the follower has room for, and what this node has room for.
    long share = Math.min(request.maxBytes(), bus.freeReplyBytes()) / Math.max(1, asked);
    int maxBytes =
        (int) Math.min(request.maxBytes(), Math.max(ReplicaFetchRequest.BASE_BYTES, share));
    for (int shard = 0; shard < shards.size(); shard++) {
      if (!parts.get(shard).isEmpty()) {
        shards.get(shard).send(request.of(parts.get(shard), maxBytes));
      }
    }
  }
}
