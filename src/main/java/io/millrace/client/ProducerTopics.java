package io.millrace.client;

import io.millrace.model.Acks;
import io.millrace.model.StreamException;
import io.millrace.model.TopicName;
import io.millrace.model.config.SettingValues;
import io.millrace.protocol.stream.message.LeaderHint;
import io.vertx.core.Completable;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The topics that a producer sends to, and the partitions that they are known to have.
 *
 * <p>Threading: any thread offers records; the loop does the rest.
 */
final class ProducerTopics {
  private static final Logger LOG = LoggerFactory.getLogger(LoggerNames.PRODUCER);

  private final SettingValues settings;
  private final Partitioner partitioner;
  private final BatchLimits limits;
  private final BufferMemory memory;
  private final EventLoop loop;
  private final RecordSender sender;
  private final JitteredBackoff retryBackoff;
  private final TopicDirectory directory;
  private final FailingTopics failing;
  private final Runnable onChange;
  private final ConcurrentHashMap<String, TopicQueues> topics = new ConcurrentHashMap<>();
  private final Map<String, Known> known = new HashMap<>(); // The loop's.
  private volatile boolean closed;

  /** The id and the partitions of a topic that is known. */
  private record Known(String topicId, TopicSenders senders, boolean needsKeyLookup) {
    List<PartitionSender> partitions() {
      return senders.partitions();
    }

    List<PartitionQueue> queues() {
      return partitions().stream().map(PartitionSender::queue).toList();
    }
  }

  /**
   * @param onChange called on the loop when records that waited for a topic wait no more
   */
  ProducerTopics(
      SettingValues settings,
      Partitioner partitioner,
      BufferMemory memory,
      EventLoop loop,
      RecordSender sender,
      JitteredBackoff retryBackoff,
      Runnable onChange) {
    this.settings = settings;
    this.partitioner = partitioner;
    this.limits = BatchLimits.of(settings);
    this.memory = memory;
    this.loop = loop;
    this.sender = sender;
    this.retryBackoff = retryBackoff;
    this.onChange = onChange;
    this.failing = new FailingTopics(loop, memory, this::partitionsOf);
    this.directory =
        new TopicDirectory(
            sender.connection(),
            settings.get(ClientSettings.REQUEST_TIMEOUT_MS),
            retryBackoff,
            loop,
            this);
  }

  /**
   * Takes a record in.
   *
   * @return whether there was room in buffer.memory
   * @throws StreamException if it can never be sent
   */
  boolean offer(ProducerRecord record, @Nullable Completable<RecordMetadata> whoWaits) {
    if (closed) {
      throw ClientExceptions.closed("producer");
    }
    long sizeBound = ProduceBatch.sizeBound(record);
    PartitionQueue.requireFits(sizeBound, limits, memory.totalBytes());
    return topic(record.topic()).append(record, sizeBound, whoWaits);
  }

  /** See {@link TopicQueues#awaitFirstLookup}. */
  void awaitFirstLookup(String topic, long maxNanos) throws InterruptedException {
    TopicQueues queues = topics.get(topic);
    if (queues != null) {
      queues.awaitFirstLookup(maxNanos);
    }
  }

  /** The queues of a topic. The metadata of a new one is fetched in the background. */
  TopicQueues topic(String name) {
    TopicQueues queues = topics.get(name);
    return queues == null ? queuesOf(name) : queues;
  }

  private List<PartitionSender> partitionsOf(String topic) {
    Known found = known.get(topic);
    return found == null ? List.of() : found.partitions();
  }

  private boolean isFailing(String topic) {
    TopicQueues queues = topics.get(topic);
    return queues != null && queues.isFailing();
  }

  /**
   * Reserves memory for records that are sent in one request, and returns whether there was room.
   */
  boolean tryReserve(List<ProducerRecord> records, long bytes) {
    return (memory.hasRoom(memory.roomForFailing(bytes))
            || records.stream().noneMatch(record -> isFailing(record.topic())))
        && memory.tryReserve(bytes);
  }

  /** The error of records that found no room. */
  StreamException exhausted(List<ProducerRecord> records) {
    return records.stream()
        .map(ProducerRecord::topic)
        .filter(this::isFailing)
        .findFirst()
        .map(ClientExceptions::exhaustedBy)
        .orElseGet(() -> ClientExceptions.exhausted(memory));
  }

  /** The memory of the failing topics, or 0 if this topic is one of them. */
  long failingBytesBeside(String topic) {
    long bytes = failing.heldBytes();
    return bytes == 0 || isFailing(topic) ? 0 : bytes;
  }

  /** The most room that a record may need. */
  long memoryFor(ProducerRecord record) {
    long aloneBytes = ProduceBatch.sizeBound(record) + ProduceBatch.OVERHEAD_BYTES;
    long usualBytes = Math.max(limits.maxMemoryBytes(), ParkedRecord.memoryFor(record, memory));
    long bytes = Math.max(usualBytes, aloneBytes);
    return isFailing(record.topic()) ? memory.roomForFailing(bytes) : bytes;
  }

  private TopicQueues queuesOf(String topic) {
    String valid = new TopicName(topic).value();
    TopicQueues mine =
        new TopicQueues(
            valid, partitioner, memory, loop, sender.connection().metrics(), () -> refresh(valid));
    TopicQueues before = topics.putIfAbsent(valid, mine);
    if (before != null) {
      return before;
    }
    loop.execute(() -> directory.want(valid));
    return mine;
  }

  /** Fetches the metadata of a topic again. */
  void refresh(String topic) {
    directory.want(topic);
  }

