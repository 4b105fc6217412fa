package io.millrace.verticle.controller;

import static io.millrace.partition.ReplicationHistory.check;

import io.millrace.model.ErrorCode;
import io.millrace.model.InternalTopics;
import io.millrace.model.PartitionId;
import io.millrace.model.image.ClusterImage;
import io.millrace.model.transaction.ProducerIdAndEpoch;
import io.millrace.model.transaction.TransactionPartition;
import io.millrace.model.transaction.TransactionReply;
import io.millrace.model.transaction.TransactionRequest;
import io.millrace.partition.TransactionHistory;
import io.millrace.partition.TransactionVerifier;
import io.millrace.record.BatchHeader;
import io.millrace.record.TransactionMarker;
import io.millrace.testing.SimulatedTime;
import io.millrace.transaction.WriteMarkers;
import io.millrace.verticle.coordinator.SimulatedTransactionCoordinators;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;

/**
 * Transactions in a {@link ClusterWorld}: producers that write to all its partitions, whose leaders
 * ask the real coordinators, on whichever node leads their log. Messages between them are lost,
 * doubled and late like all others.
 *
 * <p>Held all the while: OneOutcome, OpenIsKnown, NoUndecidedRead and NoAbortedRead; at the end,
 * when all is healed, AllOrNothing, FencedWritesNothing and NothingHangs.
 */
final class ClusterTransactions {
  private static final int PRODUCERS = 2;
  private static final long TIMEOUT_NANOS = 1_500 * SimulatedTime.MS;

  private final ClusterWorld world;
  private final List<SimulatedTransactionalProducer> producers = new ArrayList<>();
  private final Map<PartitionId, TransactionHistory> histories = new HashMap<>();
  private final Map<ProducerIdAndEpoch, Map<PartitionId, Integer>> acknowledged = new HashMap<>();
  private final Map<ProducerIdAndEpoch, Boolean> decisions = new HashMap<>();
  private long nextProducerId = 1_000;
  private int commits;

  ClusterTransactions(ClusterWorld world) {
    this.world = world;
  }

  void begin(List<PartitionId> partitions) {
    partitions.forEach(partition -> histories.put(partition, new TransactionHistory()));
    for (int i = 0; i < PRODUCERS; i++) {
      producers.add(new SimulatedTransactionalProducer(world, this, "x" + i, partitions));
    }
    producers.forEach(SimulatedTransactionalProducer::begin);
  }

  long newProducerId() {
    return nextProducerId++;
  }

  /** How many transactions their producers know to be committed. */
  int commits() {
    return commits;
  }

  void onAcknowledged(ProducerIdAndEpoch producer, PartitionId partition) {
    acknowledged
        .computeIfAbsent(producer, none -> new HashMap<>())
        .merge(partition, 1, Integer::sum);
  }

  /** A producer was told the outcome of its transaction, in which it had written something. */
  void onTold(ProducerIdAndEpoch producer, boolean isCommit) {
    Boolean decided = decisions.get(producer);
    check(
        decided == null ? !isCommit : decided == isCommit,
        "OneOutcome: %s was told commit=%s, decided was %s",
        producer,
        isCommit,
        decided);
    commits += isCommit ? 1 : 0;
  }

  // Between nodes

  /** Asks the coordinator for the leader of a partition, which has a batch that waits. */
  TransactionVerifier verifier(ClusterNode from) {
    return (partition, batch, whenAnswered) -> {
      Consumer<TransactionReply> once =
          from.inThisLife(
              once(reply -> whenAnswered.accept(new TransactionReply.Done(reply.error(), ""))));
      ClusterImage image = from.image();
      TransactionRequest<?> request =
          new TransactionRequest.AddPartitions(
              batch.transaction().transactionalId(),
              batch.producer(),
              List.of(new TransactionPartition(partition, image.version())));
      coordinator(image)
          .ifPresent(
              to ->
                  world.send(
                      from.self(),
                      to.self(),
                      () ->
                          to.ask(
                              request,
                              reply ->
                                  world.send(to.self(), from.self(), () -> once.accept(reply)))));
      world
          .time()
          .after(
              TIMEOUT_NANOS,
              () ->
                  once.accept(
                      new TransactionReply.Done(ErrorCode.COORDINATOR_NOT_AVAILABLE, "no answer")));
    };
  }

