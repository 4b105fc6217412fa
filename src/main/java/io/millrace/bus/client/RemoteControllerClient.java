package io.millrace.bus.client;

import io.millrace.bus.LoopBus;
import io.millrace.bus.Sender;
import io.millrace.bus.request.Addresses;
import io.millrace.bus.request.BusReply;
import io.millrace.bus.request.ControllerReply;
import io.millrace.bus.request.ControllerRequest;
import io.millrace.model.ErrorCode;
import io.millrace.model.NodeId;
import io.millrace.model.ReplyRoute;
import io.millrace.model.control.ControllerCommand;
import io.vertx.core.Future;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;

/**
 * A client for the controller on other nodes. A node that is not the controller refuses the request
 * and names the controller if it knows it.
 *
 * <p>Threading: the loop of its {@link LoopBus}.
 */
public final class RemoteControllerClient {
  private final LoopBus loop;
  private final Map<NodeId, Sender<ControllerRequest>> senders = new HashMap<>();

  public RemoteControllerClient(LoopBus loop) {
    this.loop = loop;
  }

  /**
   * Sends a command to this node once.
   *
   * @return the reply; a refusal with LEADER_NOT_AVAILABLE if the node cannot be reached and has
   *     not received the command. Fails with REQUEST_TIMED_OUT if there was no reply: the node may
   *     have received the command
   */
  public Future<ControllerReply> send(
      NodeId node, ControllerCommand<?> command, long deadlineNanos) {
    long sentNanos = loop.nowNanos();
    PendingCall<ControllerReply> call =
        new PendingCall<>(
            loop,
            ControllerReply.class,
            deadlineNanos,
            command instanceof ControllerCommand.AcceptLoss loss && loss.dryRun()
                ? "the controller did not answer in time; see 'millrace why'"
                : "the controller did not answer in time; the change may still be applied, so check"
                    + " before retrying") {
          @Override
          public void onReply(BusReply reply) {
            loop.bus().meters().onControllerAnswer(loop.nowNanos() - sentNanos);
            super.onReply(reply);
          }
        };
    ControllerRequest request =
        new ControllerRequest(
            call.correlationId(), loop.nodeAddress(ReplyRoute.CONTROL), command, deadlineNanos);
    boolean sent =
        senders
            .computeIfAbsent(node, to -> loop.bus().sender(Addresses.controller(to)))
            .send(request, mayHaveLeft -> lost(call, node, mayHaveLeft));
    if (!sent) {
      lost(call, node, false);
    }
    return call.future();
  }

  private void lost(PendingCall<ControllerReply> call, NodeId node, boolean mayHaveLeft) {
    senders.remove(node);
    if (mayHaveLeft) {
      call.onDeadline();
      return;
    }
    call.complete(
        new ControllerReply.Refused(
            call.correlationId(),
            ErrorCode.LEADER_NOT_AVAILABLE,
            "node " + node + " cannot be reached",
            Optional.empty()));
  }
}
