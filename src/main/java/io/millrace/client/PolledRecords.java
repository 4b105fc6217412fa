package io.millrace.client;

import io.millrace.model.TopicPartition;
import java.util.AbstractList;
import java.util.HashMap;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.RandomAccess;
import java.util.Spliterator;
import java.util.Spliterators;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The records of one poll, as a list that notes how far the application has read it.
 *
 * <p>Threading: as an ArrayList.
 */
final class PolledRecords extends AbstractList<ConsumerRecord> implements RandomAccess {
  private final List<ConsumerRecord> records;
  private int readCount;
  private @Nullable ConsumerRecord lastTaken;

  /** True from an iterator's record until it is asked in vain for another. */
  private boolean isInLoop;

  /** The offsets before which the application has itself decided about a partition. */
  private final Map<TopicPartition, Long> settled = new HashMap<>();

  PolledRecords(List<ConsumerRecord> records) {
    this.records = records;
  }

  @Override
  public ConsumerRecord get(int index) {
    ConsumerRecord record = records.get(index);
    if (index >= readCount) {
      readCount = index + 1;
      lastTaken = record;
    }
    return record;
  }

  /**
   * An iterator that tells a loop which has finished from one that has failed at its last record.
   */
  @Override
  public Iterator<ConsumerRecord> iterator() {
    Iterator<ConsumerRecord> all = super.iterator();
    return new Iterator<>() {
      @Override
      public boolean hasNext() {
        isInLoop &= all.hasNext();
        return all.hasNext();
      }

      @Override
      public ConsumerRecord next() {
        ConsumerRecord record = all.next();
        isInLoop = true;
        return record;
      }

      @Override
      public void remove() {
        all.remove();
      }
    };
  }

  /** Makes streams use the iterator. */
  @Override
  public Spliterator<ConsumerRecord> spliterator() {
    return Spliterators.spliterator(this, Spliterator.ORDERED);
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
    readCount += index < readCount ? 1 : 0;
  }

  @Override
  public ConsumerRecord remove(int index) {
    ConsumerRecord record = records.remove(index);
    if (index < readCount) {
      readCount--;
    } else {
      lastTaken = record;
    }
    return record;
  }

  /** Counts the records of a partition before this offset as read. */
  void settle(TopicPartition partition, long endOffsetExclusive) {
    settled.merge(partition, endOffsetExclusive, Math::max);
  }

  /**
   * The offset of the first unread record, for each partition that has one. Unless the list was
   * read to its end, the last record that was taken counts too, since the loop has ended at it.
   */
  Map<TopicPartition, Long> firstUnread() {
    Map<TopicPartition, Long> offsets = new HashMap<>();
    if (readCount < records.size() || isInLoop) {
      Stream.concat(Stream.ofNullable(lastTaken), records.stream().skip(readCount))
          .forEach(
              record -> {
                TopicPartition partition = TopicPartition.of(record.topic(), record.partition());
                if (record.offset() >= settled.getOrDefault(partition, 0L)) {
                  offsets.merge(partition, record.offset(), Math::min);
                }
              });
    }
    return offsets;
  }
}
