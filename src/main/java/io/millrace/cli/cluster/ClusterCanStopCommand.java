package io.millrace.cli.cluster;

import io.millrace.cli.common.AdminSession;
import io.millrace.cli.common.ClientOptions;
import io.millrace.cli.common.Escapes;
import io.millrace.cli.common.ExitCode;
import io.millrace.cli.common.OutputOption;
import io.millrace.cli.common.Subcommand;
import io.vertx.core.json.JsonArray;
import io.vertx.core.json.JsonObject;
import java.util.List;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Parameters;

/** The {@code cluster can-stop} command: says whether a node may be stopped now. */
@Command(
    name = "can-stop",
    description = {
      "Check whether a node can be stopped safely, as in a rolling restart.",
      "Exits with code 5 if the controller quorum or a partition needs the node."
    },
    sortOptions = false)
final class ClusterCanStopCommand extends Subcommand implements Callable<Integer> {
  @Mixin private ClientOptions client;
  @Mixin private OutputOption output;

  @Parameters(paramLabel = "NODE", description = "The node id.")
  private int node;

  @Override
  public Integer call() throws InterruptedException {
    List<String> reasons;
    ConnectedClients clients;
    try (AdminSession session = new AdminSession(client)) {
      clients = ConnectedClients.ask(session.admin());
      reasons = AdminSession.await(session.admin().cluster().objectionsToStop(node));
    }
    if (output.isJson()) {
      print(
          clients
              .addTo(
                  new JsonObject()
                      .put("nodeId", node)
                      .put("canStop", reasons.isEmpty())
                      .put("reasons", new JsonArray(reasons)))
              .encode());
    } else {
      print(
          reasons.isEmpty()
              ? "node " + node + " may be stopped now"
              : "do not stop node " + node + " now:");
      reasons.forEach(reason -> print("  " + Escapes.show(reason)));
      clients.beforeStop(node).ifPresent(this::print);
    }
    return reasons.isEmpty() ? ExitCode.OK : ExitCode.UNHEALTHY;
  }
}
