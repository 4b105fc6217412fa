package io.millrace.verticle.shard;

import io.millrace.bus.client.ReplicaClient;
import io.millrace.bus.request.ReplicaFetchReply;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.Executor;

/**
 * The leaders' replies on their way to a follower's shard. Those that arrive together become one
 * event, so that their partitions can share the next fetch. The fetches in flight limit them.
 *
 * <p>Threading: filled on the event loop, emptied on the shard's thread.
 */
final class ArrivedReplies {
  private final Queue<Runnable> arrived = new ConcurrentLinkedQueue<>();
  private final Executor shard;
  private final Runnable onRecords;

  /**
   * @param shard runs an event of the shard, after the loop's present task
   * @param onRecords runs on the loop for each reply that has records
   */
  ArrivedReplies(Executor shard, Runnable onRecords) {
    this.shard = shard;
    this.onRecords = onRecords;
  }

  /** A listener for the loop, which calls this one on the shard's thread. */
  ReplicaClient.Listener passingTo(ReplicaClient.Listener listener) {
    return new ReplicaClient.Listener() {
      @Override
      public void onPart(ReplicaFetchReply part) {
        if (part.results().stream().anyMatch(result -> result.slice().isPresent())) {
          onRecords.run();
        }
        add(() -> listener.onPart(part));
      }

      @Override
      public void onEnd() {
        add(listener::onEnd);
      }
    };
  }

  /** Each call has an event, so that one that fails leaves no other behind. */
  private void add(Runnable call) {
    arrived.add(call);
    shard.execute(this::runAll);
  }

  private void runAll() {
    for (Runnable call = arrived.poll(); call != null; call = arrived.poll()) {
      call.run();
    }
  }
}
