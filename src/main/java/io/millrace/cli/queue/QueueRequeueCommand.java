package io.millrace.cli.queue;

import io.millrace.cli.common.AdminSession;
import io.millrace.cli.common.ClientOptions;
import io.millrace.cli.common.CommandVertx;
import io.millrace.cli.common.Escapes;
import io.millrace.cli.common.ExitCode;
import io.millrace.cli.common.Subcommand;
import io.millrace.cli.common.TopicPartitionsOption;
import io.millrace.cli.group.GroupReport;
import io.millrace.client.Admin;
import io.millrace.client.BlockingConsumer;
import io.millrace.client.BlockingProducer;
import io.millrace.client.Consumer;
import io.millrace.client.ConsumerRecord;
import io.millrace.client.GroupListing;
import io.millrace.client.GroupOffset;
import io.millrace.client.GroupPositions;
import io.millrace.client.Subscription;
import io.millrace.model.ErrorCode;
import io.millrace.model.StreamException;
import io.millrace.model.TopicName;
import io.millrace.model.TopicPartition;
import io.millrace.model.config.OwnShareSettings;
import io.vertx.core.Vertx;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.Callable;
import java.util.concurrent.atomic.AtomicBoolean;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/**
 * The {@code queue requeue} command: reads dead letters as a consumer group, for {@link Requeue} to
 * write them to their original topics.
 */
@Command(
    name = "requeue",
    description =
        "Write each of a queue's dead letters back to its original topic once. The group"
            + " QUEUE.requeue tracks the progress. All consumers of those topics receive the"
            + " records again; 'queue redeliver' affects only this queue.",
    sortOptions = false)
final class QueueRequeueCommand extends Subcommand implements Callable<Integer> {
  private static final Duration POLL_TIMEOUT = Duration.ofMillis(200);

  @Mixin private ClientOptions client;

  @Parameters(paramLabel = "QUEUE", description = "The queue's name.")
  private String group;

  @Option(
      names = "--from",
      paramLabel = "TOPIC",
      description = "The dead-letter topic (default: that of the queue).")
  private @Nullable String from;

  @Option(
      names = {"-n", "--max"},
      paramLabel = "N",
      description = "Stop after this many dead letters.")
  private long max = Long.MAX_VALUE;

  @Option(
      names = "--skip-missing",
      description =
          "Skip dead letters that cannot be written, such as a partial copy whose original was"
              + " deleted.")
  private boolean skipsMissing;

  @Option(
      names = "--force",
      description =
          "Requeue a dead letter even if it cannot be checked whether it was redelivered,"
              + " aborted or erased.")
  private boolean force;

  private final AtomicBoolean caughtUp = new AtomicBoolean();

  @Override
  public Integer call() throws InterruptedException {
    if (max < 1) {
      throw usageError("--max is " + max + ", expected 1 or more");
    }
    try (AdminSession session = new AdminSession(client)) {
      Admin admin = session.admin();
      TopicName topic = deadLetterTopic(admin);
      Map<TopicPartition, Long> ends = unreadEnds(admin, topic);
      Map<String, String> writing = AdminSession.common(client.settings(Map.of()));
      writing.put("transactional.id", readerGroup());
      try (BlockingProducer producer = BlockingProducer.open(writing);
          RequeueSource source = new RequeueSource(admin, client, force, this::warn)) {
        Requeue requeue =
            new Requeue(
                new Requeue.Options(group, skipsMissing, force),
                admin,
                source,
                producer,
                this::warn);
        try {
          if (!ends.isEmpty()) {
            read(topic, ends, requeue);
          }
        } finally {
          print("requeued: " + requeue.requeued());
          if (requeue.settled() > 0) {
            warn(
                "left out, since they were already requeued, redelivered or purged: "
                    + requeue.settled());
          }
          nameOtherReaders(admin, requeue.topics());
        }
      }
    }
    return ExitCode.OK;
  }

  private String readerGroup() {
    return group + OwnShareSettings.REQUEUE_SUFFIX;
  }

