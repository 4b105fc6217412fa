package io.millrace.stories;

import io.millrace.client.ProducerRecord;
import io.millrace.model.TopicName;
import io.millrace.model.TopicPartition;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;

/**
 * The topics of one story, and what others do to them. The oracle is told of each change before the
 * node.
 */
final class StoryTopics {
  static final List<String> KEYS = IntStream.range(0, 8).mapToObj(key -> "k" + key).toList();

  private final World world;
  private final Oracle oracle;
  private final Random random;
  private final boolean isTable;
  private final long timestampMs;
  private int writtenCount;

  /**
   * @param timestampMs a topic begins with older records, and all further ones are newer
   */
  StoryTopics(World world, Oracle oracle, Random random, long timestampMs) {
    this.world = world;
    this.oracle = oracle;
    this.random = random;
    this.isTable = oracle instanceof TableOracle;
    this.timestampMs = timestampMs;
  }

  boolean exists(String topic) {
    return oracle.topics.containsKey(topic);
  }

  int partitionsOf(String topic) {
    return oracle.topics.get(topic).size();
  }

  void create(String topic) throws InterruptedException {
    // A table's keys stay in their partitions, also in a topic that is created again.
    int partitions = isTable && exists(topic) ? partitionsOf(topic) : 1 + random.nextInt(2);
    oracle.note("create " + topic + " with " + partitions + " partitions");
    oracle.change(() -> oracle.topics.put(topic, new ArrayList<>()));
    addLogs(topic, partitions);
    Map<String, String> settings = isTable ? Map.of("key.index.enable", "true") : Map.of();
    world.admin.createTopic(new TopicName(topic), partitions, settings, false);
    write(draw(oracle.topics.get(topic), isTable ? 24 : random.nextInt(4), timestampMs - 1));
  }

  void recreate(String topic) throws InterruptedException {
    oracle.note("delete " + topic);
    world.admin.deleteTopic(new TopicName(topic));
    create(topic);
  }

  private void addLogs(String topic, int partitions) {
    oracle.change(
        () -> {
          List<Log> logs = oracle.topics.get(topic);
          while (logs.size() < partitions) {
            Log log = new Log(topic, logs.size());
            logs.add(log);
            oracle.onCreated(log);
          }
        });
  }

  void addPartition(String topic) throws InterruptedException {
    int partitions = partitionsOf(topic) + 1;
    oracle.note("add a partition to " + topic);
    addLogs(topic, partitions);
    world.admin.createPartitions(new TopicName(topic), partitions);
  }

  void split(String topic) throws InterruptedException {
    int parents = partitionsOf(topic);
    oracle.note("split " + topic);
    addLogs(topic, 2 * parents);
    world.admin.splitTopic(new TopicName(topic), parents, false, true);
  }

  /** Deletes all but the last record of a partition, as retention would. */
  void deleteRecords(Log log) throws InterruptedException {
    int first = log.size() - 1;
    if (first > log.deleted) {
      oracle.note("delete the records of " + log + " before " + first);
      oracle.change(() -> log.deleted = first);
      world.admin.deleteRecords(TopicPartition.of(log.topic, log.partition), first);
    }
  }

  /** Draws so many new records for these partitions, which the caller has to write. */
  List<Written> draw(List<Log> logs, int count) {
    return draw(logs, count, timestampMs + 1);
  }

  private List<Written> draw(List<Log> logs, int count, long timeMs) {
    List<Written> records = new ArrayList<>();
    for (int i = 0; i < count; i++) {
      int key = random.nextInt(KEYS.size());
      Log log = logs.get(key % logs.size());
      String value = "%s%04d".formatted("aabc".charAt(random.nextInt(4)), writtenCount);
      boolean isTombstone = isTable && random.nextInt(6) == 0;
      Written record =
          new Written(
              log.topic,
              log.partition,
              isTable ? KEYS.get(key) : null,
              isTombstone ? null : value,
              timeMs,
              writtenCount++);
      oracle.note("  write %s@%s %s=%s".formatted(log, log.size(), record.key(), record.value()));
      oracle.change(() -> oracle.onWriting(log, record));
      records.add(record);
    }
    return records;
  }

  void write(List<Written> records) throws InterruptedException {
    List<CompletableFuture<?>> sent = new ArrayList<>();
    for (Written each : records) {
      sent.add(
          world.producer.send(
              ProducerRecord.ofText(each.topic(), each.key(), each.value())
                  .withPartition(each.partition())
                  .withTimestampMs(each.timestampMs())));
    }
    sent.forEach(CompletableFuture::join);
  }
}
