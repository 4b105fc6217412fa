package io.millrace.endpoint.session;

import io.millrace.bus.client.MetadataClient;
import io.millrace.bus.client.PartitionClient;
import io.millrace.bus.client.SieveClient;
import io.millrace.bus.request.FetchReply;
import io.millrace.bus.request.FetchRequest;
import io.millrace.bus.request.LogsReply;
import io.millrace.bus.request.OffsetsReply;
import io.millrace.bus.request.OffsetsRequest;
import io.millrace.bus.request.ProduceReply;
import io.millrace.bus.request.ProduceRequest;
import io.millrace.log.Batches;
import io.millrace.model.AbortedTransaction;
import io.millrace.model.BatchResult;
import io.millrace.model.ErasureStatus.Waiting;
import io.millrace.model.ErrorCode;
import io.millrace.model.Feature;
import io.millrace.model.Isolation;
import io.millrace.model.NodeId;
import io.millrace.model.OffsetResult;
import io.millrace.model.PartitionId;
import io.millrace.model.StreamException;
import io.millrace.model.TopicId;
import io.millrace.model.TopicName;
import io.millrace.model.access.AccessImage;
import io.millrace.model.config.SettingValues;
import io.millrace.model.config.TopicSettings;
import io.millrace.model.control.ControllerCommand;
import io.millrace.model.control.ControllerResult;
import io.millrace.model.image.BrokerImage;
import io.millrace.model.image.ClusterImage;
import io.millrace.model.image.PartitionImage;
import io.millrace.model.image.TopicImage;
import io.millrace.partition.TestBatches;
import io.millrace.record.BatchHeader;
import io.millrace.record.BufferSlice;
import io.millrace.record.CompressionType;
import io.millrace.record.ReadResult;
import io.millrace.record.RecordBatchBuilder;
import io.millrace.record.RecordSlice;
import io.millrace.record.TransactionMarker;
import io.millrace.testing.TestImage;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import java.io.ByteArrayOutputStream;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import java.util.function.LongFunction;
import java.util.function.UnaryOperator;
import java.util.stream.IntStream;

/**
 * Partitions and metadata in memory, on the test's thread. Replies to produce requests come when
 * the test asks for them; reads answer at once, or when there is something.
 */
public final class FakeBroker implements PartitionClient, MetadataClient {
  public static final String CLUSTER = "cluster";

  private List<BrokerImage> brokers = List.of();

  /** How much the controller says that it does. */
  static final int CHANGES = 5;

  /** The leader epoch of every partition in the image. */
  static final int EPOCH = 3;

  /** One partition's log. */
  public static final class Log {
    public final List<ByteBuffer> batches = new ArrayList<>();
    public long start;
    public long end;
    public int leaderEpoch = EPOCH;

    /** Where the first transaction begins that is still open. */
    public long openFrom = Long.MAX_VALUE;

    final List<AbortedTransaction> aborted = new ArrayList<>();
    boolean hasMarkers;

    /** The ends of the epochs before. */
    final TreeMap<Integer, Long> epochEnds = new TreeMap<>();

    final Map<Long, Integer> sequences = new HashMap<>();

    /** Loses what is at and behind an offset, as after a power loss; a new epoch begins. */
    public void truncate(long offset) {
      batches.removeIf(batch -> BatchHeader.nextOffset(batch, 0) > offset);
      end = offset;
      epochEnds.replaceAll((epoch, before) -> Math.min(before, offset));
      epochEnds.put(leaderEpoch, offset);
      leaderEpoch++;
    }

    /** Whether a batch has records that a key index takes. */
    boolean isCommitted(ByteBuffer batch) {
      long producer = BatchHeader.producerId(batch, 0);
      return !BatchHeader.isControl(batch, 0)
          && BatchHeader.baseOffset(batch, 0) < openFrom
          && aborted.stream().noneMatch(one -> one.producerId() == producer);
    }

