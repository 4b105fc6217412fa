package io.millrace.server;

import io.millrace.bus.request.FetchRequest;
import io.millrace.bus.request.OwnedBuffer;
import io.millrace.bus.request.ProduceRequest;
import io.millrace.model.Acks;
import io.millrace.model.BatchResult;
import io.millrace.model.ErrorCode;
import io.millrace.model.PartitionId;
import io.millrace.model.TopicPartition;
import io.millrace.model.image.ClusterImage;
import io.millrace.model.image.TopicImage;
import io.millrace.record.BatchHeader;
import io.millrace.record.CompressionType;
import io.millrace.record.ReadResult;
import io.millrace.record.RecordBatchBuilder;
import io.millrace.record.RecordSlice;
import io.netty.buffer.Unpooled;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.BitSet;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Random;

/**
 * The producers and readers of an {@link OperatorWorld}. Each partition is written in bursts and
 * then stays quiet for long, because traffic refreshes what a leader knows of its followers.
 */
final class SimulatedClients {
  private static final int TIMEOUT_MS = 2_000;
  private static final int VALUE_BYTES = 120;

  private final OperatorWorld world;
  private final Random random;
  private final Map<PartitionId, Integer> bursts = new HashMap<>();
  private final BitSet compactable = new BitSet();
  private int nextNumber;

  SimulatedClients(OperatorWorld world) {
    this.world = world;
    this.random = world.random();
  }

  void begin() {
    world.every(100, this::write);
    world.every(200, this::probeLeaders);
    world.every(1_500, this::askForProducerId);
  }

  /** Writes so many records to a partition, as soon as it takes them. */
  void burst(PartitionId id, int records) {
    bursts.put(id, records);
  }

  private void write() {
    for (PartitionId id : world.partitions()) {
      int left = bursts.computeIfAbsent(id, first -> 8 + random.nextInt(12));
      if (left > 0) {
        leaders(id)
            .forEach(leader -> produce(leader, id, () -> bursts.merge(id, -1, Integer::sum)));
      } else if (random.nextInt(id.partition() == 0 ? 20 : 200) == 0) {
        bursts.put(id, 1 + random.nextInt(8));
      }
    }
  }

  /** The nodes that take themselves for the leader, rightly or not. */
  List<OperatedNode> leaders(PartitionId id) {
    return world.nodes().stream()
        .filter(
            node ->
                node.serving()
                    .filter(process -> !process.loop().isPaused())
                    .flatMap(process -> process.image().partition(id))
                    .filter(partition -> partition.isLedBy(node.id()))
                    .isPresent())
        .toList();
  }

  /** Sends one record with acks=all. */
  void produce(OperatedNode leader, PartitionId id, Runnable onAcknowledged) {
    NodeProcess process = leader.serving().orElseThrow();
    TopicImage topic = process.image().topic(id.topicId()).orElseThrow();
    TopicPartition name = new TopicPartition(topic.name(), id.partition());
    int number = nextNumber();
    world.deletions().onSent(id, number);
    compactable.set(number, isCompacted(topic));
    RecordBatchBuilder batch = batch(id, number, isCompacted(topic));
    boolean isDurable =
        syncsBeforeAck(leader, process.image(), id) && syncsBeforeAck(leader, world.image(), id);
    ProduceRequest request =
        new ProduceRequest(
            List.of(
                new ProduceRequest.Entry(
                    id, new OwnedBuffer(Unpooled.wrappedBuffer(batch.build())))),
            Acks.ALL,
            process.image().version(),
            process.deadline(TIMEOUT_MS));
    process.execute(
        () ->
            process
                .partitions()
                .produce(
                    request,
                    reply -> {
                      BatchResult result = reply.results().get(0);
                      world.check(
                          result.error() != ErrorCode.DISK_FULL
                              || leader.stored().inTrash().isEmpty(),
                          "TrashCostsNoWrite: node %s has a trash, and no space for a record",
                          leader.id());
                      if (result.error() == ErrorCode.NONE && !process.loop().hasEnded()) {
                        world.check(!world.isMirror(id), "MirrorIsTrue: %s took a write", name);
                        world
                            .ledger()
                            .onAcknowledged(
                                id,
                                name,
                                new Ledger.Entry(
                                    number, result.baseOffset(), result.leaderEpoch()));
                        if (isDurable && syncsBeforeAck(leader, world.image(), id)) {
                          world.journals().requireDurable(leader, number);
                        }
                        onAcknowledged.run();
                      }
                    }));
  }

  private static boolean syncsBeforeAck(OperatedNode leader, ClusterImage image, PartitionId id) {
    String ofNode = leader.settings().getOrDefault(OperatorWorld.DEFAULT_FLUSH_MODE, "ack");
    return image
        .topic(id.topicId())
        .map(topic -> topic.settings().given())
        .filter(own -> own.getOrDefault("flush.mode", ofNode).equals("ack"))
        .filter(own -> own.containsKey("flush.mode") || !asksForFewFsyncs(own))
        .isPresent();
  }

  private static boolean asksForFewFsyncs(Map<String, String> own) {
    return Long.parseLong(own.getOrDefault("flush.ms", "0")) >= 1_000;
  }

