package io.millrace.bus.wire;

import io.millrace.bus.request.BackupReply;
import io.millrace.bus.request.BackupRequest;
import io.millrace.bus.request.ControllerReply;
import io.millrace.bus.request.ControllerRequest;
import io.millrace.bus.request.HelloReply;
import io.millrace.bus.request.HelloRequest;
import io.millrace.bus.request.MetadataFetchReply;
import io.millrace.bus.request.MetadataFetchRequest;
import io.millrace.bus.request.NodeReportReply;
import io.millrace.bus.request.NodeReportRequest;
import io.millrace.bus.request.RaftEnvelope;
import io.millrace.bus.request.RelayEnvelope;
import io.millrace.bus.request.ReplicaFetchReply;
import io.millrace.bus.request.ReplicaFetchRequest;
import io.millrace.bus.request.ShardReply;
import io.millrace.bus.request.ShardRequest;
import org.apache.avro.Schema;

/**
 * The kind of a frame between nodes: its number, which must never change, the Avro record that is
 * its envelope, and the record whose components fill it.
 */
enum WireKind {
  /** A batch of replies to one loop. */
  MAIL(0),

  // Requests to shards, and their replies.
  APPEND(1, "AppendRequest", ShardRequest.Append.class),
  READ(2, "ReadRequest", ShardRequest.Read.class),
  FORGET(3, "ForgetRequest", ShardRequest.Forget.class),
  FIND_OFFSETS(4, "FindOffsetsRequest", ShardRequest.FindOffsets.class),
  DELETE_RECORDS(5, "DeleteRecordsRequest", ShardRequest.DeleteRecords.class),
  DESCRIBE_LOGS(6, "DescribeLogsRequest", ShardRequest.DescribeLogs.class),
  APPENDED(64, "AppendReply", ShardReply.Appended.class),
  READ_DONE(65, "ReadReply", ShardReply.ReadDone.class),
  WOKEN(66, "ReadWoken", ShardReply.Woken.class),
  OFFSETS_FOUND(67, "FindOffsetsReply", ShardReply.OffsetsFound.class),
  RECORDS_DELETED(68, "DeleteRecordsReply", ShardReply.RecordsDeleted.class),
  LOGS_DESCRIBED(69, "DescribeLogsReply", ShardReply.LogsDescribed.class),

  // A node's identity.
  HELLO(70, "HelloRequest", HelloRequest.class),
  HELLO_ANSWER(71, "HelloAnswer", HelloReply.class),

  // Group coordinators.
  COORDINATOR_QUESTION(72, "CoordinatorQuestion", CoordinatorWire.Question.class),
  COORDINATOR_ANSWER(73, "CoordinatorAnswer", CoordinatorWire.Answer.class),

  // The controller.
  CONTROLLER_QUESTION(74, "ControllerQuestion", ControllerRequest.class),
  CONTROLLER_ANSWER(75, "ControllerAnswer", ControllerReply.Answered.class),
  CONTROLLER_REFUSAL(76, "ControllerRefusal", ControllerReply.Refused.class),

  // Fetches of followers.
  REPLICA_FETCH(77, "ReplicaFetch", ReplicaFetchRequest.class),
  REPLICA_FETCHED(78, "ReplicaFetched", ReplicaFetchReply.class),

  // More that the controller is asked; earlier releases do not know it.
  ALTER_GROUP_QUESTION(79, "AlterGroupQuestion", FrameCodec.AlterGroupRequest.class),

  // The metadata log.
  RAFT_MAIL(80, "RaftLetter", RaftEnvelope.class),
  METADATA_FETCH(81, "MetadataFetchQuestion", MetadataFetchRequest.class),
  METADATA_FETCHED(82, "MetadataFetchAnswer", MetadataFetchReply.class),

  // Appends to transactions; earlier releases do not know it.
  APPEND_TO_TRANSACTIONS(83, "TransactionalAppendRequest", ShardRequest.Append.class),

  // Reads of committed records; earlier releases do not know them.
  READ_COMMITTED(84, "CommittedReadRequest", ShardRequest.Read.class),
  COMMITTED_READ_DONE(85, "CommittedReadReply", ShardReply.ReadDone.class),
  FIND_COMMITTED_OFFSETS(86, "FindCommittedOffsetsRequest", ShardRequest.FindOffsets.class),
  TRANSACTIONAL_LOGS_DESCRIBED(87, "TransactionalLogsReply", ShardReply.LogsDescribed.class),

  // Changes of users and ACLs; earlier releases do not know them.
  CHANGE_ACCESS(88, "ChangeAccessRequest", FrameCodec.ChangeAccess.class),

