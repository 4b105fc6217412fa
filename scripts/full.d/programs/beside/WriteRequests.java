package beside;

import static org.apache.kafka.common.protocol.ApiKeys.*;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;
import org.apache.kafka.common.protocol.ApiKeys;

/** Requests of plain, idempotent and transactional producers. */
final class WriteRequests {

  /** A request that was accepted, with the key of its partition. */
  private record Sent(String key, Batch batch, Fields request) {
    boolean hasSequencesOf(String partition, Batch other) {
      return key.equals(partition) && batch.epoch() == other.epoch() && batch.sequence() == other.sequence()
          && batch.times().size() == other.times().size();
    }
  }

  /** A producer as its client knows it. */
  private static final class Producer {
    final String transactionalId;
    final Map<String, Integer> sequences = new HashMap<>();
    final List<Sent> sent = new ArrayList<>();
    /** The partitions whose last batch was refused. */
    final Set<String> refused = new HashSet<>();
    Object id = -1L;
    long epoch = -1;
    /** Whether it speaks the protocol in which each transaction has an epoch (KIP-890). */
    boolean isNew;

    Producer(String transactionalId) {
      this.transactionalId = transactionalId;
    }

    void take(Fields answer) {
      id = answer.get("producer_id");
      epoch = answer.number("producer_epoch");
      sequences.clear();
    }
  }

  private static final int TIMEOUT_MS = 900_000;

  private final Sequence s;
  private final TopicRequests topics;
  private final GroupRequests groups;
  private final Producer idempotent = new Producer(null);
  private final List<Producer> transactional;

  WriteRequests(Sequence sequence, TopicRequests topics, GroupRequests groups) {
    s = sequence;
    this.topics = topics;
    this.groups = groups;
    transactional = List.of(new Producer(s.name("x")), new Producer(s.name("y")));
  }

  void plain() {
    if (s.oneIn(2)) {
      String topic = topics.name();
      Batch.Flaw flaw = s.any(Batch.Flaw.values());
      Batch batch = batch(-1L, -1, -1, false, s.errs(flaw.name(), 4) ? flaw : Batch.Flaw.NONE);
      // Without an answer, it would not show that only one broker takes the batch.
      boolean mayBeSilent = batch.flaw() != Batch.Flaw.APPEND_TIME && batch.flaw() != Batch.Flaw.BASE_OFFSET;
      s.send(PRODUCE, s.version(PRODUCE), request(topic, topics.partition(topic), batch)
          .with("acks", s.or("acks", s.any(-1, -1, 1, 1, mayBeSilent ? 0 : 1), 2, -2)));
    } else if (idempotent.epoch < 0 || s.oneIn(15)) {
      init(idempotent);
    } else {
      produce(idempotent);
    }
  }

  void transactional() {
    Producer producer = transactional.get(s.oneIn(4) ? 1 : 0);
    switch (producer.epoch < 0 ? 0 : s.below(20)) {
      case 0 -> init(producer);
      case 1, 2, 3, 4 -> end(producer);
      case 5, 6, 7 -> commitOffsets(producer);
      case 8 -> addPartitions(producer, topics.some("partitions"));
      case 9, 10 -> s.send(DESCRIBE_TRANSACTIONS, "transactional_ids", List.of(transactionalId(producer)),
          "after_deletion", topics.wasAnyDeleted());
      case 11 -> s.send(LIST_TRANSACTIONS, "state_filters", s.or("state", s.any(List.of(), List.of("Ongoing", "Empty")), List.of("ongoing")),
          "producer_id_filters", s.oneIn(3) ? List.of(producer.id) : List.of(), "duration_filter", s.any(-1, -1, 3_600_000),
          "transactional_id_pattern", s.or("pattern", s.any(null, "", ".*-x", "x"), "("));
      default -> produce(producer);
    }
  }

  private String transactionalId(Producer producer) {
    return s.or("transactional id", producer.transactionalId, s.name("nobody"), "");
  }

  /** The fields by which a request names a producer. */
  private Fields identity(Producer producer) {
    return Fields.of("transactional_id", transactionalId(producer), "producer_id", s.or("producer id", producer.id, Ids.NO_SUCH_PRODUCER),
        "producer_epoch", s.or("later epoch", s.or("earlier epoch", producer.epoch, Math.max(0, producer.epoch - 1)), producer.epoch + 1));
  }

  /** A version of the producer's protocol; those from {@code firstNew} on belong to the new one. */
  private int version(ApiKeys api, Producer producer, int firstNew) {
    return producer.transactionalId == null ? s.version(api)
        : producer.isNew ? s.version(api, firstNew, Short.MAX_VALUE) : s.version(api, 0, firstNew - 1);
  }