  /** The records that were sent to compacted topics. */
  BitSet compactable() {
    return compactable;
  }

  int nextNumber() {
    return nextNumber++;
  }

  static boolean isCompacted(TopicImage topic) {
    return topic.settings().given().containsKey("cleanup.policy");
  }

  /** A value under a new key or, where topics are compacted, often a tombstone for an old one. */
  private RecordBatchBuilder batch(PartitionId id, int number, boolean isCompacted) {
    List<Ledger.Entry> values =
        isCompacted && random.nextInt(3) == 0 ? world.ledger().owed(id) : List.of();
    int key = values.isEmpty() ? number : world.pick(values).number();
    if (key != number) {
      world.ledger().onDeletingKey(id, number, key);
    }
    return batch(number, key);
  }

  static RecordBatchBuilder batch(int number, int key) {
    RecordBatchBuilder batch = new RecordBatchBuilder(CompressionType.NONE, 256);
    batch.append(
        StoredRecords.FIRST_TIMESTAMP_MS + number,
        ("key" + key).getBytes(StandardCharsets.UTF_8),
        key == number ? new byte[VALUE_BYTES] : null,
        List.of());
    return batch;
  }

  private void probeLeaders() {
    for (PartitionId id : world.partitions()) {
      for (OperatedNode leader : leaders(id)) {
        NodeProcess process = leader.serving().orElseThrow();
        int epoch = process.image().partition(id).orElseThrow().leaderEpoch();
        long deletedBefore = world.deletions().confirmedStart(id);
        // Beyond the end, so that only a serving leader answers so, and nobody reads for it.
        fetch(process, id, Long.MAX_VALUE - 1, epoch)
            .onSuccess(
                result -> {
                  boolean leads =
                      world
                          .image()
                          .partition(id)
                          .filter(now -> now.leaderEpoch() <= epoch)
                          .isPresent();
                  if (leads
                      && result.error() == ErrorCode.OFFSET_OUT_OF_RANGE
                      && !process.loop().hasEnded()) {
                    world.claims().onServed(id);
                    world.ledger().onServed(leader, id, epoch, result.logStartOffset());
                    world.check(
                        result.logStartOffset() >= deletedBefore,
                        "DeletedStaysDeleted: %s starts at %s again, not %s",
                        world.name(id),
                        result.logStartOffset(),
                        deletedBefore);
                  }
                });
      }
    }
  }

  private static Future<ReadResult> fetch(
      NodeProcess process, PartitionId id, long offset, int epoch) {
    return fetch(process, id, offset, epoch, 0);
  }

  static Future<ReadResult> fetch(
      NodeProcess process, PartitionId id, long offset, int epoch, int minBytes) {
    Promise<ReadResult> result = Promise.promise();
    FetchRequest request =
        new FetchRequest(
            List.of(new FetchRequest.Entry(id, offset, epoch, 1 << 20)),
            minBytes,
            1 << 20,
            process.image().version(),
            process.deadline(TIMEOUT_MS));
    process.execute(
        () ->
            process.partitions().fetch(request, reply -> result.complete(reply.results().get(0))));
    return result.future();
  }

  /** Reads a partition from its leader; returns the first owed record that it does not serve. */
  Optional<String> firstUnserved(PartitionId id) {
    return firstUnserved(id, world.ledger().owed(id));
  }

  Optional<String> firstUnserved(PartitionId id, List<Ledger.Entry> owed) {
    Map<Long, Integer> served = new HashMap<>();
    for (Ledger.Entry entry : owed) {
      String error = served.containsKey(entry.offset()) ? "" : read(id, entry.offset(), served);
      if (!Objects.equals(served.get(entry.offset()), entry.number())) {
        return Optional.of(entry + " is not served " + error);
      }
    }
    return Optional.empty();
  }

  private String read(PartitionId id, long offset, Map<Long, Integer> served) {
    List<OperatedNode> leaders = leaders(id);
    if (leaders.size() != 1) {
      return "by one leader";
    }
    Future<String> read =
        fetch(leaders.get(0).serving().orElseThrow(), id, offset, -1, 1)
            .map(
                result -> {
                  result.slice().ifPresent(slice -> collect(slice, served));
                  return result.error() + " " + result.reason();
                });
    return world.await(read, 2 * TIMEOUT_MS) ? read.result() : "in time";
  }

  static void collect(RecordSlice slice, Map<Long, Integer> served) {
    ByteBuffer bytes = ByteBuffer.allocate(slice.sizeBytes());
    try {
      slice.readFully(bytes, 0);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    } finally {
      slice.release();
    }
    for (int at : StoredRecords.batches(bytes.flip())) {
      if (BatchHeader.crcMatches(bytes, at)) {
        served.put(BatchHeader.baseOffset(bytes, at), StoredRecords.number(bytes, at));
      }
    }
  }

  private void askForProducerId() {
    world
        .pick(world.nodes())
        .serving()
        .ifPresent(
            process ->
                process.execute(
                    () ->
                        process
                            .metadata()
                            .allocateProducerId()
                            .onSuccess(world.history()::onProducerId)));
  }
}
