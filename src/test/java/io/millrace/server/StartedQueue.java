package io.millrace.server;

import io.vertx.core.json.JsonObject;
import java.util.List;
import java.util.Map;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.common.TopicPartition;

/** A queue that has state without ever having had a worker. */
final class StartedQueue {
  private StartedQueue() {}

  /** Lets a queue begin at the start of partition 0 of a topic. */
  static void in(GuardedBroker broker, String group, String topic) throws Exception {
    try (Admin admin = Admin.create(broker.kafkaSettings())) {
      admin.alterShareGroupOffsets(group, Map.of(new TopicPartition(topic, 0), 0L)).all().get();
    }
  }

  /** Makes the first record of partition 0 a dead letter. */
  static void rejectFirst(GuardedBroker broker, String group, String topic) throws Exception {
    broker.post(
        "/v1/queues/" + group + "/take",
        JsonObject.of("topics", List.of(topic), "maxRecords", 1, "waitMs", 20_000).encode());
    JsonObject item =
        JsonObject.of(
            "topic", topic, "partition", 0, "first", "0", "deliveryCount", 1, "type", "reject");
    broker.post(
        "/v1/queues/" + group + "/acknowledge", JsonObject.of("items", List.of(item)).encode());
  }
}
