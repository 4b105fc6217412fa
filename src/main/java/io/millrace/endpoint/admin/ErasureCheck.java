package io.millrace.endpoint.admin;

import io.millrace.bus.report.ErasureReport;
import io.millrace.bus.report.Reports;
import io.millrace.bus.request.OffsetsRequest;
import io.millrace.model.ErasureReceipt.Marker;
import io.millrace.model.ErasureStatus;
import io.millrace.model.ErasureStatus.Waiting;
import io.millrace.model.ErrorCode;
import io.millrace.model.NodeId;
import io.millrace.model.OffsetResult;
import io.millrace.model.StreamException;
import io.millrace.model.image.BrokerImage;
import io.millrace.model.image.PartitionImage;
import io.millrace.model.image.TopicImage;
import io.millrace.protocol.stream.ResumeToken.Position;
import io.vertx.core.Future;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/**
 * One check whether an erasure is complete. That needs an answer from every node, a confirmation
 * from each replica, and the word of each leader that it still has the marker.
 */
final class ErasureCheck {
  private static final int MAX_LISTED = 100;
  private static final long LEADERS_MS = 3_000;

  private final AdminServices services;
  private final TopicImage topic;
  private final List<Position> markers;
  private final List<Waiting> waiting = new ArrayList<>();

  ErasureCheck(AdminServices services, TopicImage topic, List<Position> markers) {
    this.services = services;
    this.topic = topic;
    this.markers = markers;
  }

  static List<Marker> placesOf(List<Position> markers) {
    return markers.stream()
        .map(marker -> new Marker(marker.partition().partition(), marker.nextOffset()))
        .toList();
  }

  /** Fails with OFFSET_OUT_OF_RANGE if a partition has lost its marker. */
  Future<ErasureStatus> run(boolean rewritesNow, ErasureCopies copies) {
    ErasureReport.Question question =
        new ErasureReport.Question(topic.name(), topic.id(), placesOf(markers), rewritesNow);
    return ErasureReport.ask(services.clients().reports(), question)
        .compose(
            reports -> {
              checkNodes(reports);
              return checkLeaders().compose(checked -> copies.list(reports));
            })
        .map(found -> new ErasureStatus(waiting.stream().limit(MAX_LISTED).toList(), found));
  }

  private void checkNodes(Reports<ErasureReport> reports) {
    // A drained node that is down counts too: it may have a replica that it has yet to remove.
    Stream<NodeId> known =
        services.image().brokers().stream().filter(BrokerImage::hasRegistered).map(BrokerImage::id);
    Stream.concat(known, reports.missing().stream())
        .filter(node -> !reports.byNode().containsKey(node))
        .distinct()
        .forEach(
            node ->
                waiting.add(new Waiting(node.value(), -1, "node " + node + " does not respond")));
    reports.byNode().forEach(this::checkReplicas);
  }

  private void checkReplicas(NodeId node, ErasureReport report) {
    Map<Integer, ErasureReport.Replica> replicas = new HashMap<>();
    report.replicas().forEach(replica -> replicas.put(replica.partition(), replica));
    for (Position marker : markers) {
      int number = marker.partition().partition();
      PartitionImage partition = topic.partitions().get(number);
      ErasureReport.Replica replica = replicas.get(number);
      String name = topic.name() + "-" + number;
      String reason = "";
      if (replica == null && partition.replicas().contains(node)) {
        reason = "%s on node %s: it is offline, or has not been created yet".formatted(name, node);
      } else if (replica != null && !replica.obstacle().isEmpty()) {
        reason = "%s on node %s: %s".formatted(name, node, replica.obstacle());
      } else if (replica != null && partition.isLedBy(node) && !replica.storeObstacle().isEmpty()) {
        reason = "%s in the object store: %s".formatted(name, replica.storeObstacle());
      }
      if (!reason.isEmpty()) {
        waiting.add(new Waiting(node.value(), number, reason));
      }
    }
  }

  /** After an unclean election, other records may have taken the marker's offset. */
  private Future<Void> checkLeaders() {
    List<OffsetsRequest.Entry> entries =
        markers.stream()
            .map(
                one ->
                    new OffsetsRequest.Entry(
                        one.partition(), OffsetsRequest.END_OF_EPOCH, one.leaderEpoch()))
            .toList();
    return services
        .clients()
        .offsets(entries, services.inMs(LEADERS_MS))
        .map(
            reply -> {
              for (int i = 0; i < markers.size(); i++) {
                checkLeader(markers.get(i), reply.results().get(i));
              }
              return null;
            });
  }

  private void checkLeader(Position marker, OffsetResult endOfEpoch) {
    int number = marker.partition().partition();
    String name = topic.name() + "-" + number;
    if (endOfEpoch.error() != ErrorCode.NONE || topic.partitions().get(number).leader().isEmpty()) {
      waiting.add(new Waiting(-1, number, name + " has no leader that responds"));
    } else if (endOfEpoch.offset() <= marker.nextOffset()) {
      throw new StreamException(
          ErrorCode.OFFSET_OUT_OF_RANGE,
          "%s was truncated, and has lost the marker at offset %s; erase again"
              .formatted(name, marker.nextOffset()));
    }
  }
}
