package io.millrace.process;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.admin.TopicDescription;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartitionInfo;
import org.apache.kafka.common.serialization.ByteArraySerializer;

/**
 * The client of {@code scripts/bench/failover.sh}. It creates topics, ends a node that is not the
 * controller, and times a write to every partition.
 *
 * <p>Arguments: bootstrap servers, topics, partitions of each, {@code kill} or {@code stop}, and
 * the pids of the nodes from 1 on.
 */
public final class FailoverBenchmark {
  private static final int TOPICS_PER_REQUEST = 250;
  private static final int TIMEOUT_MS = 300_000;

  private FailoverBenchmark() {}

  public static void main(String[] args) throws Exception {
    List<String> topics =
        IntStream.range(0, Integer.parseInt(args[1])).mapToObj(i -> "t" + i).toList();
    int partitions = Integer.parseInt(args[2]);
    Map<String, Object> settings =
        Map.of("bootstrap.servers", args[0], "delivery.timeout.ms", TIMEOUT_MS);
    try (Admin admin = Admin.create(settings);
        KafkaProducer<byte[], byte[]> producer =
            new KafkaProducer<>(
                producerSettings(settings), new ByteArraySerializer(), new ByteArraySerializer())) {
      for (int i = 0; i < topics.size(); i += TOPICS_PER_REQUEST) {
        admin
            .createTopics(
                topics.stream()
                    .skip(i)
                    .limit(TOPICS_PER_REQUEST)
                    .map(name -> new NewTopic(name, partitions, (short) 3))
                    .toList())
            .all()
            .get();
      }
      lookUp(producer, topics);
      writeToAll(producer, topics, partitions);
      double healthySeconds = writeToAll(producer, topics, partitions);
      int victim = admin.describeCluster().controller().get().id() % (args.length - 4) + 1;
      Map<Integer, Integer> before = leaderships(admin, topics);
      ProcessHandle node = ProcessHandle.of(Long.parseLong(args[3 + victim])).orElseThrow();
      if (args[3].equals("kill")) {
        node.destroyForcibly();
      } else {
        node.destroy();
        node.onExit().get(TIMEOUT_MS, TimeUnit.MILLISECONDS);
      }
      double seconds = writeToAll(producer, topics, partitions);
      System.out.printf(
          "%d topics x %d partitions: a write to each took %.1f s before and %.1f s after the %s of node %d; leaderships %s, then %s%n",
          topics.size(),
          partitions,
          healthySeconds,
          seconds,
          args[3],
          victim,
          before,
          leaderships(admin, topics));
    }
  }

  /** Small batches, so that the buffer holds one for every partition. */
  private static Map<String, Object> producerSettings(Map<String, Object> common) {
    Map<String, Object> settings = new HashMap<>(common);
    settings.put("batch.size", 512);
    settings.put("enable.metrics.push", false); // The jar lacks the classes for that.
    return settings;
  }

  /** Asks from many threads, since the producer waits for the metadata of each new topic. */
  private static void lookUp(KafkaProducer<byte[], byte[]> producer, List<String> topics)
      throws InterruptedException, ExecutionException {
    ExecutorService threads = Executors.newFixedThreadPool(TOPICS_PER_REQUEST);
    try {
      for (Future<?> found :
          topics.stream()
              .map(topic -> threads.submit(() -> producer.partitionsFor(topic)))
              .toList()) {
        found.get();
      }
    } finally {
      threads.shutdownNow();
    }
  }

  /** Returns the seconds until all in-sync replicas have acknowledged. */
  private static double writeToAll(
      KafkaProducer<byte[], byte[]> producer, List<String> topics, int partitions)
      throws InterruptedException, ExecutionException {
    long beganNanos = System.nanoTime();
    List<Future<?>> writes = new ArrayList<>();
    for (String topic : topics) {
      for (int partition = 0; partition < partitions; partition++) {
        writes.add(producer.send(new ProducerRecord<>(topic, partition, null, new byte[100])));
      }
    }
    for (Future<?> write : writes) {
      write.get();
    }
    return (System.nanoTime() - beganNanos) / 1e9;
  }

  private static Map<Integer, Integer> leaderships(Admin admin, List<String> topics)
      throws InterruptedException, ExecutionException {
    Map<Integer, Integer> counts = new TreeMap<>();
    for (TopicDescription topic : admin.describeTopics(topics).allTopicNames().get().values()) {
      for (TopicPartitionInfo partition : topic.partitions()) {
        counts.merge(partition.leader() == null ? -1 : partition.leader().id(), 1, Integer::sum);
      }
    }
    return counts;
  }
}
