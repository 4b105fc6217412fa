package io.millrace.client;

import io.millrace.model.ErrorCode;
import io.millrace.model.StreamException;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import java.util.ArrayDeque;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;

/**
 * The transactions, conditional writes and writes with a message id that wait for the partition
 * counts of their topics, which the application's partitioner needs. Transactions keep their order,
 * and so do the other writes of each topic. All of them count towards {@code buffer.memory}.
 *
 * <p>Threading: the loop.
 */
final class UnpartitionedWrites {
  /** The queue of the transactions. No topic has this name. */
  private static final String TRANSACTIONS = "/transactions";

  /**
   * Records that are sent in one request.
   *
   * @param send takes the records with their partitions, and then completes the promise
   */
  record Write(
      List<ProducerRecord> records,
      boolean isTransaction,
      Consumer<List<ProducerRecord>> send,
      Promise<?> promise) {}

  private record Waiting(Write write, Map<String, TopicQueues> topics, long deadlineNanos) {}

  private final ProducerTopics topics;
  private final EventLoop loop;
  private final long timeoutNanos;
  private final Map<String, ArrayDeque<Waiting>> queues = new LinkedHashMap<>();

  UnpartitionedWrites(ProducerTopics topics, EventLoop loop, long timeoutMs) {
    this.topics = topics;
    this.loop = loop;
    this.timeoutNanos = TimeUnit.MILLISECONDS.toNanos(timeoutMs);
  }

  void add(Write write) {
    Map<String, TopicQueues> needed = new HashMap<>();
    try {
      for (ProducerRecord record : write.records()) {
        if (record.partition() == ProducerRecord.ANY_PARTITION) {
          needed.computeIfAbsent(record.topic(), topics::topic);
        }
      }
    } catch (RuntimeException e) {
      write.promise().fail(ClientExceptions.of(e));
      return;
    }
    String queue = write.isTransaction() ? TRANSACTIONS : write.records().get(0).topic();
    queues
        .computeIfAbsent(queue, first -> new ArrayDeque<>())
        .add(new Waiting(write, needed, loop.nanoTime() + timeoutNanos));
    proceed();
  }

  /** Sends the writes whose topics are known, and fails those that cannot wait any longer. */
  void proceed() {
    for (ArrayDeque<Waiting> queue : List.copyOf(queues.values())) {
      while (!queue.isEmpty() && isDue(queue.element())) {
        send(queue.remove());
      }
    }
    queues.values().removeIf(ArrayDeque::isEmpty);
  }

  private boolean isDue(Waiting waiting) {
    return loop.nanoTime() - waiting.deadlineNanos() > 0
        || waiting.topics().values().stream()
            .allMatch(topic -> topic.isKnown() || topic.refusal() != null);
  }

  private void send(Waiting waiting) {
    Write write = waiting.write();
    List<ProducerRecord> partitioned;
    try {
      partitioned = write.records().stream().map(record -> partition(record, waiting)).toList();
    } catch (RuntimeException e) {
      write.promise().fail(ClientExceptions.of(e));
      return;
    }
    write.promise().future().onFailure(cause -> refreshIfShrunk(waiting, cause));
    write.send().accept(partitioned);
  }

  /** A topic that was created again may lack the chosen partition. Later writes need its count. */
  private void refreshIfShrunk(Waiting waiting, Throwable cause) {
    if (cause instanceof StreamException refusal
        && refusal.code() == ErrorCode.UNKNOWN_TOPIC_OR_PARTITION) {
      loop.execute(() -> waiting.topics().keySet().forEach(topics::refresh));
    }
  }

  private ProducerRecord partition(ProducerRecord record, Waiting waiting) {
    if (record.partition() != ProducerRecord.ANY_PARTITION) {
      return record;
    }
    TopicQueues topic = Objects.requireNonNull(waiting.topics().get(record.topic()));
    if (!topic.isKnown()) {
      StreamException refusal = topic.refusal();
      throw refusal == null ? topics.stillUnknown(record.topic()) : refusal;
    }
    int chosen = topic.choose(record);
    // Conditions and ids are checked in one partition. A repeat in another would be stored again.
    if (!waiting.write().isTransaction() && topic.choose(record) != chosen) {
      throw new StreamException(
          ErrorCode.INVALID_REQUEST,
          "the partitioner chooses different partitions for the same record, so a condition or a"
              + " message id cannot be checked: name the partitions");
    }
    return record.withPartition(chosen);
  }

  /** Completes when every write that waits now has its outcome. */
  Future<?> settled() {
    return Future.join(all().stream().map(write -> write.promise().future()).toList())
        .otherwiseEmpty();
  }

  /** Fails everything. */
  void close(StreamException cause) {
    List<Write> left = all();
    queues.values().forEach(ArrayDeque::clear);
    left.forEach(write -> write.promise().fail(cause));
  }

  private List<Write> all() {
    return queues.values().stream().flatMap(ArrayDeque::stream).map(Waiting::write).toList();
  }
}
