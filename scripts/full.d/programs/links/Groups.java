package links;

import java.time.Duration;
import java.util.BitSet;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Predicate;
import java.util.stream.IntStream;
import org.apache.kafka.clients.consumer.CommitFailedException;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.consumer.ConsumerRecords;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.errors.RebalanceInProgressException;

/**
 * Groups that read the orders, and the offsets that each has read and committed. Two have a member all the time. The others get one in
 * turn, which commits one poll and leaves, so that they stand at many different offsets.
 */
final class Groups {
  private static final int STAYING = 2;
  private static final int THREADS = 6;

  private final Workers workers = new Workers();
  private final List<String> names;
  private final String secondProtocol;
  private final Map<String, Map<TopicPartition, BitSet>> read = new ConcurrentHashMap<>();

  /** @param secondProtocol the group.protocol of the second group */
  Groups(int count, String secondProtocol) {
    this.names = IntStream.range(0, count).mapToObj(i -> "group-" + i).toList();
    this.secondProtocol = secondProtocol;
  }

  List<String> names() {
    return names;
  }

  boolean haveAllRead() {
    return read.size() == names.size();
  }

  void start(Site site) {
    names.subList(0, STAYING).forEach(group -> workers.start(() -> visit(site, group, 500, polled -> workers.goOn())));
    for (List<String> share : shares(names.subList(STAYING, names.size()))) {
      workers.start(() -> {
        for (int i = 0; workers.goOn(); i = (i + 1) % share.size()) {
          visit(site, share.get(i), 20 + names.indexOf(share.get(i)), polled -> polled.isEmpty() && workers.goOn());
          Thread.sleep(haveAllRead() ? 500 : 0);
        }
        return null;
      });
    }
  }

  void stop() throws Exception {
    workers.stop();
  }

  /** Lets each group read up to the last written record, and requires that it has then read exactly those. */
  void finish(Site site, Writers writers) throws Exception {
    Map<TopicPartition, BitSet> all = new HashMap<>();
    for (TopicPartition partition : Site.partitions(Site.ORDERS)) {
      writers.written(partition).keySet().forEach(offset -> all.computeIfAbsent(partition, first -> new BitSet()).set(offset.intValue()));
    }
    for (List<String> share : shares(names)) {
      workers.start(() -> {
        for (String group : share) {
          long deadline = System.nanoTime() + Site.PATIENCE.toNanos();
          visit(site, group, 100_000, polled -> !all.equals(read.get(group)) && System.nanoTime() - deadline < 0);
          Clients.require(all.equals(read.get(group)), group + " has not read exactly the committed records");
        }
        return null;
      });
    }
    workers.stop();
  }

  private static List<List<String>> shares(List<String> groups) {
    return IntStream.range(0, THREADS)
        .mapToObj(thread -> IntStream.range(0, groups.size()).filter(i -> i % THREADS == thread).mapToObj(groups::get).toList())
        .toList();
  }

  private Void visit(Site site, String group, int recordsPerPoll, Predicate<ConsumerRecords<String, String>> goesOn) {
    Map<String, String> settings = new HashMap<>(Map.of("group.id", group, "max.poll.records", String.valueOf(recordsPerPoll)));
    settings.put("group.protocol", group.equals(names.get(1)) ? secondProtocol : "classic");
    try (KafkaConsumer<String, String> consumer = site.consumer(settings)) {
      consumer.subscribe(List.of(Site.ORDERS));
      ConsumerRecords<String, String> polled;
      do {
        polled = consumer.poll(Duration.ofMillis(200));
        if (!polled.isEmpty()) {
          commit(consumer, group, polled);
        }
      } while (goesOn.test(polled));
    }
    return null;
  }

  private void commit(KafkaConsumer<String, String> consumer, String group, ConsumerRecords<String, String> polled) {
    Map<TopicPartition, OffsetAndMetadata> offsets = new HashMap<>();
    for (TopicPartition partition : polled.partitions()) {
      List<ConsumerRecord<String, String>> records = polled.records(partition);
      ConsumerRecord<String, String> last = records.get(records.size() - 1);
      offsets.put(partition, new OffsetAndMetadata(last.offset() + 1, last.leaderEpoch(), "by " + group));
    }
    try {
      consumer.commitSync(offsets);
    } catch (CommitFailedException | RebalanceInProgressException e) {
      // Its coordinator was killed. The member joins again, and goes on at whatever is committed.
      offsets = consumer.committed(polled.partitions());
    }
    Map<TopicPartition, BitSet> ofGroup = read.computeIfAbsent(group, first -> new HashMap<>());
    for (ConsumerRecord<String, String> record : polled) {
      TopicPartition partition = new TopicPartition(record.topic(), record.partition());
      BitSet seen = ofGroup.computeIfAbsent(partition, first -> new BitSet());
      if (record.offset() < seen.length()) {
        throw new IllegalStateException(group + " reads again: " + record);
      }
      seen.set((int) record.offset(), offsets.get(partition) != null && record.offset() < offsets.get(partition).offset());
    }
  }
}
