package io.millrace.cli.node;

import io.millrace.cli.common.CommandGroup;
import io.millrace.cli.common.Escapes;
import io.millrace.node.RepairGuard;
import java.nio.file.Path;
import java.security.SecureRandom;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** The {@code node} command: repairs the data directory of a stopped node. */
@Command(
    name = "node",
    description = "Back up a stopped node, or rejoin it to its cluster.",
    subcommands = NodeBackupCommand.class,
    synopsisSubcommandLabel = "COMMAND")
public final class NodeCommand extends CommandGroup {
  public NodeCommand() {
    super("backup or rejoin");
  }

  @Command(
      name = "rejoin",
      description = {
        "Rejoin a node that refuses to start to its cluster, as a new member.",
        "The node keeps its id and records, and fetches the metadata from the other nodes. A"
            + " majority of the voters must be available without it."
      })
  void rejoin(
      @Mixin DataOption data,
      @Option(
              names = "--force",
              description = "Skip the check that the other voters form a majority.")
          boolean force) {
    data.repair(
        node -> {
          if (!force) {
            new RepairGuard(node, new PeerProbe()).requireMajorityWithout();
          }
          Path old = node.rejoin(new SecureRandom());
          print(
              "Node "
                  + node.identity().nodeId()
                  + " joins as a new member at its next start, and catches up with the others.");
          print("Its former metadata is in " + Escapes.show(old.toString()) + ".");
        });
  }
}
