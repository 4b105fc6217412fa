package io.millrace.cli.queue;

import io.millrace.cli.common.AdminSession;
import io.millrace.cli.common.ClientOptions;
import io.millrace.cli.common.CommandGroup;
import io.millrace.cli.common.Escapes;
import io.millrace.cli.common.ExitCode;
import io.millrace.cli.common.OutputOption;
import io.millrace.cli.common.Table;
import io.millrace.cli.common.YesOption;
import io.millrace.cli.group.GroupDeletion;
import io.millrace.cli.group.GroupSettingNotes;
import io.millrace.cli.group.QueueReport;
import io.millrace.cli.records.RecordFormat;
import io.millrace.cli.records.RecordLookup;
import io.millrace.client.Admin;
import io.millrace.client.ConsumerRecord;
import io.millrace.client.TopicDetails;
import io.millrace.model.ErrorCode;
import io.millrace.model.StreamException;
import io.millrace.model.TopicName;
import io.millrace.model.config.OwnGroupSettings;
import io.millrace.model.config.OwnShareSettings;
import io.millrace.model.config.Setting;
import io.millrace.model.config.TopicSettings;
import io.millrace.model.share.DeadLetterAction;
import io.millrace.model.share.QueueDescription;
import io.millrace.model.share.QueueJson;
import io.millrace.model.share.QueuePartition;
import io.millrace.model.share.QueueRange;
import io.millrace.model.share.Run;
import io.millrace.model.share.ShareInspection;
import io.millrace.model.share.ShareObstacle;
import io.vertx.core.json.JsonArray;
import io.vertx.core.json.JsonObject;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** The {@code queue} command, with a method for each of its subcommands except {@code requeue}. */
@Command(
    name = "queue",
    description =
        "Manage work queues (share groups), and inspect, redeliver or purge their records.",
    synopsisSubcommandLabel = "COMMAND",
    subcommands = QueueRequeueCommand.class,
    sortOptions = false,
    footer = "%nA queue is a group: 'millrace group reset' and 'group delete' work on it.")
public final class QueueCommand extends CommandGroup {
  private static final int SHOWN_CHARS = 60;

  /** Options that select records of a queue. */
  static final class RangeOptions {
    @Option(
        names = "--topic",
        paramLabel = "TOPIC",
        description = "Limit the command to this topic.")
    private String topic = "";

    @Option(
        names = {"-p", "--partition"},
        paramLabel = "N",
        description = "Limit the command to this partition of the topic.")
    private int partition = QueueRange.ALL_PARTITIONS;

    @Option(
        names = "--offset",
        paramLabel = "N",
        description = "Limit the command to the record at this offset of the partition.")
    private @Nullable Long offset;

    QueueRange range() {
      return offset == null
          ? new QueueRange(topic, partition, 0, ShareInspection.ALL)
          : new QueueRange(topic, partition, offset, offset);
    }
  }

  public QueueCommand() {
    super("list, describe, set, unset, peek, redeliver, requeue, purge or delete");
  }

  @Command(name = "list", aliases = "ls", description = "List all queues.", sortOptions = false)
  void list(@Mixin ClientOptions client, @Mixin OutputOption output) throws InterruptedException {
    List<QueueDescription> queues = new ArrayList<>();
    try (AdminSession session = new AdminSession(client)) {
      for (String name : AdminSession.await(session.admin().queues().list())) {
        AdminSession.unless(ErrorCode.GROUP_ID_NOT_FOUND, session.admin().queues().describe(name))
            .ifPresent(queues::add);
      }
    }
    print(
        output.isJson()
            ? List.of(new JsonArray(queues.stream().map(QueueJson::of).toList()).encode())
            : QueueReport.list(queues));
  }

  @Command(
      name = "describe",
      description = "Show a queue's settings, and its backlog by state in each partition.",
      sortOptions = false)
  void describe(
      @Mixin ClientOptions client,
      @Mixin OutputOption output,
      @Parameters(paramLabel = "QUEUE", description = "The queue's name.") String group)
      throws InterruptedException {
    QueueDescription queue = AdminSession.ask(client, admin -> admin.queues().describe(group));
    print(output.isJson() ? json(QueueJson.of(queue)) : QueueReport.describe(queue));
  }

