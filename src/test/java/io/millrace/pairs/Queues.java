package io.millrace.pairs;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.model.config.TopicSettings;
import io.millrace.model.share.QueueHeaders;
import io.millrace.pairs.Message.Stored;
import io.millrace.testing.Await;
import io.millrace.testing.Http;
import io.millrace.testing.SettingPairs;
import io.vertx.core.buffer.Buffer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.AlterConfigOp;
import org.apache.kafka.clients.admin.ConfigEntry;
import org.apache.kafka.clients.admin.NewPartitions;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.consumer.AcknowledgeType;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.consumer.KafkaShareConsumer;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.serialization.ByteArrayDeserializer;

/**
 * Reads the topic of a case as a queue, with drawn settings, and holds what its worker gets against
 * the model.
 */
final class Queues {
  private static final Duration POLL = Duration.ofMillis(50);

  private final Trial trial;
  private final String group;
  private final boolean isCommitted;

  Queues(Trial trial, String prefix) {
    this.trial = trial;
    this.group = prefix + "queue";
    this.isCommitted = trial.oneOf(true, false);
  }

  /** The worker releases one record once and rejects another; it must get all others once. */
  void check() throws Exception {
    boolean isByKey = trial.oneOf(true, false);
    configure(isByKey);
    List<Stored> expected =
        trial.models().stream()
            .flatMap(model -> model.read(0, isCommitted).stream())
            .filter(each -> !each.message().isErasure())
            .toList();
    Stored released = expected.get((int) trial.between(0, expected.size() - 1));
    Stored rejected = expected.get((int) trial.between(0, expected.size() - 1));
    List<Stored> finished = new ArrayList<>();
    try (KafkaShareConsumer<byte[], byte[]> worker = worker()) {
      worker.subscribe(List.of(trial.topic()));
      long deadlineNanos = System.nanoTime() + Await.LIMIT.toNanos();
      while (finished.size() < expected.size() && System.nanoTime() - deadlineNanos < 0) {
        for (ConsumerRecord<byte[], byte[]> record : worker.poll(POLL)) {
          Stored stored = KafkaClient.stored(record);
          if (stored.equals(released) && record.deliveryCount().orElseThrow() == 1) {
            worker.acknowledge(record, AcknowledgeType.RELEASE);
          } else {
            worker.acknowledge(
                record, stored.equals(rejected) ? AcknowledgeType.REJECT : AcknowledgeType.ACCEPT);
            finished.add(stored);
          }
        }
      }
      assertThat(worker.commitSync().values()).allMatch(Optional::isEmpty);
    }
    assertThat(finished)
        .as("the records of the queue")
        .containsExactlyInAnyOrderElementsOf(expected);
    if (isByKey) {
      assertThat(byKey(finished)).as("the order of each key").isEqualTo(byKey(expected));
    }
    checkDeadLetter(rejected);
  }

  private static Map<List<Object>, List<Long>> byKey(List<Stored> records) {
    return records.stream()
        .filter(each -> each.message().key() != null)
        .collect(
            Collectors.groupingBy(
                each -> List.<Object>of(each.partition(), each.message().key()),
                Collectors.mapping(Stored::offset, Collectors.toList())));
  }

  private void configure(boolean isByKey) throws Exception {
    Admin admin = trial.cluster().kafka();
    admin
        .createTopics(
            List.of(
                new NewTopic(deadLetterTopic(), 1, (short) 1)
                    .configs(Map.of(TopicSettings.DEAD_LETTERS.name(), "true"))))
        .all()
        .get();
    List<AlterConfigOp> changes = new ArrayList<>();
    SettingPairs.of(
            "share.auto.offset.reset",
            "earliest",
            "share.isolation.level",
            isCommitted ? "read_committed" : "read_uncommitted",
            "share.order",
            isByKey ? "key" : "none",
            "share.schedule.enable",
            trial.oneOf("true", "false"),
            "share.retry.backoff.ms",
            trial.oneOf("0", "20"),
            "share.heartbeat.interval.ms",
            "200",
            "errors.deadletterqueue.topic.name",
            deadLetterTopic())
        .forEach(
            (name, value) ->
                changes.add(
                    new AlterConfigOp(new ConfigEntry(name, value), AlterConfigOp.OpType.SET)));
    admin
        .incrementalAlterConfigs(
            Map.of(new ConfigResource(ConfigResource.Type.GROUP, group), changes))
        .all()
        .get();
    // The settings are in force at a node that knows of a later change.
    admin.createPartitions(Map.of(deadLetterTopic(), NewPartitions.increaseTo(2))).all().get();
    for (int node = 1; node <= Cluster.SIZE; node++) {
      Http http = trial.cluster().admin(node).http();
      Trial.eventually(
          () ->
              assertThat(Http.objects(http.get("/v1/topics/" + deadLetterTopic()), "partitions"))
                  .hasSize(2));
    }
  }

  private String deadLetterTopic() {
    return "dlq." + group;
  }

  private KafkaShareConsumer<byte[], byte[]> worker() {
    Map<String, Object> settings =
        trial
            .reader()
            .login
            .kafka(
                "group.id",
                group,
                "share.acknowledgement.mode",
                "explicit",
                "share.acquire.mode",
                trial.oneOf("batch_optimized", "record_limit"),
                "max.poll.records",
                trial.oneOf("7", "500"),
                "fetch.max.wait.ms",
                "50");
    return new KafkaShareConsumer<>(
        settings, new ByteArrayDeserializer(), new ByteArrayDeserializer());
  }

  private void checkDeadLetter(Stored rejected) {
    String path =
        "/v1/topics/%s/records?partition=%s&offset=0"
            .formatted(deadLetterTopic(), rejected.partition());
    Trial.eventually(
        () -> {
          List<Stored> letters = Stored.all(rejected.partition(), trial.admin().http().get(path));
          assertThat(letters).as("the dead letters").hasSize(1);
          Message letter = letters.get(0).message();
          assertThat(letter.key()).isEqualTo(rejected.message().key());
          assertThat(letter.value()).isEqualTo(rejected.message().value());
          assertThat(letter.headers())
              .contains(
                  new Message.Header(
                      QueueHeaders.OFFSET, Buffer.buffer(Long.toString(rejected.offset()))));
        });
  }
}
