package io.millrace.cli.config;

import io.millrace.cli.apply.ClusterFile;
import io.millrace.cli.common.ClientOptions;
import io.millrace.cli.common.Subcommand;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** The {@code apply} command. */
@Command(
    name = "apply",
    description =
        "Create or update topics, queues, schemas, users, ACLs, quotas, links and settings from"
            + " a file.",
    sortOptions = false,
    addMethodSubcommands = false,
    footer = {"", "Topics are never deleted. 'millrace export' writes a file in this format."})
public final class ApplyCommand extends Subcommand implements Callable<Integer> {
  @Parameters(
      paramLabel = "FILE",
      arity = "1..*",
      description = "YAML files or directories; - for standard input.")
  private List<Path> files;

  @Option(
      names = "--dry-run",
      description =
          "Show the plan without applying it. Exits with code 6 if anything would change.")
  private boolean dryRun;

  @Mixin private ApplyOptions options = new ApplyOptions();
  @Mixin private ClientOptions client = new ClientOptions();

  @Option(names = "--registry", paramLabel = "URL", description = ConnectedCluster.REGISTRY)
  private @Nullable String registry;

  @Override
  public Integer call() throws InterruptedException {
    ClusterFile wanted = options.read(files);
    try (ConnectedCluster cluster = ConnectedCluster.of(client, registry)) {
      return options.apply(wanted, cluster, dryRun, out(), err());
    }
  }
}
