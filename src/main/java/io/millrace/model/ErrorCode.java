package io.millrace.model;

/**
 * The errors that clients can receive. The {@link #id() id} never changes: it is part of the stream
 * protocol, HTTP bodies and exit texts. Each endpoint maps the codes to those of its own protocol.
 */
public enum ErrorCode {
  NONE(0, false, "No error."),
  UNKNOWN_SERVER_ERROR(1, false, "Unexpected server error; see the server's log for the cause."),
  INVALID_TOPIC(
      2,
      false,
      "The topic name is invalid: use 1 to 249 of [A-Za-z0-9._-], and neither '.' nor '..'."),
  UNKNOWN_TOPIC_OR_PARTITION(3, true, "This server does not host the topic or partition."),
  TOPIC_ALREADY_EXISTS(4, false, "A topic with this name already exists."),
  INVALID_PARTITIONS(5, false, "The number of partitions is out of range."),
  INVALID_REPLICATION_FACTOR(
      6, false, "The replication factor is larger than the number of brokers, or below 1."),
  INVALID_CONFIG(7, false, "A setting has an unknown name or a value out of range."),
  INVALID_REQUEST(8, false, "The request is malformed or contradicts itself."),
  UNSUPPORTED_VERSION(9, false, "The server does not support this protocol version."),
  CORRUPT_MESSAGE(10, false, "The record batch is corrupt: its checksum or structure is wrong."),
  MESSAGE_TOO_LARGE(11, false, "The record batch is larger than the topic's max.message.bytes."),
  INVALID_RECORD(12, false, "A record breaks a rule of its topic."),
  INVALID_TIMESTAMP(13, false, "A record's timestamp is outside the bounds that its topic sets."),
  OFFSET_OUT_OF_RANGE(
      14, false, "The offset is below the log start offset or above the log end offset."),
  NOT_LEADER_OR_FOLLOWER(15, true, "This broker does not lead the partition."),
  FENCED_LEADER_EPOCH(16, true, "The leader epoch in the request is older than the broker's."),
  UNKNOWN_LEADER_EPOCH(17, true, "The leader epoch in the request is newer than the broker's."),
  LEADER_NOT_AVAILABLE(18, true, "The partition has no leader at the moment."),
  NOT_ENOUGH_REPLICAS(
      19, true, "The partition has fewer in-sync replicas than min.insync.replicas."),
  REQUEST_TIMED_OUT(20, true, "The request was not answered within its deadline."),
  UNKNOWN_OUTCOME(
      21,
      false,
      "The write may or may not have been applied; read the log, or use an idempotent producer and"
          + " resend."),
  THROTTLED(22, true, "A limit of this server is reached; retry later."),
  OUT_OF_ORDER_SEQUENCE_NUMBER(
      23, false, "The batch's first sequence number is not the producer's next one."),
  DUPLICATE_SEQUENCE_NUMBER(
      24, false, "The batch is a duplicate, appended too long ago to return its offset."),
  INVALID_PRODUCER_EPOCH(25, false, "A newer instance of this producer has taken over."),
  UNKNOWN_PRODUCER_ID(26, false, "The partition does not know this producer id."),
  STORAGE_ERROR(
      27,
      true,
      "The partition's disk failed; the partition is offline until the disk is repaired."),
  DISK_FULL(28, true, "The disk is full; writes are refused until there is space, reads continue."),
  UNSUPPORTED_COMPRESSION_TYPE(
      29, false, "Unsupported compression type; use none, gzip, snappy, lz4 or zstd."),
  POLICY_VIOLATION(30, false, "The server's settings do not allow this request."),
  SHUTTING_DOWN(
      31, true, "The server is shutting down; connect to another node, or reconnect later."),
  FRAME_TOO_LARGE(32, false, "The frame is larger than the limit of this listener."),
  UNKNOWN_MESSAGE(33, false, "The server does not know this message type."),
  UNKNOWN_STREAM(34, false, "No open stream has this id on this connection."),
  INVALID_RESUME_TOKEN(35, false, "The resume token is corrupt or belongs to another cluster."),
  INVALID_START_OFFSET(36, false, "The start position is invalid."),
  LIMIT_EXCEEDED(37, false, "The connection exceeded a limit of this server."),
  IDLE_TIMEOUT(38, true, "The connection was idle for too long."),
  HOST_NOT_ALLOWED(
      39, false, "The Host header is neither a loopback address nor listed in http.allowed.hosts."),
  ORIGIN_NOT_ALLOWED(
      40, false, "The Origin header is neither this host nor listed in http.allowed.origins."),
  UNSUPPORTED_MEDIA_TYPE(41, false, "This resource does not support the Content-Type."),
  NOT_FOUND(42, false, "The resource does not exist."),
  CLUSTER_ID_MISMATCH(43, false, "The data directory or the client belongs to another cluster."),
  DATA_DIRECTORY_IN_USE(44, false, "Another process uses the data directory."),
  CONNECTION_LOST(45, true, "The connection to the broker was lost."),
  BUFFER_EXHAUSTED(46, true, "The producer's buffer (buffer.memory) stayed full for max.block.ms."),
  CLOSED(47, false, "The client, stream or log is closed."),
  DATA_DIRECTORY_INVALID(
      48, false, "The data directory is missing, unusable, or has an unknown version."),
  UNKNOWN_TOPIC_ID(49, true, "This server does not host a topic with this id."),
  INVALID_GROUP_ID(
      50, false, "The group id is empty, too long, or belongs to an unsupported type of group."),
  GROUP_ID_NOT_FOUND(51, false, "The group does not exist."),
  NON_EMPTY_GROUP(52, false, "The group has members; stop them first."),
  GROUP_MAX_SIZE_REACHED(53, false, "The group is full (group.max.size)."),
  GROUP_SUBSCRIBED_TO_TOPIC(54, false, "A member of the group is subscribed to the topic."),
  COORDINATOR_NOT_AVAILABLE(55, true, "The group has no coordinator at the moment; retry."),
  COORDINATOR_LOAD_IN_PROGRESS(56, true, "The coordinator is still loading the group."),
  NOT_COORDINATOR(57, true, "This broker does not coordinate the group."),
  MEMBER_ID_REQUIRED(58, true, "Join again with the member id in the reply."),
  UNKNOWN_MEMBER_ID(59, false, "The group does not know this member; join again."),
  ILLEGAL_GENERATION(60, false, "The request has an outdated group generation; join again."),
  REBALANCE_IN_PROGRESS(61, true, "The group is rebalancing; join again."),
  INCONSISTENT_GROUP_PROTOCOL(
      62,
      false,
      "The member's protocol type differs from the group's, or they have no assignment strategy in"
          + " common."),
  INVALID_SESSION_TIMEOUT(
      63, false, "The session timeout is outside group.min/max.session.timeout.ms."),
  FENCED_INSTANCE_ID(64, false, "Another member has taken over this group.instance.id."),
  UNRELEASED_INSTANCE_ID(65, true, "A member with this group.instance.id is still in the group."),
  FENCED_MEMBER_EPOCH(66, false, "The member's epoch is outdated; join again."),
  STALE_MEMBER_EPOCH(67, true, "The member has a newer epoch; send a heartbeat, then retry."),
  UNSUPPORTED_ASSIGNOR(68, false, "The assignor is not listed in group.consumer.assignors."),
  INVALID_REGULAR_EXPRESSION(69, false, "The pattern is not a valid RE2 expression."),
  OFFSET_METADATA_TOO_LARGE(
      70, false, "The offset's metadata is longer than offset.metadata.max.bytes."),
  APPEND_CONDITION_FAILED(
      71,
      false,
      "The key's latest offset, or the log's end, differs from the one that the append requires."),
  MEMBER_TOO_SLOW(
      72, false, "The client did not acknowledge or commit within max.poll.interval.ms."),
  NOT_CONTROLLER(73, true, "This node is not the cluster's controller."),
  STALE_BROKER_EPOCH(
      74, true, "The broker epoch is outdated: the broker has registered again, or must do so."),
  DUPLICATE_BROKER_REGISTRATION(75, true, "Another broker with this id is already running."),
  INVALID_UPDATE_VERSION(76, true, "The partition has changed meanwhile; read its state again."),
  INELIGIBLE_REPLICA(77, true, "The replica's broker is fenced or has registered again."),
  INVALID_REPLICA_ASSIGNMENT(
      78, false, "The replica list is empty, has duplicates, or names unknown brokers."),
  NO_REASSIGNMENT_IN_PROGRESS(79, false, "The partition is not being reassigned."),
  ELECTION_NOT_NEEDED(80, false, "The partition already has the right leader."),
  PREFERRED_LEADER_NOT_AVAILABLE(81, true, "The preferred leader is not in sync or not available."),
  ELIGIBLE_LEADERS_NOT_AVAILABLE(82, true, "No eligible leader replica is available."),
  BROKER_NOT_FOUND(83, false, "The cluster has no broker with this id."),
  OFFSET_NOT_AVAILABLE(84, true, "This replica does not have the offset yet."),
  INVALID_PRODUCER_ID_MAPPING(
      85,
      false,
      "The producer id does not belong to this transactional id, or the transactional id has"
          + " expired."),
  PRODUCER_FENCED(
      86,
      false,
      "A newer producer has taken over the transactional id, or the transaction timed out."),
  CONCURRENT_TRANSACTIONS(87, true, "The producer's last transaction is still being completed."),
  INVALID_TXN_STATE(88, false, "The state of the transaction does not allow this request."),
  INVALID_TRANSACTION_TIMEOUT(
      89, false, "The transaction timeout is below 1 or above transaction.max.timeout.ms."),
  TRANSACTION_ABORTABLE(
      90, false, "The transaction cannot continue; abort it, then begin another."),
  INVALID_REQUIRED_ACKS(91, false, "The records of a transaction need acks=all."),
  TRANSACTION_COORDINATOR_FENCED(
      92, false, "A newer transaction coordinator has written to the partition."),
  UNSTABLE_OFFSET_COMMIT(
      93, true, "The committed offset depends on a transaction that is still open."),
  TRANSACTIONAL_ID_NOT_FOUND(94, false, "The transactional id does not exist."),
  AUTHENTICATION_FAILED(
      95, false, "Authentication is required, or the user name or password is wrong."),
  CREDENTIAL_EXPIRED(96, false, "The session has expired; authenticate again."),
  TOPIC_AUTHORIZATION_FAILED(97, false, "No ACL allows the user to do this with the topic."),
  GROUP_AUTHORIZATION_FAILED(98, false, "No ACL allows the user to do this with the group."),
  CLUSTER_AUTHORIZATION_FAILED(99, false, "No ACL allows the user to do this with the cluster."),
  TRANSACTIONAL_ID_AUTHORIZATION_FAILED(
      100, false, "No ACL allows the user to do this with the transactional id."),
  QUOTA_EXCEEDED(101, true, "The client has used up a quota; try again later."),
  INVALID_RECORD_STATE(
      102,
      false,
      "The worker does not hold the record: its lock has ended, or it was acknowledged before."),
  FENCED_STATE_EPOCH(
      103, true, "The state of the queue was reset, deleted, or taken over by another leader."),
  KEY_INDEX_BEHIND(
      104, true, "The key index is being built, or the key's latest record is not committed yet."),
  KEY_INDEX_FULL(105, false, "The key index is out of memory and cannot write its files."),
  KEY_IN_SEVERAL_PARTITIONS(106, false, "Several partitions have the key; name one of them."),
  CODEC_UNAVAILABLE(
      107, false, "The batch's compression library failed to load; the batch is not corrupt."),
  KEY_INDEX_INCOMPLETE(
      108, false, "The key's latest record may be in a batch that the key index could not read."),
  MESSAGE_ID_REUSED(109, false, "The message id was already used for other records."),
  SPLIT_IN_PROGRESS(110, true, "The topic is being split; send the same batch again."),
  STALE_PARTITION_COUNT(
      111, false, "The topic was split, and the batch is not stored; partition its records again."),
  PREVIEW_OUTDATED(
      112, false, "The change would do more than its preview said, so nothing was done."),
  OUTPUT_FENCED(113, false, "The output has a later attempt, has failed, or is gone."),
  OUTPUT_ENDED(114, false, "The output is finished or cancelled.");

  private final int id;
  private final boolean retriable;
  private final String sentence;

  ErrorCode(int id, boolean retriable, String sentence) {
    this.id = id;
    this.retriable = retriable;
    this.sentence = sentence;
  }

  /** The stable number of this error, 0 for none. */
  public int id() {
    return id;
  }

  /** Whether the same request may succeed later without a change by the caller. */
  public boolean retriable() {
    return retriable;
  }

  /** The standard message, one sentence. */
  public String sentence() {
    return sentence;
  }

  /**
   * The error of this id; {@link #UNKNOWN_SERVER_ERROR} for an id that this version does not know.
   */
  public static ErrorCode of(int id) {
    return id >= 0 && id < BY_ID.length ? BY_ID[id] : UNKNOWN_SERVER_ERROR;
  }

  private static final ErrorCode[] BY_ID = indexById();

  private static ErrorCode[] indexById() {
    ErrorCode[] byId = new ErrorCode[values().length];
    for (ErrorCode code : values()) {
      if (byId[code.id] != null) {
        throw new IllegalStateException("two errors with id " + code.id);
      }
      byId[code.id] = code;
    }
    return byId;
  }
}
