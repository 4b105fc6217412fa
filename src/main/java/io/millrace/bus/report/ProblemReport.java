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
import java.util.ArrayList;
import java.util.Arrays;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * The problems that a node has found.
 *
 * @param truncated whether it has found more, besides those that are counted
 * @param omitted the number of further problems of the {@link #COUNTED_KINDS}
 */
public record ProblemReport(List<Entry> problems, boolean truncated, Map<Kind, Integer> omitted) {
  public static final String NAME = "problems";

  /** The notes of which each abandoned group has one. */
  public static final List<Kind> COUNTED_KINDS =
      List.of(Kind.GROUP_MISSED_RECORDS, Kind.NO_MEMBERS, Kind.NO_WORKERS);

  public ProblemReport(List<Entry> problems, boolean truncated) {
    this(problems, truncated, Map.of());
  }

  /** The same with one more problem. */
  public ProblemReport with(Problem problem) {
    List<Entry> all = new ArrayList<>(problems);
    all.add(Entry.of(problem));
    return new ProblemReport(all, truncated, omitted);
  }

  /**
   * The report of so many problems. Each counted kind has as many of its newest besides, so that it
   * displaces no other.
   *
   * @param sorted by kind, and then the oldest first
   */
  public static ProblemReport limited(List<Problem> sorted, int limit) {
    List<Problem> others =
        sorted.stream().filter(each -> !COUNTED_KINDS.contains(each.kind())).toList();
    List<Entry> kept = new ArrayList<>();
    others.stream().limit(limit).forEach(each -> kept.add(Entry.of(each)));
    Map<Kind, Integer> omitted = new EnumMap<>(Kind.class);
    for (Kind kind : COUNTED_KINDS) {
      List<Problem> notes = sorted.stream().filter(each -> each.kind() == kind).toList();
      int surplus = Math.max(0, notes.size() - limit);
      notes.stream().skip(surplus).forEach(each -> kept.add(Entry.of(each)));
      if (surplus > 0) {
        omitted.put(kind, surplus);
      }
    }
    return new ProblemReport(kept, others.size() > limit, omitted);
  }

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
    JsonObject json =
        new JsonObject()
            .put("problems", ReportJson.array(problems, ProblemReport::json))
            .put("truncated", truncated);
    JsonObject counts = new JsonObject();
    omitted.forEach((kind, count) -> counts.put(kind.name(), count));
    return omitted.isEmpty() ? json : json.put("omitted", counts);
  }

  static ProblemReport of(JsonObject json) {
    JsonObject counts = json.getJsonObject("omitted", new JsonObject());
    Map<Kind, Integer> omitted = new EnumMap<>(Kind.class);
    COUNTED_KINDS.stream()
        .filter(kind -> counts.containsKey(kind.name()))
        .forEach(kind -> omitted.put(kind, counts.getInteger(kind.name())));
    return new ProblemReport(
        ReportJson.list(json.getJsonArray("problems"), ProblemReport::entry),
        json.getBoolean("truncated", false),
        omitted);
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