  @Command(
      name = "set",
      aliases = "create",
      description = "Change a queue's settings, even before its first worker starts.",
      sortOptions = false)
  int set(
      @Mixin ClientOptions client,
      @Option(
              names = "--dead-letter-topic",
              paramLabel = "TOPIC",
              description =
                  "Copy dead letters to this topic. It is created if necessary, and configured"
                      + " to accept them.")
          @Nullable String deadLetters,
      @Option(
              names = "--topic",
              paramLabel = "TOPIC",
              description =
                  "Start the queue on this topic now, so that its backlog is shown before its first worker starts; may be repeated.")
          @Nullable List<String> topics,
      @Parameters(index = "0", paramLabel = "QUEUE", description = "The queue's name.")
          String group,
      @Parameters(
              index = "1..*",
              paramLabel = "NAME=VALUE",
              description =
                  "The settings, such as share.order=key or share.delivery.count.limit=3.")
          @Nullable Map<String, String> values)
      throws InterruptedException {
    Map<String, String> changes = new HashMap<>(values == null ? Map.of() : values);
    if (deadLetters != null) {
      changes.put(OwnShareSettings.DEAD_LETTER_TOPIC.name(), deadLetters);
    }
    if (changes.containsValue("")) {
      throw usageError("set needs NAME=VALUE; to remove a value, use 'queue unset'");
    }
    // Checked first, so that a mistake leaves no topic behind.
    OwnGroupSettings.none().with(changes);
    try (AdminSession session = new AdminSession(client)) {
      if (deadLetters != null) {
        acceptDeadLetters(session.admin(), group, new TopicName(deadLetters));
      }
      if (!changes.isEmpty() || topics == null) {
        alter(session.admin(), group, changes);
      } else {
        Map<String, String> earlier = GroupSettingNotes.stored(session.admin(), group);
        if (!earlier.isEmpty()) {
          printSettings(group, earlier);
        }
      }
      if (topics != null) {
        session.startQueue(group, topics);
        print(Escapes.show(group) + " reads " + String.join(", ", topics));
      }
    }
    return ExitCode.OK;
  }

  @Command(
      name = "delete",
      description = "Delete a queue without workers. Its topics keep their records.",
      sortOptions = false)
  void delete(
      @Mixin ClientOptions client,
      @Mixin YesOption yes,
      @Option(names = "--dry-run", description = "Show what would be deleted.") boolean dryRun,
      @Parameters(paramLabel = "QUEUE", description = "The queue's name.") String group)
      throws InterruptedException {
    try (AdminSession session = new AdminSession(client)) {
      Admin admin = session.admin();
      // The description fails for a consumer group of that name.
      AdminSession.await(admin.queues().describe(group));
      if (dryRun) {
        GroupDeletion.preview(admin, group).forEach(this::print);
        return;
      }
      GroupDeletion.run(admin, group, yes.questions(admin));
      print("deleted: " + group);
      GroupSettingNotes.afterDeletion(admin, group).ifPresent(this::print);
    }
  }

  private void acceptDeadLetters(Admin admin, String group, TopicName topic)
      throws InterruptedException {
    AdminSession.unless(
            ErrorCode.UNKNOWN_TOPIC_OR_PARTITION,
            admin.describeTopics(List.of(topic)).map(all -> all.get(0)))
        .filter(
            found ->
                found
                    .settings()
                    .getOrDefault(TopicSettings.CLEANUP_POLICY.name(), "")
                    .contains("compact"))
        .ifPresent(
            found -> {
              throw new StreamException(
                  ErrorCode.INVALID_CONFIG,
                  "topic '%s' is compacted, which would remove dead letters; choose another"
                      .formatted(topic));
            });
    Map<String, String> accepting = Map.of(TopicSettings.DEAD_LETTERS.name(), "true");
    if (AdminSession.unless(
            ErrorCode.UNKNOWN_TOPIC_OR_PARTITION, admin.alterTopic(topic, accepting))
        .isEmpty()) {
      Map<String, String> settings = new TreeMap<>(accepting);
      settings.putAll(largerLimits(admin, group));
      AdminSession.await(admin.createTopic(topic, -1, settings, false));
      print("created: " + topic);
      for (Setting<?> limit :
          List.of(TopicSettings.RETENTION_MS, TopicSettings.MAX_MESSAGE_BYTES)) {
        String value = settings.get(limit.name());
        print(
            value == null
                ? "  %s: the brokers' default (%s unless changed)"
                    .formatted(limit, limit.defaultValue())
                : "  %s=%s, as in the queue's topics".formatted(limit, value));
      }
    }
  }

