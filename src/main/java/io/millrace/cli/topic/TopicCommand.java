package io.millrace.cli.topic;

import io.millrace.cli.common.AdminSession;
import io.millrace.cli.common.ChangeQuestions;
import io.millrace.cli.common.ClientOptions;
import io.millrace.cli.common.CommandGroup;
import io.millrace.cli.common.DeletionOptions;
import io.millrace.cli.common.OutputOption;
import io.millrace.cli.common.Table;
import io.millrace.cli.common.Terminal;
import io.millrace.cli.common.TopicNames;
import io.millrace.cli.common.TopicReport;
import io.millrace.cli.common.TopicReport.PartitionReport;
import io.millrace.cli.common.TrafficColumns;
import io.millrace.cli.link.LinkText;
import io.millrace.cli.records.ConsumeCommand;
import io.millrace.cli.records.ProduceCommand;
import io.millrace.cli.restore.TopicRestoreCommand;
import io.millrace.client.Admin;
import io.millrace.client.KeyHistoryStatus;
import io.millrace.client.TopicChange;
import io.millrace.client.TopicDetails;
import io.millrace.client.TopicDetails.PartitionDetails;
import io.millrace.model.ChangePreview;
import io.millrace.model.ChildPartition;
import io.millrace.model.ErrorCode;
import io.millrace.model.InternalTopics;
import io.millrace.model.StreamException;
import io.millrace.model.TopicName;
import io.millrace.model.config.TopicSettings;
import io.millrace.model.link.MirrorOrigin;
import io.vertx.core.Future;
import io.vertx.core.json.JsonArray;
import io.vertx.core.json.JsonObject;
import java.util.Arrays;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Parameters;

/**
 * The {@code topic} command, with a method for each of its subcommands, except those that have
 * options of their own.
 */
@Command(
    name = "topic",
    description = "Create, list, describe, alter and delete topics.",
    synopsisSubcommandLabel = "COMMAND",
    sortOptions = false,
    subcommands = {
      TopicSplitCommand.class,
      TopicDeleteRecordsCommand.class,
      TopicAcceptLossCommand.class,
      TopicRestoreCommand.class,
      ProduceCommand.class,
      ConsumeCommand.class
    })
public final class TopicCommand extends CommandGroup {
  private static final String COUNTS_OFFSETS =
      "RECORDS is an upper bound: it includes transaction markers, and aborted, compacted and"
          + " erased records.";

  public TopicCommand() {
    super("create, list, describe, alter, split, accept-loss, restore, delete-records or delete");
  }

  @Command(name = "create", description = "Create one or more topics.", sortOptions = false)
  void create(
      @Mixin ClientOptions client,
      @Parameters(
              paramLabel = "TOPIC",
              arity = "1..*",
              description = "A topic name: 1 to 249 characters from A-Z a-z 0-9 . _ -")
          List<String> topics,
      @Option(
              names = {"-p", "--partitions"},
              paramLabel = "N",
              defaultValue = "-1",
              description = "Number of partitions (default: the broker's num.partitions).")
          int partitions,
      @Option(
              names = {"-r", "--replication-factor"},
              paramLabel = "N",
              defaultValue = "-1",
              description =
                  "Number of replicas per partition (default: up to 3, as the cluster grows).")
          int replicationFactor,
      @Option(
              names = {"-c", "--config"},
              paramLabel = "NAME=VALUE",
              description = "A topic setting, such as retention.ms=3600000; may be repeated.")
          Map<String, String> settings,
      @Option(
              names = {"--dry-run", "--validate-only"},
              description = "Validate the request without creating anything.")
          boolean validateOnly,
      @Option(
              names = "--if-not-exists",
              description =
                  "Skip topics that already exist, unless they have fewer partitions, retain less, or lack a feature or a protection.")
          boolean ifNotExists,
      @Mixin OutputOption output)
      throws InterruptedException {
    JsonArray json = new JsonArray();
    try (AdminSession session = new AdminSession(client)) {
      Admin admin = session.admin();
      Map<String, String> given = settings == null ? Map.of() : settings;
      for (TopicName name : topics.stream().distinct().map(TopicName::new).toList()) {
        Optional<Integer> count =
            AdminSession.unless(
                    ifNotExists ? ErrorCode.TOPIC_ALREADY_EXISTS : ErrorCode.NONE,
                    replicationFactor < 0
                        ? admin.createTopic(name, partitions, given, validateOnly)
                        : admin.createTopic(
                            name, partitions, replicationFactor, given, validateOnly))
                .map(TopicChange::partitions);
        if (count.isEmpty()) {
          ExistingTopic.check(admin, name, partitions, given).ifPresent(err()::println);
        }
        if (output.isJson()) {
          json.add(creation(name, count, validateOnly));
        } else if (count.isEmpty()) {
          print("exists: " + name);
        } else {
          String done = validateOnly ? "could be created" : "created";
          print("%s: %s with %s".formatted(done, name, counted(count.get())));
        }
      }
    } finally {
      // Also after a failure, since the topics before it stay.
      if (!json.isEmpty()) {
        print(json.encode());
      }
    }
  }

