package io.millrace.endpoint.session;

import io.millrace.model.memory.WorkMemory;
import io.millrace.protocol.stream.WireFormat;
import io.netty.buffer.ByteBuf;
import io.vertx.core.Promise;
import java.util.function.Consumer;
import java.util.function.IntConsumer;

/**
 * The frames of one connection that wait for memory. Each counts as a request in flight, and the
 * connection is not read meanwhile, so messages keep their order.
 *
 * <p>Threading: its session's.
 */
final class WaitingFrames {
  private final WorkMemory pool;
  private final LoopTasks tasks;
  private final Backpressure backpressure;
  private final IntConsumer endRequest;

  WaitingFrames(
      WorkMemory pool, LoopTasks tasks, Backpressure backpressure, IntConsumer endRequest) {
    this.pool = pool;
    this.tasks = tasks;
    this.backpressure = backpressure;
    this.endRequest = endRequest;
  }

  /** Passes a frame to its decoder once there is memory for that. Only JSON needs any. */
  void decode(WireFormat format, ByteBuf frame, Consumer<ByteBuf> decoder) {
    if (format != WireFormat.JSON || !WorkMemory.countsJson(frame.readableBytes())) {
      decoder.accept(frame);
      return;
    }
    WorkMemory.Reservation memory = pool.reserveForJson(frame.readableBytes());
    if (memory.isGranted()) {
      memory.useOnce(tasks::later, () -> decoder.accept(frame));
      return;
    }
    Promise<Void> granted = pauseFor(() -> decoder.accept(frame));
    memory.useOnce(tasks::later, granted::complete);
  }

  /** Retains a frame, and decodes it again when the caller completes the promise. */
  Promise<Void> postpone(WireFormat format, ByteBuf frame, Consumer<ByteBuf> decoder) {
    frame.retain();
    return pauseFor(() -> decode(format, frame, decoder));
  }

  private Promise<Void> pauseFor(Runnable task) {
    Promise<Void> turn = Promise.promise();
    backpressure.began(0, true);
    backpressure.holdUntil(
        turn.future()
            .andThen(
                now -> {
                  try {
                    task.run();
                  } finally {
                    endRequest.accept(0);
                  }
                }));
    return turn;
  }
}
