package io.millrace.stories;

import java.util.ArrayList;
import java.util.List;

/** The records that a story has written to one partition. A recreated topic has new logs. */
final class Log {
  final String topic;
  final int partition;
  final List<Written> records = new ArrayList<>();

  /** The number of records at its beginning that are deleted. */
  int deleted;

  Log(String topic, int partition) {
    this.topic = topic;
    this.partition = partition;
  }

  int size() {
    return records.size();
  }

  @Override
  public String toString() {
    return topic + "/" + partition;
  }
}
