package io.millrace.endpoint.http;

import io.millrace.bus.client.MetadataClient;
import io.millrace.bus.client.NodeReportClient;
import io.millrace.bus.client.NodeReportClient.NodeReports;
import io.millrace.endpoint.access.ClientAccess;
import io.millrace.endpoint.access.NamedResources;
import io.millrace.model.NodeId;
import io.millrace.model.access.ResourceType;
import io.millrace.model.image.GroupCoordinators;
import io.millrace.protocol.stream.message.ListGroups;
import io.vertx.core.Future;
import io.vertx.core.json.JsonArray;
import io.vertx.core.json.JsonObject;
import io.vertx.ext.web.RoutingContext;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * The list of groups with their members, topics and lags, which the nodes of their coordinators
 * report, so that a page needs one answer for all of them.
 *
 * <p>Threading: one event loop.
 */
final class GroupListing {
  private final SessionRequests requests;
  private final NodeReportClient reports;
  private final MetadataClient metadata;

  GroupListing(SessionRequests requests, NodeReportClient reports, MetadataClient metadata) {
    this.requests = requests;
    this.reports = reports;
    this.metadata = metadata;
  }

  /** All groups that the client may describe. */
  Future<JsonObject> list(RoutingContext context, ClientAccess access) {
    return requests
        .ask(context, access, new ListGroups(GroupReports.REQUEST_ID, List.of(), List.of()))
        .compose(
            listed -> {
              List<JsonObject> groups =
                  GroupReports.objects(listed, "groups").stream()
                      .map(GroupReports::summary)
                      .toList();
              JsonObject answer = new JsonObject().put("groups", new JsonArray(groups));
              return groups.isEmpty()
                  ? Future.succeededFuture(answer)
                  : reports
                      .ask("groups", "")
                      .map(
                          all -> {
                            groups.forEach(group -> addFigures(group, all, access));
                            return withOmissions(answer, groups, all);
                          });
            });
  }

  /** Adds how many groups have no figures, and counts their coordinators' nodes as missing. */
  private JsonObject withOmissions(JsonObject answer, List<JsonObject> groups, NodeReports all) {
    List<String> omitted =
        groups.stream()
            .filter(group -> !group.containsKey("lag"))
            .map(group -> group.getString("name"))
            .toList();
    Set<NodeId> missing = new LinkedHashSet<>(all.missing());
    omitted.forEach(
        group -> GroupCoordinators.nodeOf(metadata.image(), group).ifPresent(missing::add));
    return answer
        .put("missing", JsonReply.nodes(List.copyOf(missing)))
        .put("notExamined", omitted.size());
  }

  /** Adds what a node has reported of the group, for the topics that the client may describe. */
  private static void addFigures(JsonObject group, NodeReports reports, ClientAccess access) {
    for (JsonObject report : reports.byNode().values()) {
      JsonObject known = report.getJsonObject(group.getString("name"));
      if (known != null) {
        JsonArray topics = new JsonArray();
        long unread = 0;
        long behindMs = 0;
        for (Map.Entry<String, Object> each : known.getJsonObject("topics")) {
          if (NamedResources.isVisible(ResourceType.TOPIC, each.getKey(), access)) {
            JsonObject lag = (JsonObject) each.getValue();
            topics.add(each.getKey());
            unread += lag.getLong("unread");
            behindMs = Math.max(behindMs, lag.getLong("behindMs"));
          }
        }
        group
            .put("memberCount", known.getInteger("memberCount"))
            .put("topics", topics)
            .put("lag", JsonReply.number(unread))
            .put("behindMs", behindMs == 0 && unread > 0 ? null : JsonReply.number(behindMs));
        return;
      }
    }
  }
}
