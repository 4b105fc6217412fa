package io.millrace.cli;

import io.millrace.cli.ResetTarget.Place;
import io.millrace.client.Admin;
import io.millrace.client.GroupDetails;
import io.millrace.model.ErrorCode;
import io.millrace.model.StreamException;
import io.millrace.model.TopicPartition;
import io.vertx.core.json.JsonArray;
import io.vertx.core.json.JsonObject;
import java.io.PrintWriter;
import java.time.Instant;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import picocli.CommandLine.ArgGroup;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/** The {@code group reset} command: sets a group's committed offsets in a topic. */
@Command(
    name = "reset",
    description =
        "Set the positions of a group without members in a topic, within what its log has; a group"
            + " that does not exist is made.",
    sortOptions = false,
    footerHeading = "%nExamples:%n",
    footer = {
      "  millrace group reset delays --topic flights --to-earliest --dry-run",
      "  millrace group reset delays --topic flights --partitions 0,2 --shift-by -100"
    })
final class GroupResetCommand implements Callable<Integer> {
  @Spec private CommandSpec spec;
  @Mixin private ClientOptions client;
  @Mixin private OutputOption output;

  @Parameters(index = "0", paramLabel = "GROUP", description = "Which.")
  private String group;

  @Mixin private TopicPartitionsOption partitions;

  @ArgGroup(multiplicity = "1")
  private ResetTarget target;

  @Option(names = "--dry-run", description = "Show what would be set, and set nothing.")
  private boolean dryRun;

  /** A partition's committed offset before and after the reset. */
  private record Change(TopicPartition partition, long was, long offset, long endOffset) {
    private long lag() {
      return endOffset - offset;
    }
  }

  @Override
  public Integer call() throws InterruptedException {
    List<Change> changes;
    try (AdminSession session = new AdminSession(client)) {
      requireNoMembers(session.admin());
      changes = changes(session.admin());
      if (!dryRun) {
        Map<TopicPartition, Long> offsets = new LinkedHashMap<>();
        changes.forEach(each -> offsets.put(each.partition(), each.offset()));
        AdminSession.await(session.admin().resetOffsets(group, offsets));
      }
    }
    show(changes);
    return ExitCode.OK;
  }

  /**
   * Refuses a group that has members. The broker does so in any case; checked here, a dry run
   * reports it too.
   */
  private void requireNoMembers(Admin admin) throws InterruptedException {
    GroupDetails details;
    try {
      details = AdminSession.await(admin.describeGroup(group));
    } catch (StreamException e) {
      if (e.code() == ErrorCode.GROUP_ID_NOT_FOUND) {
        return;
      }
      throw e;
    }
    int members = details.members().size();
    if (members > 0) {
      throw new StreamException(
          ErrorCode.NON_EMPTY_GROUP,
          "group '%s' has %s, whose next commits would undo a reset; stop them first"
              .formatted(group, members == 1 ? "1 member" : members + " members"));
    }
  }

  private List<Change> changes(Admin admin) throws InterruptedException {
    List<TopicPartition> chosen = partitions.chosen(admin);
    Map<TopicPartition, Long> positions = GroupReport.positions(admin, group, chosen);
    Map<TopicPartition, Long> starts = AdminSession.offsets(admin, chosen, Admin.EARLIEST);
    Map<TopicPartition, Long> ends = AdminSession.offsets(admin, chosen, Admin.LATEST);
    Instant time = target.time();
    Map<TopicPartition, Long> byTime =
        time == null ? Map.of() : AdminSession.offsets(admin, chosen, TimeParser.timestampMs(time));
    List<Change> changes = new ArrayList<>();
    for (TopicPartition each : chosen) {
      long committed = at(positions, each);
      if (target.isShift() && committed < 0) {
        throw new StreamException(
            ErrorCode.INVALID_REQUEST,
            "group '" + group + "' has no position in " + each + " to shift; set one first");
      }
      Place place = new Place(committed, at(starts, each), at(ends, each), at(byTime, each));
      changes.add(new Change(each, committed, target.in(place), place.endOffset()));
    }
    return changes;
  }

  private static long at(Map<TopicPartition, Long> offsets, TopicPartition partition) {
    return offsets.getOrDefault(partition, -1L);
  }

  private void show(List<Change> changes) {
    PrintWriter out = spec.commandLine().getOut();
    if (output.isJson()) {
      JsonArray rows = new JsonArray();
      changes.forEach(
          each ->
              rows.add(
                  GroupReport.json(each.partition())
                      .put("was", each.was())
                      .put("offset", each.offset())
                      .put("end", each.endOffset())
                      .put("lag", each.lag())));
      out.println(
          new JsonObject()
              .put("group", group)
              .put("dryRun", dryRun)
              .put("partitions", rows)
              .encode());
    } else {
      Instant time = target.time();
      out.println(
          (dryRun ? "would be reset: " : "reset: ")
              + Escapes.show(group)
              + (time == null ? "" : " to " + time));
      Table table = new Table("TOPIC", "PARTITION", "WAS", "OFFSET", "END", "LAG");
      changes.forEach(
          each ->
              table.row(
                  partitions.topic(),
                  each.partition().partition(),
                  GroupReport.text(each.was()),
                  each.offset(),
                  each.endOffset(),
                  each.lag()));
      table.lines().forEach(out::println);
    }
  }
}
