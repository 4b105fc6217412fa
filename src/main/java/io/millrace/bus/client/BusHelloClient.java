package io.millrace.bus.client;

import io.millrace.bus.LoopBus;
import io.millrace.bus.request.Addresses;
import io.millrace.bus.request.HelloReply;
import io.millrace.bus.request.HelloRequest;
import io.millrace.model.ErrorCode;
import io.millrace.model.ReplyRoute;
import io.millrace.model.control.NodeIdentity;
import io.vertx.core.Future;

/**
 * A client that asks other nodes for their identity.
 *
 * <p>Threading: the loop of its {@link LoopBus}.
 */
public final class BusHelloClient {
  private final LoopBus loop;

  public BusHelloClient(LoopBus loop) {
    this.loop = loop;
  }

  /**
   * Asks the node of this key. Fails with REQUEST_TIMED_OUT or LEADER_NOT_AVAILABLE if the node
   * does not answer.
   */
  public Future<NodeIdentity> ask(String key, long deadlineNanos) {
    PendingCall<HelloReply> call =
        new PendingCall<>(loop, HelloReply.class, deadlineNanos, "the node did not answer in time");
    HelloRequest request =
        new HelloRequest(call.correlationId(), loop.nodeAddress(ReplyRoute.CONTROL));
    if (!loop.bus().sender(Addresses.hello(key)).send(request, mayHaveLeft -> fail(call))) {
      fail(call);
    }
    return call.future().map(HelloReply::identity);
  }

  private static void fail(PendingCall<?> call) {
    call.fail(ErrorCode.LEADER_NOT_AVAILABLE, "the node cannot be reached");
  }
}
