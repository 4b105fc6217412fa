package io.millrace.cli.config;

import io.millrace.cli.common.AdminSession;
import io.millrace.cli.common.ClientOptions;
import io.millrace.cli.common.CommandGroup;
import io.millrace.cli.common.DeletionOptions;
import io.millrace.cli.common.Escapes;
import io.millrace.cli.common.ExitCode;
import io.millrace.cli.common.OutputOption;
import io.millrace.cli.common.Table;
import io.millrace.client.SettingsAdmin;
import io.millrace.model.ErrorCode;
import io.millrace.model.config.SettingScope;
import io.millrace.model.config.SettingsReport;
import io.vertx.core.json.JsonObject;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/** The {@code config} command, with a method for each of its subcommands. */
@Command(
    name = "config",
    description = "Show broker settings, and change them without a restart.",
    synopsisSubcommandLabel = "COMMAND",
    sortOptions = false)
public final class ConfigCommand extends CommandGroup {
  /** The settings, by their names here and in Kafka, that decide which records topics keep. */
  private static final Pattern DELETING = Pattern.compile("retention|cleanup|compaction|remote");

  /** The node that a command is about. */
  static final class NodeOption {
    @Spec(Spec.Target.MIXEE)
    private CommandSpec command;

    @Option(
        names = "--node",
        paramLabel = "ID",
        description = "The id of one node (default: the whole cluster).")
    private @Nullable Integer node;

    int id() {
      if (node != null && node < 0) {
        throw new ParameterException(
            command.commandLine(), "--node is " + node + ", expected 0 or more");
      }
      return node == null ? SettingsAdmin.CLUSTER : node;
    }

    @Override
    public String toString() {
      return node == null ? "the cluster" : "node " + node;
    }
  }

  public ConfigCommand() {
    super("list, get, set or unset");
  }

  @Command(
      name = "list",
      aliases = "ls",
      description = "List the dynamic settings, and the source of each value.",
      sortOptions = false)
  void list(
      @Mixin ClientOptions client,
      @Mixin NodeOption node,
      @Option(names = "--all", description = "Include settings that require a restart.")
          boolean all,
      @Mixin OutputOption output)
      throws InterruptedException {
    SettingsReport found = describe(client, node, List.of());
    SettingsReport report =
        new SettingsReport(
            found.settings().stream()
                .filter(each -> all || each.scope() != SettingScope.RESTART)
                .toList(),
            found.missing());
    if (output.isJson()) {
      print(new JsonObject(report.toJson()).encode());
    } else {
      printTable(report);
    }
  }

  @Command(
      name = "get",
      description = "Show a setting's values and description.",
      sortOptions = false)
  void get(
      @Mixin ClientOptions client,
      @Mixin NodeOption node,
      @Mixin OutputOption output,
      @Parameters(paramLabel = "NAME", description = "The setting's name in Millrace or in Kafka.")
          String name)
      throws InterruptedException {
    SettingsReport report = describe(client, node, List.of(name));
    if (output.isJson()) {
      print(new JsonObject(report.toJson()).encode());
      return;
    }
    printTable(report);
    for (SettingsReport.Entry setting : report.settings()) {
      print("");
      print(setting.documentation());
      print("Accepts: " + setting.accepts());
      if (!setting.defaultValue().isEmpty()) {
        print("Default: " + setting.defaultValue());
      }
      if (!setting.clusterValue().isEmpty()) {
        print("Set for the cluster: " + Escapes.show(setting.clusterValue()));
      }
    }
  }

  private static SettingsReport describe(ClientOptions client, NodeOption node, List<String> names)
      throws InterruptedException {
    int id = node.id();
    return AdminSession.ask(client, admin -> admin.settings().describe(id, names));
  }

