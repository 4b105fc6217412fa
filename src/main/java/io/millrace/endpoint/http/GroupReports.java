package io.millrace.endpoint.http;

import io.millrace.bus.request.OffsetsRequest;
import io.millrace.endpoint.access.ClientAccess;
import io.millrace.model.ErrorCode;
import io.millrace.model.access.Operation;
import io.millrace.model.image.TopicImage;
import io.millrace.protocol.stream.message.DeleteGroup;
import io.millrace.protocol.stream.message.DescribeGroup;
import io.millrace.protocol.stream.message.FetchOffsets;
import io.millrace.protocol.stream.message.ListOffsets;
import io.millrace.protocol.stream.message.StreamPartition;
import io.vertx.core.Future;
import io.vertx.core.json.JsonArray;
import io.vertx.core.json.JsonObject;
import io.vertx.ext.web.RoutingContext;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;

/**
 * JSON reports on consumer groups: their members, and their positions beside the ends of the
 * partitions. What the replies of the stream protocol say is put together here.
 *
 * <p>Threading: one event loop.
 */
final class GroupReports {
  static final long REQUEST_ID = 0;
  static final Comparator<StreamPartition> BY_PLACE =
      Comparator.comparing(StreamPartition::getTopic).thenComparing(StreamPartition::getPartition);

  private final SessionRequests requests;
  private final UnreadAges ages;

  GroupReports(SessionRequests requests, UnreadAges ages) {
    this.requests = requests;
    this.ages = ages;
  }

  /** What is known of a group's place in a partition. */
  private static JsonObject place(StreamPartition partition) {
    return new JsonObject()
        .put("topic", partition.getTopic())
        .put("partition", partition.getPartition())
        .put("position", null)
        .put("startOffset", null)
        .put("endOffset", null)
        .put("lag", null)
        .put("behindMs", null)
        .put("memberId", null);
  }

  /** Sets where the partition begins and ends, and how many of its records are unread. */
  private static void setRange(JsonObject place, long start, long end) {
    place.put("startOffset", JsonReply.number(start)).put("endOffset", JsonReply.number(end));
    String position = place.getString("position");
    if (position != null) {
      long unread = end - Math.max(start, Long.parseLong(position));
      place.put("lag", JsonReply.number(Math.max(0, unread)));
    }
  }

  /** The number of this name; 0 if it is not known. */
  static long number(JsonObject place, String name) {
    String text = place.getString(name);
    return text == null ? 0 : Long.parseLong(text);
  }

  /** The group as it is listed. */
  static JsonObject summary(JsonObject group) {
    return new JsonObject()
        .put("name", group.getString("group"))
        .put("type", group.getString("groupType"))
        .put("state", group.getString("state"));
  }

  Future<JsonObject> delete(RoutingContext context, ClientAccess access, String group) {
    return requests
        .ask(context, access, new DeleteGroup(REQUEST_ID, group))
        .map(done -> new JsonObject().put("name", group).put("deleted", true));
  }

  Future<JsonObject> describe(RoutingContext context, ClientAccess access, String group) {
    return requests
        .ask(context, access, new DescribeGroup(REQUEST_ID, group))
        .compose(
            described ->
                places(context, access, group, described)
                    .map(places -> description(described, places)));
  }

  private Future<Map<StreamPartition, JsonObject>> places(
      RoutingContext context, ClientAccess access, String group, JsonObject described) {
    Map<StreamPartition, JsonObject> places = new TreeMap<>(BY_PLACE);
    for (JsonObject member : objects(described, "members")) {
      objects(member, "assignment")
          .forEach(
              each ->
                  places
                      .computeIfAbsent(partition(each), GroupReports::place)
                      .put("memberId", member.getString("memberId")));
    }
    return requests
        .ask(context, access, new FetchOffsets(REQUEST_ID, group, List.of()))
        .compose(
            fetched -> {
              for (JsonObject position : objects(fetched, "offsets")) {
                places
                    .computeIfAbsent(partition(position), GroupReports::place)
                    .put("position", position.getString("offset"));
              }
              places.keySet().removeIf(each -> !exists(each, access));
              List<StreamPartition> all = List.copyOf(places.keySet());
              Future<Map<StreamPartition, Long>> starts =
                  offsets(context, access, all, OffsetsRequest.EARLIEST);
              return offsets(context, access, all, OffsetsRequest.LATEST)
                  .compose(ends -> starts.map(known -> setRanges(places, known, ends)));
            })
        .compose(known -> ages.add(known.values(), access).map(known));
  }

  private static Map<StreamPartition, JsonObject> setRanges(
      Map<StreamPartition, JsonObject> places,
      Map<StreamPartition, Long> starts,
      Map<StreamPartition, Long> ends) {
    ends.forEach(
        (partition, end) ->
            setRange(
                Objects.requireNonNull(places.get(partition)),
                starts.getOrDefault(partition, 0L),
                end));
    return places;
  }

  /** Whether it is still there: positions outlive a topic for a while. */
  private static boolean exists(StreamPartition partition, ClientAccess access) {
    TopicImage topic = access.topic(Operation.DESCRIBE, partition.getTopic());
    return topic != null && partition.getPartition() < topic.partitions().size();
  }

  /** Offsets by partition, without those that cannot be asked for now, or that there are not. */
  Future<Map<StreamPartition, Long>> offsets(
      RoutingContext context,
      ClientAccess access,
      List<StreamPartition> partitions,
      long timestampMs) {
    return requests
        .ask(context, access, new ListOffsets(REQUEST_ID, partitions, timestampMs))
        .map(
            listed -> {
              Map<StreamPartition, Long> offsets = new TreeMap<>(BY_PLACE);
              for (JsonObject each : objects(listed, "offsets")) {
                long offset = Long.parseLong(each.getString("offset"));
                if (each.getInteger("errorCode") == ErrorCode.NONE.id() && offset >= 0) {
                  offsets.put(partition(each), offset);
                }
              }
              return offsets;
            });
  }

  private static JsonObject description(JsonObject group, Map<StreamPartition, JsonObject> places) {
    JsonArray members = new JsonArray();
    for (JsonObject member : objects(group, "members")) {
      members.add(
          new JsonObject()
              .put("memberId", member.getString("memberId"))
              .put("instanceId", member.getString("instanceId"))
              .put("clientId", member.getString("clientId"))
              .put("clientHost", member.getString("clientHost"))
              .put("partitionCount", member.getJsonArray("assignment").size()));
    }
    JsonArray partitions = new JsonArray();
    places.values().forEach(partitions::add);
    // A partition that does not answer may hold any number of unread records.
    boolean isUnknown =
        places.values().stream()
            .anyMatch(
                place -> place.getString("position") != null && place.getString("lag") == null);
    return summary(group)
        .put("epoch", group.getInteger("epoch"))
        .put("assignor", group.getString("assignor"))
        .put("rebalanceCause", group.getString("rebalanceCause"))
        .put(
            "lag",
            isUnknown
                ? null
                : JsonReply.number(
                    places.values().stream().mapToLong(place -> number(place, "lag")).sum()))
        .put(
            "behindMs",
            isUnknown
                ? null
                : JsonReply.number(
                    places.values().stream()
                        .mapToLong(place -> number(place, "behindMs"))
                        .max()
                        .orElse(0)))
        .put("members", members)
        .put("partitions", partitions);
  }

  static StreamPartition partition(JsonObject json) {
    return new StreamPartition(json.getString("topic"), json.getInteger("partition"));
  }

  static List<JsonObject> objects(JsonObject json, String member) {
    return json.getJsonArray(member).stream().map(JsonObject.class::cast).toList();
  }
}
