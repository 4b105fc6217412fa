package io.millrace.cli.cluster;

import io.millrace.cli.common.AdminSession;
import io.millrace.client.Admin;
import io.millrace.client.ClientCount;
import io.vertx.core.json.JsonObject;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;

/** The clients of the nodes, as the {@code cluster} commands show them. */
record ConnectedClients(List<ClientCount> counts) {
  /** Asks the cluster. */
  static ConnectedClients ask(Admin admin) throws InterruptedException {
    return new ConnectedClients(AdminSession.await(admin.cluster().clients()));
  }

  private Optional<ClientCount> of(int node) {
    return counts.stream().filter(count -> count.nodeId() == node).findFirst();
  }

  /** A line about the running nodes, if any is known to have clients. */
  Optional<String> summary(List<Integer> running) {
    return counts.stream().allMatch(count -> count.connected() == 0)
        ? Optional.empty()
        : Optional.of(
            running.stream()
                .map(
                    node ->
                        of(node).map(count -> String.valueOf(count.connected())).orElse("unknown")
                            + " on node "
                            + node)
                .collect(Collectors.joining(", ", "clients: ", "")));
  }

  /** A line about a node that is to stop, if it has clients. */
  Optional<String> beforeStop(int node) {
    return of(node)
        .filter(count -> count.connected() > 0)
        .map(
            count ->
                "clients connected: %s, of which %s cannot follow without a proxy or a second configured address"
                    .formatted(count.connected(), count.connected() - count.following()));
  }

  /** Adds the counts to the description of a node, if they are known. */
  JsonObject addTo(JsonObject node) {
    of(node.getInteger("nodeId"))
        .ifPresent(
            count ->
                node.put("clients", count.connected()).put("followingClients", count.following()));
    return node;
  }
}