  @Command(
      name = "list",
      aliases = "ls",
      description = {"List all topics.", COUNTS_OFFSETS},
      sortOptions = false)
  void list(
      @Mixin ClientOptions client,
      @Mixin OutputOption output,
      @Option(names = "--exclude-internal", description = "Exclude internal topics.")
          boolean excludesInternal)
      throws InterruptedException {
    try (AdminSession session = new AdminSession(client)) {
      List<TopicReport> topics =
          session.withOffsets(
              AdminSession.await(session.admin().listTopics()).stream()
                  .filter(each -> !excludesInternal || !isInternal(each))
                  .toList());
      if (output.isJson()) {
        print(new JsonArray(topics.stream().map(TopicReport::json).toList()).encode());
        return;
      }
      Table table = new Table("TOPIC", "PARTITIONS", "RECORDS", "SETTINGS", "BYTES", "RECORDS/S");
      topics.forEach(
          topic ->
              table.row(
                  topic.details().name(),
                  topic.partitions().size(),
                  TopicReport.recordsText(topic.partitions()),
                  settingsText(topic.details()),
                  topic.load().sizeBytes(),
                  topic.load().recordsInPerSecond()));
      table.lines().forEach(this::print);
      explainCount(topics);
    }
  }

  @Command(
      name = "describe",
      description = {"Describe a topic and its partitions.", COUNTS_OFFSETS},
      sortOptions = false)
  void describe(
      @Mixin ClientOptions client,
      @Mixin OutputOption output,
      @Parameters(paramLabel = "TOPIC", description = "The topic's name.") String topic)
      throws InterruptedException {
    try (AdminSession session = new AdminSession(client)) {
      TopicReport report = session.describe(TopicNames.find(session.admin(), topic));
      TopicDetails details = report.details();
      Optional<MirrorOrigin> origin =
          AdminSession.await(session.admin().links().originOf(new TopicName(details.name())));
      Optional<KeyHistoryStatus> index =
          Boolean.parseBoolean(details.settings().get(TopicSettings.KEY_HISTORY_ENABLE.name()))
              ? Optional.of(AdminSession.await(session.admin().keyHistoryStatus(details.name())))
              : Optional.empty();
      List<ChildPartition> children = session.children(new TopicName(details.name()));
      TrafficColumns traffic =
          new TrafficColumns(
              AdminSession.await(
                  session.admin().cluster().partitionTraffic(new TopicName(details.name()))));
      if (output.isJson()) {
        JsonObject json = report.json(children);
        traffic.addTo(json.getJsonArray("partitions"), "partition");
        origin.ifPresent(of -> json.put("mirror", of.toJson()));
        index.ifPresent(
            of ->
                json.put(
                    "keyHistory",
                    JsonObject.of(
                        "sizeBytes",
                        of.sizeBytes(),
                        "indexedBytes",
                        of.indexedBytes(),
                        "unindexedBytes",
                        of.unindexedBytes())));
        print(json.encode());
        return;
      }
      print(
          "topic %s, id %s, %s"
              .formatted(details.name(), details.topicId(), counted(details.partitions().size())));
      origin.map(LinkText::origin).ifPresent(this::print);
      print("settings: " + settingsText(details));
      print("replication factor: " + report.replicationFactorText());
      print(
          "%,d bytes in all replicas; written now: %,.1f records/s, %,.0f bytes/s"
              .formatted(
                  report.load().sizeBytes(),
                  report.load().recordsInPerSecond(),
                  report.load().bytesInPerSecond()));
      index.ifPresent(
          of ->
              print(
                  "key history index: %,d bytes; covers %,d bytes of records, %,d are not indexed yet"
                      .formatted(of.sizeBytes(), of.indexedBytes(), of.unindexedBytes())));
      long lacking =
          details.partitions().stream()
              .filter(p -> !p.inSyncReplicas().containsAll(p.replicas()))
              .count();
      if (lacking > 0) {
        print("under-replicated: " + counted((int) lacking));
      }
      printPartitions(report, children, traffic);
      explainCount(List.of(report));
    }
  }

