package io.millrace.cli;

import io.millrace.client.Admin;
import io.millrace.client.BlockingConsumer;
import io.millrace.client.BlockingProducer;
import io.millrace.client.CommittedOffset;
import io.millrace.client.Consumer;
import io.millrace.client.ConsumerRecord;
import io.millrace.client.GroupOffset;
import io.millrace.client.GroupPositions;
import io.millrace.client.ProducerRecord;
import io.millrace.client.Subscription;
import io.millrace.client.Transaction;
import io.millrace.model.ErrorCode;
import io.millrace.model.StreamException;
import io.millrace.model.TopicName;
import io.millrace.model.TopicPartition;
import io.millrace.model.config.OwnShareSettings;
import io.millrace.model.share.DeadLetterCause;
import io.millrace.model.share.QueueHeaders;
import io.millrace.record.RecordHeader;
import io.vertx.core.Vertx;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.concurrent.atomic.AtomicBoolean;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/**
 * The {@code queue requeue} command: writes dead letters to their original partitions. It reads
 * them as a consumer group, whose positions are in the same transactions as the records, so that
 * none is written twice or left out.
 */
@Command(
    name = "requeue",
    description =
        "Write the dead letters of a queue to their original topics, each once: the group QUEUE.requeue remembers how far it came. Every reader of these topics gets them again.",
    sortOptions = false)
final class QueueRequeueCommand implements Callable<Integer> {
  private static final Duration PATIENCE = Duration.ofMillis(200);

  /** The size from which a transaction takes no further record. */
  private static final int TRANSACTION_BYTES = 256 << 10;

  @Spec private CommandSpec spec;
  @Mixin private ClientOptions client;

  @Parameters(paramLabel = "QUEUE", description = "Which.")
  private String group;

  @Option(
      names = "--from",
      paramLabel = "TOPIC",
      description = "The dead-letter topic (default: that of the queue).")
  private @Nullable String from;

  @Option(
      names = {"-n", "--max"},
      paramLabel = "N",
      description = "Stop after so many.")
  private long max = Long.MAX_VALUE;

  @Option(
      names = "--skip-missing",
      description = "Leave out a dead letter that is no whole copy if its original is gone.")
  private boolean skipsMissing;

  private final AtomicBoolean caughtUp = new AtomicBoolean();
  private final List<ProducerRecord> unsent = new ArrayList<>();
  private final Map<TopicPartition, CommittedOffset> reached = new HashMap<>();
  private long unsentBytes;
  private long requeued;

  @Override
  public Integer call() throws InterruptedException {
    if (max < 1) {
      throw new ParameterException(spec.commandLine(), "--max is " + max + ", expected 1 or more");
    }
    TopicName topic;
    Map<TopicPartition, Long> ends;
    try (AdminSession session = new AdminSession(client)) {
      topic = deadLetterTopic(session.admin());
      ends = unreadEnds(session.admin(), topic);
    }
    try {
      if (!ends.isEmpty()) {
        requeue(topic, ends);
      }
    } finally {
      spec.commandLine().getOut().println("requeued: " + requeued);
    }
    return ExitCode.OK;
  }

