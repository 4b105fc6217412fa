package io.millrace.client;

import io.millrace.model.TopicPartition;
import java.util.AbstractList;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.RandomAccess;

/**
 * The records of one poll, as a list that notes how far the application has read it.
 *
 * <p>Threading: as an ArrayList.
 */
final class PolledRecords extends AbstractList<ConsumerRecord> implements RandomAccess {
  private final List<ConsumerRecord> records;
  private int readCount;

  PolledRecords(List<ConsumerRecord> records) {
    this.records = records;
  }

  @Override
  public ConsumerRecord get(int index) {
    readCount = Math.max(readCount, index + 1);
    return records.get(index);
  }

  @Override
  public int size() {
    return records.size();
  }

  @Override
  public ConsumerRecord set(int index, ConsumerRecord record) {
    return records.set(index, record);
  }

  @Override
  public void add(int index, ConsumerRecord record) {
    records.add(index, record);
  }

  @Override
  public ConsumerRecord remove(int index) {
    return records.remove(index);
  }

  /** The offsets of the records after the last one that was read, for each partition. */
  Collection<ConsumerGap> unread() {
    Map<TopicPartition, ConsumerGap> gaps = new LinkedHashMap<>();
    records.stream()
        .skip(readCount)
        .forEach(
            record ->
                gaps.compute(
                    TopicPartition.of(record.topic(), record.partition()),
                    (partition, before) ->
                        new ConsumerGap(
                            record.topic(),
                            record.partition(),
                            before == null ? record.offset() : before.fromOffset(),
                            record.offset() + 1,
                            "skipped")));
    return gaps.values();
  }
}
