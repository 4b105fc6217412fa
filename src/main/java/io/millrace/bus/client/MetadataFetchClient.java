package io.millrace.bus.client;

import io.millrace.bus.LoopBus;
import io.millrace.bus.Sender;
import io.millrace.bus.request.Addresses;
import io.millrace.bus.request.MetadataFetchReply;
import io.millrace.bus.request.MetadataFetchRequest;
import io.millrace.model.ErrorCode;
import io.millrace.model.NodeId;
import io.millrace.model.ReplyRoute;
import io.millrace.model.StreamException;
import io.vertx.core.Future;
import java.nio.ByteBuffer;
import java.util.HashMap;
import java.util.Map;

/**
 * A client that fetches committed entries from members of the metadata log on other nodes.
 *
 * <p>Threading: the loop of its {@link LoopBus}.
 */
public final class MetadataFetchClient {
  private final LoopBus loop;
  private final Map<NodeId, Sender<MetadataFetchRequest>> senders = new HashMap<>();

  public MetadataFetchClient(LoopBus loop) {
    this.loop = loop;
  }

  /**
   * Sends one fetch to this node. Fails with REQUEST_TIMED_OUT if there is no reply, with
   * LEADER_NOT_AVAILABLE if the node cannot be reached or is not a member, otherwise with the
   * node's error.
   */
  public Future<ByteBuffer> fetch(NodeId node, ByteBuffer content, long deadlineNanos) {
    if (loop.isClosed()) {
      return Future.failedFuture(new StreamException(ErrorCode.SHUTTING_DOWN));
    }
    PendingCall<MetadataFetchReply> call =
        new PendingCall<>(
            loop, MetadataFetchReply.class, deadlineNanos, "the node did not answer in time");
    MetadataFetchRequest request =
        new MetadataFetchRequest(
            call.correlationId(), loop.nodeAddress(ReplyRoute.CONTROL), content);
    boolean sent =
        senders
            .computeIfAbsent(node, to -> loop.bus().sender(Addresses.metadataFetch(to)))
            .send(request, mayHaveLeft -> fail(call, node));
    if (!sent) {
      senders.remove(node);
      fail(call, node);
    }
    return call.future().compose(MetadataFetchClient::content);
  }

  private static void fail(PendingCall<?> call, NodeId node) {
    call.fail(ErrorCode.LEADER_NOT_AVAILABLE, "node " + node + " cannot be reached");
  }

  private static Future<ByteBuffer> content(MetadataFetchReply reply) {
    return reply.error() == ErrorCode.NONE
        ? Future.succeededFuture(reply.bytes())
        : Future.failedFuture(
            new StreamException(reply.error(), "the node cannot serve the metadata log"));
  }
}
