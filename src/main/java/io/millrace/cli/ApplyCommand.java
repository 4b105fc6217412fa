package io.millrace.cli;

import io.millrace.cli.apply.ClusterFile;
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
        "Make topics, queues, schemas, users, ACLs, quotas, links and settings as a file says.",
    sortOptions = false,
    addMethodSubcommands = false,
    footer = {"", "It never deletes a topic. 'millrace export' writes such a file."})
final class ApplyCommand extends Subcommand implements Callable<Integer> {
  @Parameters(
      paramLabel = "FILE",
      arity = "1..*",
      description = "YAML files, or folders of them; - for standard input.")
  private List<Path> files;

  @Option(
      names = "--dry-run",
      description = "Only show the plan; the exit code is 6 if anything would change.")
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
