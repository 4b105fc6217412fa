package io.millrace.cli.restore;

import io.millrace.cli.common.ClientOptions;
import io.millrace.cli.common.ExitCode;
import io.millrace.cli.common.Subcommand;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** The command {@code cluster claim-store}. */
@Command(
    name = "claim-store",
    description = {
      "Switch to an empty object store after the old one is permanently lost.",
      "Start all nodes with the new store first. Data that was only in the old store is not"
          + " recovered."
    },
    sortOptions = false)
public final class ClaimStoreCommand extends Subcommand implements Callable<Integer> {
  @Option(
      names = "--force",
      description = "Reclaim a store that this cluster owned before, even from a running cluster.")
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