    /** Appends a copy of a batch; its first offset. */
    public long append(ByteBuffer batch) {
      ByteBuffer copy = ByteBuffer.allocate(batch.remaining()).put(batch.duplicate()).flip();
      BatchHeader.requireValid(copy, 0);
      long producer = BatchHeader.producerId(copy, 0);
      if (producer >= 0) {
        int expected = sequences.getOrDefault(producer, 0);
        if (BatchHeader.baseSequence(copy, 0) < expected) {
          return batches.stream()
              .filter(
                  b ->
                      BatchHeader.producerId(b, 0) == producer
                          && BatchHeader.baseSequence(b, 0) == BatchHeader.baseSequence(copy, 0))
              .mapToLong(b -> BatchHeader.baseOffset(b, 0))
              .findFirst()
              .orElseThrow();
        }
        if (BatchHeader.baseSequence(copy, 0) > expected) {
          throw new StreamException(ErrorCode.OUT_OF_ORDER_SEQUENCE_NUMBER);
        }
        sequences.put(producer, expected + BatchHeader.recordCount(copy, 0));
      }
      long base = end;
      BatchHeader.setBaseOffset(copy, 0, base);
      batches.add(copy);
      end = BatchHeader.nextOffset(copy, 0);
      return base;
    }
  }

  private record Waiter(FetchRequest request, Consumer<FetchReply> whenDone) {}

  final Map<PartitionId, Log> logs = new HashMap<>();

  /** What the controller was asked. */
  final List<ControllerCommand<?>> asked = new ArrayList<>();

  final ArrayDeque<Runnable> pendingProduces = new ArrayDeque<>();
  public final List<ProduceRequest> produces = new ArrayList<>();
  final AtomicInteger heldSlices = new AtomicInteger();
  public final AtomicInteger fetches = new AtomicInteger();
  public long fetchedBytes;

  /** Whether every shard is crowded. */
  public boolean isCrowded;

  /** Whether conditions are checked, as for a log whose records all have the same key. */
  boolean hasOneKey;

  /** What happens to the next produce requests, before they are looked at. */
  public final ArrayDeque<ErrorCode> refusals = new ArrayDeque<>();

  /** Whether questions for offsets wait for {@link #answerOffsets}. */
  public boolean holdsOffsets;

  /** The way of the replies to reads and lookups, on which a test can delay them. */
  public Executor replies = Runnable::run;

  /** The errors of the next lookups. */
  public final ArrayDeque<ErrorCode> lookupErrors = new ArrayDeque<>();

  public int lookups;

  /** The way to the sieves of the leader; null for a single node. */
  SieveClient sieves;

  /** The log that answers reads from a follower, after {@link #follow}. */
  public final Log replica = new Log();

  private final ArrayDeque<Runnable> heldOffsets = new ArrayDeque<>();
  private final List<Waiter> waiters = new ArrayList<>();
  private final List<Consumer<ClusterImage>> listeners = new ArrayList<>();
  private final List<TopicImage> topics = new ArrayList<>();
  private int metadataVersion = Feature.OLDEST_VERSION;
  private AccessImage access = AccessImage.EMPTY;
  private ClusterImage image = image(1);
  private long nextTopicId = 1;
  private long nextProducerId = 1;

  public TopicImage topic(String name, int partitions) {
    TopicImage topic = topicImage(new TopicId(7, nextTopicId++), new TopicName(name), partitions);
    topics.add(topic);
    publish();
    return topic;
  }

  /** A topic with a key index. */
  public TopicImage indexedTopic(String name, int partitions) {
    return topic(name, partitions, Map.of("key.index.enable", "true"));
  }

  public TopicImage topic(String name, int partitions, Map<String, String> settings) {
    TopicImage plain = topicImage(new TopicId(7, nextTopicId++), new TopicName(name), partitions);
    SettingValues own = TopicSettings.of(settings);
    topics.add(new TopicImage(plain.id(), plain.name(), plain.partitions(), own, false));
    publish();
    return topics.get(topics.size() - 1);
  }

  public void alterTopic(TopicImage topic, Map<String, String> settings) {
    topics.set(
        topics.indexOf(topic),
        new TopicImage(
            topic.id(), topic.name(), topic.partitions(), TopicSettings.of(settings), false));
    publish();
  }