  static byte[] bytes(ByteBuffer batch) {
    byte[] bytes = new byte[batch.remaining()];
    batch.get(bytes);
    return bytes;
  }

  private static <T> Consumer<T> once(Consumer<T> target) {
    boolean[] isDone = {false};
    return value -> {
      if (!isDone[0]) {
        isDone[0] = true;
        target.accept(value);
      }
    };
  }

  /** The node that leads the coordinators' log in an image. */
  Optional<ClusterNode> coordinator(ClusterImage image) {
    return image
        .topic(InternalTopics.TRANSACTIONS)
        .flatMap(topic -> topic.partitions().get(0).leader())
        .map(world::node);
  }

  /** Writes a marker of a coordinator on this node. */
  void write(
      ClusterNode from, WriteMarkers marker, int coordinatorEpoch, Consumer<ErrorCode> whenDone) {
    PartitionId partition = marker.partitions().get(0);
    int epoch = marker.producer().epoch();
    ProducerIdAndEpoch ended = new ProducerIdAndEpoch(marker.producer().id(), epoch - 1);
    Boolean before = decisions.put(ended, marker.commit());
    check(before == null || before == marker.commit(), "OneOutcome: %s", marker);
    histories
        .get(partition)
        .decide(
            ended.id(),
            ended.epoch(),
            marker.commit(),
            acknowledged.getOrDefault(ended, Map.of()).getOrDefault(partition, 0));
    Consumer<ErrorCode> once = from.inThisLife(once(whenDone));
    byte[] batch =
        bytes(
            new TransactionMarker(ended.id(), (short) epoch, marker.commit(), coordinatorEpoch)
                .toBatch(world.time().wallClockMs()));
    from.image()
        .partition(partition)
        .flatMap(image -> image.leader())
        .map(world::node)
        .ifPresent(
            to ->
                world.send(
                    from.self(),
                    to.self(),
                    () ->
                        to.mark(
                            partition,
                            batch,
                            error ->
                                world.send(to.self(), from.self(), () -> once.accept(error)))));
    world.time().after(TIMEOUT_NANOS, () -> once.accept(ErrorCode.REQUEST_TIMED_OUT));
  }

  // Readers, and the end

  void read(ClusterNode reader, PartitionId partition, long offset) {
    TransactionHistory history = histories.get(partition);
    if (history != null) {
      reader.readCommitted(partition, offset, history);
    }
  }

  /** What is open in a partition is in its coordinator's record, so that somebody ends it. */
  void checkOpenIsKnown() {
    PartitionId log =
        world
            .log()
            .committed()
            .cluster()
            .topic(InternalTopics.TRANSACTIONS)
            .orElseThrow()
            .partitionId(0);
    Map<Long, Set<PartitionId>> known =
        SimulatedTransactionCoordinators.known(world.history(log).committedBatches());
    for (PartitionId partition : histories.keySet()) {
      for (long producer : open(world.history(partition).committedBatches())) {
        check(
            known.getOrDefault(producer, Set.of()).contains(partition),
            "OpenIsKnown: producer %s in %s, known are %s",
            producer,
            partition,
            known);
      }
    }
  }

  private static Set<Long> open(List<byte[]> log) {
    Set<Long> open = new HashSet<>();
    for (byte[] bytes : log) {
      ByteBuffer batch = ByteBuffer.wrap(bytes);
      if (BatchHeader.isControl(batch, 0)) {
        open.remove(BatchHeader.producerId(batch, 0));
      } else if (BatchHeader.isTransactional(batch, 0)) {
        open.add(BatchHeader.producerId(batch, 0));
      }
    }
    return open;
  }

  void stop() {
    producers.forEach(SimulatedTransactionalProducer::stop);
  }

  void finish(List<ClusterNode> nodes) {
    histories.forEach(
        (partition, history) -> {
          history.requireWhole(nodes.get(0).disk(partition).log().batches());
          nodes.forEach(node -> TransactionHistory.requireDecided(node.disk(partition).log()));
        });
    for (SimulatedTransactionalProducer producer : producers) {
      producer.requireIdle();
    }
  }
}
