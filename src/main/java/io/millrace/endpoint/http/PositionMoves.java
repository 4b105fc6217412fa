package io.millrace.endpoint.http;

import static io.millrace.endpoint.http.GroupReports.BY_PLACE;
import static io.millrace.endpoint.http.GroupReports.REQUEST_ID;
import static io.millrace.endpoint.http.GroupReports.objects;
import static io.millrace.endpoint.http.GroupReports.partition;

import io.millrace.bus.request.OffsetsRequest;
import io.millrace.endpoint.access.ClientAccess;
import io.millrace.model.ErrorCode;
import io.millrace.model.StreamException;
import io.millrace.model.access.Operation;
import io.millrace.protocol.stream.message.CommitPosition;
import io.millrace.protocol.stream.message.ResetOffsets;
import io.millrace.protocol.stream.message.StreamPartition;
import io.vertx.core.Future;
import io.vertx.core.json.JsonArray;
import io.vertx.core.json.JsonObject;
import io.vertx.ext.web.RoutingContext;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/**
 * The handler of {@link PositionMove}s: finds out where each position would go, and moves them if
 * that is wanted.
 *
 * <p>Threading: one event loop.
 */
final class PositionMoves {
  private final SessionRequests requests;
  private final GroupReports reports;

  PositionMoves(SessionRequests requests, GroupReports reports) {
    this.requests = requests;
    this.reports = reports;
  }

  /**
   * Moves positions, or says what would move.
   *
   * @return from and to of each partition, and whether the group's members allow it
   */
  Future<JsonObject> move(
      RoutingContext context, ClientAccess access, PositionMove move, boolean validateOnly) {
    List<StreamPartition> partitions = new ArrayList<>();
    access
        .requireTopic(Operation.READ, move.topic())
        .partitions()
        .forEach(each -> partitions.add(new StreamPartition(move.topic(), each.partition())));
    Future<JsonObject> group =
        reports.describe(context, access, move.group()).recover(PositionMoves::newGroup);
    Future<Map<StreamPartition, Long>> ends =
        reports.offsets(context, access, partitions, OffsetsRequest.LATEST);
    Future<Map<StreamPartition, Long>> found =
        move.timestampMs() == OffsetsRequest.LATEST
            ? ends
            : reports.offsets(context, access, partitions, move.timestampMs());
    return Future.all(group, ends, found)
        .compose(
            known -> {
              // Behind the last record of a partition nothing is found: that is its end.
              Map<StreamPartition, Long> targets = new TreeMap<>(BY_PLACE);
              targets.putAll(ends.result());
              targets.putAll(found.result());
              if (targets.size() < partitions.size()) {
                throw new StreamException(
                    ErrorCode.LEADER_NOT_AVAILABLE,
                    "some partitions of '" + move.topic() + "' do not answer now; try again");
              }
              JsonObject plan = plan(move, group.result(), targets);
              return validateOnly
                  ? Future.succeededFuture(plan)
                  : reset(context, access, move, targets).map(done -> plan);
            });
  }

  /** A group that does not exist is made by its first position. */
  private static Future<JsonObject> newGroup(Throwable cause) {
    return StreamException.of(cause).code() == ErrorCode.GROUP_ID_NOT_FOUND
        ? Future.succeededFuture(
            new JsonObject().put("members", new JsonArray()).put("partitions", new JsonArray()))
        : Future.failedFuture(cause);
  }

  private static JsonObject plan(
      PositionMove move, JsonObject group, Map<StreamPartition, Long> targets) {
    Map<StreamPartition, String> positions = new TreeMap<>(BY_PLACE);
    for (JsonObject place : objects(group, "partitions")) {
      if (place.getString("position") != null) {
        positions.put(partition(place), place.getString("position"));
      }
    }
    JsonArray moves = new JsonArray();
    targets.forEach(
        (partition, to) ->
            moves.add(
                new JsonObject()
                    .put("partition", partition.getPartition())
                    .put("from", positions.get(partition))
                    .put("to", JsonReply.number(to))));
    int members = group.getJsonArray("members").size();
    return new JsonObject()
        .put("topic", move.topic())
        .put("partitions", moves)
        .put("allowed", members == 0)
        .put(
            "message",
            members == 0
                ? ""
                : "the group has "
                    + (members == 1 ? "1 member" : members + " members")
                    + ", whose next commits would undo the move; stop them first");
  }

  private Future<JsonObject> reset(
      RoutingContext context,
      ClientAccess access,
      PositionMove move,
      Map<StreamPartition, Long> targets) {
    List<CommitPosition> positions = new ArrayList<>();
    targets.forEach(
        (partition, to) ->
            positions.add(
                new CommitPosition(partition.getTopic(), partition.getPartition(), to, -1, "")));
    return requests
        .ask(context, access, new ResetOffsets(REQUEST_ID, move.group(), positions))
        .map(PositionMoves::requireAll);
  }

  /** A coordinator can refuse single positions and take the others. */
  private static JsonObject requireAll(JsonObject reset) {
    for (JsonObject position : objects(reset, "offsets")) {
      ErrorCode error = ErrorCode.of(position.getInteger("errorCode", 0));
      if (error != ErrorCode.NONE) {
        throw new StreamException(
            error,
            "the position in partition %s was not moved: %s"
                .formatted(
                    position.getInteger("partition"),
                    position.getString("errorMessage", error.sentence())));
      }
    }
    return reset;
  }
}