  /** The limits in which the topics that a queue has read allow more than the defaults. */
  private static Map<String, String> largerLimits(Admin admin, String group)
      throws InterruptedException {
    List<String> read =
        AdminSession.await(admin.queues().list()).contains(group)
            ? AdminSession.await(admin.queues().describe(group)).topics()
            : List.of();
    List<TopicDetails> topics =
        read.isEmpty()
            ? List.of()
            : AdminSession.await(admin.describeTopics(read.stream().map(TopicName::new).toList()));
    Map<String, String> larger = new HashMap<>();
    for (Setting<? extends Number> limit :
        List.of(TopicSettings.RETENTION_MS, TopicSettings.MAX_MESSAGE_BYTES)) {
      // Without a sign, -1 for no limit is the largest.
      topics.stream()
          .map(each -> each.settings().get(limit.name()))
          .filter(Objects::nonNull)
          .map(text -> limit.parse(text).longValue())
          .filter(value -> Long.compareUnsigned(value, limit.defaultValue().longValue()) > 0)
          .max(Long::compareUnsigned)
          .ifPresent(value -> larger.put(limit.name(), value.toString()));
    }
    return larger;
  }

  @Command(
      name = "unset",
      description = "Remove a queue's settings, reverting to the broker defaults.",
      sortOptions = false)
  int unset(
      @Mixin ClientOptions client,
      @Parameters(index = "0", paramLabel = "QUEUE", description = "The queue's name.")
          String group,
      @Parameters(
              index = "1..*",
              arity = "1..*",
              paramLabel = "NAME",
              description = "The settings.")
          List<String> names)
      throws InterruptedException {
    try (AdminSession session = new AdminSession(client)) {
      return alter(
          session.admin(),
          group,
          names.stream().distinct().collect(Collectors.toMap(name -> name, name -> "")));
    }
  }

  private int alter(Admin admin, String group, Map<String, String> changes)
      throws InterruptedException {
    printSettings(group, AdminSession.await(admin.queues().alter(group, changes)));
    return ExitCode.OK;
  }

  private void printSettings(String group, Map<String, String> settings) {
    print("settings of " + Escapes.show(group) + (settings.isEmpty() ? ": none of its own" : ":"));
    print(QueueReport.settings(settings));
  }

  @Command(
      name = "peek",
      description = "Show unfinished records with their states, without locking them.",
      sortOptions = false)
  void peek(
      @Mixin ClientOptions client,
      @Mixin OutputOption output,
      @Mixin RangeOptions chosen,
      @Option(
              names = {"-n", "--max"},
              paramLabel = "N",
              defaultValue = "10",
              description = "Maximum number of records, up to 1000 (default: ${DEFAULT-VALUE}).")
          int max,
      @Option(
              names = "--dead",
              description = "Show the dead letters that can be redelivered instead.")
          boolean dead,
      @Parameters(paramLabel = "QUEUE", description = "The queue's name.") String group)
      throws InterruptedException, IOException {
    QueueRange range = chosen.range();
    Table table =
        new Table("TOPIC", "PARTITION", "OFFSET", "STATE", "DELIVERIES", "DUE", "KEY", "VALUE");
    JsonArray records = new JsonArray();
    List<String> reasons = new ArrayList<>();
    List<QueuePartition> found;
    try (AdminSession session = new AdminSession(client);
        RecordLookup log = new RecordLookup(client)) {
      found =
          AdminSession.await(
              dead
                  ? session.admin().queues().peekDead(group, range, max)
                  : session.admin().queues().peek(group, range, max));
      for (QueuePartition each : found) {
        for (Run run : each.status().runs()) {
          for (long offset = run.firstOffset(); offset <= run.lastOffset(); offset++) {
            ConsumerRecord record = log.at(each.partition(), offset).orElse(null);
            if (record != null && output.isJson()) {
              records.add(
                  new JsonObject(QueueJson.peeked(each, run, offset)).mergeIn(json(record)));
            } else if (record != null) {
              table.row(
                  record.topic(),
                  record.partition(),
                  offset,
                  QueueJson.word(run.state()),
                  run.deliveryCount(),
                  run.state().isTimed() ? Instant.ofEpochMilli(run.dueMs()) : "-",
                  shortened(record.keyText()),
                  shortened(record.valueText()));
              String reason = each.status().reasonOf(offset);
              if (!reason.isEmpty()) {
                reasons.add(
                    "millrace: %s@%s failed: %s"
                        .formatted(each.partition(), offset, Escapes.show(reason)));
              }
            }
          }
        }
      }
    }
    print(output.isJson() ? List.of(records.encode()) : table.lines());
    out().flush();
    reasons.forEach(err()::println);
    noteGone(found);
    requireAnswers(found);
  }

  private static String shortened(@Nullable String text) {
    return text == null
        ? "-"
        : text.codePointCount(0, text.length()) <= SHOWN_CHARS
            ? text
            : text.substring(0, text.offsetByCodePoints(0, SHOWN_CHARS)) + "...";
  }

