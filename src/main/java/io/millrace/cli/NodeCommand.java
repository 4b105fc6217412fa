package io.millrace.cli;

import io.millrace.node.RepairGuard;
import java.nio.file.Path;
import java.security.SecureRandom;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** The {@code node} command: repairs the data directory of a stopped node. */
@Command(
    name = "node",
    description = "Copy or repair a stopped node: node backup, node rejoin.",
    subcommands = NodeBackupCommand.class,
    synopsisSubcommandLabel = "COMMAND")
final class NodeCommand extends CommandGroup {
  NodeCommand() {
    super("backup or rejoin");
  }

  @Command(
      name = "rejoin",
      description = {
        "Let a node whose start is refused return to its cluster as a new member.",
        "It keeps its id and its records, and gets the metadata from the other nodes, so a majority of the voters must work without it."
      })
  void rejoin(
      @Mixin DataOption data,
      @Option(
              names = "--force",
              description = "Do not check that the other voters work as a majority.")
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
