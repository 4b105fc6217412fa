package io.millrace.bus;

import io.millrace.bus.request.BusReply;
import io.millrace.bus.request.ReplyBatch;
import io.millrace.bus.request.ShardReply;
import io.millrace.model.ErrorCode;
import io.millrace.record.ReadResult;
import java.util.concurrent.Executor;
import java.util.function.Consumer;

/**
 * The node's limit on records that other nodes have read for it, and that wait for their event
 * loop. The bus can receive them faster than a loop converts them, so they would fill the heap.
 * Beyond the limit a reply loses its records, and its fetch asks again.
 *
 * <p>Threading: any thread.
 */
public final class ArrivedReads {
  /** The result that replaces one whose records had no room. A caller sees it at its deadline. */
  public static final ReadResult NO_ROOM =
      ReadResult.failed(
          ErrorCode.REQUEST_TIMED_OUT,
          "too many records from other nodes are waiting for this node's readers; try again later");

  private final Admission waiting;

  /** A limit of an eighth of this heap. A larger reply passes alone. */
  ArrivedReads(long heapBytes) {
    this.waiting = new Admission(Integer.MAX_VALUE, heapBytes / 8);
  }

  /**
   * Passes replies to their loop.
   *
   * @param loop runs a task after the replies that were sent to it
   */
  void pass(ReplyBatch mail, Consumer<ReplyBatch> send, Executor loop) {
    long sizeBytes =
        mail.replies().stream()
            .filter(ShardReply.ReadDone.class::isInstance)
            .mapToLong(BusReply::sizeBytes)
            .sum();
    if (sizeBytes == 0) {
      send.accept(mail);
    } else if (waiting.tryTake(sizeBytes)) {
      send.accept(mail);
      loop.execute(() -> waiting.release(sizeBytes));
    } else {
      send.accept(new ReplyBatch(mail.replies().stream().map(ArrivedReads::dropRecords).toList()));
    }
  }

  private static BusReply dropRecords(BusReply reply) {
    if (!(reply instanceof ShardReply.ReadDone done)) {
      return reply;
    }
    done.discard();
    return new ShardReply.ReadDone(
        done.correlationId(),
        done.results().stream().map(each -> each.slice().isPresent() ? NO_ROOM : each).toList(),
        done.watching());
  }
}
