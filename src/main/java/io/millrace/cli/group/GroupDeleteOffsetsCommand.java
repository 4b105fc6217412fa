package io.millrace.cli.group;

import io.millrace.cli.common.AdminSession;
import io.millrace.cli.common.ClientOptions;
import io.millrace.cli.common.ExitCode;
import io.millrace.cli.common.OutputOption;
import io.millrace.cli.common.Subcommand;
import io.millrace.cli.common.Table;
import io.millrace.cli.common.TopicPartitionsOption;
import io.millrace.model.TopicPartition;
import io.vertx.core.json.JsonArray;
import io.vertx.core.json.JsonObject;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Parameters;

/** The {@code group delete-offsets} command: deletes a group's committed offsets in a topic. */
@Command(
    name = "delete-offsets",
    description =
        "Delete a group's committed offsets for a topic that it is not consuming. It then starts"
            + " that topic like a new group.",
    sortOptions = false)
final class GroupDeleteOffsetsCommand extends Subcommand implements Callable<Integer> {
  @Mixin private ClientOptions client;
  @Mixin private OutputOption output;

  @Parameters(index = "0", paramLabel = "GROUP", description = "The group id.")
  private String group;

  @Mixin private TopicPartitionsOption partitions;

  @Override
  public Integer call() throws InterruptedException {
    Map<TopicPartition, Long> deleted;
    try (AdminSession session = new AdminSession(client)) {
      List<TopicPartition> chosen = partitions.chosen(session.admin());
      deleted = GroupReport.positions(session.admin(), group, chosen);
      deleted.keySet().retainAll(new HashSet<>(chosen));
      deleted.values().removeIf(offset -> offset < 0);
      AdminSession.await(session.admin().deleteOffsets(group, chosen));
    }
    show(deleted);
    return ExitCode.OK;
  }

  private void show(Map<TopicPartition, Long> deleted) {
    if (output.isJson()) {
      JsonArray rows = new JsonArray();
      deleted.forEach((each, was) -> rows.add(GroupReport.json(each).put("was", was)));
      print(new JsonObject().put("group", group).put("partitions", rows).encode());
    } else if (deleted.isEmpty()) {
      print("no positions: " + group + " has none in " + partitions.topic());
    } else {
      print("positions deleted: " + group);
      Table table = new Table("TOPIC", "PARTITION", "WAS");
      deleted.forEach((each, was) -> table.row(partitions.topic(), each.partition(), was));
      table.lines().forEach(this::print);
    }
  }
}
