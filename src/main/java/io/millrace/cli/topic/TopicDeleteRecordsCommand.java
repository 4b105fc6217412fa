package io.millrace.cli.topic;

import io.millrace.cli.common.AdminSession;
import io.millrace.cli.common.ChangeQuestions;
import io.millrace.cli.common.ClientOptions;
import io.millrace.cli.common.DeletionOptions;
import io.millrace.cli.common.ExitCode;
import io.millrace.cli.common.OutputOption;
import io.millrace.cli.common.Subcommand;
import io.millrace.cli.common.Table;
import io.millrace.cli.common.TopicPartitionsOption;
import io.millrace.cli.group.GroupReport;
import io.millrace.cli.records.PlaceOption;
import io.millrace.client.Admin;
import io.millrace.model.ChangePreview;
import io.millrace.model.TopicName;
import io.millrace.model.TopicPartition;
import io.vertx.core.json.JsonArray;
import io.vertx.core.json.JsonObject;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** The {@code topic delete-records} command: deletes the oldest records of a topic, or all. */
@Command(
    name = "delete-records",
    description = "Delete all or the oldest records of a topic, and keep the topic.",
    sortOptions = false)
final class TopicDeleteRecordsCommand extends Subcommand implements Callable<Integer> {
  @Mixin private ClientOptions client;
  @Mixin private OutputOption output;
  @Mixin private DeletionOptions deletion;

  @Parameters(paramLabel = "TOPIC", description = "The topic's name.")
  private String topic;

  @Option(
      names = {"-p", "--partition"},
      paramLabel = "N",
      description = "Delete only from this partition; may be repeated.")
  private List<Integer> partitions = new ArrayList<>();

  @Option(
      names = "--before",
      paramLabel = "WHERE",
      converter = PlaceOption.StrictParser.class,
      description =
          "Delete only records before this offset, or before the first record at or after"
              + " timestamp:T.")
  private @Nullable PlaceOption before;

  @Override
  public Integer call() throws InterruptedException {
    Map<TopicPartition, Long> starts = new LinkedHashMap<>();
    try (AdminSession session = new AdminSession(client)) {
      List<TopicPartition> chosen =
          TopicPartitionsOption.chosen(session.admin(), new TopicName(topic), partitions);
      Optional<ChangeQuestions> questions = deletion.questions(session.admin());
      if (questions.isPresent()) {
        show(asPreviewed(questions.get(), chosen));
        return ExitCode.OK;
      }
      Map<TopicPartition, Long> ends = ends(session.admin(), chosen);
      Map<Integer, Long> previewed = new HashMap<>();
      chosen.forEach(each -> previewed.put(each.partition(), ends.getOrDefault(each, -1L)));
      if (!deletion.confirmRecords(session.admin(), new TopicName(topic), previewed)) {
        return ExitCode.OK;
      }
      for (TopicPartition each : chosen) {
        long end = ends.getOrDefault(each, -1L);
        starts.put(each, AdminSession.await(session.admin().deleteRecords(each, end)));
      }
    }
    show(starts);
    return ExitCode.OK;
  }

  /** Deletes after a question, and returns the new log start offsets. */
  private Map<TopicPartition, Long> asPreviewed(
      ChangeQuestions questions, List<TopicPartition> chosen) throws InterruptedException {
    Admin admin = questions.admin();
    Map<TopicPartition, Long> ends = new HashMap<>();
    chosen.forEach(each -> ends.put(each, -1L));
    ends.putAll(ends(admin, chosen));
    ChangePreview preview =
        AdminSession.await(
            admin.previews().ofChange(ChangePreview.Action.DELETE_RECORDS, topic, ends));
    Iterator<Long> next = questions.confirm(preview, DeletionOptions.lines(preview)).iterator();
    Map<TopicPartition, Long> starts = new LinkedHashMap<>();
    preview.partitions().forEach(each -> starts.put(each.partition(), next.next()));
    return starts;
  }

  /** Where to end; nothing for partitions of which all records go. */
  private Map<TopicPartition, Long> ends(Admin admin, List<TopicPartition> chosen)
      throws InterruptedException {
    if (before == null) {
      // Records that arrive while the user thinks were not in the question.
      return deletion.asks() ? AdminSession.offsets(admin, chosen, Admin.LATEST) : Map.of();
    }
    Map<TopicPartition, Long> ends = before.in(admin, chosen);
    // All records of a partition that has fewer are before the offset.
    AdminSession.offsets(admin, chosen, Admin.LATEST)
        .forEach((partition, last) -> ends.merge(partition, last, Math::min));
    return ends;
  }

  private void show(Map<TopicPartition, Long> starts) {
    if (output.isJson()) {
      JsonArray rows = new JsonArray();
      starts.forEach(
          (partition, start) -> rows.add(GroupReport.json(partition).put("start", start)));
      print(new JsonObject().put("topic", topic).put("partitions", rows).encode());
      return;
    }
    print("records deleted: " + topic);
    Table table = new Table("PARTITION", "START");
    starts.forEach((partition, start) -> table.row(partition.partition(), start));
    table.lines().forEach(this::print);
  }
}