  @Command(
      name = "set",
      description =
          "Set values atomically. They persist across restarts and override the nodes'"
              + " configuration files.",
      sortOptions = false)
  int set(
      @Mixin ClientOptions client,
      @Mixin NodeOption node,
      @Mixin DeletionOptions deletion,
      @Parameters(
              arity = "1..*",
              paramLabel = "NAME=VALUE",
              description = "The settings, such as num.partitions=6 or logger.root=debug.")
          Map<String, String> values)
      throws InterruptedException {
    values.forEach(
        (name, value) -> {
          if (value.isEmpty()) {
            throw usageError(name + " has no value; to remove one, use 'config unset'");
          }
        });
    return alter(client, node, values, deletion, "set", "already set");
  }

  @Command(
      name = "unset",
      description =
          "Remove dynamic values, reverting to the cluster-wide value, the configuration file or"
              + " the default. This also confirms a shorter default retention in that file.",
      sortOptions = false)
  int unset(
      @Mixin ClientOptions client,
      @Mixin NodeOption node,
      @Mixin DeletionOptions deletion,
      @Parameters(arity = "1..*", paramLabel = "NAME", description = "The settings.")
          List<String> names)
      throws InterruptedException {
    Map<String, String> changes = new HashMap<>();
    names.forEach(name -> changes.put(name, ""));
    return alter(client, node, changes, deletion, "unset", "not set");
  }

  /** Shows the values afterwards, since those of single nodes still win over the cluster's. */
  private int alter(
      ClientOptions client,
      NodeOption node,
      Map<String, String> changes,
      DeletionOptions deletion,
      String done,
      String unchanged)
      throws InterruptedException {
    int id = node.id();
    try (AdminSession session = new AdminSession(client)) {
      SettingsAdmin settings = session.admin().settings();
      boolean dryRun = deletion.isDryRun();
      WaitingTables tables =
          WaitingTables.find(session.admin(), id == SettingsAdmin.CLUSTER ? changes : Map.of());
      if (id == SettingsAdmin.CLUSTER
          && changes.keySet().stream().anyMatch(DELETING.asPredicate())) {
        deletion.confirm(
            session.admin(),
            session.admin().previews().ofClusterSettings(changes).map(tables::with),
            tables.lines());
      }
      int changed = AdminSession.await(settings.alter(id, changes, dryRun));
      deletion.onChanged();
      print((changed == 0 ? unchanged : dryRun ? "would be " + done : done) + " for " + node);
      if (!dryRun) {
        tables.follow(this::print);
        // An ACL may deny descriptions to somebody who may make changes.
        AdminSession.unless(
                ErrorCode.CLUSTER_AUTHORIZATION_FAILED, settings.describe(id, changes.keySet()))
            .ifPresent(this::printTable);
      }
    }
    return ExitCode.OK;
  }

  private void printTable(SettingsReport report) {
    Table table = new Table("NAME", "VALUE", "SOURCE", "NODES", "CHANGES-FOR");
    for (SettingsReport.Entry setting : report.settings()) {
      String scope = scope(setting.scope());
      for (SettingsReport.Value value : setting.values()) {
        String nodes = value.nodes().stream().map(String::valueOf).collect(Collectors.joining(","));
        table.row(setting.name(), value.text(), source(value), nodes, scope);
      }
      if (setting.values().isEmpty()) {
        table.row(
            setting.name(), "-", report.missing().isEmpty() ? "inherited" : "unknown", "-", scope);
      }
    }
    table.lines().forEach(this::print);
    report
        .missing()
        .forEach(
            node ->
                print(
                    "node "
                        + node
                        + " did not answer; only values that are set for it alone are shown"));
  }

  private static String scope(SettingScope scope) {
    return switch (scope) {
      case RESTART -> "needs a restart";
      case CLUSTER -> "cluster";
      case NODE -> "cluster or node";
    };
  }

  private static String source(SettingsReport.Value value) {
    return switch (value.source()) {
      case START -> value.origin().isEmpty() ? "start" : value.origin();
      case OTHER_NODE -> value.origin().isEmpty() ? "another node keeps more" : value.origin();
      default -> value.source().name().toLowerCase(Locale.ROOT);
    };
  }
}
