package beside;

import static org.apache.kafka.common.protocol.ApiKeys.*;

import java.util.List;

/** Requests that read records and offsets, or delete records. */
final class ReadRequests {

  private final Sequence s;
  private final TopicRequests topics;
  private Object session = 0;
  private int sessionEpoch;
  private int sessionVersion;
  private int sessionConnection;
  private boolean sessionLimitsPartitions;

  ReadRequests(Sequence sequence, TopicRequests topics) {
    s = sequence;
    this.topics = topics;
  }

  void draw() {
    s.<Runnable>any(this::fetch, this::fetch, this::fetch, this::fetchInSession, this::fetchInSession, this::fetchInSession, this::offsets,
        this::offsets, this::offsets, this::epochs, this::producers, this::delete).run();
  }

  private int leaderEpoch() {
    return s.or("leader epoch", s.any(-1, 0), 1, -2);
  }

  /** An offset from the start to the end of a partition, or by mistake one outside. */
  private long offset(String topic, int partition) {
    long start = bound(topic, partition, -2);
    long end = bound(topic, partition, -1);
    return s.or("offset", start + s.below((int) (end - start) + 1), end + 1, start - 1, -5L);
  }

  private long bound(String topic, int partition, long which) {
    return bound(topic, partition, which, 0);
  }

  private long bound(String topic, int partition, long which, int isolation) {
    Fields asked = Fields.of("name", topic, "partitions", List.of(Fields.of("partition_index", partition, "timestamp", which)));
    Fields answer = s.kafka.ask(LIST_OFFSETS, 2, "replica_id", -1, "isolation_level", isolation, "topics", List.of(asked));
    return Math.max(0, answer.first("topics").first("partitions").number("offset"));
  }

  private Fields request() {
    boolean isLimited = s.oneIn(4);
    return Fields.of("replica_id", -1, "max_wait_ms", s.any(0, 0, 0, 5, -1), "min_bytes", s.any(0, 1, 1, 10_000),
        "limits_partitions", isLimited, "max_bytes", !isLimited && s.oneIn(5) ? s.any(0, 1, 200) : 1 << 20,
        "isolation_level", s.below(2), "session_id", 0, "session_epoch", -1,
        "forgotten_topics_data", List.of(), "rack_id", s.any("", "", "rack"),
        "topics", topics.some("partitions", (topic, index) -> Fields.of("partition", index, "current_leader_epoch", leaderEpoch(),
            "fetch_offset", offset(topic, index), "last_fetched_epoch", -1, "log_start_offset", -1,
            "partition_max_bytes", isLimited ? s.any(0, 1, 200) : 1 << 20)));
  }

  private void fetch() {
    s.send(FETCH, s.version(FETCH), request());
  }

  private void fetchInSession() {
    Fields request = request();
    if (session.equals(0) || s.oneIn(8)) {
      sessionVersion = s.version(FETCH, 7, Short.MAX_VALUE);
      sessionEpoch = s.oneIn(6) ? -1 : 0;
      sessionConnection = s.millrace.reconnects();
      sessionLimitsPartitions = false;
    } else if (s.oneIn(2)) {
      request = request.with("topics", List.of(), "forgotten_topics_data", s.oneIn(3) ? topics.some("partitions") : List.of());
    }
    if (s.errs("other connection")) {
      s.kafka.reconnect();
      s.millrace.reconnect();
    }
    sessionLimitsPartitions |= request.has("limits_partitions", true);
    request = request.with("same_connection", sessionConnection == s.millrace.reconnects(), "limits_partitions", sessionLimitsPartitions);
    Fields answer = s.send(FETCH, s.errs("session version") ? s.version(FETCH, 7, Short.MAX_VALUE) : sessionVersion, request.with(
        "session_id", s.or("session", session, Ids.NO_SUCH_SESSION), "session_epoch", s.or("session epoch", sessionEpoch, sessionEpoch + 2)));
    session = answer.isOk() ? answer.get("session_id") : 0;
    sessionEpoch++;
  }

  private void offsets() {
    int version = s.version(LIST_OFFSETS);
    s.send(LIST_OFFSETS, version, Fields.of("replica_id", -1, "isolation_level", s.below(2), "timeout_ms", 30_000,
        "topics", topics.some("partitions", (topic, index) -> Fields.of("partition_index", index, "current_leader_epoch", leaderEpoch(),
            "has_deleted", bound(topic, index, -2) > 0,
            "timestamp", s.or("timestamp", timestamp(version), -3L, -4L, -5L, -6L, -7L)))));
  }

  private long timestamp(int version) {
    return s.any(-1L, -2L, version >= 7 ? -3L : -1L, version >= 11 ? s.any(-4L, -5L, -6L) : 0L, Batch.YESTERDAY + s.below(110));
  }

  private void epochs() {
    s.send(OFFSET_FOR_LEADER_EPOCH, "replica_id", -1, "topics", topics.some("partitions",
        (topic, index) -> Fields.of("partition", index, "current_leader_epoch", leaderEpoch(), "leader_epoch", s.or("epoch", 0, -1, 1))));
  }

  private void producers() {
    s.send(DESCRIBE_PRODUCERS, "topics", topics.some("partition_indexes"));
  }

  private void delete() {
    s.send(DELETE_RECORDS, "timeout_ms", 30_000, "topics", topics.some("partitions",
        (topic, index) -> Fields.of("partition_index", index, "offset", s.oneIn(6) ? -1 : offset(topic, index),
            "in_transaction", bound(topic, index, -1, 1) < bound(topic, index, -1))));
  }
}