  private void init(Producer producer) {
    Fields identity = producer.epoch >= 0 && s.oneIn(2) ? identity(producer)
        : Fields.of("transactional_id", s.or("transactional id", producer.transactionalId, ""), "producer_id", -1L,
            "producer_epoch", s.or("epoch without id", -1, 0));
    Fields request = identity.with("transaction_timeout_ms", s.or("timeout", TIMEOUT_MS, 0, -1, TIMEOUT_MS + 1));
    Fields answer = s.send(INIT_PRODUCER_ID, s.version(INIT_PRODUCER_ID), request);
    if (answer.isOk() && request.has("transactional_id", producer.transactionalId)) {
      producer.take(answer);
      producer.isNew = s.oneIn(2);
    }
  }

  private Batch batch(Object producerId, long epoch, int sequence, boolean isTransactional, Batch.Flaw flaw) {
    List<Integer> times = Stream.generate(() -> s.below(100)).limit(1 + s.below(4)).toList();
    String compression = s.oneIn(3) ? s.any("gzip", "snappy", "lz4", "zstd") : "none";
    return new Batch(producerId, epoch, sequence, isTransactional, compression, times, flaw);
  }

  private Fields request(String topic, int partition, Batch batch) {
    return Fields.of("transactional_id", null, "acks", -1, "timeout_ms", 30_000,
        "topic_data", List.of(topics.topic(topic).with("partition_data", List.of(Fields.of("index", partition, "records", batch)))));
  }

  private void produce(Producer producer) {
    int version = version(PRODUCE, producer, 12);
    if (!producer.sent.isEmpty() && s.errs("sent again")) {
      Sent again = producer.sent.get(Math.max(0, producer.sent.size() - 1 - s.any(0, 0, 1, 4, 9)));
      if (!s.send(PRODUCE, version, again.request()).has("error_code", "NONE")) {
        producer.refused.add(again.key());
      }
      return;
    }
    String topic = s.anyOf(topics.names());
    int partition = topics.partition(topic);
    boolean isTransactional = producer.transactionalId != null;
    if (isTransactional && !producer.isNew && !s.errs("not added")) {
      addPartitions(producer, List.of(topics.topic(topic).with("partitions", List.of(partition))));
    }
    Fields identity = isTransactional ? identity(producer) : Fields.of("transactional_id", null, "producer_id", producer.id,
        "producer_epoch", s.or("later epoch", s.or("earlier epoch", producer.epoch, Math.max(0, producer.epoch - 1)), producer.epoch + 1));
    String key = topics.topic(topic).get("topic_id") + " " + partition;
    int next = producer.sequences.getOrDefault(key, 0);
    Batch batch = batch(identity.get("producer_id"), identity.number("producer_epoch"), s.or("sequence", next, next + 1, next - 1, 0),
        s.or("outside the transaction", isTransactional, false), Batch.Flaw.NONE);
    Fields request = request(topic, partition, batch).with("acks", s.or("acks", isTransactional ? -1 : s.any(-1, 1), 1),
        "transactional_id", s.or("no transactional id", identity.get("transactional_id"), (Object) null));
    Fields noted = request.with("after_refusal", producer.refused.contains(key),
        "same_sequences", producer.sent.stream().anyMatch(earlier -> earlier.hasSequencesOf(key, batch)));
    if (!s.send(PRODUCE, version, noted).has("error_code", "NONE")) {
      producer.refused.add(key);
      if (isTransactional && producer.isNew) {
        s.endIfDifferent(DESCRIBE_TRANSACTIONS, "transactional_ids", List.of(producer.transactionalId), "after_refusal", true);
      }
    } else {
      producer.refused.remove(key);
      producer.sent.add(new Sent(key, batch, request));
      producer.sequences.put(key, batch.sequence() + batch.times().size());
      producer.epoch = isTransactional ? producer.epoch : batch.epoch();
    }
  }

  private void addPartitions(Producer producer, List<Fields> partitions) {
    Fields identity = identity(producer);
    Fields request = Fields.of("v3_and_below_topics", partitions);
    identity.forEach((name, value) -> request.put("v3_and_below_" + name, value));
    int version = s.oneIn(5) ? s.version(ADD_PARTITIONS_TO_TXN) : s.version(ADD_PARTITIONS_TO_TXN, 0, 3);
    s.send(ADD_PARTITIONS_TO_TXN, version, version <= 3 ? request
        : Fields.of("transactions", List.of(identity.with("verify_only", s.oneIn(2), "topics", partitions))));
  }

  private void commitOffsets(Producer producer) {
    Fields commit = groups.commitInTransaction();
    if (!producer.isNew && !s.errs("not added")) {
      s.send(ADD_OFFSETS_TO_TXN, s.version(ADD_OFFSETS_TO_TXN), identity(producer).with("group_id", commit.get("group_id")));
    }
    commit.putAll(identity(producer));
    s.send(TXN_OFFSET_COMMIT, version(TXN_OFFSET_COMMIT, producer, 5), commit);
  }

  private void end(Producer producer) {
    Fields request = identity(producer).with("committed", !s.oneIn(3));
    int version = version(END_TXN, producer, 5);
    Fields answer = s.send(END_TXN, version, request);
    if (answer.isOk() && producer.isNew) {
      producer.take(answer);
    }
    if (s.oneIn(5)) {
      s.send(END_TXN, version, request.with("committed", s.oneIn(2)));
    }
  }
}