  /** Adds a note for people. Programs parse the table, so a pipe gets none. */
  private void explainCount(List<TopicReport> topics) {
    if (topics.stream()
            .flatMap(topic -> topic.partitions().stream())
            .anyMatch(each -> each.records() > 0)
        && Terminal.showsOutput()) {
      err().println(COUNTS_OFFSETS);
    }
  }

  /** Only a split topic has the columns PARENT and BOUNDARY. */
  private void printPartitions(
      TopicReport report, List<ChildPartition> children, TrafficColumns traffic) {
    String[] columns = {
      "PARTITION",
      "LEADER",
      "EPOCH",
      "REPLICAS",
      "ISR",
      "START",
      "END",
      "RECORDS",
      "STABLE",
      "PARENT",
      "BOUNDARY"
    };
    int shown = columns.length - (children.isEmpty() ? 2 : 0);
    Map<Integer, ChildPartition> byNumber = new HashMap<>();
    children.forEach(child -> byNumber.put(child.partition(), child));
    Table table = new Table(ending(columns, shown, TrafficColumns.IN, TrafficColumns.OUT));
    for (PartitionReport partition : report.partitions()) {
      PartitionDetails p = partition.details();
      ChildPartition child = byNumber.get(p.partition());
      Object[] cells = {
        p.partition(),
        p.leader(),
        p.leaderEpoch(),
        p.replicas(),
        p.inSyncReplicas(),
        partition.logStartOffset(),
        partition.highWatermark(),
        TopicReport.recordsText(List.of(partition)),
        partition.lastStableOffset(),
        child == null ? "-" : child.parent(),
        child == null ? "-" : child.boundary()
      };
      table.row(ending(cells, shown, traffic.in(p.partition()), traffic.out(p.partition())));
    }
    table.lines().forEach(this::print);
    for (PartitionReport partition : report.partitions()) {
      if (partition.blocking() != null) {
        print(partition.waiting(partition.blocking()));
      }
    }
  }

  /** So many of these cells, and two more. */
  private static <T> T[] ending(T[] cells, int shown, T lastButOne, T last) {
    T[] row = Arrays.copyOf(cells, shown + 2);
    row[shown] = lastButOne;
    row[shown + 1] = last;
    return row;
  }

