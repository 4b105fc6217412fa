package io.millrace.bus.client;

import io.millrace.bus.Sender;
import io.millrace.bus.request.ShardRequest;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Executor;

/**
 * A loop's sender to a shard of its node, which joins the appends of one turn into one message. The
 * shard takes them in one event, so they share an fsync and a reply. Each stays a request of its
 * own, and no other request overtakes it.
 *
 * <p>Threading: the loop.
 */
final class JoiningSender implements Sender<ShardRequest> {
  /** Appends of this size leave at once, since the shard can begin while the loop reads on. */
  private static final int MAX_BYTES = 64 * 1024;

  private final Sender<ShardRequest> shard;
  private final Executor afterTurn;
  private final List<ShardRequest.Append> waiting = new ArrayList<>();
  private final List<Lost> whenLost = new ArrayList<>();
  private long waitingBytes;

  /**
   * @param afterTurn runs a task when the loop has read its sockets
   */
  JoiningSender(Sender<ShardRequest> shard, Executor afterTurn) {
    this.shard = shard;
    this.afterTurn = afterTurn;
  }

  @Override
  public boolean send(ShardRequest request, Lost listener) {
    if (!(request instanceof ShardRequest.Append append)) {
      sendWaiting();
      return shard.send(request);
    }
    waiting.add(append);
    whenLost.add(listener);
    waitingBytes += append.sizeBytes();
    if (waitingBytes >= MAX_BYTES || append.entries().size() > 1) {
      sendWaiting();
    } else if (waiting.size() == 1) {
      afterTurn.execute(this::sendWaiting);
    }
    return true;
  }

  private void sendWaiting() {
    if (waiting.isEmpty()) {
      return;
    }
    ShardRequest message =
        waiting.size() == 1 ? waiting.getFirst() : new ShardRequest.Joined(List.copyOf(waiting));
    List<Lost> unsent = shard.send(message) ? List.of() : List.copyOf(whenLost);
    waiting.clear();
    whenLost.clear();
    waitingBytes = 0;
    if (!unsent.isEmpty()) {
      message.discard();
      unsent.forEach(listener -> afterTurn.execute(() -> listener.lost(false)));
    }
  }
}
