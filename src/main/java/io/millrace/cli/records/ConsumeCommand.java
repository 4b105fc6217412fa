package io.millrace.cli.records;

import io.millrace.cli.common.AdminSession;
import io.millrace.cli.common.ClientOptions;
import io.millrace.cli.common.CommandVertx;
import io.millrace.cli.common.ExitCode;
import io.millrace.cli.common.StartOption;
import io.millrace.cli.common.StopRequest;
import io.millrace.cli.common.Subcommand;
import io.millrace.client.Admin;
import io.millrace.client.BlockingConsumer;
import io.millrace.client.Consumer;
import io.millrace.client.ConsumerGap;
import io.millrace.client.ConsumerRecord;
import io.millrace.client.ConsumerSettings;
import io.millrace.client.OffsetAnswer;
import io.millrace.client.QueueWorkerSettings;
import io.millrace.client.StartPosition;
import io.millrace.client.Subscription;
import io.millrace.model.ErrorCode;
import io.millrace.model.StreamException;
import io.millrace.model.TopicPartition;
import io.vertx.core.Vertx;
import java.io.BufferedOutputStream;
import java.io.FileDescriptor;
import java.io.FileOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.io.PrintWriter;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.OptionalInt;
import java.util.concurrent.Callable;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** The {@code consume} command: writes a topic's records to standard output. */
@Command(
    name = "consume",
    description = "Print a topic's records up to its current end, or continuously with --follow.",
    sortOptions = false,
    footerHeading = "%nExamples:%n",
    footer = {
      "  millrace consume flights --max 3",
      "  millrace consume flights --from latest --follow --format json",
      "  millrace consume flights --via websocket --from last:10",
      "  millrace consume flights --where \"key = 'PHX' AND value.delay > 15\"",
      "  millrace consume flights --select delay,destination",
      "  millrace consume prices --from table --follow",
      "  millrace consume flights --group delays --follow",
      "  millrace consume mails --queue senders --follow",
      "  millrace consume orders --decode",
      "  millrace consume orders payments --until timestamp:2026-02-01",
      "  millrace consume --pattern 'orders[.].*' --follow",
      "  millrace consume orders --template '%%t %%p@%%o %%k=%%s\\n'",
      "",
      "Without --follow, a group member exits at the end of its assigned partitions.",
      "Without --follow, it fails after 10 s without a broker. Change that timeout",
      "with --property reconnect.timeout.ms=MS."
    })
public final class ConsumeCommand extends Subcommand implements Callable<Integer> {
  private static final Duration POLL_TIMEOUT = Duration.ofMillis(200);
  private static final Duration STOP_TIMEOUT = Duration.ofSeconds(5);
  private static final String NO_BROKER_MS = "10000";
  private static final int OUTPUT_BUFFER_BYTES = 1 << 16;

  @Mixin private ClientOptions client;

  @Parameters(arity = "0..*", paramLabel = "TOPIC", description = "The topics to consume.")
  private List<String> topics = new ArrayList<>();

  @Option(
      names = "--pattern",
      paramLabel = "REGEX",
      description =
          "Consume all topics whose whole name matches this pattern, including topics created"
              + " later.")
  private @Nullable String pattern;

  @Option(
      names = {"-o", "--from"},
      paramLabel = "WHERE",
      defaultValue = "earliest",
      description =
          "Where to start: earliest, latest, an offset (with --partition), last:N, a time such"
              + " as 2026-01-31, an age such as 1h, timestamp:T, resume:TOKEN, or table for the"
              + " latest record of each key (default: ${DEFAULT-VALUE}).")
  private String from;

  @Option(
      names = "--where",
      paramLabel = "CONDITION",
      description =
          "Filter records by a condition. Compare key, value, their fields, header.NAME or"
              + " timestamp with = != < <= > >=, IN, BETWEEN, LIKE, STARTS WITH and IS NULL."
              + " Combine conditions with AND, OR and NOT. 'a' IN value.tags tests an array.")
  private @Nullable String where;

