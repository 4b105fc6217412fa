package io.millrace.bus.report;

import io.millrace.bus.client.NodeReportClient;
import io.millrace.diagnosis.PendingMoves;
import io.millrace.model.PartitionId;
import io.millrace.model.image.MovingReplicas;
import io.millrace.model.image.MovingReplicas.Replica;
import io.vertx.core.Future;
import io.vertx.core.json.JsonObject;
import java.util.Comparator;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;

/** A node's replicas of partitions that move, by the text of their {@link PartitionId}. */
public record MoveReport(Map<String, Replica> replicas) {
  public static final String NAME = "moves";

  /** Keeps the report of a large drain below a megabyte; the busiest and largest are told. */
  private static final int MAX_REPLICAS = 5_000;

  public static MoveReport of(MovingReplicas moving) {
    Comparator<Replica> byWeight =
        Comparator.comparingLong(Replica::bytesPerSecond).thenComparingLong(Replica::sizeBytes);
    return new MoveReport(
        moving.all().entrySet().stream()
            .sorted(Map.Entry.<PartitionId, Replica>comparingByValue(byWeight.reversed()))
            .limit(MAX_REPLICAS)
            .collect(Collectors.toMap(each -> each.getKey().toString(), Map.Entry::getValue)));
  }

  /** Asks all nodes. */
  public static Future<PendingMoves.Replicas> ask(NodeReportClient nodes) {
    return Reports.ask(nodes, NAME, "", MoveReport::decode)
        .map(
            all ->
                (node, id) ->
                    Optional.ofNullable(all.byNode().get(node))
                        .map(report -> report.replicas().get(id.toString())));
  }

  public JsonObject toJson() {
    return new JsonObject()
        .put(
            "replicas",
            ReportJson.object(
                replicas,
                replica ->
                    new JsonObject()
                        .put("sizeBytes", replica.sizeBytes())
                        .put("unverifiedBytes", replica.unverifiedBytes())
                        .put("bytesPerSecond", replica.bytesPerSecond())));
  }

  private static MoveReport decode(JsonObject json) {
    return new MoveReport(
        ReportJson.map(
            json.getJsonObject("replicas", new JsonObject()),
            replica ->
                new Replica(
                    replica.getLong("sizeBytes"),
                    replica.getLong("unverifiedBytes"),
                    replica.getLong("bytesPerSecond"))));
  }
}
