package io.millrace.bus.report;

import io.millrace.bus.client.NodeReportClient;
import io.millrace.model.NodeId;
import io.vertx.core.Future;
import io.vertx.core.json.JsonObject;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Function;

/**
 * The reports of one kind from all nodes.
 *
 * @param missing the nodes that did not answer; those that were drained are not missed
 */
public record Reports<T>(Map<NodeId, T> byNode, List<NodeId> missing) {
  static <T> Future<Reports<T>> ask(
      NodeReportClient nodes, String name, String about, Function<JsonObject, T> decode) {
    return nodes
        .ask(name, about)
        .map(
            all -> {
              Map<NodeId, T> byNode = new LinkedHashMap<>();
              all.byNode().forEach((node, json) -> byNode.put(node, decode.apply(json)));
              return new Reports<>(byNode, all.missing());
            });
  }
}
