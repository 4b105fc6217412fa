package io.millrace.endpoint.session.handler;

import io.millrace.bus.report.RateReport;
import io.millrace.bus.report.Traffic;
import io.millrace.endpoint.access.ClientAccess;
import io.millrace.endpoint.admin.ClusterAdmin;
import io.millrace.endpoint.admin.MaintenanceAdmin;
import io.millrace.endpoint.session.SessionLoop;
import io.millrace.endpoint.session.handler.AdminHandler.Call;
import io.millrace.model.NodeId;
import io.millrace.model.access.Operation;
import io.millrace.protocol.stream.message.DescribeTraffic;
import io.millrace.protocol.stream.message.PlanTraffic;
import io.millrace.protocol.stream.message.PlannedTrafficEntry;
import io.millrace.protocol.stream.message.TrafficDescribed;
import io.millrace.protocol.stream.message.TrafficEntry;
import io.millrace.protocol.stream.message.TrafficPlanned;
import io.vertx.core.Future;
import java.util.List;
import java.util.Optional;
import java.util.stream.IntStream;

/** The handlers of questions about the traffic of partitions and nodes. */
final class TrafficHandlers {
  private TrafficHandlers() {}

  static Call<?> describeTraffic(SessionLoop loop, DescribeTraffic message, ClientAccess access) {
    return new Call<>(
        () ->
            message.getTopic().isEmpty()
                ? ofNodes(loop, access)
                : ofPartitions(loop, message.getTopic(), access),
        entries -> new TrafficDescribed(message.getRequestId(), entries));
  }

  private static Future<List<TrafficEntry>> ofNodes(SessionLoop loop, ClientAccess access) {
    return new ClusterAdmin(loop.admin(), access)
        .loads()
        .map(
            all ->
                all.byNode().entrySet().stream()
                    .map(each -> entry(each.getKey(), each.getValue().traffic()))
                    .toList());
  }

  private static TrafficEntry entry(NodeId node, Traffic traffic) {
    return new TrafficEntry(
        node.value(),
        Math.round(traffic.bytesInPerSecond()),
        Math.round(traffic.bytesOutPerSecond()));
  }

  private static Future<List<TrafficEntry>> ofPartitions(
      SessionLoop loop, String topic, ClientAccess access) {
    return RateReport.ofPartitions(
            loop.clients().reports(), access.requireTopic(Operation.DESCRIBE, topic))
        .map(
            all ->
                IntStream.range(0, all.size())
                    .mapToObj(
                        i ->
                            new TrafficEntry(
                                i, all.get(i).bytesInPerSecond(), all.get(i).bytesOutPerSecond()))
                    .toList());
  }

  static Call<?> planTraffic(SessionLoop loop, PlanTraffic message, ClientAccess access) {
    return new Call<>(
        () ->
            new MaintenanceAdmin(loop.admin(), access)
                .planTraffic(
                    message.getAction(),
                    Optional.of(message.getNodeId())
                        .filter(id -> id != -1)
                        .map(ClusterHandlers::node)),
        nodes ->
            new TrafficPlanned(
                message.getRequestId(),
                nodes.stream()
                    .map(
                        node ->
                            new PlannedTrafficEntry(
                                node.nodeId(), node.bytesPerSecond(), node.bytesPerSecondAfter()))
                    .toList()));
  }
}
