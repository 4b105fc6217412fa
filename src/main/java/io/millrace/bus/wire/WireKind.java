package io.millrace.bus.wire;

import io.millrace.bus.message.AlterGroupQuestion;
import io.millrace.bus.message.AppendReply;
import io.millrace.bus.message.AppendRequest;
import io.millrace.bus.message.AttemptAnswer;
import io.millrace.bus.message.AttemptQuestion;
import io.millrace.bus.message.ChangeAccessRequest;
import io.millrace.bus.message.CommittedReadReply;
import io.millrace.bus.message.CommittedReadRequest;
import io.millrace.bus.message.ConditionalAppendRequest;
import io.millrace.bus.message.ControllerAnswer;
import io.millrace.bus.message.ControllerQuestion;
import io.millrace.bus.message.ControllerRefusal;
import io.millrace.bus.message.CoordinatorAnswer;
import io.millrace.bus.message.CoordinatorQuestion;
import io.millrace.bus.message.DeadLettersQuestion;
import io.millrace.bus.message.DeleteRecordsReply;
import io.millrace.bus.message.DeleteRecordsRequest;
import io.millrace.bus.message.DescribeLogsReply;
import io.millrace.bus.message.DescribeLogsRequest;
import io.millrace.bus.message.FindCommittedOffsetsRequest;
import io.millrace.bus.message.FindKeysReply;
import io.millrace.bus.message.FindKeysRequest;
import io.millrace.bus.message.FindOffsetsReply;
import io.millrace.bus.message.FindOffsetsRequest;
import io.millrace.bus.message.FollowerHeartbeat;
import io.millrace.bus.message.ForgetRequest;
import io.millrace.bus.message.HelloAnswer;
import io.millrace.bus.message.InspectSharesAnswer;
import io.millrace.bus.message.InspectSharesQuestion;
import io.millrace.bus.message.KeyedReadReply;
import io.millrace.bus.message.KeyedReadRequest;
import io.millrace.bus.message.MetadataFetchAnswer;
import io.millrace.bus.message.MetadataFetchQuestion;
import io.millrace.bus.message.RaftLetter;
import io.millrace.bus.message.ReadReply;
import io.millrace.bus.message.ReadRequest;
import io.millrace.bus.message.ReadWoken;
import io.millrace.bus.message.ReplicaFetch;
import io.millrace.bus.message.ReplicaFetched;
import io.millrace.bus.message.ShareAnswer;
import io.millrace.bus.message.ShareQuestion;
import io.millrace.bus.message.TransactionalAppendRequest;
import io.millrace.bus.message.TransactionalLogsReply;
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
import io.millrace.bus.request.ReplicaFetchReply;
import io.millrace.bus.request.ReplicaFetchRequest;
import io.millrace.bus.request.ShardReply;
import io.millrace.bus.request.ShardRequest;

/**
 * The kind of a frame between nodes: its number, which must never change, the Avro record that is
 * its envelope, and the record whose components fill it.
 */
enum WireKind {
  /** A batch of replies to one loop. */
  MAIL(0),

  // Requests to shards, and their replies.
  APPEND(1, AppendRequest.class, ShardRequest.Append.class),
  READ(2, ReadRequest.class, ShardRequest.Read.class),
  FORGET(3, ForgetRequest.class, ShardRequest.Forget.class),
  FIND_OFFSETS(4, FindOffsetsRequest.class, ShardRequest.FindOffsets.class),
  DELETE_RECORDS(5, DeleteRecordsRequest.class, ShardRequest.DeleteRecords.class),
  DESCRIBE_LOGS(6, DescribeLogsRequest.class, ShardRequest.DescribeLogs.class),
  APPENDED(64, AppendReply.class, ShardReply.Appended.class),
  READ_DONE(65, ReadReply.class, ShardReply.ReadDone.class),
  WOKEN(66, ReadWoken.class, ShardReply.Woken.class),
  OFFSETS_FOUND(67, FindOffsetsReply.class, ShardReply.OffsetsFound.class),
  RECORDS_DELETED(68, DeleteRecordsReply.class, ShardReply.RecordsDeleted.class),
  LOGS_DESCRIBED(69, DescribeLogsReply.class, ShardReply.LogsDescribed.class),

  // A node's identity.
  HELLO(70, io.millrace.bus.message.HelloRequest.class, HelloRequest.class),
  HELLO_ANSWER(71, HelloAnswer.class, HelloReply.class),

  // Group coordinators.
  COORDINATOR_QUESTION(72, CoordinatorQuestion.class, CoordinatorWire.Question.class),
  COORDINATOR_ANSWER(73, CoordinatorAnswer.class, CoordinatorWire.Answer.class),

