package io.millrace.bus.client;

import io.millrace.bus.request.LogsReply;
import io.millrace.bus.request.OffsetsRequest;
import io.millrace.model.ErrorCode;
import io.millrace.model.InternalTopics;
import io.millrace.model.Isolation;
import io.millrace.model.NodeId;
import io.millrace.model.OffsetResult;
import io.millrace.model.PartitionId;
import io.millrace.model.TimeSource;
import io.millrace.model.image.ClusterImage;
import io.millrace.model.image.TopicImage;
import io.millrace.model.status.LogDescription.ActiveProducer;
import io.millrace.model.transaction.BlockingTransaction;
import io.millrace.model.transaction.ListedTransaction;
import io.vertx.core.Future;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * Finds the transactions that hold back the last stable offsets of a topic. The partitions' leaders
 * know the producers, and the transaction coordinators their transactional ids.
 *
 * <p>Threading: the event loop of its clients.
 */
public final class BlockingTransactionFinder {
  private final PartitionClient partitions;
  private final TransactionClient coordinators;
  private final MetadataClient metadata;
  private final TimeSource time;

  /** A partition in which readers wait at {@code end.offset()}. */
  public record Blocked(PartitionId partition, OffsetResult end) {}

  /**
   * Creates a finder.
   *
   * @param coordinators of all nodes
   */
  public BlockingTransactionFinder(
      PartitionClient partitions,
      TransactionClient coordinators,
      MetadataClient metadata,
      TimeSource time) {
    this.partitions = partitions;
    this.coordinators = coordinators;
    this.metadata = metadata;
    this.time = time;
  }

  /** One for each online partition in which readers of committed records wait; never fails. */
  public Future<List<BlockingTransaction>> find(TopicImage topic, long deadlineNanos) {
    ClusterImage image = metadata.image();
    List<PartitionId> ids =
        topic.partitions().stream()
            .filter(each -> each.leader().isPresent())
            .map(each -> topic.partitionId(each.partition()))
            .toList();
    return blocked(partitions, image, ids, deadlineNanos)
        .compose(
            blocked ->
                blocked.isEmpty()
                    ? Future.succeededFuture(List.of())
                    : transactions(topic, blocked, deadlineNanos));
  }

  /** Those of these partitions in which readers of committed records wait, in their order. */
  public static Future<List<Blocked>> blocked(
      PartitionClient partitions, ClusterImage image, List<PartitionId> ids, long deadlineNanos) {
    if (ids.isEmpty()) {
      return Future.succeededFuture(List.of());
    }
    List<OffsetsRequest.Entry> ends =
        ids.stream()
            .map(id -> new OffsetsRequest.Entry(id, OffsetsRequest.LATEST, -1, Isolation.COMMITTED))
            .toList();
    return partitions
        .offsets(new OffsetsRequest(ends, image.version(), deadlineNanos))
        .map(
            offsets -> {
              List<Blocked> blocked = new ArrayList<>();
              for (int i = 0; i < ids.size(); i++) {
                OffsetResult end = offsets.results().get(i);
                if (end.error() == ErrorCode.NONE && end.offset() < end.highWatermark()) {
                  blocked.add(new Blocked(ids.get(i), end));
                }
              }
              return blocked;
            });
  }

  private Future<List<BlockingTransaction>> transactions(
      TopicImage topic, List<Blocked> blocked, long deadlineNanos) {
    Future<LogsReply> logs =
        partitions.describeLogs(blocked.stream().map(Blocked::partition).toList(), deadlineNanos);
    // The producer ids of a mirror are those of its source, and mean others here.
    Future<List<ListedTransaction>> listed =
        topic.readOnlyMirror().isPresent()
            ? Future.succeededFuture(List.of())
            : coordinators.list(deadlineNanos).otherwise(List.of());
    return Future.all(logs, listed)
        .map(
            known -> {
              List<BlockingTransaction> found = new ArrayList<>();
              for (int i = 0; i < blocked.size(); i++) {
                found.add(
                    transaction(blocked.get(i), logs.result().results().get(i), listed.result()));
              }
              return found;
            });
  }

  private BlockingTransaction transaction(
      Blocked blocked, LogsReply.Result log, List<ListedTransaction> listed) {
    long start = blocked.end.offset();
    long producerId =
        log.log().producers().stream()
            .filter(producer -> producer.transactionStart() == start)
            .mapToLong(ActiveProducer::producerId)
            .findFirst()
            .orElse(-1);
    Optional<ListedTransaction> known =
        listed.stream().filter(one -> one.producer().id() == producerId).findFirst();
    return new BlockingTransaction(
        blocked.partition.partition(),
        start,
        blocked.end.highWatermark(),
        producerId,
        known.map(ListedTransaction::transactionalId).orElse(""),
        known
            .filter(one -> one.startMs() >= 0)
            .map(one -> Math.max(0, time.wallClockMs() - one.startMs()))
            .orElse(-1L),
        known.flatMap(this::coordinator).map(NodeId::value).orElse(-1));
  }

  private Optional<NodeId> coordinator(ListedTransaction transaction) {
    return metadata
        .image()
        .topic(InternalTopics.TRANSACTIONS)
        .flatMap(
            topic -> {
              int count = topic.partitions().size();
              int partition = InternalTopics.partitionOf(transaction.transactionalId(), count);
              return topic.partitions().get(partition).leader();
            });
  }
}
