package io.millrace.server;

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
}
