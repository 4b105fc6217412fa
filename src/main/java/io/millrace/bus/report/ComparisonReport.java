package io.millrace.bus.report;

import io.millrace.bus.client.NodeReportClient;
import io.millrace.model.ErrorCode;
import io.millrace.model.StreamException;
import io.millrace.model.link.ComparisonRequest;
import io.millrace.model.link.LinkComparison;
import io.millrace.model.link.LinkComparison.Finding;
import io.millrace.model.link.LinkComparison.Kind;
import io.millrace.model.link.LinkComparison.Verdict;
import io.vertx.core.Future;
import io.vertx.core.json.JsonObject;
import java.util.List;
import java.util.Locale;

/** The comparison of a link's sides, which the controller's node makes and any node asks for. */
public final class ComparisonReport {
  public static final String NAME = "link.comparison";

  private static final long WAIT_MS = 7_000;

  private ComparisonReport() {}

  /** A request as it travels to the controller's node. */
  public record Subject(String link, ComparisonRequest request) {
    String encode() {
      return new JsonObject()
          .put("link", link)
          .put("id", request.id())
          .put("topics", request.topics())
          .put("accepted", request.accepted())
          .put("records", request.records())
          .encode();
    }

    public static Subject decode(String about) {
      JsonObject json = new JsonObject(about);
      return new Subject(
          json.getString("link"),
          new ComparisonRequest(
              json.getString("id"),
              texts(json, "topics"),
              texts(json, "accepted"),
              json.getBoolean("records")));
    }
  }

  /** Asks all nodes; those that do not supervise the link answer with an empty object. */
  public static Future<LinkComparison> ask(NodeReportClient nodes, Subject subject) {
    return nodes
        .askAnew(NAME, subject.encode(), WAIT_MS)
        .map(all -> all.byNode().values().stream().filter(json -> !json.isEmpty()).findFirst())
        .map(found -> decode(found.orElseThrow(ComparisonReport::unanswered)));
  }

  private static StreamException unanswered() {
    return new StreamException(
        ErrorCode.LEADER_NOT_AVAILABLE,
        "the controller's node, which compares links, did not answer; try again");
  }

  /** The report of a comparison, or of its failure. */
  public static Future<JsonObject> of(Future<LinkComparison> comparison) {
    return comparison
        .map(made -> new JsonObject(made.toJson()))
        .otherwise(
            failure ->
                JsonObject.of(
                    "error",
                    StreamException.of(failure).code().name(),
                    "reason",
                    String.valueOf(failure.getMessage())));
  }

  private static LinkComparison decode(JsonObject json) {
    if (json.containsKey("error")) {
      throw new StreamException(
          ErrorCode.valueOf(json.getString("error")), json.getString("reason"));
    }
    return new LinkComparison(
        json.getString("id"),
        json.getBoolean("done"),
        json.getLong("comparedOffsets"),
        json.getLong("totalOffsets"),
        ReportJson.list(
            json.getJsonArray("counts"),
            each -> new LinkComparison.Count(kind(each), verdict(each), each.getInteger("count"))),
        ReportJson.list(json.getJsonArray("findings"), ComparisonReport::finding),
        texts(json, "caveats"));
  }

  private static Finding finding(JsonObject json) {
    return new Finding(
        kind(json),
        json.getString("name"),
        verdict(json),
        json.getString("detail"),
        json.getString("acceptAs"));
  }

  private static Kind kind(JsonObject json) {
    return Kind.valueOf(json.getString("kind").toUpperCase(Locale.ROOT));
  }

  private static Verdict verdict(JsonObject json) {
    return Verdict.valueOf(json.getString("verdict").toUpperCase(Locale.ROOT).replace(' ', '_'));
  }

  private static List<String> texts(JsonObject json, String name) {
    return json.getJsonArray(name).stream().map(String.class::cast).toList();
  }
}