  @Option(
      names = "--select",
      paramLabel = "PATHS",
      description = "Print only these comma-separated fields of each value.")
  private @Nullable String select;

  @Option(
      names = "--schema-version",
      paramLabel = "VERSION",
      description =
          "Decode, filter and select values as this version of the topic's Avro schema: a number, or latest.")
  private @Nullable String schemaVersion;

  @Option(
      names = {"-p", "--partition"},
      split = ",",
      paramLabel = "N",
      description = "Consume only this partition; may be repeated.")
  private List<Integer> partitions = new ArrayList<>();

  @Option(
      names = {"-g", "-G", "--group"},
      preprocessor = DashedValue.class,
      paramLabel = "GROUP",
      description =
          "Join this consumer group. Starts at its committed offsets, or at --from if there are"
              + " none, and commits the records it has printed.")
  private @Nullable String group;

  @Option(
      names = "--queue",
      preprocessor = DashedValue.class,
      paramLabel = "GROUP",
      description =
          "Join this queue (share group) as a worker, and accept each record after printing it."
              + " A new queue starts at the earliest record. With --from latest, it starts at the"
              + " end, or follows its share.auto.offset.reset.")
  private @Nullable String queue;

  @Option(
      names = "--until",
      paramLabel = "WHERE",
      converter = PlaceOption.Parser.class,
      description =
          "Stop in each partition before this offset, or before the first record of this time or"
              + " later: 2026-01-31, an age such as 1h, or timestamp:T.")
  private @Nullable PlaceOption until;

  @Option(
      names = {"-n", "-c", "--max"},
      paramLabel = "N",
      description = "Stop after this many records.")
  private long max = Long.MAX_VALUE;

  @Option(
      names = {"-f", "--follow"},
      description = "Keep waiting for new records, until --max or Ctrl-C.")
  private boolean follow;

  @Mixin private RecordOutput shown;

  @Option(
      names = "--via",
      paramLabel = "TRANSPORT",
      description = "The transport: tcp or websocket (default: ${DEFAULT-VALUE}).",
      defaultValue = "tcp")
  private String via;

  /**
   * Where the records go. Standard output, but not as a PrintStream, which keeps errors to itself.
   */
  public OutputStream output = new FileOutputStream(FileDescriptor.out);

  private @Nullable ConsumeEnds ends;
  private final AtomicBoolean caughtUp = new AtomicBoolean();
  private BooleanSupplier isStopped = () -> false;
  private long written;

  @Override
  public Integer call() throws InterruptedException {
    if (group == null && queue == null) {
      return read();
    }
    // After Ctrl-C, a member commits what it has written and leaves.
    try (StopRequest stop = StopRequest.within(STOP_TIMEOUT)) {
      isStopped = stop::isWanted;
      return read();
    }
  }

