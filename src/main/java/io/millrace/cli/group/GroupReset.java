package io.millrace.cli.group;

import io.millrace.cli.common.AdminSession;
import io.millrace.cli.common.ChangeQuestions;
import io.millrace.cli.common.Escapes;
import io.millrace.cli.common.OutputOption;
import io.millrace.cli.common.Table;
import io.millrace.cli.common.TimeParser;
import io.millrace.cli.group.ResetTarget.Place;
import io.millrace.client.Admin;
import io.millrace.client.GroupDetails;
import io.millrace.model.ChangePreview;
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
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** A change of a group's committed offsets, for {@code group reset} and {@code group seek}. */
record GroupReset(
    String group, ResetTarget target, boolean dryRun, Optional<ChangeQuestions> questions) {
  /** A partition's committed offset before and after the reset. */
  private record Change(TopicPartition partition, long was, long offset, long endOffset) {
    private long lag() {
      return endOffset - offset;
    }
  }

  /** The unfinished jobs that the reset of a queue drops, and the finished ones that it repeats. */
  private record Effect(long dropped, long repeated, String sentence) {
    static final Effect NONE = new Effect(0, 0, "");

    static Effect of(ChangePreview preview) {
      return new Effect(
          preview.total().unfinished(),
          preview.total().finished(),
          QueueDescription.ofReset(preview.partitions()));
    }

    List<String> lines() {
      return sentence.isEmpty() ? List.of() : List.of(sentence);
    }
  }

  /** Sets the offsets in these partitions, and shows them. */
  void run(Admin admin, List<TopicPartition> chosen, OutputOption output, PrintWriter out)
      throws InterruptedException {
    requireNoReaders(admin, chosen);
    List<Change> changes = changes(admin, chosen);
    Map<TopicPartition, Long> offsets = new LinkedHashMap<>();
    changes.forEach(each -> offsets.put(each.partition(), each.offset()));
    boolean isQueue =
        AdminSession.unless(ErrorCode.GROUP_ID_NOT_FOUND, admin.describeGroup(group))
            .filter(GroupReport::isQueue)
            .isPresent();
    Effect effect = Effect.NONE;
    boolean asks = !dryRun && questions.isPresent();
    if (asks || (isQueue && AdminSession.await(admin.previews().canConfirm()))) {
      ChangePreview preview =
          AdminSession.await(
              admin.previews().ofChange(ChangePreview.Action.RESET_OFFSETS, group, offsets));
      effect = isQueue ? Effect.of(preview) : effect;
      if (asks) {
        questions.get().confirm(preview, isQueue ? effect.lines() : lines(preview));
      }
    } else if (isQueue) {
      long dropped = dropped(admin, changes);
      effect = new Effect(dropped, 0, QueueDescription.dropping(dropped));
    }
    if (!dryRun && !asks) {
      AdminSession.await(admin.resetOffsets(group, offsets));
    }
    show(changes, effect, output, out);
  }

  /** The sentences about the records that a consumer group would read again or skip. */
  private static List<String> lines(ChangePreview preview) {
    ChangePreview.Counts records = preview.total();
    return records.finished() + records.unfinished() == 0
        ? List.of()
        : List.of(
            "records that %s reads again: %s; that it skips: %s"
                .formatted(Escapes.show(preview.name()), records.finished(), records.unfinished()));
  }

  /** The number of a queue's unfinished records below the new offsets, for a broker of 0.11.0. */
  private long dropped(Admin admin, List<Change> changes) throws InterruptedException {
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

  private void show(List<Change> changes, Effect effect, OutputOption output, PrintWriter out) {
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
      if (effect.dropped() > 0) {
        json.put("dropped", effect.dropped());
      }
      out.println(
          (effect.repeated() > 0 ? json.put("repeated", effect.repeated()) : json).encode());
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
      effect.lines().forEach(out::println);
    }
  }
}
