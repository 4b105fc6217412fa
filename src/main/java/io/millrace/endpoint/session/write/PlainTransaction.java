package io.millrace.endpoint.session.write;

import io.millrace.bus.client.Retry;
import io.millrace.endpoint.access.ClientAccess;
import io.millrace.endpoint.session.KeyPartitions;
import io.millrace.endpoint.session.KeyedWrites;
import io.millrace.endpoint.session.OldRecords;
import io.millrace.endpoint.session.Request;
import io.millrace.endpoint.session.SessionLoop;
import io.millrace.endpoint.session.StreamSession;
import io.millrace.endpoint.transaction.TransactionContent;
import io.millrace.endpoint.transaction.TransactionContent.Batch;
import io.millrace.endpoint.transaction.TransactionContent.CommitId;
import io.millrace.endpoint.transaction.TransactionContent.PartitionBatches;
import io.millrace.endpoint.transaction.TransactionWriter.Outcome;
import io.millrace.model.Acks;
import io.millrace.model.ErrorCode;
import io.millrace.model.PartitionId;
import io.millrace.model.StreamException;
import io.millrace.model.TopicPartition;
import io.millrace.model.group.GroupRequest.CommitOffsets;
import io.millrace.model.image.TopicImage;
import io.millrace.protocol.stream.message.PlainRecord;
import io.millrace.protocol.stream.message.TopicProduced;
import io.millrace.protocol.stream.message.TopicRecords;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * The records of one produceTransaction request, by topic and partition. If they fit into a single
 * batch, and neither positions nor a commit id belong to them, they need no transaction and are
 * written like those of produceRecords.
 *
 * <p>Threading: its session's.
 */
public final class PlainTransaction {
  private static final int RETRY_MS = 20;

  private final EndpointProducers producers;
  private final StreamSession session;
  private final SessionLoop loop;
  private final KeyedWrites keyed;
  private final List<KeyPartitions> keys = new ArrayList<>();
  private final long deadlineNanos;
  private final Map<String, List<Part>> topics = new LinkedHashMap<>();
  private Promise<Outcome> singleBatch = Promise.promise();

  /** The records for one partition. */
  private record Part(TopicImage topic, PartitionId id, TopicPartition name, PlainPart records) {}

  /**
   * Finds the partitions of all records.
   *
   * @throws StreamException if a record is invalid, or a topic is unknown or given twice
   */
  public PlainTransaction(
      StreamSession session,
      EndpointProducers producers,
      ClientAccess access,
      List<TopicRecords> all) {
    this.producers = producers;
    this.session = session;
    this.loop = session.loop();
    this.keyed = session.streams().writes;
    this.deadlineNanos = Request.deadline(loop, 0);
    for (TopicRecords one : all) {
      TopicImage topic = WrittenKeys.admit(access, one.getTopic(), one.getRecords());
      session.routing.onPlainWrite(topic, one.getRecords());
      keys.add(new KeyPartitions(loop, topic, one.getRecords(), false));
      if (topics.put(one.getTopic(), split(topic, one.getRecords())) != null) {
        throw new StreamException(
            ErrorCode.INVALID_REQUEST,
            "topic '" + one.getTopic() + "' is given twice; put all its records into one list");
      }
    }
  }

  private List<Part> split(TopicImage topic, List<PlainRecord> records) {
    List<Part> parts = new ArrayList<>();
    PlainRequest.split(
            producers,
            topic,
            records,
            partition -> new PlainPart(partition, Acks.ALL, deadlineNanos, this::onAppended))
        .forEach(
            (partition, part) ->
                parts.add(
                    new Part(
                        topic,
                        topic.partitionId(partition),
                        new TopicPartition(topic.name(), partition),
                        part)));
    return parts;
  }

