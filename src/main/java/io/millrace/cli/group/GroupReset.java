package io.millrace.cli.group;

import io.millrace.cli.common.AdminSession;
import io.millrace.cli.common.Escapes;
import io.millrace.cli.common.OutputOption;
import io.millrace.cli.common.Table;
import io.millrace.cli.common.TimeParser;
import io.millrace.cli.group.ResetTarget.Place;
import io.millrace.client.Admin;
import io.millrace.client.GroupDetails;
import io.millrace.model.ErrorCode;
import io.millrace.model.StreamException;
import io.millrace.model.TopicName;
import io.millrace.model.TopicPartition;
import io.millrace.model.share.QueueDescription;
import io.millrace.model.share.QueuePartition;
import io.millrace.model.share.QueueRange;
import io.millrace.model.share.ShareInspection;
import io.vertx.core.json.JsonArray;
import io.vertx.core.json.JsonObject;
import java.io.PrintWriter;
import java.time.Instant;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** A change of a group's committed offsets, for {@code group reset} and {@code group seek}. */
record GroupReset(String group, ResetTarget target, boolean dryRun) {
  /** A partition's committed offset before and after the reset. */
  private record Change(TopicPartition partition, long was, long offset, long endOffset) {
    private long lag() {
      return endOffset - offset;
    }
  }

  /** Sets the offsets in these partitions, and shows them. */
  void run(Admin admin, List<TopicPartition> chosen, OutputOption output, PrintWriter out)
      throws InterruptedException {
    requireNoReaders(admin, chosen);
    List<Change> changes = changes(admin, chosen);
    long dropped = dropped(admin, changes);
    if (!dryRun) {
      Map<TopicPartition, Long> offsets = new LinkedHashMap<>();
      changes.forEach(each -> offsets.put(each.partition(), each.offset()));
      AdminSession.await(admin.resetOffsets(group, offsets));
    }
    show(changes, dropped, output, out);
  }

  /** The number of a queue's unfinished records below the new offsets; 0 for other groups. */
  private long dropped(Admin admin, List<Change> changes) throws InterruptedException {
    if (AdminSession.unless(ErrorCode.GROUP_ID_NOT_FOUND, admin.describeGroup(group))
        .filter(GroupReport::isQueue)
        .isEmpty()) {
      return 0;
    }
    long dropped = 0;
    for (Change each : changes) {
      if (each.was() >= 0 && each.was() < each.offset()) {
        QueueRange below =
            new QueueRange(
                each.partition().topic().value(),
                each.partition().partition(),
                0,
                each.offset() - 1);
        for (QueuePartition found :
            AdminSession.await(admin.queues().peek(group, below, ShareInspection.MAX_RECORDS))) {
          dropped += found.status().unfinishedBelow(each.offset());
        }
      }
    }
    return dropped;
  }

  /**
   * Refuses a queue that has workers, and a group whose members read one of the topics. The broker
   * does so in any case; checked here, a dry run reports it too.
   */
  private void requireNoReaders(Admin admin, List<TopicPartition> chosen)
      throws InterruptedException {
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
    Set<TopicName> topics = chosen.stream().map(TopicPartition::topic).collect(Collectors.toSet());
    boolean isRead =
        details.members().stream()
            .flatMap(
                each -> Stream.concat(each.assignment().stream(), each.targetAssignment().stream()))
            .anyMatch(partition -> topics.contains(partition.topic()));
    if (isRead || (members > 0 && GroupReport.isQueue(details))) {
      throw new StreamException(
          ErrorCode.NON_EMPTY_GROUP,
          "group '%s' has %s, whose next commits would undo a reset; stop them first"
              .formatted(group, members == 1 ? "1 member" : members + " members"));
    }
  }

  private List<Change> changes(Admin admin, List<TopicPartition> chosen)
      throws InterruptedException {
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
            "group '"
                + group
                + "' has no committed offset in "
                + each
                + " to shift; set one first");
      }
      Place place = new Place(committed, at(starts, each), at(ends, each), at(byTime, each));
      changes.add(new Change(each, committed, target.in(place), place.endOffset()));
    }
    return changes;
  }

  private static long at(Map<TopicPartition, Long> offsets, TopicPartition partition) {
    return offsets.getOrDefault(partition, -1L);
  }

  private void show(List<Change> changes, long dropped, OutputOption output, PrintWriter out) {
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
      JsonObject json =
          new JsonObject().put("group", group).put("dryRun", dryRun).put("partitions", rows);
      out.println((dropped > 0 ? json.put("dropped", dropped) : json).encode());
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
                  each.partition().topic(),
                  each.partition().partition(),
                  GroupReport.text(each.was()),
                  each.offset(),
                  each.endOffset(),
                  each.lag()));
      table.lines().forEach(out::println);
      if (dropped > 0) {
        out.println(QueueDescription.dropping(dropped));
      }
    }
  }
}