  public void removeTopic(String name) {
    topics.removeIf(topic -> topic.name().value().equals(name));
    publish();
  }

  public void growTopic(String name, int partitions) {
    topics.replaceAll(
        topic ->
            topic.name().value().equals(name)
                ? topicImage(topic.id(), topic.name(), partitions)
                : topic);
    publish();
  }

  public void changeAccess(UnaryOperator<AccessImage> change) {
    access = change.apply(access);
    publish();
  }

  void setBrokers(List<BrokerImage> all) {
    brokers = all;
    publish();
  }

  /** Upgrades the cluster. */
  public void offer(Feature feature) {
    metadataVersion = feature.version();
    image = image(image.version() + 1);
  }

  private ClusterImage image(long version) {
    return TestImage.of(version, CLUSTER, brokers, topics)
        .withMetadataVersion(metadataVersion)
        .withAccess(access);
  }

  private static TopicImage topicImage(TopicId id, TopicName name, int partitions) {
    NodeId node = new NodeId(0);
    return new TopicImage(
        id,
        name,
        IntStream.range(0, partitions)
            .mapToObj(
                p ->
                    new PartitionImage(
                        p, Optional.of(node), EPOCH, 0, List.of(node), List.of(node)))
            .toList(),
        TopicSettings.of(Map.of()),
        false);
  }

  /** Makes the node of the sessions a follower of the only partition. */
  public void follow(boolean isInSync) {
    List<NodeId> nodes = List.of(new NodeId(0), new NodeId(5));
    PartitionImage partition =
        new PartitionImage(
            0, Optional.of(nodes.get(0)), EPOCH, 0, nodes, nodes.subList(0, isInSync ? 2 : 1));
    topics.replaceAll(
        topic ->
            new TopicImage(topic.id(), topic.name(), List.of(partition), topic.settings(), false));
    publish();
  }

  /** Lets everybody hear of the epochs that the leaders have. */
  public void publishEpochs() {
    topics.replaceAll(
        topic ->
            new TopicImage(
                topic.id(),
                topic.name(),
                topic.partitions().stream().map(p -> withEpoch(topic, p)).toList(),
                topic.settings(),
                false));
    publish();
  }

  private PartitionImage withEpoch(TopicImage topic, PartitionImage partition) {
    int epoch = log(topic, partition.partition()).leaderEpoch;
    List<NodeId> nodes = partition.replicas();
    return new PartitionImage(partition.partition(), partition.leader(), epoch, 0, nodes, nodes);
  }

  /** Leaves each topic one partition, which only this node has. */
  void leadBy(NodeId node) {
    PartitionImage partition =
        new PartitionImage(0, Optional.of(node), EPOCH, 0, List.of(node), List.of(node));
    topics.replaceAll(
        topic ->
            new TopicImage(topic.id(), topic.name(), List.of(partition), topic.settings(), false));
    publish();
  }

  private void publish() {
    image = image(image.version() + 1);
    List.copyOf(listeners).forEach(listener -> listener.accept(image));
  }

  public Log log(TopicImage topic, int partition) {
    return log(topic.partitionId(partition));
  }

  Log log(PartitionId partition) {
    return logs.computeIfAbsent(partition, missing -> new Log());
  }

  /** Appends one batch with these values and wakes who waits. */
  public void append(TopicImage topic, int partition, String... values) {
    RecordBatchBuilder builder = new RecordBatchBuilder(CompressionType.NONE, 100);
    for (String value : values) {
      builder.append(
          1_000,
          (ByteBuffer) null,
          ByteBuffer.wrap(value.getBytes(StandardCharsets.UTF_8)),
          List.of());
    }
    log(topic, partition).append(builder.build());
    wake();
  }

  /** Appends one batch of records, each {@code key=value}, or a key alone for a tombstone. */
  public void appendKeyed(TopicImage topic, int partition, String... records) {
    log(topic, partition).append(TestBatches.keyed(records));
    wake();
  }

  /** Appends a transaction with these values and its marker, and wakes who waits. */
  public void appendTransaction(
      TopicImage topic, int partition, boolean isCommit, String... values) {
    appendTransaction(
        log(topic, partition), isCommit, id -> Batches.transactional(1_000, id, 0, 0, values));
  }