  private void onAppended(PlainPart part) {
    producers.settled(part);
    if (part.error() == ErrorCode.NONE) {
      singleBatch.tryComplete(Outcome.COMMITTED);
    } else {
      singleBatch.tryFail(new StreamException(part.error(), part.reason()));
    }
  }

  public Future<Outcome> write(Optional<CommitOffsets> offsets, Optional<CommitId> commitId) {
    return writeInTurn(offsets, commitId)
        .andThen(
            outcome -> {
              if (outcome.succeeded()) {
                keys.forEach(one -> OldRecords.check(session, one.topic(), one.records()));
              }
            });
  }

  private Future<Outcome> writeInTurn(
      Optional<CommitOffsets> offsets, Optional<CommitId> commitId) {
    if (keys.stream().noneMatch(one -> keyed.concerns(one.topic()))) {
      return writeParts(offsets, commitId);
    }
    Promise<Boolean> turn = Promise.promise();
    Future<Outcome> outcome =
        turn.future()
            .compose(
                areMoved -> {
                  if (areMoved) {
                    keys.forEach(
                        one ->
                            topics.put(
                                one.topic().name().value(), split(one.topic(), one.records())));
                  }
                  return writeParts(offsets, commitId);
                });
    keyed.add(keys, deadlineNanos, outcome, turn);
    return outcome;
  }

  /**
   * Writes the records. A split aborts the transaction, which then begins again with the new
   * partitions.
   */
  private Future<Outcome> writeParts(Optional<CommitOffsets> offsets, Optional<CommitId> commitId) {
    return new Retry(RETRY_MS, loop::nowNanos, loop.services().later())
        .until(
            deadlineNanos,
            ErrorCode.SPLIT_IN_PROGRESS::equals,
            () -> attempt(offsets, commitId).recover(this::placeAgain));
  }

  private Future<Outcome> placeAgain(Throwable cause) {
    if (StreamException.of(cause).code() != ErrorCode.STALE_PARTITION_COUNT) {
      return Future.failedFuture(cause);
    }
    singleBatch = Promise.promise();
    for (KeyPartitions one : keys) {
      TopicImage now = producers.splits.latest(one.topic());
      topics.put(now.name().value(), split(now, one.records()));
    }
    return Future.failedFuture(new StreamException(ErrorCode.SPLIT_IN_PROGRESS));
  }

  private Future<Outcome> attempt(Optional<CommitOffsets> offsets, Optional<CommitId> commitId) {
    List<Part> parts = topics.values().stream().flatMap(List::stream).toList();
    if (offsets.isEmpty() && commitId.isEmpty() && parts.size() == 1) {
      Part only = parts.get(0);
      if (only.records.keepTogether(PlainBatch.maxBytes(loop, only.id))) {
        producers.add(only.topic, only.records, null);
        return singleBatch.future();
      }
    }
    List<PartitionBatches> plain = parts.stream().map(this::batches).toList();
    return RequeuedJob.fitted(loop, new TransactionContent(plain, offsets, commitId))
        .compose(content -> loop.services().transactions().write(content, deadlineNanos));
  }

  private PartitionBatches batches(Part part) {
    ArrayDeque<PlainPart> queue = new ArrayDeque<>(List.of(part.records));
    int maxBytes = PlainBatch.maxBytes(loop, part.id);
    List<Batch> batches = new ArrayList<>();
    while (!queue.isEmpty()) {
      PlainBatch batch = PlainBatch.of(queue, maxBytes, loop.time().wallClockMs(), false);
      batches.add(new Batch(batch.bytes(), batch::appended));
    }
    return new PartitionBatches(part.id, part.name, batches, part.records.partitionCount);
  }

  /** Where the records are, once they are written. */
  public List<TopicProduced> results() {
    List<TopicProduced> results = new ArrayList<>();
    topics.forEach(
        (topic, parts) ->
            results.add(
                new TopicProduced(
                    topic, PlainRequest.ranges(parts.stream().map(Part::records).toList()))));
    return results;
  }
}
