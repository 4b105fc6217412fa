package io.millrace.cli.group;

import io.millrace.cli.common.AdminSession;
import io.millrace.cli.common.ClientOptions;
import io.millrace.cli.common.CommandGroup;
import io.millrace.cli.common.Escapes;
import io.millrace.cli.common.OutputOption;
import io.millrace.cli.common.Table;
import io.millrace.cli.common.YesOption;
import io.millrace.client.GroupDetails;
import io.millrace.client.GroupListing;
import io.millrace.model.ErrorCode;
import io.millrace.model.share.QueueDescription;
import io.millrace.model.share.QueueJson;
import io.vertx.core.json.JsonArray;
import io.vertx.core.json.JsonObject;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/**
 * The {@code group} command, with a method for each of its subcommands, except those that have
 * options of their own.
 */
@Command(
    name = "group",
    description = "List, describe, reset and delete consumer groups.",
    synopsisSubcommandLabel = "COMMAND",
    subcommands = {
      GroupResetCommand.class,
      GroupSeekCommand.class,
      GroupDeleteOffsetsCommand.class
    },
    sortOptions = false)
public final class GroupCommand extends CommandGroup {
  public GroupCommand() {
    super("list, describe, set, reset, delete-offsets or delete");
  }

  @Command(
      name = "list",
      aliases = "ls",
      description = "List all consumer groups.",
      sortOptions = false)
  void list(@Mixin ClientOptions client, @Mixin OutputOption output) throws InterruptedException {
    List<GroupDetails> groups = new ArrayList<>();
    try (AdminSession session = new AdminSession(client)) {
      for (GroupListing each : AdminSession.await(session.admin().listGroups())) {
        // It may have been deleted since it was listed.
        AdminSession.unless(
                ErrorCode.GROUP_ID_NOT_FOUND, session.admin().describeGroup(each.group()))
            .ifPresent(groups::add);
      }
    }
    if (output.isJson()) {
      print(new JsonArray(groups.stream().map(GroupReport::summary).toList()).encode());
      return;
    }
    Table table = new Table("GROUP", "TYPE", "STATE", "MEMBERS");
    groups.forEach(
        group -> table.row(group.group(), group.type(), group.state(), group.members().size()));
    table.lines().forEach(this::print);
  }

  @Command(
      name = "describe",
      description = "Show a group's members, and its committed offset and lag per partition.",
      sortOptions = false)
  void describe(
      @Mixin ClientOptions client,
      @Mixin OutputOption output,
      @Parameters(paramLabel = "GROUP", description = "The group id.") String group)
      throws InterruptedException {
    GroupReport report;
    // The lag of Kafka's tools counts up to the high watermark, also behind an open transaction.
    Map<String, String> settings = client.settings(Map.of("isolation.level", "read_uncommitted"));
    try (AdminSession session = AdminSession.of(settings)) {
      GroupDetails details = AdminSession.await(session.admin().describeGroup(group));
      if (GroupReport.isQueue(details)) {
        QueueDescription queue = AdminSession.await(session.admin().queues().describe(group));
        GroupReport members = GroupReport.of(details, List.of());
        if (output.isJson()) {
          print(members.json().put("queue", new JsonObject(QueueJson.of(queue))).encode());
        } else {
          QueueReport.describe(queue).forEach(this::print);
          QueueReport.members(details).forEach(this::print);
        }
        return;
      }
      report = GroupReport.ofWholeTopics(session.admin(), details);
    }
    if (output.isJson()) {
      print(report.json().encode());
    } else {
      report.lines().forEach(this::print);
    }
  }

  @Command(
      name = "set",
      description = "Change a group's settings, even before its first member starts.",
      sortOptions = false)
  void set(
      @Mixin ClientOptions client,
      @Parameters(index = "0", paramLabel = "GROUP", description = "The group id.") String group,
      @Parameters(
              index = "1..*",
              arity = "1..*",
              paramLabel = "NAME=VALUE",
              description =
                  "The settings, such as consumer.session.timeout.ms=10000. An empty value restores the default.")
          Map<String, String> changes)
      throws InterruptedException {
    try (AdminSession session = new AdminSession(client)) {
      Map<String, String> own = AdminSession.await(session.admin().queues().alter(group, changes));
      print("settings of " + Escapes.show(group) + ": " + (own.isEmpty() ? "defaults" : own));
      if (!own.isEmpty()) {
        GroupSettingNotes.ask(session.admin(), group, own.keySet())
            .forEach(note -> print("note: " + note));
      }
    }
  }

  @Command(
      name = "delete",
      description = "Permanently delete an empty group and its committed offsets.",
      sortOptions = false)
  void delete(
      @Mixin ClientOptions client,
      @Mixin YesOption yes,
      @Option(names = "--dry-run", description = "Show what would be deleted.") boolean dryRun,
      @Parameters(paramLabel = "GROUP", arity = "1..*", description = "The group id.")
          List<String> groups)
      throws InterruptedException {
    try (AdminSession session = new AdminSession(client)) {
      for (String group : groups) {
        if (dryRun) {
          GroupDeletion.preview(session.admin(), group).forEach(this::print);
          continue;
        }
        GroupDeletion.run(session.admin(), group, yes.questions(session.admin()));
        print("deleted: " + group);
        GroupSettingNotes.afterDeletion(session.admin(), group).ifPresent(this::print);
      }
    }
  }
}