  /** The same with one record, {@code key=value}. */
  public void appendKeyedTransaction(
      TopicImage topic, int partition, boolean isCommit, String record) {
    String[] parts = record.split("=", 2);
    appendTransaction(
        log(topic, partition),
        isCommit,
        id -> {
          RecordBatchBuilder batch =
              new RecordBatchBuilder(CompressionType.NONE, 100)
                  .producer(id, (short) 0, 0)
                  .transactional();
          batch.append(
              1_000,
              parts[0].getBytes(StandardCharsets.UTF_8),
              parts[1].getBytes(StandardCharsets.UTF_8),
              List.of());
          return batch.build();
        });
  }

  private void appendTransaction(
      Log log, boolean isCommit, LongFunction<ByteBuffer> batchOfProducer) {
    long producerId = nextProducerId++;
    log.openFrom = log.end;
    log.append(batchOfProducer.apply(producerId));
    if (!isCommit) {
      log.aborted.add(new AbortedTransaction(producerId, log.openFrom));
    }
    ByteBuffer marker = new TransactionMarker(producerId, (short) 1, isCommit, 0).toBatch(1_000);
    BatchHeader.setBaseOffset(marker, 0, log.end++);
    log.batches.add(marker);
    log.hasMarkers = true;
    log.openFrom = Long.MAX_VALUE;
    wake();
  }

  private void wake() {
    for (Waiter waiter : List.copyOf(waiters)) {
      FetchReply reply = read(waiter.request);
      boolean any = reply.results().stream().anyMatch(result -> result.slice().isPresent());
      if (any && waiters.remove(waiter)) {
        waiter.whenDone.accept(reply);
      } else {
        reply.results().forEach(result -> result.slice().ifPresent(RecordSlice::release));
      }
    }
  }

  /** Answers the waiting fetches, as a leader does that resigns. */
  public void endWaits() {
    List<Waiter> ended = List.copyOf(waiters);
    waiters.clear();
    ended.forEach(waiter -> waiter.whenDone.accept(read(waiter.request)));
  }

  public int heldSlices() {
    return heldSlices.get();
  }

  @Override
  public Optional<SieveClient> sieves() {
    return Optional.ofNullable(sieves);
  }

  public int waiting() {
    return waiters.size();
  }

  @Override
  public Waiting fetch(FetchRequest request, Consumer<FetchReply> whenDone) {
    AtomicBoolean isCancelled = new AtomicBoolean();
    Consumer<FetchReply> onArrival =
        reply -> {
          if (isCancelled.get()) {
            reply.results().forEach(ReadResult::releaseRecords);
          } else {
            whenDone.accept(reply);
          }
        };
    Waiting waiting = serve(request, reply -> replies.execute(() -> onArrival.accept(reply)));
    return () -> {
      isCancelled.set(true);
      waiting.cancel();
    };
  }

  private Waiting serve(FetchRequest request, Consumer<FetchReply> whenDone) {
    fetches.incrementAndGet();
    FetchReply reply = read(request);
    boolean answered =
        request.minBytes() == 0
            || reply.results().stream()
                .anyMatch(r -> r.slice().isPresent() || r.error() != ErrorCode.NONE);
    if (answered) {
      whenDone.accept(reply);
      return () -> {};
    }
    Waiter waiter = new Waiter(request, whenDone);
    waiters.add(waiter);
    return () -> waiters.remove(waiter);
  }

  private FetchReply read(FetchRequest request) {
    List<ReadResult> results = new ArrayList<>();
    int left = request.maxBytes();
    boolean first = true;
    for (FetchRequest.Entry entry : request.entries()) {
      ReadResult result = read(entry, Math.min(left, entry.maxBytes()), first);
      int size = result.slice().map(RecordSlice::sizeBytes).orElse(0);
      left -= size;
      fetchedBytes += size;
      first = first && size == 0;
      results.add(result);
    }
    return new FetchReply(results);
  }