  // Heartbeats that name an image; earlier releases do not know them.
  HEARTBEAT(89, "FollowerHeartbeat", FrameCodec.Heartbeat.class),

  // Reports of nodes on themselves; earlier releases do not know them.
  NODE_REPORT_REQUEST(90, "NodeReportRequest", NodeReportRequest.class),
  NODE_REPORT_REPLY(91, "NodeReportReply", NodeReportReply.class),

  // Queues; earlier releases do not know them.
  SHARE(92, "ShareQuestion", ShardRequest.Share.class),
  SHARED(93, "ShareAnswer", ShardReply.Shared.class),
  INSPECT_SHARES(94, "InspectSharesQuestion", ShardRequest.InspectShares.class),
  SHARES_INSPECTED(95, "InspectSharesAnswer", ShardReply.SharesInspected.class),

  // Key indexes and conditions of clients; earlier releases do not know them.
  CONDITIONAL_APPEND(96, "ConditionalAppendRequest", ShardRequest.Append.class),
  FIND_KEYS(97, "FindKeysRequest", ShardRequest.FindKeys.class),
  KEYS_FOUND(98, "FindKeysReply", ShardReply.KeysFound.class),
  // Last attempts and reasons of failures in queues; earlier releases do not know them.
  SHARE_ATTEMPT(110, "AttemptQuestion", ShardRequest.Share.class),
  ATTEMPT_SHARED(111, "AttemptAnswer", ShardReply.Shared.class),

  // Dead letters that queues remember; earlier releases do not know it.
  DEAD_LETTERS(112, "DeadLettersQuestion", ShardRequest.InspectShares.class),

  // The present dead letters of queues; earlier releases do not know it.
  SHARES_COUNTED(125, "CountedSharesAnswer", ShardReply.SharesInspected.class),

  // Lists of a table's rows; earlier releases do not know them.
  LIST_KEYS(113, "ListKeysRequest", ShardRequest.ListKeys.class),
  KEYS_LISTED(114, "ListKeysReply", ShardReply.KeysListed.class),
  READ_ROWS(115, "ReadRowsRequest", ShardRequest.ReadRows.class),
  ROWS_READ(116, "ReadRowsReply", ShardReply.RowsRead.class),

  // Reads of some keys; earlier releases do not know them.
  KEYED_READ(120, "KeyedReadRequest", ShardRequest.Read.class),
  KEYED_READ_DONE(121, "KeyedReadReply", ShardReply.ReadDone.class),

  // Requested backups; earlier releases do not know them.
  BACKUP_REQUEST(122, "BackupRequest", BackupRequest.class),
  BACKUP_REPLY(123, "BackupReply", BackupReply.class),

  // Fetches of followers with consumers; earlier releases do not know it.
  SERVING_REPLICA_FETCH(117, "ServingReplicaFetch", ReplicaFetchRequest.class),

  // Fetches of idle partitions; earlier releases do not know them.
  IDLE_REPLICA_FETCH(118, "IdleReplicaFetch", ReplicaFetchRequest.class),
  IDLE_REPLICA_FETCHED(119, "IdleReplicaFetched", ReplicaFetchReply.class),

  // Feeds of some keys; earlier releases do not know them.
  CHANGE_SIEVE(107, "ChangeSieveRequest", ShardRequest.ChangeSieve.class),
  SIEVED_READ(108, "SievedReadRequest", ShardRequest.SievedRead.class),
  SIEVED(109, "SievedReadReply", ShardReply.Sieved.class),

  // Batches with a partition count; earlier releases do not know it.
  PLACED_APPEND(106, "PlacedAppendRequest", ShardRequest.Append.class),

  // Detours around dead links; earlier releases have no consumer for it.
  RELAY(124, "RelayEnvelope", RelayEnvelope.class),

  /** Replaces a message that its sender could not encode. */
  VOID(127);

  private final int id;
  private final String envelope;
  private final Class<?> content;

  /** A kind that is not one message. */
  WireKind(int id) {
    this(id, "", Void.class);
  }

  WireKind(int id, String envelope, Class<?> content) {
    this.id = id;
    this.envelope = envelope;
    this.content = content;
  }

  boolean isMessage() {
    return content != Void.class;
  }

  /** The schema of the envelope; only for a kind that is one message. */
  Schema envelope() {
    return BusSchemas.named(envelope);
  }

  Class<?> content() {
    return content;
  }

  int id() {
    return id;
  }

  static WireKind of(int id) {
    for (WireKind kind : values()) {
      if (kind.id == id) {
        return kind;
      }
    }
    throw WireFormatError.of("unknown kind %s".formatted(id));
  }
}