  @Command(
      name = "alter",
      description = "Change a topic's settings or replication factor, or add partitions.",
      sortOptions = false)
  void alter(
      @Mixin ClientOptions client,
      @Parameters(paramLabel = "TOPIC", description = "The topic's name.") String topic,
      @Option(
              names = {"-c", "--config"},
              paramLabel = "NAME=VALUE",
              description = "A topic setting to change. An empty value restores the default.")
          Map<String, String> settings,
      @Option(
              names = {"-p", "--partitions"},
              paramLabel = "N",
              defaultValue = "0",
              description =
                  "The new total number of partitions. Keys may map to different partitions"
                      + " afterwards. To keep each key's order, use 'topic split'.")
          int partitions,
      @Option(
              names = {"-r", "--replication-factor"},
              paramLabel = "N",
              description =
                  "The new number of replicas per partition. Surplus replicas are deleted.")
          Optional<Integer> replicationFactor,
      @Option(
              names = "--force",
              description =
                  "Add partitions to a compacted topic too. It keeps the old value of each key that moves.")
          boolean force,
      @Mixin DeletionOptions deletion)
      throws InterruptedException {
    Map<String, String> changes = settings == null ? Map.of() : new LinkedHashMap<>(settings);
    if (changes.isEmpty() && partitions == 0 && replicationFactor.isEmpty()) {
      throw new ParameterException(
          spec.subcommands().get("alter"),
          "nothing to change: give --config or --partitions, or --replication-factor");
    }
    try (AdminSession session = new AdminSession(client)) {
      TopicName name = new TopicName(topic);
      SplitWarnings.of(session, name, changes).forEach(each -> err().println("warning: " + each));
      if (!deletion.confirm(
          session.admin(),
          changes.isEmpty()
              ? Future.succeededFuture(List.of())
              : session.admin().previews().ofTopicSettings(name, changes))) {
        return;
      }
      if (!changes.isEmpty()) {
        AdminSession.await(session.admin().alterTopic(name, changes));
        deletion.onChanged();
        print("changed: " + topic + " " + changes);
      }
      if (replicationFactor.isPresent()) {
        AdminSession.await(
            session.admin().cluster().alterReplicationFactor(name, replicationFactor.get()));
        print(topic + " has replication factor " + replicationFactor.get());
      }
      if (partitions != 0) {
        addPartitions(session.admin(), name, partitions, force);
      }
    }
  }

  private void addPartitions(Admin admin, TopicName name, int total, boolean force)
      throws InterruptedException {
    TopicChange grown = AdminSession.await(admin.createPartitions(name, total, force));
    print("%s has %s".formatted(name, counted(grown.partitions())));
    if (Terminal.showsOutput()) {
      err()
          .println(
              "Keys may have moved. 'millrace topic split' adds partitions and keeps each key's order.");
    }
  }

  @Command(
      name = "delete",
      description = "Delete one or more topics and their records.",
      sortOptions = false)
  void delete(
      @Mixin ClientOptions client,
      @Mixin DeletionOptions deletion,
      @Option(names = "--if-exists", description = "Skip topics that do not exist.")
          boolean ifExists,
      @Parameters(paramLabel = "TOPIC", arity = "1..*", description = "The topic's name.")
          List<String> topics)
      throws InterruptedException {
    try (AdminSession session = new AdminSession(client)) {
      Optional<ChangeQuestions> questions = deletion.questions(session.admin());
      for (TopicName name : topics.stream().distinct().map(TopicName::new).toList()) {
        try {
          if (questions.isPresent()) {
            questions
                .get()
                .change(
                    ChangePreview.Action.DELETE_TOPIC,
                    name.value(),
                    Map.of(),
                    DeletionOptions::lines);
            print("deleted: " + name);
          } else if (deletion.confirmRecords(session.admin(), name, Map.of())) {
            AdminSession.await(session.admin().deleteTopic(name));
            print("deleted: " + name);
          }
        } catch (StreamException e) {
          if (!ifExists || e.code() != ErrorCode.UNKNOWN_TOPIC_OR_PARTITION) {
            throw e;
          }
        }
      }
    }
  }

  /**
   * @param count of its partitions; empty if the topic existed
   */
  private static JsonObject creation(
      TopicName name, Optional<Integer> count, boolean validateOnly) {
    return new JsonObject()
        .put("name", name.value())
        .put("existed", count.isEmpty())
        .put("created", count.isPresent() && !validateOnly)
        .put("partitions", count.orElse(null));
  }

  private static boolean isInternal(TopicDetails topic) {
    TopicName name = new TopicName(topic.name());
    return name.isInternal()
        || name.equals(InternalTopics.SHARE_STATE)
        || name.equals(InternalTopics.SCHEMAS);
  }

  private static String counted(int partitions) {
    return partitions == 1 ? "1 partition" : partitions + " partitions";
  }

  private static String settingsText(TopicDetails topic) {
    return topic.settings().isEmpty() ? "defaults" : topic.settings().toString();
  }
}