  private int read() throws InterruptedException {
    from = StartOption.canonical(from);
    Subscription subscription = subscription();
    // Who follows waits for a broker that is away for a while; who reads to the end wants to know.
    String reconnectTimeoutMs = follow ? "0" : NO_BROKER_MS;
    Map<String, String> chosen = new HashMap<>();
    chosen.put("via", via);
    chosen.put("reconnect.timeout.ms", reconnectTimeoutMs);
    if (queue != null) {
      chosen.put("group.id", queue);
      return work(chosen);
    }
    if (group != null) {
      chosen.put("group.id", group);
    }
    Map<String, String> settings = client.settings(chosen);
    boolean commitsAutomatically =
        ConsumerSettings.of(settings).get(ConsumerSettings.ENABLE_AUTO_COMMIT);
    try (AdminSession session = AdminSession.of(settings)) {
      beginOutput(settings, session.admin())
          .ifPresent(version -> settings.put("filter.schema.version", Integer.toString(version)));
      if (!isAtEnd(subscription.start(), session.admin())) {
        settings.putIfAbsent("auto.offset.reset", "earliest");
      }
      ends = until == null ? null : ConsumeEnds.find(session.admin(), until, topics, partitions);
    }
    Vertx vertx = CommandVertx.open();
    // Not closed here: that would write once more to a reader that may be gone.
    OutputStream out = new BufferedOutputStream(output, OUTPUT_BUFFER_BYTES);
    try {
      Consumer reader = reader(vertx, settings);
      try (BlockingConsumer consumer = BlockingConsumer.of(reader)) {
        consumer.tableListener(
            () -> shown.note("deletions may have been missed, so the whole table follows again"));
        consumer.subscribe(subscription);
        boolean endsWithRecords = copy(reader, consumer, out);
        if (endsWithRecords && group != null && commitsAutomatically) {
          consumer.commit();
        }
        if (consumer.undecodableRecords() > 0) {
          shown.note(
              (schemaVersion == null
                      ? "records that are neither JSON nor of a known schema, and so have no fields: "
                      : "records that cannot be read as that version, and so have no fields: ")
                  + consumer.undecodableRecords());
        }
      }
    } finally {
      vertx.close();
    }
    return ExitCode.OK;
  }

  /** Prepares the output, and returns the number of the schema version if one is asked for. */
  private OptionalInt beginOutput(Map<String, String> settings, Admin admin)
      throws InterruptedException {
    shown.begin(topics.size() != 1, client, settings, admin);
    return schemaVersion == null
        ? OptionalInt.empty()
        : OptionalInt.of(
            shown.decoding(client, settings, admin).readAs(topics.get(0), schemaVersion));
  }

  private int work(Map<String, String> chosen) throws InterruptedException {
    if (group != null || pattern != null || until != null || !partitions.isEmpty()) {
      throw usageError(
          "--queue reads whole topics: leave --group, --pattern, --partition and --until out");
    }
    if (where != null || select != null) {
      throw usageError("--queue reads whole records: leave --where and --select out");
    }
    if (!from.equals("earliest") && !from.equals("latest")) {
      throw usageError("with --queue, --from is earliest or latest");
    }
    chosen.put("auto.offset.reset", from);
    chosen.put("max.locked.records", QueueCopy.LOCKED_RECORDS);
    Map<String, String> settings = client.settings(chosen);
    QueueWorkerSettings.of(settings);
    try (AdminSession session = AdminSession.of(settings)) {
      var _ = beginOutput(settings, session.admin());
    }
    Vertx vertx = CommandVertx.open();
    OutputStream out = new BufferedOutputStream(output, OUTPUT_BUFFER_BYTES);
    try {
      new QueueCopy(records -> write(records, out), shown::note, isStopped)
          .run(vertx, settings, topics, max, follow);
    } finally {
      vertx.close();
    }
    return ExitCode.OK;
  }

  /** True if a start is at the end or beyond it, so that a reset to earliest would replay. */
  private static boolean isAtEnd(@Nullable StartPosition start, Admin admin)
      throws InterruptedException {
    if (start instanceof StartPosition.Offsets given) {
      Map<TopicPartition, OffsetAnswer> ends =
          AdminSession.await(admin.offsets(given.offsets().keySet(), Admin.LATEST));
      return given.offsets().entrySet().stream()
          .anyMatch(each -> isBeyond(each.getValue(), ends.get(each.getKey())));
    }
    return start instanceof StartPosition.Latest;
  }

  private static boolean isBeyond(long offset, @Nullable OffsetAnswer end) {
    return end == null || offset > end.offset();
  }

