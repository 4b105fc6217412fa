package io.millrace.bus.report;

import io.millrace.bus.client.NodeReportClient;
import io.millrace.diagnosis.Problem;
import io.millrace.diagnosis.Problem.Evidence;
import io.millrace.diagnosis.Problem.Kind;
import io.millrace.diagnosis.RecordOffset;
import io.millrace.diagnosis.Resource;
import io.millrace.model.TopicPartition;
import io.vertx.core.Future;
import io.vertx.core.json.JsonArray;
import io.vertx.core.json.JsonObject;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;

/**
 * The problems that a node has found.
 *
 * @param truncated whether it has found more
 */
public record ProblemReport(List<Entry> problems, boolean truncated) {
  public static final String NAME = "problems";

  /** A {@link Problem} with its own subject only. */
  public record Entry(
      String id,
      Kind kind,
      long sinceMs,
      String subject,
      String text,
      String cause,
      List<Evidence> evidence,
      String todo,
      String command,
      List<Resource> resources) {
    public static Entry of(Problem problem) {
      return new Entry(
          problem.id(),
          problem.kind(),
          problem.sinceMs(),
          problem.subjects().get(0),
          problem.text(),
          problem.cause(),
          problem.evidence(),
          problem.todo(),
          problem.command(),
          problem.resources());
    }
  }

  /** Asks all nodes about a subject such as {@code group G}, or about everything if it is empty. */
  public static Future<Reports<ProblemReport>> ask(NodeReportClient nodes, String about) {
    return Reports.ask(nodes, NAME, about, ProblemReport::of);
  }

  public JsonObject toJson() {
    return new JsonObject()
        .put("problems", ReportJson.array(problems, ProblemReport::json))
        .put("truncated", truncated);
  }

  static ProblemReport of(JsonObject json) {
    return new ProblemReport(
        ReportJson.list(json.getJsonArray("problems"), ProblemReport::entry),
        json.getBoolean("truncated", false));
  }

  private static JsonObject json(Entry problem) {
    return new JsonObject()
        .put("id", problem.id())
        .put("kind", problem.kind().name())
        .put("sinceMs", problem.sinceMs())
        .put("subject", problem.subject())
        .put("text", problem.text())
        .put("cause", problem.cause())
        .put("evidence", ReportJson.array(problem.evidence(), ProblemReport::json))
        .put("todo", problem.todo())
        .put("command", problem.command())
        .put("resources", ReportJson.ofResources(problem.resources()));
  }

  /** Name and value, then topic, partition and offset of a record, which older nodes ignore. */
  private static JsonArray json(Evidence evidence) {
    JsonArray json = new JsonArray().add(evidence.name()).add(evidence.value());
    evidence
        .record()
        .ifPresent(
            at ->
                json.add(at.partition().topic().value())
                    .add(at.partition().partition())
                    .add(at.offset()));
    return json;
  }

  private static Evidence evidence(JsonArray json) {
    return new Evidence(
        json.getString(0),
        json.getString(1),
        json.size() == 2
            ? Optional.empty()
            : Optional.of(
                new RecordOffset(
                    TopicPartition.of(json.getString(2), json.getInteger(3)), json.getLong(4))));
  }

  private static Entry entry(JsonObject json) {
    return new Entry(
        json.getString("id"),
        kind(json.getString("kind")),
        json.getLong("sinceMs"),
        json.getString("subject"),
        json.getString("text"),
        json.getString("cause"),
        json.getJsonArray("evidence").stream()
            .map(JsonArray.class::cast)
            .map(ProblemReport::evidence)
            .toList(),
        json.getString("todo"),
        json.getString("command"),
        ReportJson.resources(json.getJsonArray("resources")));
  }

  /** A node of a later release may know more kinds. */
  private static Kind kind(String name) {
    return Arrays.stream(Kind.values())
        .filter(kind -> kind.name().equals(name))
        .findFirst()
        .orElse(Kind.CLIENT_REFUSED);
  }
}