  private ReadResult read(FetchRequest.Entry entry, int maxBytes, boolean atLeastOne) {
    if (image.topic(entry.partition().topicId()).isEmpty()) {
      return ReadResult.failed(ErrorCode.UNKNOWN_TOPIC_OR_PARTITION, "gone");
    }
    Log log =
        entry.fromFollower()
            ? replica
            : logs.computeIfAbsent(entry.partition(), missing -> new Log());
    int epoch = entry.currentLeaderEpoch();
    if (epoch >= 0 && epoch != log.leaderEpoch) {
      ErrorCode error =
          epoch < log.leaderEpoch ? ErrorCode.FENCED_LEADER_EPOCH : ErrorCode.UNKNOWN_LEADER_EPOCH;
      return new ReadResult(error, "another epoch", Optional.empty(), log.end, log.start, -1);
    }
    if (entry.offset() < log.start || entry.offset() > log.end) {
      return new ReadResult(
          ErrorCode.OFFSET_OUT_OF_RANGE,
          "out of range",
          Optional.empty(),
          log.end,
          log.start,
          log.leaderEpoch);
    }
    long end = entry.isolation() == Isolation.COMMITTED ? Math.min(log.openFrom, log.end) : log.end;
    ByteArrayOutputStream bytes = new ByteArrayOutputStream();
    for (ByteBuffer batch : log.batches) {
      long next = BatchHeader.nextOffset(batch, 0);
      boolean wanted = next > entry.offset() && next <= end;
      boolean fits = bytes.size() + batch.remaining() <= maxBytes;
      if (wanted && !fits && !(atLeastOne && bytes.size() == 0)) {
        break;
      }
      if (wanted) {
        bytes.write(batch.array(), 0, batch.remaining());
      }
    }
    Optional<RecordSlice> slice =
        bytes.size() == 0
            ? Optional.empty()
            : Optional.of(
                new CountedSlice(BufferSlice.of(ByteBuffer.wrap(bytes.toByteArray())), heldSlices));
    return new ReadResult(ErrorCode.NONE, "", slice, log.end, log.start, log.leaderEpoch)
        .committed(end, log.aborted, log.hasMarkers);
  }

  @Override
  public boolean isCrowded(PartitionId partition) {
    return isCrowded;
  }

  @Override
  public void produce(ProduceRequest request, Consumer<ProduceReply> whenDone) {
    produces.add(request);
    ErrorCode refusal = refusals.poll();
    pendingProduces.add(() -> whenDone.accept(reply(request, refusal)));
  }

  private ProduceReply reply(ProduceRequest request, ErrorCode refusal) {
    return new ProduceReply(request.entries().stream().map(each -> append(each, refusal)).toList());
  }

  private BatchResult append(ProduceRequest.Entry entry, ErrorCode refusal) {
    if (refusal != null && refusal != ErrorCode.UNKNOWN_OUTCOME) {
      entry.batch().cancel();
      return BatchResult.failed(refusal, "refused; nothing was written");
    }
    if (!entry.batch().take()) {
      throw new IllegalStateException("a batch was cancelled before it was answered");
    }
    try {
      Log log = logs.computeIfAbsent(entry.partition(), missing -> new Log());
      if (hasOneKey
          && entry.clientCondition().filter(at -> at.offset() != log.end - 1).isPresent()) {
        return BatchResult.conflict("changed", log.end - 1);
      }
      long base = log.append(entry.batch().bytes());
      return refusal == ErrorCode.UNKNOWN_OUTCOME
          ? BatchResult.failed(refusal, "lost")
          : new BatchResult(ErrorCode.NONE, "", base, -1, 0, 3);
    } catch (StreamException e) {
      return BatchResult.failed(e.code(), "" + e.getMessage());
    } finally {
      entry.batch().release();
    }
  }

  /** Answers the produce requests that wait, and wakes readers. */
  public void answerProduces() {
    for (int left = pendingProduces.size(); left > 0; left--) {
      pendingProduces.remove().run();
    }
    wake();
  }