  @Command(
      name = "purge",
      description =
          "Discard records that no worker has locked, so that they are never delivered. With"
              + " --offset, cancel one job. The records stay in the topic.",
      sortOptions = false)
  void purge(
      @Mixin ClientOptions client,
      @Mixin OutputOption output,
      @Mixin RangeOptions chosen,
      @Option(
              names = "--all",
              description = "Apply to all of the queue's topics that you have permission to read.")
          boolean all,
      @Option(
              names = "--dead",
              description =
                  "Discard dead letters instead, so that they cannot be redelivered or requeued.")
          boolean dead,
      @Parameters(paramLabel = "QUEUE", description = "The queue's name.") String group)
      throws InterruptedException {
    QueueRange range = chosen.range();
    if (all != range.topic().isEmpty()) {
      throw usageError("purge needs either --topic or --all");
    }
    List<QueuePartition> results =
        AdminSession.ask(
            client,
            admin ->
                dead
                    ? admin.queues().changeDead(group, range, DeadLetterAction.PURGE, 0, 0)
                    : admin.queues().purge(group, range));
    long purged = results.stream().mapToLong(each -> each.status().purged()).sum();
    if (chosen.offset != null && purged == 0 && !dead) {
      requireAnswers(results);
      throw new StreamException(
          ErrorCode.NOT_FOUND,
          "offset %s was not purged: it is finished, a worker has it, or it is not written yet"
              .formatted(chosen.offset));
    }
    long locked = chosen.offset == null && !dead ? QueueDescription.countsOf(results).locked() : 0;
    print(
        output.isJson()
            ? json(QueueJson.purged(results))
            : List.of("purged: " + purged + (locked == 0 ? "" : "; left with workers: " + locked)));
    requireAnswers(results);
  }

  @Command(
      name = "redeliver",
      description =
          "Redeliver dead letters to this queue only, with new delivery attempts. Nothing is"
              + " written to the topic, and repeating the command creates no duplicates.",
      sortOptions = false)
  void redeliver(
      @Mixin ClientOptions client,
      @Mixin OutputOption output,
      @Mixin RangeOptions chosen,
      @Option(
              names = "--all",
              description = "Apply to all of the queue's topics that you have permission to read.")
          boolean all,
      @Option(
              names = "--force",
              description =
                  "Redeliver even if 'queue requeue' of 0.3.0 may have requeued them, or if the"
                      + " queue uses key order and partitions were added since.")
          boolean force,
      @Parameters(paramLabel = "QUEUE", description = "The queue's name.") String group)
      throws InterruptedException {
    QueueRange range = chosen.range();
    if (all != range.topic().isEmpty()) {
      throw usageError("redeliver needs either --topic or --all");
    }
    DeadLetterAction action = force ? DeadLetterAction.FORCE_REDELIVER : DeadLetterAction.REDELIVER;
    List<QueuePartition> results =
        AdminSession.ask(client, admin -> admin.queues().changeDead(group, range, action, 0, 0));
    long count = results.stream().mapToLong(each -> each.status().purged()).sum();
    print(
        output.isJson() ? json(QueueJson.redelivered(results)) : List.of("redelivered: " + count));
    noteGone(results);
    requireAnswers(results);
  }

  private void noteGone(List<QueuePartition> results) {
    for (QueuePartition each : results) {
      String gone = each.status().obstacles().get(ShareObstacle.GONE_DEAD_LETTERS);
      if (gone != null) {
        err().println("millrace: " + each.partition() + ": " + Escapes.show(gone));
      }
    }
  }

  private static void requireAnswers(List<QueuePartition> results) {
    List<QueuePartition> failed = results.stream().filter(each -> !each.isKnown()).toList();
    if (!failed.isEmpty()) {
      QueuePartition first = failed.get(0);
      throw new StreamException(
          first.status().error(),
          "%s of %s partitions failed, such as %s: %s"
              .formatted(failed.size(), results.size(), first.partition(), first.failure()));
    }
  }

  private static JsonObject json(ConsumerRecord record) throws IOException {
    ByteArrayOutputStream out = new ByteArrayOutputStream();
    RecordFormat.JSON.write(record, out, new RecordFormat.View(true, true, false));
    return new JsonObject(out.toString(StandardCharsets.UTF_8));
  }

  private static List<String> json(Map<String, @Nullable Object> members) {
    return List.of(new JsonObject(members).encode());
  }

  private void print(List<String> lines) {
    lines.forEach(this::print);
  }
}
