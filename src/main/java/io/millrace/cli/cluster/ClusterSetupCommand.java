package io.millrace.cli.cluster;

import io.millrace.cli.common.Escapes;
import io.millrace.cli.common.ExitCode;
import io.millrace.cli.common.Subcommand;
import io.millrace.cli.setup.ClusterSetup;
import io.millrace.cli.setup.NodeSettings;
import io.millrace.cli.setup.SetupChange;
import io.millrace.cli.setup.SetupRequest;
import io.millrace.cli.setup.SetupRequest.Adopted;
import io.millrace.log.directory.DirectoryIdentity;
import io.millrace.log.directory.UnusableDirectory;
import io.millrace.model.ErrorCode;
import io.millrace.model.StreamException;
import io.millrace.model.TimeSource;
import io.millrace.model.config.BrokerSettings;
import io.millrace.node.NodeDisk;
import java.io.IOException;
import java.nio.file.AccessDeniedException;
import java.nio.file.FileSystemException;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** The {@code cluster setup} command. */
@Command(
    name = "setup",
    description = {
      "Write the settings, keys and certificates of a cluster with TLS and authentication.",
      "Run it again to add or remove a node, to change a setting, or to renew the certificates. It connects to no host."
    },
    footer = {"", "Example:  millrace cluster setup --out secure 10.0.0.1 10.0.0.2 10.0.0.3"},
    sortOptions = false)
public final class ClusterSetupCommand extends Subcommand implements Callable<Integer> {
  private final SettingsReader reader;

  @Option(
      names = "--out",
      paramLabel = "DIR",
      required = true,
      description = "A new or empty directory, or that of an earlier run.")
  private Path directory;

  @Option(
      names = "--adopt",
      paramLabel = "DATA",
      description =
          "The data directory of an existing node on the first host, which keeps its id and data.")
  private @Nullable Path adopted;

  @Option(
      names = {"-c", "--config"},
      paramLabel = "FILE",
      description =
          "A YAML file with settings, such as that of the adopted node. They apply as with --set.")
  private @Nullable Path config;

  @Option(
      names = "--set",
      paramLabel = "NAME=VALUE",
      description =
          "A setting for all folders; with a host or --renew, only for new ones. May be repeated.")
  private List<String> settings = new ArrayList<>();

  @Option(
      names = "--unset",
      paramLabel = "NAME",
      description = "A setting to take out of all folders; may be repeated.")
  private List<String> unset = new ArrayList<>();

  @Option(
      names = "--remove",
      paramLabel = "ID",
      description =
          "A drained node to take out of the setup, the seeds and the clients' addresses.")
  private List<Integer> removed = new ArrayList<>();

  @Option(
      names = "--renew",
      description = "Replace the keys and certificates of all nodes. The authorities stay.")
  private boolean renew;

  @Parameters(
      paramLabel = "HOST",
      description =
          "The DNS name or IP address of each node. Repeat a host for several nodes on it. ID=HOST"
              + " chooses the node id.")
  private List<String> hosts = new ArrayList<>();

  public ClusterSetupCommand(SettingsReader reader) {
    this.reader = reader;
  }

  @Override
  public Integer call() throws IOException, InterruptedException {
    boolean changesFolders = hosts.isEmpty() && !renew;
    boolean takesOut = !unset.isEmpty() || !removed.isEmpty();
    if ((hosts.isEmpty() && adopted != null)
        || (changesFolders && !takesOut && settings.isEmpty() && config == null)) {
      throw usageError("name the host of each node");
    } else if (takesOut && !changesFolders) {
      throw usageError("--unset and --remove take no host and no --renew; run the setup twice");
    }
    String refused = decided(reader.read(Optional.empty(), settings));
    if (!refused.isEmpty()) {
      throw usageError("--set cannot change what the setup decides: " + refused);
    }
    Map<String, String> given = reader.read(Optional.ofNullable(config), settings);
    Optional<Adopted> old = Optional.ofNullable(adopted).map(ClusterSetupCommand::identify);
    unset.forEach(name -> requireUnsettable(name, given));
    run(
        setup -> {
          if (changesFolders) {
            setup.change(new SetupChange(given, unset, removed));
          } else {
            setup.run(new SetupRequest(hosts, given, old, renew));
          }
        });
    if (!decided(given).isEmpty()) {
      warn(
          "the setup decides these settings, and took none of them from "
              + config
              + ": "
              + decided(given));
    }
    for (String name : NodeSettings.relativePaths(given)) {
      warn(
          ("%s is '%s', which each node looks for in its working directory, not in its folder; write"
                  + " an absolute path, or begin it with %s/")
              .formatted(name, given.get(name), BrokerSettings.CONFIG_DIR));
    }
    if (old.isPresent() && config == null) {
      warn(
          "without --config, the adopted node gets none of its former settings, and a shorter"
              + " retention deletes records; if it has any, set up a new directory with them");
    }
    return ExitCode.OK;
  }

  private void requireUnsettable(String name, Map<String, String> given) {
    if (NodeSettings.isDecided(name)) {
      throw usageError("--unset cannot change what the setup decides: " + name);
    } else if (given.containsKey(name)) {
      throw usageError(name + " is both set and unset");
    } else if (BrokerSettings.named(name).isEmpty()) {
      throw usageError("there is no setting '" + name + "'; give --unset its name in server.yaml");
    }
  }

  @FunctionalInterface
  private interface Step {
    void run(ClusterSetup setup) throws IOException, InterruptedException;
  }

  private void run(Step step) throws IOException, InterruptedException {
    try {
      step.run(
          new ClusterSetup(
              directory,
              Instant.ofEpochMilli(TimeSource.SYSTEM.wallClockMs()),
              file -> reader.read(Optional.of(file), List.of()),
              reader,
              this::show));
    } catch (FileSystemException e) {
      throw new StreamException(
          ErrorCode.INVALID_CONFIG,
          "%s; the setup must be able to read and write all of %s"
              .formatted(
                  e instanceof AccessDeniedException
                      ? "access to " + e.getFile() + " is denied"
                      : "cannot use " + e.getMessage(),
                  directory),
          e);
    }
  }

  private static String decided(Map<String, String> given) {
    return String.join(
        ", ",
        given.keySet().stream()
            .filter(name -> NodeSettings.isDecided(name, given.get(name)))
            .sorted()
            .toList());
  }

  /** Reads the id without the directory's lock, so that the node can keep running. */
  private static Adopted identify(Path data) {
    try {
      return DirectoryIdentity.read(NodeDisk.local(data).disk(), data)
          .map(found -> new Adopted(found.nodeId().value(), data.toAbsolutePath().normalize()))
          .orElseThrow(
              () ->
                  new StreamException(
                      ErrorCode.DATA_DIRECTORY_INVALID,
                      "%s has no %s; give --adopt the data.dir of a node that has run"
                          .formatted(data, DirectoryIdentity.FILE)));
    } catch (IOException e) {
      throw UnusableDirectory.because(data, e);
    }
  }

  private void show(String line) {
    print(Escapes.show(line));
  }

  private void warn(String line) {
    err().println("millrace: " + Escapes.show(line));
  }
}