  private String readerGroup() {
    return group + ".requeue";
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

  private void requeue(TopicName topic, Map<TopicPartition, Long> ends)
      throws InterruptedException {
    Map<String, String> common = AdminSession.common(client.settings(Map.of()));
    Map<String, String> reading = new HashMap<>(common);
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
                Consumer.create(vertx, reading).caughtUpHandler(end -> caughtUp.set(true)));
        BlockingProducer producer = BlockingProducer.open(common);
        RecordLookup log = new RecordLookup(client)) {
      consumer.subscribe(Subscription.topics(topic.value()));
      boolean atEnd = false;
      while (!atEnd && !ends.isEmpty() && requeued < max) {
        boolean endSeen = caughtUp.get();
        List<ConsumerRecord> letters = consumer.poll(PATIENCE);
        atEnd = endSeen && letters.isEmpty();
        if (!letters.isEmpty()) {
          requeue(letters, ends, consumer.groupPositions(), producer, log);
        }
      }
    } finally {
      vertx.close();
    }
  }

  private void requeue(
      List<ConsumerRecord> letters,
      Map<TopicPartition, Long> ends,
      GroupPositions member,
      BlockingProducer producer,
      RecordLookup log)
      throws InterruptedException {
    for (ConsumerRecord letter : letters) {
      TopicPartition place = TopicPartition.of(letter.topic(), letter.partition());
      long end = ends.getOrDefault(place, 0L);
      if (letter.offset() < end && requeued + unsent.size() < max) {
        Optional<ProducerRecord> record;
        try {
          record =
              group.equals(header(letter, QueueHeaders.GROUP))
                  ? original(letter, log)
                  : Optional.empty();
        } catch (StreamException e) {
          send(member, producer);
          throw e;
        }
        long bytes = record.map(QueueRequeueCommand::sizeOf).orElse(0L);
        if (unsentBytes + bytes > TRANSACTION_BYTES) {
          send(member, producer);
        }
        record.ifPresent(unsent::add);
        unsentBytes += bytes;
        reached.put(place, new CommittedOffset(letter.offset() + 1, -1, ""));
      }
      if (letter.offset() + 1 >= end) {
        ends.remove(place);
      }
    }
    send(member, producer);
  }

  private void send(GroupPositions member, BlockingProducer producer) throws InterruptedException {
    if (!reached.isEmpty()) {
      producer.sendTransaction(
          Transaction.of(unsent)
              .withPositions(
                  new GroupPositions(
                      member.group(), member.memberId(), member.memberEpoch(), reached)));
      requeued += unsent.size();
      unsent.clear();
      reached.clear();
      unsentBytes = 0;
    }
  }

  /** The record that became a dead letter; empty if it is gone and may be skipped. */
  private Optional<ProducerRecord> original(ConsumerRecord letter, RecordLookup log)
      throws InterruptedException {
    String topic = String.valueOf(header(letter, QueueHeaders.TOPIC));
    String partition = String.valueOf(header(letter, QueueHeaders.PARTITION));
    String offset = String.valueOf(header(letter, QueueHeaders.OFFSET));
    String omitted = header(letter, QueueHeaders.OMITTED);
    boolean hasOrigin =
        header(letter, QueueHeaders.TOPIC) != null
            && TopicName.isValid(topic)
            && partition.matches("\\d{1,9}")
            && offset.matches("\\d{1,18}");
    Optional<ConsumerRecord> whole =
        !hasOrigin
            ? Optional.empty()
            : omitted == null
                ? Optional.of(letter)
                : log.at(
                        TopicPartition.of(topic, Integer.parseInt(partition)),
                        Long.parseLong(offset))
                    .filter(
                        found ->
                            !omitted.equals("value") || Objects.equals(found.key(), letter.key()));
    if (whole.isEmpty()) {
      String problem =
          "the dead letter at offset %s of %s-%s %s"
              .formatted(
                  letter.offset(),
                  letter.topic(),
                  letter.partition(),
                  hasOrigin
                      ? "is no whole copy, and offset %s of %s-%s is gone"
                          .formatted(offset, topic, partition)
                      : "does not name its origin");
      if (!skipsMissing) {
        throw new StreamException(ErrorCode.NOT_FOUND, problem + "; --skip-missing leaves it out");
      }
      spec.commandLine().getErr().println("millrace: left out: " + problem);
    }
    // With that header the record would be a dead letter again at once.
    boolean hadInvalidTime =
        DeadLetterCause.INVALID_DUE_TIME.sentence().equals(header(letter, QueueHeaders.MESSAGE));
    return whole.map(
        record ->
            new ProducerRecord(
                topic,
                Integer.parseInt(partition),
                ProducerRecord.NOW,
                record.key(),
                record.value(),
                record.headers().stream()
                    .filter(
                        header -> !hadInvalidTime || !header.key().equals(QueueHeaders.DELIVER_AT))
                    .filter(header -> !header.key().startsWith(QueueHeaders.DEAD_LETTER_PREFIX))
                    .toList()));
  }

  private static @Nullable String header(ConsumerRecord record, String name) {
    for (RecordHeader header : record.headers()) {
      ByteBuffer value = header.value();
      if (value != null && header.key().equals(name)) {
        return StandardCharsets.UTF_8.decode(value.duplicate()).toString();
      }
    }
    return null;
  }

  private static long sizeOf(ProducerRecord record) {
    return sizeOf(record.key())
        + sizeOf(record.value())
        + record.headers().stream()
            .mapToLong(header -> header.key().length() + sizeOf(header.value()))
            .sum();
  }

  private static long sizeOf(@Nullable ByteBuffer bytes) {
    return bytes == null ? 0 : bytes.remaining();
  }
}
