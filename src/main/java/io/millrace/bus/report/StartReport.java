package io.millrace.bus.report;

import io.millrace.bus.client.NodeReportClient;
import io.millrace.model.config.BrokerSettings;
import io.millrace.model.config.SettingValues;
import io.vertx.core.Future;
import io.vertx.core.json.JsonArray;
import io.vertx.core.json.JsonObject;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;

/**
 * The settings that a node was started with, without secrets. Together with the metadata they give
 * the values in force, so a report that is kept for a while hides no change.
 *
 * @param given by their names
 * @param origins the file, variable or flag of each given value, where it is known
 * @param rootLevel the level of the root logger at the start
 * @param loggers the names of those that the node has used
 */
public record StartReport(
    Map<String, String> given,
    Map<String, String> origins,
    String rootLevel,
    List<String> loggers) {
  public static final String NAME = "start";

  public StartReport {
    Map<String, String> shown = new HashMap<>(given);
    shown.replaceAll(
        (name, text) ->
            BrokerSettings.isSecret(name) ? "***" : BrokerSettings.withoutCredentials(text));
    given = Map.copyOf(shown);
  }

  /** Asks all nodes. */
  public static Future<Reports<StartReport>> ask(NodeReportClient nodes) {
    return Reports.ask(nodes, NAME, "", StartReport::of);
  }

  /** The given values that this release knows. */
  public SettingValues settings() {
    Map<String, String> known = new HashMap<>(given);
    known.keySet().removeIf(name -> BrokerSettings.named(name).isEmpty());
    return BrokerSettings.of(known);
  }

  public JsonObject toJson() {
    return new JsonObject()
        .put("given", new JsonObject(new HashMap<>(given)))
        .put("origins", new JsonObject(new HashMap<>(origins)))
        .put("rootLevel", rootLevel)
        .put("loggers", new JsonArray(loggers));
  }

  static StartReport of(JsonObject json) {
    return new StartReport(
        texts(json.getJsonObject("given")),
        texts(json.getJsonObject("origins")),
        json.getString("rootLevel"),
        json.getJsonArray("loggers").stream().map(String.class::cast).toList());
  }

  private static Map<String, String> texts(JsonObject json) {
    return json.fieldNames().stream().collect(Collectors.toMap(name -> name, json::getString));
  }
}
