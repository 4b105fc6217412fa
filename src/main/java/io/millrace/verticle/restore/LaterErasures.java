package io.millrace.verticle.restore;

import io.millrace.bus.report.RestoreSteps;
import io.millrace.model.ErrorCode;
import io.millrace.model.NodeId;
import io.millrace.model.PartitionId;
import io.millrace.model.StreamException;
import io.millrace.model.TopicId;
import io.millrace.verticle.restore.PartitionChoice.Offer;
import io.vertx.core.json.JsonObject;
import java.nio.ByteBuffer;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Consumer;

/**
 * The erasure markers that other nodes have behind the records which a restore copies. A former
 * replica has never seen them, and its trash still has the erased records.
 *
 * <p>Threading: the restore's thread.
 */
final class LaterErasures {
  /** They travel in the orders, each of which is one message. */
  private static final int MAX_BYTES = 2 << 20;

  private final NodeCalls nodes;
  private final TopicId source;
  private long sizeBytes;

  LaterErasures(NodeCalls nodes, TopicId source) {
    this.nodes = nodes;
    this.source = source;
  }

  /** The markers behind an offer, as batches. */
  List<ByteBuffer> behind(PartitionChoice choice, Offer offer) {
    PartitionId partition = new PartitionId(source, choice.partition());
    Set<ByteBuffer> markers = new LinkedHashSet<>();
    for (NodeId node : choice.othersBeyond(offer)) {
      forEach(
          nodes,
          node,
          partition,
          offer.span().end(),
          marker -> {
            sizeBytes += markers.add(marker) ? marker.remaining() : 0;
            requireRoom(offer);
          });
    }
    return List.copyOf(markers);
  }

  /** Visits the markers that one node has from an offset on. */
  static void forEach(
      NodeCalls nodes,
      NodeId node,
      PartitionId partition,
      long fromOffset,
      Consumer<ByteBuffer> visitor) {
    for (long offset = fromOffset; offset >= 0; ) {
      String subject = new RestoreSteps.MarkersFrom(partition, offset).encode();
      JsonObject reply = nodes.ask(node, RestoreSteps.MARKERS, subject);
      RestoreSteps.markers(reply).forEach(visitor);
      offset = RestoreSteps.nextOffset(reply);
    }
  }

  private void requireRoom(Offer offer) {
    if (sizeBytes > MAX_BYTES) {
      throw new StreamException(
          ErrorCode.POLICY_VIOLATION,
          "the records on node %s are older than more erasures than a restore can repeat; stop that node to restore from the others, or export its records"
              .formatted(offer.node()));
    }
  }
}