  private Subscription subscription() {
    if (topics.isEmpty() == (pattern == null)) {
      throw usageError("consume needs topics, or --pattern for their names");
    }
    if (pattern != null && until != null) {
      throw usageError("--until is for named topics");
    }
    if (group != null && !partitions.isEmpty()) {
      throw usageError("--group gives out the partitions: leave --partition out");
    }
    if (group != null && until != null) {
      throw usageError("--group commits all that it reads: leave --until out");
    }
    if (topics.size() != 1 && !partitions.isEmpty()) {
      throw usageError("--partition is for one named topic");
    }
    if (schemaVersion != null
        && (topics.size() != 1 || !schemaVersion.matches("latest|[1-9][0-9]*"))) {
      throw usageError("--schema-version is latest or a number from 1, for one named topic");
    }
    String topic = topics.isEmpty() ? "" : topics.get(0);
    return new Subscription(topics, pattern, partitions, null, false, where, select)
        .from(StartOption.parse(from, topic, partitions));
  }

  private Consumer reader(Vertx vertx, Map<String, String> settings) {
    PrintWriter err = err();
    return Consumer.create(vertx, settings)
        .caughtUpHandler(end -> caughtUp.set(true))
        .gapHandler(gap -> err.printf("millrace: %s%n", describe(gap)));
  }

  static String describe(ConsumerGap gap) {
    if (gap.cause().equals("incomplete")) {
      return "%s-%d may have more matches before offset %d; the search for the last ones ended early"
          .formatted(gap.topic(), gap.partition(), gap.toOffset());
    } else if (gap.cause().equals("deleted")) {
      return "topic %s was deleted; partition %d was read up to offset %d"
          .formatted(gap.topic(), gap.partition(), gap.fromOffset());
    } else if (gap.toOffset() <= gap.fromOffset()) {
      return "%s-%d goes back from offset %d to %d (%s)"
          .formatted(gap.topic(), gap.partition(), gap.fromOffset(), gap.toOffset(), gap.cause());
    } else if (gap.cause().equals("reset")) {
      return "%s-%d is skipped from offset %d to %d (reset)"
          .formatted(gap.topic(), gap.partition(), gap.fromOffset(), gap.toOffset());
    }
    // The server says "compaction" for any offsets that a log lacks, also for erased ones.
    String cause = gap.cause().equals("compaction") ? "" : " (" + gap.cause() + ")";
    return "%s-%d has no records from offset %d to %d any more%s"
        .formatted(gap.topic(), gap.partition(), gap.fromOffset(), gap.toOffset(), cause);
  }

  /** Returns whether the last poll had records, all of which were written. */
  private boolean copy(Consumer reader, BlockingConsumer consumer, OutputStream out)
      throws InterruptedException {
    boolean atEnd = false;
    boolean isRead = true;
    boolean isIdle = false;
    boolean endsWithRecords = false;
    while (written < max && !atEnd && isRead && !isStopped.getAsBoolean()) {
      // Read before the poll: what was there when the end was reached is polled before the end is
      // believed.
      boolean endSeen = caughtUp.get();
      Map<TopicPartition, Long> received =
          ends != null && isIdle ? AdminSession.await(reader.positions()) : Map.of();
      List<ConsumerRecord> records =
          consumer.poll(POLL_TIMEOUT, (int) Math.min(Integer.MAX_VALUE, max - written));
      isRead = write(records, out);
      isIdle = records.isEmpty();
      endsWithRecords = isRead && !isIdle;
      if (ends != null && isIdle) {
        ends.reach(received);
      }
      atEnd = (!follow && endSeen && records.isEmpty()) || (ends != null && ends.areReached());
    }
    return endsWithRecords;
  }

  /**
   * Writes records to standard output. Returns false if nobody reads it any more, as when {@code
   * head} has seen enough: that is a normal end, not a failure.
   */
  private boolean write(List<ConsumerRecord> records, OutputStream out)
      throws InterruptedException {
    try {
      for (ConsumerRecord record : records) {
        if (ends == null || ends.include(record)) {
          shown.write(record, out);
          written++;
        }
      }
      out.flush();
      return true;
    } catch (IOException e) {
      if (String.valueOf(e.getMessage()).contains("Broken pipe")) {
        return false;
      }
      throw new StreamException(
          ErrorCode.STORAGE_ERROR, "standard output cannot be written: " + e.getMessage(), e);
    }
  }
}
