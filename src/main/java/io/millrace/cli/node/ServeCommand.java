package io.millrace.cli.node;

import io.millrace.cli.apply.ClusterFile;
import io.millrace.cli.common.ServerStarter;
import io.millrace.cli.common.ServerStarter.Running;
import io.millrace.cli.common.Subcommand;
import io.millrace.cli.config.ApplyOptions;
import io.millrace.cli.config.ConnectedCluster;
import io.millrace.model.ErrorCode;
import io.millrace.model.StreamException;
import io.millrace.model.config.ServerSettings;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** The {@code serve} command: runs a broker until it is told to stop. */
@Command(
    name = "serve",
    description = "Run a broker until SIGTERM or Ctrl-C.",
    sortOptions = false,
    addMethodSubcommands = false,
    footerHeading = "%nSettings, in order of precedence:%n",
    footer = {
      "  --set name=value, then the environment (tcp.port is MILLRACE_TCP_PORT), then --config,"
          + " then the default.",
      "  conf/server.yaml lists every setting with its default.",
      "",
      "Example:  millrace serve --data /var/lib/millrace --set tcp.port=7071"
    })
public final class ServeCommand extends Subcommand implements Callable<Integer> {
  private final ServerStarter starter;

  @Option(
      names = {"-c", "--config"},
      paramLabel = "FILE",
      description = "A YAML configuration file.")
  private @org.jspecify.annotations.Nullable Path config;

  @Option(
      names = "--data",
      paramLabel = "DIR",
      description = "The data directory (setting data.dir).")
  private @org.jspecify.annotations.Nullable String data;

  @Option(
      names = "--bootstrap",
      description =
          "Bootstrap a new cluster if the data directory is empty, without waiting for seeds"
              + " that are down (setting cluster.bootstrap).")
  private boolean bootstrap;

  @Option(names = "--set", paramLabel = "NAME=VALUE", description = "A setting; may be repeated.")
  private List<String> settings = new ArrayList<>();

  @Option(
      names = "--apply",
      paramLabel = "FILE",
      description =
          "A file in the format of 'millrace apply', which is applied before the broker becomes"
              + " ready.")
  private @org.jspecify.annotations.Nullable Path applied;

  @Mixin private ApplyOptions applying = new ApplyOptions();

  public ServeCommand(ServerStarter starter) {
    this.starter = starter;
  }

  @Override
  public Integer call() throws InterruptedException {
    List<String> flags = new ArrayList<>(settings);
    if (data != null) {
      flags.add("data.dir=" + data);
    }
    if (bootstrap) {
      flags.add("cluster.bootstrap=true");
    }
    if (applied == null && applying.isAnyGiven()) {
      throw usageError("--strict, --prune, --allow-deletion and --password-dir need --apply");
    }
    Optional<ClusterFile> file =
        Optional.ofNullable(applied).map(path -> applying.read(List.of(path)));
    Running running = starter.start(Optional.ofNullable(config), flags);
    if (file.isPresent()) {
      try (ConnectedCluster cluster = ConnectedCluster.of(running)) {
        applying.apply(file.get(), cluster, false, out(), err());
      } catch (RuntimeException e) {
        // Left to the shutdown hook, the process would end with code 0.
        running.close();
        throw e instanceof StreamException refusal
                && refusal.code() == ErrorCode.AUTHENTICATION_FAILED
            ? new StreamException(
                refusal.code(),
                "--apply authenticates with admin.properties of the data directory, which this"
                    + " broker does not have; if its variables list the user admin, add"
                    + " KAFKA_SUPER_USERS=User:admin",
                e)
            : e;
      }
    }
    running.toReady();
    print(running.readyLine());
    if (running.settings().get(ServerSettings.KAFKA_VARIABLES_ENABLE)) {
      print(
          "for tools that wait for Kafka's log: Transitioning from RECOVERY to RUNNING;"
              + " [KafkaServer id=%s] started; Kafka Server started"
                  .formatted(Math.max(0, running.settings().get(ServerSettings.NODE_ID))));
    }
    return running.awaitStop();
  }
}