  @Override
  public Future<OffsetsReply> offsets(OffsetsRequest request) {
    lookups++;
    ErrorCode error = lookupErrors.poll();
    List<OffsetResult> results = new ArrayList<>();
    for (OffsetsRequest.Entry entry : request.entries()) {
      Log log = logs.computeIfAbsent(entry.partition(), missing -> new Log());
      long visible =
          entry.isolation() == Isolation.COMMITTED ? Math.min(log.openFrom, log.end) : log.end;
      long offset = entry.timestampMs() == OffsetsRequest.LATEST ? visible : log.start;
      if (entry.timestampMs() > 1_000) {
        offset = -1;
      } else if (entry.timestampMs() == OffsetsRequest.END_OF_EPOCH) {
        Map.Entry<Integer, Long> end = log.epochEnds.ceilingEntry(entry.leaderEpoch());
        offset = end == null ? log.end : end.getValue();
      }
      results.add(
          error != null
              ? OffsetResult.failed(error, error.sentence())
              : new OffsetResult(
                  ErrorCode.NONE, "", offset, -1, log.leaderEpoch, log.start, log.end));
    }
    Promise<OffsetsReply> promise = Promise.promise();
    Executor way = holdsOffsets ? heldOffsets::add : replies;
    way.execute(() -> promise.complete(new OffsetsReply(results)));
    return promise.future();
  }

  /** Answers the questions for offsets that wait, the newest first, until none is left. */
  public void answerOffsets() {
    while (!heldOffsets.isEmpty()) {
      heldOffsets.removeLast().run();
    }
  }

  @Override
  public Future<Long> deleteRecords(PartitionId partition, long beforeOffset, long deadlineNanos) {
    Log log = logs.computeIfAbsent(partition, missing -> new Log());
    if (beforeOffset > log.end) {
      return Future.failedFuture(new StreamException(ErrorCode.OFFSET_OUT_OF_RANGE, "too far"));
    }
    log.start = Math.max(log.start, beforeOffset);
    log.batches.removeIf(batch -> BatchHeader.nextOffset(batch, 0) <= log.start);
    return Future.succeededFuture(log.start);
  }

  @Override
  public Future<LogsReply> describeLogs(List<PartitionId> partitions, long deadlineNanos) {
    throw new UnsupportedOperationException("sessions do not describe logs");
  }

  /** Shows this image in place of its own. */
  void show(ClusterImage other) {
    image = other;
  }

  @Override
  public ClusterImage image() {
    return image;
  }

  @Override
  public Subscription onImage(Consumer<ClusterImage> listener) {
    listeners.add(listener);
    listener.accept(image);
    return () -> listeners.remove(listener);
  }

  @Override
  public Future<Long> allocateProducerId() {
    return Future.succeededFuture(nextProducerId++);
  }

  @Override
  public <R extends ControllerResult> Future<R> execute(ControllerCommand<R> command) {
    return answer(command).map(command::resultOf);
  }

  private Future<ControllerResult> answer(ControllerCommand<?> ask) {
    if (ask instanceof ControllerCommand.CreateTopic create) {
      if (image.topic(create.name()).isPresent()) {
        return Future.failedFuture(
            new StreamException(
                ErrorCode.TOPIC_ALREADY_EXISTS, "topic '" + create.name() + "' exists"));
      }
      return changed(topic(create.name().value(), Math.max(1, create.partitions())));
    } else if (ask instanceof ControllerCommand.DeleteTopic delete) {
      removeTopic(delete.name().value());
      return Future.succeededFuture(new ControllerResult.Done(1, image.version()));
    } else if (ask instanceof ControllerCommand.AlterTopic alter) {
      return changed(image.topic(alter.name()).orElseThrow());
    } else if (ask instanceof ControllerCommand.CreatePartitions create) {
      growTopic(create.name().value(), create.totalPartitions());
      return changed(image.topic(create.name()).orElseThrow());
    }
    asked.add(ask);
    return Future.succeededFuture(new ControllerResult.Done(CHANGES, image.version()));
  }

  private Future<ControllerResult> changed(TopicImage topic) {
    return Future.succeededFuture(new ControllerResult.TopicChanged(topic, image.version()));
  }
}
