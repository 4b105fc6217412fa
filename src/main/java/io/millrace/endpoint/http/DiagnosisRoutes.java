package io.millrace.endpoint.http;

import io.millrace.diagnosis.ClusterEvent;
import io.millrace.diagnosis.ProblemSections;
import io.millrace.diagnosis.RecordOffset;
import io.millrace.endpoint.HttpRoutes;
import io.millrace.endpoint.Resources;
import io.millrace.endpoint.access.ClientAccess;
import io.millrace.endpoint.access.Needs;
import io.millrace.endpoint.admin.AdminServices;
import io.millrace.endpoint.admin.ProblemAdmin;
import io.millrace.endpoint.admin.ProblemAdmin.Diagnosis;
import io.millrace.endpoint.admin.ProblemAdmin.Finding;
import io.millrace.model.ErrorCode;
import io.millrace.model.StreamException;
import io.vertx.core.Future;
import io.vertx.core.http.HttpMethod;
import io.vertx.core.json.JsonArray;
import io.vertx.core.json.JsonObject;
import io.vertx.ext.web.RoutingContext;
import java.util.List;
import java.util.concurrent.TimeUnit;

/** Routes that say what is wrong in the cluster and why, what has changed, and how rates were. */
final class DiagnosisRoutes implements HttpRoutes {

  private static final int MAX_MINUTES = 60;

  private final AdminServices admin;

  DiagnosisRoutes(AdminServices admin) {
    this.admin = admin;
  }

  @Override
  public void mount(Resources resources) {
    Needs needs = ProblemAdmin.NEEDS;
    resources.at("/v1/problems").on(HttpMethod.GET, needs, this::problems).end();
    resources.at("/v1/why").on(HttpMethod.GET, needs, this::why).taking("about").end();
    resources.at("/v1/events").on(HttpMethod.GET, needs, this::events).taking("limit").end();
    resources
        .at("/v1/history")
        .on(HttpMethod.GET, needs, this::history)
        .taking("of", "minutes")
        .end();
  }

  /** The audit log names the question as the stream protocol does. */
  private Future<Diagnosis> diagnose(ClientAccess access, String about) {
    return new ProblemAdmin(admin, access.named("DescribeProblems")).problems(about);
  }

  private void problems(RoutingContext context, ClientAccess access) {
    JsonReply.answer(context, diagnose(access, "").map(DiagnosisRoutes::json));
  }

  private void why(RoutingContext context, ClientAccess access) {
    String about = parameter(context, "about", "");
    if (about.isBlank()) {
      throw invalid("about is missing, such as ?about=group+G");
    }
    JsonReply.answer(context, diagnose(access, about).map(found -> json(found.findings().get(0))));
  }

  private void events(RoutingContext context, ClientAccess access) {
    int limit = number(context, "limit", 100, ProblemAdmin.MAX_EVENTS);
    JsonReply.answer(
        context,
        new ProblemAdmin(admin, access)
            .events()
            .map(events -> events.stream().limit(limit).map(DiagnosisRoutes::json).toList())
            .map(events -> new JsonObject().put("events", new JsonArray(events))));
  }

  private static JsonObject json(Diagnosis found) {
    JsonArray problems = new JsonArray();
    for (Finding each : found.findings()) {
      problems.add(json(each).put("rejectsClients", found.rejecting().contains(each.id())));
    }
    return new JsonObject()
        .put("sentence", found.sentence())
        .put("headline", found.headline())
        .put("problems", problems)
        .put("missing", JsonReply.nodes(found.missing()));
  }

  private static JsonObject json(Finding finding) {
    JsonArray evidence = new JsonArray();
    finding.evidence().forEach(each -> evidence.add(JsonArray.of(each.name(), each.value())));
    JsonObject json =
        new JsonObject()
            .put("id", finding.id())
            .put("level", finding.level())
            .put("sinceMs", JsonReply.number(finding.sinceMs()))
            .put("subject", finding.subject())
            .put("text", finding.text())
            .put("cause", finding.cause())
            .put("evidence", evidence)
            .put("todo", finding.todo())
            .put("command", finding.command());
    ProblemSections.ofId(finding.id()).ifPresent(path -> json.put("manual", path));
    finding.evidence().forEach(each -> each.record().ifPresent(at -> json.put("record", json(at))));
    return json;
  }

  private static JsonObject json(RecordOffset at) {
    return new JsonObject()
        .put("topic", at.partition().topic().value())
        .put("partition", at.partition().partition())
        .put("offset", JsonReply.number(at.offset()));
  }

  private static JsonObject json(ClusterEvent event) {
    return new JsonObject()
        .put("timeMs", JsonReply.number(event.timeMs()))
        .put("what", event.what())
        .put("text", event.text());
  }

  private void history(RoutingContext context, ClientAccess access) {
    String of = parameter(context, "of", "records");
    int minutes = number(context, "minutes", MAX_MINUTES, MAX_MINUTES);
    long firstSecond =
        TimeUnit.MILLISECONDS.toSeconds(admin.time().wallClockMs())
            - TimeUnit.MINUTES.toSeconds(minutes);
    JsonReply.answer(
        context,
        new ProblemAdmin(admin, access)
            .history(of)
            .map(
                history ->
                    new RateHistory(history.rates(), firstSecond).mark(history.events()).json()));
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
