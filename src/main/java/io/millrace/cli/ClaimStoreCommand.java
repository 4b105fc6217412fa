package io.millrace.cli;

import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** The command {@code cluster claim-store}. */
@Command(
    name = "claim-store",
    description = {
      "Begin with an empty object store, after the old one is lost for good.",
      "Start all nodes with the new store first. What only the old one had stays lost."
    },
    sortOptions = false)
final class ClaimStoreCommand extends Subcommand implements Callable<Integer> {
  @Option(
      names = "--force",
      description =
          "Take back a store that this cluster has owned before, even from a running one.")
  private boolean force;

  @Mixin private ClientOptions client;

  @Override
  public Integer call() throws InterruptedException {
    int owner = RestoreCommand.await(client, cluster -> cluster.claimStore(force));
    print(
        "this cluster is owner %s of the object store; 'millrace why' tells what the store lacks"
            .formatted(owner));
    return ExitCode.OK;
  }
}
