package io.millrace.process;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.endpoint.Listener;
import io.millrace.testing.Await;
import io.millrace.testing.Http;
import io.millrace.testing.KafkaClients;
import io.millrace.testing.TestNodes;
import io.vertx.core.json.JsonArray;
import io.vertx.core.json.JsonObject;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.IntStream;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.common.TopicPartition;

/** An application that writes records over HTTP, and commits an offset, with default settings. */
final class Payments {
  static final int PARTITIONS = 12;

  private final String topic;
  private final Http http;
  private final KafkaClients kafka;
  private final List<String> acknowledged = new ArrayList<>();
  private long committed;

  Payments(TestNodes nodes, String topic, JsonObject settings) throws Exception {
    this.topic = topic;
    this.http = nodes.http(1);
    this.kafka = KafkaClients.at(nodes.addresses(Listener.KAFKA));
    http.post(
        "/v1/topics/" + topic,
        JsonObject.of(
            "partitions",
            PARTITIONS,
            "replicationFactor",
            nodes.ids().size(),
            "settings",
            settings));
  }

  /** Writes a record to each partition. */
  void write() {
    JsonArray records = new JsonArray();
    List<String> values = new ArrayList<>();
    for (int partition = 0; partition < PARTITIONS; partition++) {
      values.add("payment " + (acknowledged.size() + partition));
      records.add(JsonObject.of("partition", partition, "value", values.get(partition)));
    }
    Await.until(() -> http.post("/v1/topics/" + topic + "/records", records));
    acknowledged.addAll(values);
  }

  /** The number of acknowledged records in each partition. */
  long rounds() {
    return acknowledged.size() / PARTITIONS;
  }

  /** Commits the end of partition 0. */
  void commit() throws Exception {
    long offset = rounds();
    try (Admin admin = kafka.admin()) {
      admin
          .alterConsumerGroupOffsets(
              topic, Map.of(new TopicPartition(topic, 0), new OffsetAndMetadata(offset)))
          .all()
          .get();
    }
    committed = offset;
  }

  /** Requires every record and the commit that were acknowledged. */
  void check() throws Exception {
    List<TopicPartition> all =
        IntStream.range(0, PARTITIONS).mapToObj(each -> new TopicPartition(topic, each)).toList();
    Set<String> read = new HashSet<>();
    try (KafkaConsumer<String, String> consumer = kafka.consumer();
        Admin admin = kafka.admin()) {
      consumer.assign(all);
      consumer.seekToBeginning(all);
      Map<TopicPartition, Long> ends = consumer.endOffsets(all);
      Await.until(
          "the payments are read",
          () -> {
            consumer.poll(Duration.ofMillis(100)).forEach(record -> read.add(record.value()));
            return all.stream().allMatch(each -> consumer.position(each) >= ends.get(each));
          });
      assertThat(read).containsAll(acknowledged);
      OffsetAndMetadata found =
          admin
              .listConsumerGroupOffsets(topic)
              .partitionsToOffsetAndMetadata()
              .get()
              .get(all.get(0));
      assertThat(found == null ? 0 : found.offset())
          .as("the committed offset")
          .isEqualTo(committed);
    }
  }
}
