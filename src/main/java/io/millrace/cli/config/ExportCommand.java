package io.millrace.cli.config;

import io.millrace.cli.apply.ClusterFile;
import io.millrace.cli.common.ClientOptions;
import io.millrace.cli.common.ExitCode;
import io.millrace.cli.common.Subcommand;
import io.millrace.model.ErrorCode;
import io.millrace.model.StreamException;
import java.io.PrintWriter;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** The {@code export} command. */
@Command(
    name = "export",
    description =
        "Print topics, queues, schemas, users, ACLs, quotas, links and settings as a file for apply.",
    sortOptions = false,
    addMethodSubcommands = false,
    footer = {"", "The file has no records, offsets or passwords."})
public final class ExportCommand extends Subcommand implements Callable<Integer> {
  @Mixin private ClientOptions client = new ClientOptions();

  @Option(names = "--registry", paramLabel = "URL", description = ConnectedCluster.REGISTRY)
  private @Nullable String registry;

  @Option(
      names = "--strict",
      description = "Fail without output if there is a warning, such as for a partial export.")
  private boolean isStrict;

  @Override
  public Integer call() throws InterruptedException {
    PrintWriter out = out();
    try (ConnectedCluster cluster = ConnectedCluster.of(client, registry)) {
      List<String> warnings = new ArrayList<>();
      String file = ClusterFile.export(cluster, warnings::add);
      warnings.forEach(err()::println);
      if (isStrict && !warnings.isEmpty()) {
        throw new StreamException(
            ErrorCode.POLICY_VIOLATION, "nothing was exported, since --strict allows no warning");
      }
      file.lines().forEach(out::println);
    }
    // Half a file is still YAML, and would prune what it lacks.
    if (out.checkError() || System.out.checkError()) {
      throw new StreamException(
          ErrorCode.INVALID_REQUEST, "cannot write to standard output; the file is incomplete");
    }
    return ExitCode.OK;
  }
}
