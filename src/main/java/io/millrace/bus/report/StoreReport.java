package io.millrace.bus.report;

import io.millrace.bus.client.NodeReportClient;
import io.millrace.diagnosis.StoreStatus;
import io.millrace.diagnosis.StoreStatus.Upload;
import io.vertx.core.Future;
import io.vertx.core.json.JsonObject;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Collectors;

/**
 * A node's figures of the object store.
 *
 * @param figures by their names in {@code GET /v1/cluster}; unknown ones are left out
 */
public record StoreReport(Map<String, Long> figures) {
  public static final String NAME = "store";

  public static StoreReport of(StoreStatus status) {
    List<Upload> uploads = status.uploads();
    Map<String, Long> figures = new TreeMap<>();
    figures.put("storedBytes", uploads.stream().mapToLong(Upload::storedBytes).sum());
    figures.put("uploadLagBytes", uploads.stream().mapToLong(Upload::lagBytes).sum());
    figures.put("uploadLagMs", uploads.stream().mapToLong(Upload::lagMs).max().orElse(0));
    status.diskFullInMs().ifPresent(ms -> figures.put("diskFullInMs", ms));
    status
        .backup()
        .ifPresent(backup -> backup.lastMs().ifPresent(ms -> figures.put("backupMs", ms)));
    return new StoreReport(figures);
  }

  /** Asks all nodes. */
  public static Future<Reports<StoreReport>> ask(NodeReportClient nodes) {
    return Reports.ask(
        nodes,
        NAME,
        "",
        json ->
            new StoreReport(
                json.fieldNames().stream().collect(Collectors.toMap(name -> name, json::getLong))));
  }

  /** Asks anew for the time of the newest backup; -1 if no node tells it. */
  public static Future<Long> newestBackupMs(NodeReportClient nodes) {
    return nodes
        .askAnew(NAME, "", 1_000)
        .map(
            all ->
                all.byNode().values().stream()
                    .mapToLong(json -> json.getLong("backupMs", -1L))
                    .max()
                    .orElse(-1));
  }

  public JsonObject toJson() {
    return new JsonObject(new LinkedHashMap<>(figures));
  }
}
