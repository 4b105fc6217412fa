package io.millrace.bus;

import io.millrace.bus.request.BusReply;
import io.millrace.bus.request.ReplyBatch;
import io.millrace.bus.request.ShardReply;
import io.millrace.model.ErrorCode;
import io.millrace.model.memory.WorkMemory;
import io.millrace.record.IndexedRead;
import io.millrace.record.ReadResult;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Executor;
import java.util.function.Consumer;

/**
 * The arrival of records that other nodes have read for this one. The bus can receive them faster
 * than a loop converts them, so they take {@link WorkMemory} until their loop has them. Without
 * room a reply loses its records. Its fetch then queues for their size, and asks again.
 *
 * <p>Threading: any thread.
 */
public final class ReadArrival {
  /** The bit of a correlation id that says that its call has reserved memory for the reply. */
  static final long HAS_MEMORY = 1L << 62;

  private static final String NO_ROOM =
      "too many records from other nodes are waiting for this node's readers; try again later";

  private ReadArrival() {}

  /** The result that replaces one whose records had no room. A caller sees it at its deadline. */
  public static ReadResult dropped(long sizeBytes) {
    return new ReadResult(
        ErrorCode.REQUEST_TIMED_OUT,
        NO_ROOM,
        Optional.empty(),
        -1,
        -1,
        -1,
        -1,
        List.of(),
        false,
        Optional.of(new IndexedRead(0, sizeBytes, false, false)));
  }

  /** The size of the records that these results have lost. */
  public static long droppedBytes(List<ReadResult> results) {
    long sum = 0;
    for (ReadResult result : results) {
      if (result.error() == ErrorCode.REQUEST_TIMED_OUT && result.reason().equals(NO_ROOM)) {
        sum += result.indexed().map(IndexedRead::readBytes).orElse(0L);
      }
    }
    return sum;
  }

  /**
   * Passes replies to their loop.
   *
   * @param loop runs a task after the replies that were sent to it
   */
  static void pass(WorkMemory memory, ReplyBatch mail, Consumer<ReplyBatch> send, Executor loop) {
    long sizeBytes =
        mail.replies().stream()
            .filter(ReadArrival::needsMemory)
            .mapToLong(BusReply::sizeBytes)
            .sum();
    WorkMemory.Reservation room = memory.tryReserve(WorkMemory.Use.ARRIVED, sizeBytes);
    if (room == null) {
      send.accept(new ReplyBatch(mail.replies().stream().map(ReadArrival::dropRecords).toList()));
      return;
    }
    try {
      send.accept(mail);
    } finally {
      if (sizeBytes > 0) {
        loop.execute(room::release);
      }
    }
  }

  private static boolean needsMemory(BusReply reply) {
    return reply instanceof ShardReply.ReadDone && (reply.correlationId() & HAS_MEMORY) == 0;
  }

  private static BusReply dropRecords(BusReply reply) {
    if (!(reply instanceof ShardReply.ReadDone done) || !needsMemory(reply)) {
      return reply;
    }
    List<ReadResult> results =
        done.results().stream()
            .map(one -> one.slice().map(lost -> dropped(Math.max(1, lost.sizeBytes()))).orElse(one))
            .toList();
    done.discard();
    return new ShardReply.ReadDone(done.correlationId(), results, done.watching());
  }
}
