package io.millrace.server;

import io.millrace.client.ConsumerRecord;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.stream.Stream;

/**
 * The records that the writers of a {@link SplitWorld} have sent, and what its readers are owed.
 */
final class KeyedRecords {
  private final OperatorWorld world;
  private final List<Written> all = new ArrayList<>();

  enum Outcome {
    /** Readers may get it, once. */
    UNKNOWN,
    STORED,
    REFUSED
  }

  /** One record, whose value is its number. */
  static final class Written {
    final int number;
    final String key;
    final boolean isOrdered;
    Outcome outcome = Outcome.UNKNOWN;

    /** Its place in the topic, as the last reader saw it; -1 before the first. */
    int partition = -1;

    long offset;

    private Written(int number, String key, boolean isOrdered) {
      this.number = number;
      this.key = key;
      this.isOrdered = isOrdered;
    }

    String value() {
      return Integer.toString(number);
    }

    @Override
    public String toString() {
      return "record %s of key %s (partition %s, offset %s)"
          .formatted(number, key, partition, offset);
    }
  }

  /**
   * The arrival of a record at a handler.
   *
   * @param member the consumer, within its group
   * @param assignment counts the member's changes of partitions
   */
  record Delivery(Written record, int member, int assignment) {}

  KeyedRecords(OperatorWorld world) {
    this.world = world;
  }

  Written next(String key, boolean isOrdered) {
    Written record = new Written(all.size(), key, isOrdered);
    all.add(record);
    return record;
  }

  int count() {
    return all.size();
  }

  Written find(ConsumerRecord read) {
    Written record = all.get(Integer.parseInt(read.valueText()));
    world.check(
        record.partition < 0
            || (record.partition == read.partition() && record.offset == read.offset()),
        "Once: %s is also stored in partition %s, offset %s",
        record,
        read.partition(),
        read.offset());
    record.partition = read.partition();
    record.offset = read.offset();
    return record;
  }

  Stream<Written> stored() {
    return all.stream().filter(record -> record.outcome == Outcome.STORED);
  }

  /** The first of the wanted records that is stored, and not among the deliveries. */
  Optional<Written> firstMissing(List<Delivery> deliveries, Predicate<Written> isWanted) {
    BitSet arrived = new BitSet();
    deliveries.forEach(delivery -> arrived.set(delivery.record.number));
    return stored().filter(isWanted).filter(record -> !arrived.get(record.number)).findFirst();
  }

  /** For each stored record whose order is promised, the wanted one before it with its key. */
  Map<Written, Written> predecessors(Predicate<Written> isWanted) {
    Map<String, Written> last = new HashMap<>();
    Map<Written, Written> before = new LinkedHashMap<>();
    stored()
        .filter(isWanted.and(record -> record.isOrdered))
        .forEach(record -> before.put(record, last.put(record.key, record)));
    before.values().removeIf(Objects::isNull);
    return before;
  }

  void requireOnce(String reader, List<Delivery> deliveries) {
    BitSet arrived = new BitSet();
    for (Delivery delivery : deliveries) {
      Written record = delivery.record;
      world.check(!arrived.get(record.number), "Once: %s got %s again", reader, record);
      arrived.set(record.number);
    }
  }

  /**
   * Requires that each record follows the one before it. A member may get records again after a
   * change of its partitions, and those are in order too.
   */
  void requireOrder(String reader, List<Delivery> deliveries, Predicate<Written> isWanted) {
    Map<Written, Written> predecessors = predecessors(isWanted);
    Map<List<Object>, Written> newest = new HashMap<>();
    BitSet arrived = new BitSet();
    for (Delivery delivery : deliveries) {
      Written record = delivery.record;
      Written before = predecessors.get(record);
      world.check(record.outcome != Outcome.REFUSED, "RefusedIsAbsent: %s got %s", reader, record);
      world.check(
          before == null || arrived.get(before.number),
          "KeyOrder: %s got %s before %s",
          reader,
          record,
          before);
      arrived.set(record.number);
      if (record.isOrdered && record.outcome == Outcome.STORED) {
        Written last =
            newest.put(List.of(record.key, delivery.member, delivery.assignment), record);
        world.check(
            last == null || last.number < record.number,
            "KeyOrder: %s got %s after %s",
            reader,
            record,
            last);
      }
    }
  }
}
