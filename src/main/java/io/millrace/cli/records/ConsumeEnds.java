package io.millrace.cli.records;

import io.millrace.cli.common.AdminSession;
import io.millrace.cli.common.TopicReport;
import io.millrace.client.Admin;
import io.millrace.client.ConsumerRecord;
import io.millrace.client.TopicDetails;
import io.millrace.model.TopicName;
import io.millrace.model.TopicPartition;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/** The offsets before which {@code consume --until} stops, one for each partition. */
final class ConsumeEnds {
  private final Map<TopicPartition, Long> ends;
  private int left;

  ConsumeEnds(Map<TopicPartition, Long> ends) {
    this.ends = new HashMap<>(ends);
    this.left = (int) ends.values().stream().filter(end -> end > 0).count();
  }

  /**
   * Finds the ends.
   *
   * @param partitions of the only topic; empty for all of all topics
   */
  static ConsumeEnds find(
      Admin admin, PlaceOption until, List<String> topics, List<Integer> partitions)
      throws InterruptedException {
    List<TopicPartition> read = new ArrayList<>();
    for (TopicDetails topic :
        AdminSession.await(admin.describeTopics(topics.stream().map(TopicName::new).toList()))) {
      topic.partitions().stream()
          .filter(each -> partitions.isEmpty() || partitions.contains(each.partition()))
          .forEach(each -> read.add(TopicReport.place(topic, each)));
    }
    return new ConsumeEnds(until.in(admin, read));
  }

  /** Whether a record is before the end of its partition. */
  boolean include(ConsumerRecord record) {
    TopicPartition partition = TopicPartition.of(record.topic(), record.partition());
    long end = ends.getOrDefault(partition, 0L);
    reach(partition, record.offset() + 1);
    return record.offset() < end;
  }

  /** Takes note of how far partitions are read, also past offsets without a record. */
  void reach(Map<TopicPartition, Long> positions) {
    positions.forEach(this::reach);
  }

  private void reach(TopicPartition partition, long position) {
    long end = ends.getOrDefault(partition, 0L);
    if (position >= end && end > 0) {
      // Counted once: from now on, each record is behind it.
      ends.put(partition, 0L);
      left--;
    }
  }

  /** Whether all partitions have been read up to their ends. */
  boolean areReached() {
    return left == 0;
  }
}
