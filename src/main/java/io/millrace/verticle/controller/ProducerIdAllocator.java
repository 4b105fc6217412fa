package io.millrace.verticle.controller;

import io.millrace.metadata.ProducerIdBlock;
import io.millrace.model.NodeId;
import io.millrace.model.control.ControllerCommand;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import java.util.ArrayDeque;
import java.util.Deque;

/**
 * An allocator of producer ids from a block, which gets a new block from the controller when the
 * present one is used up. Ids left over when the node stops are never used, so that no id is
 * allocated twice.
 *
 * <p>Threading: the metadata verticle's context.
 */
final class ProducerIdAllocator {
  private final ControllerChannel controller;
  private final ControllerCommand.AllocateProducerIds nextBlock;
  private final int timeoutMs;
  private final Deque<Promise<Long>> waiting = new ArrayDeque<>();
  private ProducerIdBlock block = new ProducerIdBlock(0, 0);
  private boolean asking;

  ProducerIdAllocator(ControllerChannel controller, NodeId self, int timeoutMs) {
    this.controller = controller;
    this.nextBlock = new ControllerCommand.AllocateProducerIds(self);
    this.timeoutMs = timeoutMs;
  }

  /** Allocates an id that is unique for ever. */
  Future<Long> allocate() {
    Promise<Long> promise = Promise.promise();
    waiting.add(promise);
    serve();
    return promise.future();
  }

  private void serve() {
    while (!waiting.isEmpty() && !block.isEmpty()) {
      long id = block.firstProducerId();
      block = block.afterFirst();
      waiting.remove().complete(id);
    }
    if (!waiting.isEmpty() && !asking) {
      asking = true;
      controller
          .execute(nextBlock, timeoutMs)
          .onComplete(done -> asking = false)
          .onSuccess(
              ids -> {
                block = new ProducerIdBlock(ids.firstProducerId(), ids.endProducerId());
                serve();
              })
          .onFailure(this::failWaiting);
    }
  }

  /** Fails all waiting requests; the next one tries again. */
  private void failWaiting(Throwable cause) {
    while (!waiting.isEmpty()) {
      waiting.remove().fail(cause);
    }
  }
}
