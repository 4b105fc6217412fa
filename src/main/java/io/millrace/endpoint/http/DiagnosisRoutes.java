package io.millrace.endpoint.http;

import static io.millrace.model.access.Operation.DESCRIBE;
import static io.millrace.model.access.ResourceType.CLUSTER;
import static io.millrace.model.access.ResourceType.GROUP;
import static io.millrace.model.access.ResourceType.TOPIC;
import static io.millrace.model.access.ResourceType.TRANSACTIONAL_ID;

import io.millrace.bus.client.NodeReportClient;
import io.millrace.bus.client.NodeReportClient.NodeReports;
import io.millrace.endpoint.HttpRoutes;
import io.millrace.endpoint.Resources;
import io.millrace.endpoint.access.ClientAccess;
import io.millrace.endpoint.access.NamedResources;
import io.millrace.endpoint.access.Needs;
import io.millrace.model.ErrorCode;
import io.millrace.model.StreamException;
import io.millrace.model.TimeSource;
import io.millrace.protocol.stream.message.DescribeProblems;
import io.vertx.core.Future;
import io.vertx.core.http.HttpMethod;
import io.vertx.core.json.JsonArray;
import io.vertx.core.json.JsonObject;
import io.vertx.ext.web.RoutingContext;
import java.util.List;
import java.util.concurrent.TimeUnit;

/** Routes that say what is wrong in the cluster and why, what has changed, and how rates were. */
final class DiagnosisRoutes implements HttpRoutes {
  private static final int MAX_EVENTS = 1_000;
  private static final int MAX_MINUTES = 60;

  private final SessionRequests requests;
  private final NodeReportClient reports;
  private final TimeSource time;

  DiagnosisRoutes(SessionRequests requests, NodeReportClient reports, TimeSource time) {
    this.requests = requests;
    this.reports = reports;
    this.time = time;
  }

  @Override
  public void mount(Resources resources) {
    Needs needs =
        Needs.to(DESCRIBE, CLUSTER)
            .and(DESCRIBE, TOPIC)
            .and(DESCRIBE, GROUP)
            .and(DESCRIBE, TRANSACTIONAL_ID);
    resources
        .at("/v1/problems")
        .on(
            HttpMethod.GET,
            needs,
            (context, access) -> answer(context, problems(context, access, "")))
        .end();
    resources.at("/v1/why").on(HttpMethod.GET, needs, this::why).end();
    resources.at("/v1/events").on(HttpMethod.GET, needs, this::events).end();
    resources.at("/v1/history").on(HttpMethod.GET, needs, this::history).end();
  }

  private static void answer(RoutingContext context, Future<JsonObject> reply) {
    reply.onSuccess(json -> JsonReply.send(context, 200, json)).onFailure(context::fail);
  }

  private Future<JsonObject> problems(RoutingContext context, ClientAccess access, String about) {
    return requests
        .ask(context, access, new DescribeProblems(GroupReports.REQUEST_ID, about))
        .map(
            described -> {
              for (JsonObject problem : GroupReports.objects(described, "problems")) {
                JsonArray pairs = new JsonArray();
                GroupReports.objects(problem, "evidence")
                    .forEach(
                        each ->
                            pairs.add(
                                new JsonArray()
                                    .add(each.getString("name"))
                                    .add(each.getString("value"))));
                problem.put("evidence", pairs);
              }
              return described;
            });
  }

  private void why(RoutingContext context, ClientAccess access) {
    String about = parameter(context, "about", "");
    if (about.isBlank()) {
      throw invalid("about is missing, such as ?about=group+G");
    }
    answer(
        context,
        problems(context, access, about)
            .map(described -> GroupReports.objects(described, "problems").get(0)));
  }

  private void events(RoutingContext context, ClientAccess access) {
    int limit = number(context, "limit", 100, MAX_EVENTS);
    answer(
        context,
        visibleEvents(access)
            .map(
                events ->
                    new JsonObject()
                        .put(
                            "events",
                            new JsonArray(
                                events.stream()
                                    .limit(limit)
                                    .map(
                                        event ->
                                            new JsonObject()
                                                .put("timeMs", event.getLong("timeMs").toString())
                                                .put("what", event.getString("what"))
                                                .put("text", event.getString("text")))
                                    .toList()))));
  }

  /** What the client may know of the changes that all nodes have seen, the newest first. */
  private Future<List<JsonObject>> visibleEvents(ClientAccess access) {
    return reports
        .ask("events", String.valueOf(MAX_EVENTS))
        .map(
            all ->
                ClusterEvents.of(all).stream()
                    .filter(
                        event -> NamedResources.areVisible(event.getJsonArray("resources"), access))
                    .toList());
  }

  private void history(RoutingContext context, ClientAccess access) {
    String of = parameter(context, "of", "records");
    int minutes = number(context, "minutes", MAX_MINUTES, MAX_MINUTES);
    String name = of.substring(of.indexOf(':') + 1);
    String resource; // What the marks are about; empty for nodes.
    if (of.startsWith("topic:")) {
      resource = "TOPIC " + access.requireTopic(DESCRIBE, name).name();
    } else if (of.startsWith("group:")) {
      access.require(DESCRIBE, GROUP, name);
      resource = "GROUP " + name;
    } else if (of.equals("records") || of.equals("bytes")) {
      access.require(DESCRIBE);
      resource = "";
    } else {
      throw invalid("of is '" + of + "', expected records, bytes, topic:T or group:G");
    }
    long firstSecond =
        TimeUnit.MILLISECONDS.toSeconds(time.wallClockMs()) - TimeUnit.MINUTES.toSeconds(minutes);
    Future<NodeReports> rates = reports.ask("history", of);
    Future<List<JsonObject>> events = visibleEvents(access);
    answer(
        context,
        Future.all(rates, events)
            .map(
                known ->
                    new RateHistory(rates.result(), firstSecond)
                        .mark(
                            events.result(),
                            event ->
                                resource.isEmpty()
                                    ? event.getString("what").equals("node")
                                    : event.getJsonArray("resources").contains(resource))
                        .json()));
  }

  private static String parameter(RoutingContext context, String name, String otherwise) {
    List<String> given = context.queryParam(name);
    return given.isEmpty() ? otherwise : given.get(0);
  }

  private static int number(RoutingContext context, String name, int otherwise, int max) {
    String text = parameter(context, name, String.valueOf(otherwise));
    if (!text.matches("\\d{1,9}") || Integer.parseInt(text) < 1) {
      throw invalid(name + " is '" + text + "', expected 1 to " + max);
    }
    return Math.min(max, Integer.parseInt(text));
  }

  private static StreamException invalid(String reason) {
    return new StreamException(ErrorCode.INVALID_REQUEST, reason);
  }
}