  // The controller.
  CONTROLLER_QUESTION(74, ControllerQuestion.class, ControllerRequest.class),
  CONTROLLER_ANSWER(75, ControllerAnswer.class, ControllerReply.Answered.class),
  CONTROLLER_REFUSAL(76, ControllerRefusal.class, ControllerReply.Refused.class),

  // Fetches of followers.
  REPLICA_FETCH(77, ReplicaFetch.class, ReplicaFetchRequest.class),
  REPLICA_FETCHED(78, ReplicaFetched.class, ReplicaFetchReply.class),

  // More that the controller is asked; earlier releases do not know it.
  ALTER_GROUP_QUESTION(79, AlterGroupQuestion.class, FrameCodec.AlterGroupRequest.class),

  // The metadata log.
  RAFT_MAIL(80, RaftLetter.class, RaftEnvelope.class),
  METADATA_FETCH(81, MetadataFetchQuestion.class, MetadataFetchRequest.class),
  METADATA_FETCHED(82, MetadataFetchAnswer.class, MetadataFetchReply.class),

  // Appends to transactions; earlier releases do not know it.
  APPEND_TO_TRANSACTIONS(83, TransactionalAppendRequest.class, ShardRequest.Append.class),

  // Reads of committed records; earlier releases do not know them.
  READ_COMMITTED(84, CommittedReadRequest.class, ShardRequest.Read.class),
  COMMITTED_READ_DONE(85, CommittedReadReply.class, ShardReply.ReadDone.class),
  FIND_COMMITTED_OFFSETS(86, FindCommittedOffsetsRequest.class, ShardRequest.FindOffsets.class),
  TRANSACTIONAL_LOGS_DESCRIBED(87, TransactionalLogsReply.class, ShardReply.LogsDescribed.class),

  // Changes of users and ACLs; earlier releases do not know them.
  CHANGE_ACCESS(88, ChangeAccessRequest.class, FrameCodec.ChangeAccess.class),

  // Heartbeats that name an image; earlier releases do not know them.
  HEARTBEAT(89, FollowerHeartbeat.class, FrameCodec.Heartbeat.class),

  // Reports of nodes on themselves; earlier releases do not know them.
  NODE_REPORT_REQUEST(90, io.millrace.bus.message.NodeReportRequest.class, NodeReportRequest.class),
  NODE_REPORT_REPLY(91, io.millrace.bus.message.NodeReportReply.class, NodeReportReply.class),

  // Queues; earlier releases do not know them.
  SHARE(92, ShareQuestion.class, ShardRequest.Share.class),
  SHARED(93, ShareAnswer.class, ShardReply.Shared.class),
  INSPECT_SHARES(94, InspectSharesQuestion.class, ShardRequest.InspectShares.class),
  SHARES_INSPECTED(95, InspectSharesAnswer.class, ShardReply.SharesInspected.class),

  // Key indexes and conditions of clients; earlier releases do not know them.
  CONDITIONAL_APPEND(96, ConditionalAppendRequest.class, ShardRequest.Append.class),
  FIND_KEYS(97, FindKeysRequest.class, ShardRequest.FindKeys.class),
  KEYS_FOUND(98, FindKeysReply.class, ShardReply.KeysFound.class),
  // Last attempts and reasons of failures in queues; earlier releases do not know them.
  SHARE_ATTEMPT(110, AttemptQuestion.class, ShardRequest.Share.class),
  ATTEMPT_SHARED(111, AttemptAnswer.class, ShardReply.Shared.class),

  // Dead letters that queues remember; earlier releases do not know it.
  DEAD_LETTERS(112, DeadLettersQuestion.class, ShardRequest.InspectShares.class),

  // Reads of some keys; earlier releases do not know them.
  KEYED_READ(120, KeyedReadRequest.class, ShardRequest.Read.class),
  KEYED_READ_DONE(121, KeyedReadReply.class, ShardReply.ReadDone.class),

  // Requested backups; earlier releases do not know them.
  BACKUP_REQUEST(122, io.millrace.bus.message.BackupRequest.class, BackupRequest.class),
  BACKUP_REPLY(123, io.millrace.bus.message.BackupReply.class, BackupReply.class),

  /** Replaces a message that its sender could not encode. */
  VOID(127);

  private final int id;
  private final Class<?> envelope;
  private final Class<?> content;

  /** A kind that is not one message. */
  WireKind(int id) {
    this(id, Void.class, Void.class);
  }

  WireKind(int id, Class<?> envelope, Class<?> content) {
    this.id = id;
    this.envelope = envelope;
    this.content = content;
  }

  boolean isMessage() {
    return content != Void.class;
  }

  /** The generated class of the envelope's schema. */
  Class<?> envelope() {
    return envelope;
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