  private TopicName deadLetterTopic(Admin admin) throws InterruptedException {
    String name =
        from != null
            ? from
            : AdminSession.await(admin.queues().describe(group))
                .settings()
                .get(OwnShareSettings.DEAD_LETTER_TOPIC.name());
    if (name == null) {
      throw new StreamException(
          ErrorCode.INVALID_REQUEST,
          "queue '%s' has no dead-letter topic, or you may not see its settings; name one with --from"
              .formatted(group));
    }
    return new TopicName(name);
  }

  /**
   * The present ends of the partitions with unread records; a record that fails again is behind
   * them.
   */
  private Map<TopicPartition, Long> unreadEnds(Admin admin, TopicName topic)
      throws InterruptedException {
    List<TopicPartition> partitions = TopicPartitionsOption.chosen(admin, topic, List.of());
    Map<TopicPartition, Long> starts = AdminSession.offsets(admin, partitions, Admin.EARLIEST);
    Map<TopicPartition, Long> ends = AdminSession.offsets(admin, partitions, Admin.LATEST);
    for (GroupOffset each : AdminSession.await(admin.groupOffsets(readerGroup(), partitions))) {
      starts.merge(each.partition(), each.committed().offset(), Math::max);
    }
    ends.entrySet().removeIf(end -> end.getValue().equals(starts.get(end.getKey())));
    return ends;
  }

  private void read(TopicName topic, Map<TopicPartition, Long> ends, Requeue requeue)
      throws InterruptedException {
    Map<String, String> reading = AdminSession.common(client.settings(Map.of()));
    reading.putAll(
        Map.of(
            "group.id",
            readerGroup(),
            "enable.auto.commit",
            "false",
            "auto.offset.reset",
            "earliest",
            "reconnect.timeout.ms",
            "10000"));
    Vertx vertx = CommandVertx.open();
    try (BlockingConsumer consumer =
        BlockingConsumer.of(
            Consumer.create(vertx, reading).caughtUpHandler(end -> caughtUp.set(true)))) {
      consumer.subscribe(Subscription.topics(topic.value()));
      boolean atEnd = false;
      while (!atEnd && !ends.isEmpty() && requeue.requeued() < max) {
        boolean endSeen = caughtUp.get();
        List<ConsumerRecord> letters = consumer.poll(POLL_TIMEOUT);
        atEnd = endSeen && letters.isEmpty();
        if (!letters.isEmpty()) {
          write(letters, ends, consumer.groupPositions(), requeue);
        }
      }
    } finally {
      vertx.close();
    }
  }

  private void write(
      List<ConsumerRecord> polled,
      Map<TopicPartition, Long> ends,
      GroupPositions member,
      Requeue requeue)
      throws InterruptedException {
    List<DeadLetter> letters = new ArrayList<>();
    for (ConsumerRecord copy : polled) {
      DeadLetter letter = new DeadLetter(copy);
      long end = ends.getOrDefault(letter.partition(), 0L);
      if (copy.offset() < end) {
        letters.add(letter);
      }
      if (copy.offset() + 1 >= end) {
        ends.remove(letter.partition());
      }
    }
    int next = 0;
    while (next < letters.size() && requeue.requeued() < max) {
      int count = (int) Math.min(letters.size() - next, max - requeue.requeued());
      requeue.write(letters.subList(next, next + count), member);
      next += count;
    }
  }

  private void nameOtherReaders(Admin admin, Set<String> topics) throws InterruptedException {
    if (topics.isEmpty()) {
      return;
    }
    Set<String> others = new TreeSet<>();
    try {
      for (GroupListing each : AdminSession.await(admin.listGroups())) {
        if (!each.group().equals(group)
            && GroupReport.positions(admin, each.group(), List.of()).keySet().stream()
                .anyMatch(partition -> topics.contains(partition.topic().value()))) {
          others.add(each.group());
        }
      }
    } catch (StreamException e) {
      warn("cannot find all other groups that get these records again: " + e.getMessage());
    }
    if (!others.isEmpty()) {
      warn(
          "these groups get the records again too: %s; 'queue redeliver' reaches only one queue"
              .formatted(String.join(", ", others)));
    }
  }

  private void warn(String text) {
    err().println("millrace: " + Escapes.show(text));
  }
}
