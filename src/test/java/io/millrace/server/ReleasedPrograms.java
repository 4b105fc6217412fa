package io.millrace.server;

import io.millrace.client.BlockingConsumer;
import io.millrace.client.BlockingProducer;
import io.millrace.client.ConsumerRecord;
import io.millrace.client.ProducerRecord;
import io.millrace.client.RecordMetadata;
import io.millrace.client.Subscription;
import io.vertx.core.json.JsonObject;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Future;

/**
 * A producer and a consumer group that print what they saw as JSON. {@code
 * scripts/full.d/86-behavior.sh} compiles this file alone against the last release's jar.
 */
final class ReleasedPrograms {
  private static final int RECORDS = 300;

  private ReleasedPrograms() {}

  /** Takes the broker's address, an empty topic, and a token that may be empty. */
  public static void main(String[] arguments) throws Exception {
    String topic = arguments[1];
    Map<String, String> settings =
        Map.of(
            "bootstrap.servers",
            arguments[0],
            "client.id",
            topic,
            "sasl.oauthbearer.token",
            arguments[2]);
    JsonObject seen = new JsonObject();
    try (BlockingProducer producer = BlockingProducer.open(settings)) {
      seen.put("offsets", produce(producer, topic, 0));
      seen.put("first", consume(settings, topic));
      seen.put("laterOffsets", produce(producer, topic, RECORDS));
      seen.put("resumed", consume(settings, topic));
      try {
        producer.send(ProducerRecord.ofText("__consumer_offsets", "k", "x")).get();
      } catch (ExecutionException refusal) {
        seen.put("internalTopic", refusal.getCause().toString());
      }
    }
    System.out.println(seen.encode());
  }

  private static List<Long> produce(BlockingProducer producer, String topic, int first)
      throws ExecutionException, InterruptedException {
    List<Future<RecordMetadata>> sends = new ArrayList<>();
    for (int number = first; number < first + RECORDS; number++) {
      sends.add(producer.send(ProducerRecord.ofText(topic, "k", "%0600d".formatted(number))));
    }
    List<Long> offsets = new ArrayList<>();
    for (var send : sends) {
      offsets.add(send.get().offset());
    }
    return offsets;
  }

  /** Reads as a slow member does, with a commit after every few records. */
  private static List<Long> consume(Map<String, String> client, String topic)
      throws InterruptedException {
    Map<String, String> settings = new HashMap<>(client);
    settings.putAll(
        Map.of("group.id", topic, "auto.offset.reset", "earliest", "max.poll.records", "10"));
    List<Long> values = new ArrayList<>();
    try (BlockingConsumer consumer = BlockingConsumer.open(settings)) {
      consumer.subscribe(Subscription.topics(topic));
      while (values.size() < RECORDS) {
        for (ConsumerRecord record : consumer.poll(Duration.ofSeconds(1))) {
          values.add(Long.valueOf(record.valueText()));
        }
        consumer.commit();
      }
    }
    return values;
  }
}
