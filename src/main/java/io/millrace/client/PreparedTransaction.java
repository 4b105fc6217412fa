package io.millrace.client;

import io.millrace.model.ErrorCode;
import io.millrace.model.StreamException;
import io.millrace.protocol.stream.DecodeLimits;
import io.millrace.protocol.stream.message.CommitPosition;
import io.millrace.protocol.stream.message.PlainHeader;
import io.millrace.protocol.stream.message.PlainRecord;
import io.millrace.protocol.stream.message.ProduceTransaction;
import io.millrace.protocol.stream.message.ProducedRange;
import io.millrace.protocol.stream.message.TopicProduced;
import io.millrace.protocol.stream.message.TopicRecords;
import io.millrace.protocol.stream.message.Welcome;
import io.millrace.record.RecordBatchBuilder;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * The message of a transaction, whose content is the same at each attempt, and the reader of its
 * reply.
 *
 * <p>Threading: immutable.
 */
final class PreparedTransaction {
  /** An upper bound for the fields of a record, a position or the message besides their texts. */
  private static final int OVERHEAD_BYTES = 64;

  private final Transaction transaction;
  private final long nowMs;
  private final Map<String, List<Integer>> indexes = new LinkedHashMap<>(); // By topic.

  /**
   * @param nowMs the timestamp of records without one
   */
  PreparedTransaction(Transaction transaction, long nowMs) {
    this.transaction = transaction;
    this.nowMs = nowMs;
    List<ProducerRecord> records = transaction.records();
    for (int index = 0; index < records.size(); index++) {
      indexes.computeIfAbsent(records.get(index).topic(), topic -> new ArrayList<>()).add(index);
    }
  }

  /** An upper bound for the size of the message. */
  static long sizeBoundBytes(Transaction transaction) {
    long bytes = OVERHEAD_BYTES;
    for (ProducerRecord record : transaction.records()) {
      bytes +=
          OVERHEAD_BYTES
              + record.topic().length()
              + RecordBatchBuilder.recordSizeUpperBoundBytes(
                  record.key(), record.value(), record.headers());
    }
    GroupPositions positions = transaction.positions();
    if (positions != null) {
      for (var each : positions.offsets().entrySet()) {
        bytes += OVERHEAD_BYTES + each.getKey().topic().value().length();
        bytes += 3L * each.getValue().metadata().length(); // In UTF-8.
      }
    }
    return bytes;
  }

  /**
   * Why a broker would close the connection over the message; null if it takes it.
   *
   * @param what the message, for the error
   */
  @Nullable StreamException tooLarge(String what, long sizeBytes, Welcome broker) {
    String advice =
        transaction.positions() == null
            ? ""
            : "; lower the consumer's max.poll.records or max.poll.bytes";
    if (sizeBytes > broker.getMaxFrameBytes()) {
      return new StreamException(
          ErrorCode.MESSAGE_TOO_LARGE,
          "the %s has up to %d bytes, the broker accepts %d in one%s"
              .formatted(what, sizeBytes, broker.getMaxFrameBytes(), advice));
    } else if (listEntries() > DecodeLimits.DEFAULT.maxItems()) {
      return new StreamException(
          ErrorCode.LIMIT_EXCEEDED,
          "the %s has %d records, headers and offsets, a broker accepts %d in one%s"
              .formatted(what, listEntries(), DecodeLimits.DEFAULT.maxItems(), advice));
    }
    return null;
  }

  /** The entries of all lists in the message, of which brokers accept a limited number. */
  private int listEntries() {
    GroupPositions positions = transaction.positions();
    return indexes.size()
        + transaction.records().stream().mapToInt(record -> 1 + record.headers().size()).sum()
        + (positions == null ? 0 : positions.offsets().size());
  }

  @Nullable GroupPositions positions() {
    return transaction.positions();
  }

  ProduceTransaction message(
      long requestId, String transactionalId, String commitId, String previousCommitId) {
    List<TopicRecords> topics = new ArrayList<>();
    indexes.forEach(
        (topic, ofTopic) ->
            topics.add(new TopicRecords(topic, ofTopic.stream().map(this::plain).toList())));
    GroupPositions positions = transaction.positions();
    List<CommitPosition> offsets = new ArrayList<>();
    if (positions != null) {
      positions.offsets().forEach((partition, offset) -> offsets.add(offset.in(partition)));
    }
    return new ProduceTransaction(
        requestId,
        topics,
        transactionalId,
        commitId,
        previousCommitId,
        positions == null ? "" : positions.group(),
        positions == null ? "" : positions.memberId(),
        positions == null ? -1 : positions.memberEpoch(),
        offsets);
  }

  /** All records, whatever their topics. */
  List<PlainRecord> records() {
    return IntStream.range(0, transaction.records().size()).mapToObj(this::plain).toList();
  }

  private PlainRecord plain(int index) {
    ProducerRecord record = transaction.records().get(index);
    return new PlainRecord(
        record.key(),
        record.value(),
        record.headers().stream()
            .map(header -> new PlainHeader(header.key(), header.value()))
            .toList(),
        timestampMs(record),
        record.partition() == ProducerRecord.ANY_PARTITION ? null : record.partition());
  }

  private long timestampMs(ProducerRecord record) {
    return record.timestampMs() == ProducerRecord.NOW ? nowMs : record.timestampMs();
  }

  /** The metadata of each record; without offsets if an earlier attempt had written them. */
  List<RecordMetadata> metadata(List<TopicProduced> produced) {
    List<RecordMetadata> all = new ArrayList<>();
    for (ProducerRecord record : transaction.records()) {
      all.add(
          new RecordMetadata(
              record.topic(),
              record.partition(),
              RecordMetadata.UNKNOWN_OFFSET,
              timestampMs(record)));
    }
    for (TopicProduced topic : produced) {
      List<Integer> ofTopic = indexes.getOrDefault(topic.getTopic(), List.of());
      for (ProducedRange range : topic.getResults()) {
        for (int i = 0; i < range.getCount(); i++) {
          List<Integer> listed = range.getIndexes();
          int index = ofTopic.get(listed.isEmpty() ? i : listed.get(i));
          long stampedMs = range.getLogAppendTimeMs();
          all.set(
              index,
              new RecordMetadata(
                  topic.getTopic(),
                  range.getPartition(),
                  range.getBaseOffset() + i,
                  stampedMs < 0 ? all.get(index).timestampMs() : stampedMs));
        }
      }
    }
    return all;
  }
}
