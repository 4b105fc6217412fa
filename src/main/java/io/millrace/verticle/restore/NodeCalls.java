package io.millrace.verticle.restore;

import io.millrace.bus.client.BusNodeReportClient;
import io.millrace.bus.client.NodeClients;
import io.millrace.bus.report.RestoreSteps;
import io.millrace.model.ErrorCode;
import io.millrace.model.Isolation;
import io.millrace.model.NodeId;
import io.millrace.model.OffsetResult;
import io.millrace.model.PartitionId;
import io.millrace.model.StreamException;
import io.millrace.model.TimeSource;
import io.millrace.model.image.BrokerImage;
import io.vertx.core.Context;
import io.vertx.core.Future;
import io.vertx.core.json.JsonObject;
import java.util.Collection;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The requests of a restore from the trash to single nodes. Failures are thrown as StreamException.
 *
 * <p>Threading: the restore's thread, which they block.
 */
final class NodeCalls {
  private static final Logger LOG = LoggerFactory.getLogger(NodeCalls.class);
  private static final long ATTEMPT_NANOS = TimeUnit.SECONDS.toNanos(10);
  private static final long POLL_MS = 50;

  private final Context context;
  private final BlockingCalls calls;
  private final BusNodeReportClient nodes;
  private final NodeClients clients;
  private final TimeSource time;

  NodeCalls(
      Context context,
      BlockingCalls calls,
      BusNodeReportClient nodes,
      NodeClients clients,
      TimeSource time) {
    this.context = context;
    this.calls = calls;
    this.nodes = nodes;
    this.clients = clients;
    this.time = time;
  }

  /** Asks for a step of {@link RestoreSteps}, again while it is pending, for a limited time. */
  JsonObject ask(NodeId node, String step, String about) {
    return calls.call(
        () ->
            once(node, step, about)
                .map(
                    reply ->
                        without(RestoreSteps.PENDING, ErrorCode.REQUEST_TIMED_OUT, node, reply)));
  }

  /** Asks all these nodes in turns until the step is pending on none, however long that takes. */
  List<JsonObject> await(Collection<NodeId> all, String step, String about) {
    while (true) {
      List<JsonObject> replies =
          all.stream().map(node -> calls.call(() -> once(node, step, about))).toList();
      if (replies.stream().noneMatch(reply -> reply.containsKey(RestoreSteps.PENDING))) {
        return replies;
      }
      calls.call(() -> context.owner().timer(POLL_MS).map(true));
    }
  }

  /** Asks for a step that only frees space, so that its failure is not that of the restore. */
  void tell(Collection<NodeId> all, String step, String about) {
    for (NodeId node : all) {
      try {
        ask(node, step, about);
      } catch (StreamException e) {
        LOG.warn("node {} may keep files of an unfinished restore: {}", node, e.getMessage());
      }
    }
  }

  private Future<JsonObject> once(NodeId node, String step, String about) {
    if (calls.image().broker(node).map(BrokerImage::fenced).orElse(true)) {
      throw new StreamException(
          ErrorCode.POLICY_VIOLATION, "node " + node + " is down; repeat the restore");
    }
    return nodes
        .askOne(node, step, about, ATTEMPT_NANOS)
        .map(reply -> without(RestoreSteps.ERROR, ErrorCode.POLICY_VIOLATION, node, reply));
  }

  private static JsonObject without(String member, ErrorCode code, NodeId node, JsonObject reply) {
    if (reply.containsKey(member)) {
      throw new StreamException(code, "node " + node + ": " + reply.getString(member));
    }
    return reply;
  }

  /** Waits until the leaders of these partitions answer with their offsets. */
  List<OffsetResult> offsets(List<PartitionId> ids) {
    return calls.call(
        () ->
            clients
                .endOffsets(ids, Isolation.UNCOMMITTED, time.monotonicNanos() + ATTEMPT_NANOS)
                .map(ends -> ends.stream().map(NodeCalls::served).toList()));
  }

  private static OffsetResult served(OffsetResult result) {
    if (result.error() != ErrorCode.NONE) {
      throw new StreamException(
          result.error(),
          "the topic is created, but a partition is not served yet: " + result.reason());
    }
    return result;
  }
}
