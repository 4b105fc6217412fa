package io.millrace.bus.client;

import io.millrace.bus.request.FetchRequest;
import java.util.BitSet;
import java.util.List;

/**
 * The shards that a fetch session reads from, and the watches that its last fetch left at those
 * without news. The next fetch takes these over, so a quiet shard gets no message until its watch
 * expires.
 *
 * <p>Threading: the session's loop.
 */
final class SessionShards {
  private final BitSet ports = new BitSet();
  private List<FetchPart> quiet = List.of();

  /** These splits, and an empty one for each other shard that may have news for the session. */
  List<ShardSplit<FetchRequest.Entry>> complete(
      List<ShardSplit<FetchRequest.Entry>> listed, int shards) {
    BitSet others = (BitSet) ports.clone();
    for (ShardSplit<FetchRequest.Entry> split : listed) {
      if (split.port() >= 0 && split.port() < shards) {
        ports.set(split.port());
        others.clear(split.port());
      }
    }
    if (listed.isEmpty() && others.isEmpty()) {
      others.set(0, shards); // A fetch that asks no shard would not wait.
    }
    return ShardSplit.withPorts(listed, others);
  }

  /** Keeps these watches in place of the former ones. */
  void keep(List<FetchPart> parts) {
    take().forEach(FetchPart::drop);
    quiet = parts;
  }

  /** The watches, which the caller must use or drop. */
  List<FetchPart> take() {
    List<FetchPart> taken = quiet;
    quiet = List.of();
    return taken;
  }
}
