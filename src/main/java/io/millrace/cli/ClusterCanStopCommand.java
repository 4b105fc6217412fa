package io.millrace.cli;

import io.vertx.core.json.JsonArray;
import io.vertx.core.json.JsonObject;
import java.io.PrintWriter;
import java.util.List;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/** The {@code cluster can-stop} command: says whether a node may be stopped now. */
@Command(
    name = "can-stop",
    description = {
      "Say whether a node may be stopped now.",
      "Ends with code 5 if the voters or a partition need it."
    },
    sortOptions = false)
final class ClusterCanStopCommand implements Callable<Integer> {
  @Spec private CommandSpec spec;
  @Mixin private ClientOptions client;
  @Mixin private OutputOption output;

  @Parameters(paramLabel = "NODE", description = "Its number.")
  private int node;

  @Override
  public Integer call() throws InterruptedException {
    List<String> reasons;
    try (AdminSession session = new AdminSession(client)) {
      reasons = AdminSession.await(session.admin().cluster().objectionsToStop(node));
    }
    PrintWriter out = spec.commandLine().getOut();
    if (output.isJson()) {
      out.println(
          new JsonObject()
              .put("nodeId", node)
              .put("canStop", reasons.isEmpty())
              .put("reasons", new JsonArray(reasons))
              .encode());
    } else {
      out.println(
          reasons.isEmpty()
              ? "node " + node + " may be stopped now"
              : "do not stop node " + node + " now:");
      reasons.forEach(reason -> out.println("  " + Escapes.show(reason)));
    }
    return reasons.isEmpty() ? ExitCode.OK : ExitCode.UNHEALTHY;
  }
}