  void refreshAll() {
    topics.keySet().forEach(directory::want);
  }

  /**
   * The topic exists and has these partitions.
   *
   * @param shown its settings, as far as they were given and this user may see them
   */
  @SuppressWarnings("ReferenceEquality") // The built-in partitioner itself.
  void onTopic(String topic, String topicId, int partitions, Map<String, String> shown) {
    TopicQueues queues = topics.get(topic);
    if (queues == null || partitions == 0) {
      return;
    }
    failing.forget(queues);
    Known before = known.get(topic);
    if (before != null
        && before.topicId().equals(topicId)
        && before.senders().countAfter(partitions) != null) {
      return; // The answer is from a node with older metadata.
    }
    TopicSenders family = before == null ? new TopicSenders(queues) : before.senders();
    List<PartitionSender> senders = family.partitions();
    if (before != null && !before.topicId().equals(topicId)) {
      senders.forEach(PartitionSender::onTopicRecreated);
    }
    for (int partition = senders.size(); partition < partitions; partition++) {
      senders.add(newSender(topic, partition, family));
    }
    senders.subList(0, partitions).forEach(PartitionSender::onPartitionFound);
    String limit = shown.get("max.message.bytes");
    int limitBytes = limit == null ? Integer.MAX_VALUE : Integer.parseInt(limit.strip());
    senders.forEach(each -> each.queue().growth().onTopicLimit(limitBytes));
    boolean hasKeyIndex = Boolean.parseBoolean(shown.getOrDefault("key.index.enable", "").strip());
    Known now = new Known(topicId, family, hasKeyIndex && partitions > 1);
    known.put(topic, now);
    if (now.needsKeyLookup() && partitioner != Partitioners.BY_KEY) {
      if (before == null || !before.needsKeyLookup()) {
        LOG.warn(
            "Topic {} has a key index, but only the default partitioner keeps a key in the partition"
                + " that holds it. If this producer's partitioner chooses another one, lookups of"
                + " that key fail, and tables show it twice.",
            topic);
      }
    } else if (now.needsKeyLookup() && queues.locator() == null) {
      queues.locateWith(
          new KeyLocator(
              queues,
              sender.connection(),
              loop,
              retryBackoff,
              settings.get(ClientSettings.REQUEST_TIMEOUT_MS),
              onChange));
    }
    if (partitioner == Partitioners.BY_KEY && SendSettings.of(settings).acks() != Acks.NONE) {
      family.onCount(partitions);
      queues.recount(now.queues().subList(0, partitions));
    }
    queues.resolve(now.queues().subList(0, partitions));
    queues.endFirstLookup();
    onChange.run();
  }

  void onLeader(LeaderHint hint) {
    Known topic = known.get(hint.getTopic());
    if (topic != null && hint.getPartition() < topic.partitions().size()) {
      topic.partitions().get(hint.getPartition()).onLeader(hint.getLeader());
    }
  }

  private PartitionSender newSender(String topic, int partition, TopicSenders family) {
    PartitionQueue queue = new PartitionQueue(topic, partition, limits, memory, loop, sender);
    PartitionSender created =
        new PartitionSender(
            queue, family, SendSettings.of(settings), sender, memory, loop, retryBackoff);
    sender.add(created);
    return created;
  }

  /** The broker does not have the topic, which may still come. */
  void onMissing(String topic, StreamException answer) {
    TopicQueues queues = topics.get(topic);
    if (queues != null) {
      failing.onMissing(queues, answer);
      queues.endFirstLookup();
    }
  }

  /** The topic cannot be used, and asking again will not help. */
  void onHopeless(String topic, StreamException failure) {
    TopicQueues queues = topics.get(topic);
    if (queues != null && !queues.isKnown()) {
      // Whoever sends to it again makes us ask again.
      topics.remove(topic);
      failing.forget(queues);
      queues.refuse(failure);
      queues.endFirstLookup();
      onChange.run();
    }
  }

  /**
   * Fails the records whose topic did not become known within max.block.ms, or whose key was not
   * located in time.
   */
  void expire() {
    long nanos = TimeUnit.MILLISECONDS.toNanos(settings.get(ProducerSettings.MAX_BLOCK_MS));
    for (TopicQueues queues : topics.values()) {
      if (sender.connection().channel().hasFailedEverywhere()) {
        queues.endFirstLookup();
      }
      KeyLocator locator = queues.locator();
      if (locator != null && queues.hasParked()) {
        queues.expireParked(SendSettings.of(settings).deliveryTimeoutNanos(), locator.timedOut());
      } else if (queues.hasParked()) {
        queues.expireParked(nanos, stillUnknown(queues.topic()));
      }
    }
    failing.check(topics.values(), sender.connection().isReady());
    onChange.run();
  }

  /** The error of a write that has waited for its topic for max.block.ms. */
  StreamException stillUnknown(String topic) {
    StreamException cause = directory.failureOf(topic);
    return new StreamException(
        cause.code(),
        "topic " + topic + " did not become known within max.block.ms: " + cause.getMessage(),
        cause);
  }

  /** The topics for which records wait to become known. */
  List<TopicQueues> withParked() {
    return topics.values().stream().filter(TopicQueues::hasParked).toList();
  }

  /** Takes no more records. */
  void refuse() {
    closed = true;
  }

  /** Takes no more records, and fails those that wait for their topic. */
  void close(StreamException cause) {
    closed = true;
    directory.close();
    for (TopicQueues queues : topics.values()) {
      queues.refuse(cause);
    }
    onChange.run();
  }
}
