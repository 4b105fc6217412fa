package io.millrace.bus.wire;

import io.millrace.bus.request.Address;
import io.millrace.bus.request.BackupReply;
import io.millrace.bus.request.BackupRequest;
import io.millrace.bus.request.BusMessage;
import io.millrace.bus.request.BusReply;
import io.millrace.bus.request.ControllerReply;
import io.millrace.bus.request.ControllerRequest;
import io.millrace.bus.request.CoordinatorKind;
import io.millrace.bus.request.CoordinatorReply;
import io.millrace.bus.request.CoordinatorRequest;
import io.millrace.bus.request.FetchRequest;
import io.millrace.bus.request.HelloReply;
import io.millrace.bus.request.HelloRequest;
import io.millrace.bus.request.LogsReply;
import io.millrace.bus.request.MetadataFetchReply;
import io.millrace.bus.request.MetadataFetchRequest;
import io.millrace.bus.request.NodeReportReply;
import io.millrace.bus.request.NodeReportRequest;
import io.millrace.bus.request.OffsetsRequest;
import io.millrace.bus.request.OwnedBuffer;
import io.millrace.bus.request.ProduceRequest;
import io.millrace.bus.request.RaftEnvelope;
import io.millrace.bus.request.RelayEnvelope;
import io.millrace.bus.request.ReplicaFetchReply;
import io.millrace.bus.request.ReplicaFetchRequest;
import io.millrace.bus.request.ReplyBatch;
import io.millrace.bus.request.Scope;
import io.millrace.bus.request.ShardReply;
import io.millrace.bus.request.ShardRequest;
import io.millrace.bus.request.ShareRequest;
import io.millrace.bus.request.ShareResult;
import io.millrace.bus.request.SieveChange;
import io.millrace.model.AbortedTransaction;
import io.millrace.model.Acks;
import io.millrace.model.AppendCondition;
import io.millrace.model.AppendOrigin;
import io.millrace.model.BatchResult;
import io.millrace.model.ClientCondition;
import io.millrace.model.ErrorCode;
import io.millrace.model.Isolation;
import io.millrace.model.KeyPage;
import io.millrace.model.KeyResult;
import io.millrace.model.NodeId;
import io.millrace.model.OffsetResult;
import io.millrace.model.PartitionId;
import io.millrace.model.TopicId;
import io.millrace.model.access.AccessChange;
import io.millrace.model.control.ControllerCommand;
import io.millrace.model.control.ControllerResult;
import io.millrace.model.control.HeartbeatRequest;
import io.millrace.model.control.IsrChange;
import io.millrace.model.control.NodeIdentity;
import io.millrace.model.group.GroupError;
import io.millrace.model.group.GroupReply;
import io.millrace.model.group.GroupRequest;
import io.millrace.model.group.OpaqueBytes;
import io.millrace.model.keys.KeyHint;
import io.millrace.model.keys.KeyRanges;
import io.millrace.model.keys.RowBatches;
import io.millrace.model.keys.RowOffsets;
import io.millrace.model.share.AcknowledgeType;
import io.millrace.model.share.Acknowledgement;
import io.millrace.model.share.AcquiredRecords;
import io.millrace.model.share.DeadLetterAction;
import io.millrace.model.share.Hand;
import io.millrace.model.share.RecordState;
import io.millrace.model.share.Run;
import io.millrace.model.share.ShareCounts;
import io.millrace.model.share.ShareInspection;
import io.millrace.model.share.ShareLimits;
import io.millrace.model.share.ShareObstacle;
import io.millrace.model.share.ShareStatus;
import io.millrace.model.share.Worker;
import io.millrace.model.status.LogDescription;
import io.millrace.model.status.LogDescription.ActiveProducer;
import io.millrace.model.transaction.ProducerTransaction;
import io.millrace.model.transaction.TransactionVersion;
import io.millrace.record.BufferSlice;
import io.millrace.record.CompressionType;
import io.millrace.record.IndexedRead;
import io.millrace.record.ReadResult;
import io.millrace.record.RecordBatchBuilder;
import io.millrace.record.TransactionMarker;
import io.millrace.testing.TestAccess;
import io.netty.buffer.Unpooled;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/** A message of each kind that goes from node to node. */
final class WireSamples {
  private static final long DEADLINE_NANOS = 2_000_000_000L;
  private static final Address<ReplyBatch> LOOP =
      new Address<>("node.3.loop.1.mail", Scope.CLUSTER, ReplyBatch.class);
  private static final PartitionId PARTITION = new PartitionId(new TopicId(-7, 9), 4);
  private static final NodeId NODE = new NodeId(3);

  private WireSamples() {}

  /** Each holds what it sends anew. */
  static BusMessage of(WireKind kind) {
    return switch (kind) {
      case MAIL ->
          new ReplyBatch(
              List.of(of(WireKind.WOKEN), of(WireKind.READ_DONE)).stream()
                  .map(BusReply.class::cast)
                  .toList());
      case APPEND ->
          new ShardRequest.Append(1, LOOP, Acks.ALL, List.of(appended()), 77, DEADLINE_NANOS);
      case APPEND_TO_TRANSACTIONS ->
          new ShardRequest.Append(
              1,
              LOOP,
              Acks.ALL,
              List.of(appended(), marker(), inTransaction()),
              77,
              DEADLINE_NANOS);
      case READ ->
          new ShardRequest.Read(
              1,
              LOOP,
              List.of(new FetchRequest.Entry(PARTITION, 5, 6, 1_000)),
              50_000,
              new ShardRequest.WaitFor(10, 5, true, DEADLINE_NANOS),
              77,
              DEADLINE_NANOS);
      case READ_COMMITTED -> readCommitted();
      case COMMITTED_READ_DONE -> committedReadDone();
      case FIND_COMMITTED_OFFSETS -> findCommittedOffsets();
      case FORGET -> new ShardRequest.Forget(2, LOOP, 0, DEADLINE_NANOS);
      case FIND_OFFSETS ->
          new ShardRequest.FindOffsets(
              3,
              LOOP,
              List.of(new OffsetsRequest.Entry(PARTITION, OffsetsRequest.END_OF_EPOCH, 7)),
              1,
              DEADLINE_NANOS);
      case DELETE_RECORDS ->
          new ShardRequest.DeleteRecords(4, LOOP, PARTITION, 12, 1, DEADLINE_NANOS);
      case DESCRIBE_LOGS ->
          new ShardRequest.DescribeLogs(5, LOOP, List.of(PARTITION), 1, DEADLINE_NANOS);
      case APPENDED ->
          new ShardReply.Appended(5, List.of(new BatchResult(ErrorCode.NONE, "", 1, 2, 3, 4)));
      case READ_DONE -> new ShardReply.ReadDone(6, List.of(read()), true);
      case WOKEN -> new ShardReply.Woken(7);
      case OFFSETS_FOUND ->
          new ShardReply.OffsetsFound(
              8, List.of(new OffsetResult(ErrorCode.NONE, "", 1, 2, 3, 4, 5)));
      case RECORDS_DELETED ->
          new ShardReply.RecordsDeleted(9, ErrorCode.OFFSET_OUT_OF_RANGE, "too high", -1);
      case LOGS_DESCRIBED -> described(new ActiveProducer(5, (short) 2, 17, 1_000));
      case TRANSACTIONAL_LOGS_DESCRIBED ->
          described(new ActiveProducer(5, (short) 2, 17, 1_000, -1, 1L << 40));
      case SHARE -> share(Hand.UNKNOWN, "");
      case SHARE_ATTEMPT -> share(Hand.HOLDING, "no such mailbox");
      case SHARED -> shared();
      case ATTEMPT_SHARED ->
          new ShardReply.Shared(
              11,
              List.of(
                  new ShareResult(
                      ShareResult.Acknowledged.NOTHING, ShareResult.Fetched.LAST_ATTEMPT_IS_NEXT)));
      case INSPECT_SHARES -> inspect(new ShareInspection(PARTITION, 5, 90, 10, true));
      case DEAD_LETTERS ->
          inspect(new ShareInspection(PARTITION, 5, 90, 0, false, DeadLetterAction.CLAIM, 3, 9));
      case SHARES_INSPECTED, SHARES_COUNTED -> sharesInspected(kind);
      case CONDITIONAL_APPEND, FIND_KEYS, KEYS_FOUND, KEYED_READ, KEYED_READ_DONE -> ofKeys(kind);
      default -> ofCluster(kind);
    };
  }

  private static BusMessage ofKeys(WireKind kind) {
    if (kind == WireKind.KEYED_READ) {
      Optional<KeyHint> hint = Optional.of(new KeyHint(KeyRanges.ALL, 90, true, 51));
      return new ShardRequest.Read(
          2,
          LOOP,
          List.of(new FetchRequest.Entry(PARTITION, 5, 3, 100, Isolation.COMMITTED, hint)),
          100,
          ShardRequest.WaitFor.NOTHING,
          77,
          DEADLINE_NANOS);
    } else if (kind == WireKind.KEYED_READ_DONE) {
      ReadResult found =
          new ReadResult(ErrorCode.NONE, "", Optional.empty(), 9, 0, 3)
              .withIndexed(BufferSlice.of(batch()), new IndexedRead(1, 900, true, false));
      return new ShardReply.ReadDone(2, List.of(found), false);
    }
    if (kind == WireKind.CONDITIONAL_APPEND) {
      List<ProduceRequest.Entry> entries =
          List.of(
              conditional(new ClientCondition.KeyOffset(-1)),
              conditional(new ClientCondition.EndOffset(1L << 40)),
              appended(),
              inTransaction());
      return new ShardRequest.Append(1, LOOP, Acks.ALL, entries, 77, DEADLINE_NANOS);
    }
    List<OpaqueBytes> keys = List.of(OpaqueBytes.of(new byte[] {1, 2}), OpaqueBytes.EMPTY);
    KeyResult found = KeyResult.found(9, List.of(8L, -1L)).withBatch(batch());
    return kind == WireKind.FIND_KEYS
        ? new ShardRequest.FindKeys(12, LOOP, List.of(PARTITION), keys, true, 77, DEADLINE_NANOS)
        : new ShardReply.KeysFound(
            12, List.of(found, KeyResult.failed(ErrorCode.KEY_INDEX_FULL, "full")));
  }

  private static BusMessage ofSieves(WireKind kind) {
    List<KeyRanges.Range> keys =
        List.of(new KeyRanges.Range(OpaqueBytes.of(new byte[] {1}), false));
    SieveChange change = new SieveChange(-7, 3, 4, keys, KeyRanges.ALL.ranges(), true);
    FetchRequest.Entry entry = new FetchRequest.Entry(PARTITION, 5, 3, 100, Isolation.COMMITTED);
    ReadResult passed =
        new ReadResult(ErrorCode.NONE, "", Optional.empty(), 9, 0, 3)
            .withIndexed(BufferSlice.of(batch()), new IndexedRead(1, 0, true, true));
    return switch (kind) {
      case CHANGE_SIEVE -> new ShardRequest.ChangeSieve(0, LOOP, change, 0, DEADLINE_NANOS);
      case SIEVED_READ ->
          new ShardRequest.SievedRead(2, LOOP, List.of(entry), -7, 4, 77, DEADLINE_NANOS);
      default -> new ShardReply.Sieved(2, List.of(passed), 4, 9);
    };
  }

  private static BusMessage ofRows(WireKind kind) {
    OpaqueBytes prefix = OpaqueBytes.of(new byte[] {1});
    ByteBuffer key = ByteBuffer.wrap(new byte[] {1, 2});
    KeyPage page =
        new KeyPage(ErrorCode.NONE, "", 9, List.of(new KeyPage.Entry(key, 8)), Optional.of(key));
    RowBatches rows = new RowBatches(ErrorCode.NONE, "", List.of(batch(), ByteBuffer.allocate(0)));
    return switch (kind) {
      case LIST_KEYS ->
          new ShardRequest.ListKeys(
              12, LOOP, List.of(PARTITION), prefix, Optional.of(prefix), 5, 77, DEADLINE_NANOS);
      case KEYS_LISTED ->
          new ShardReply.KeysListed(
              12, List.of(page, KeyPage.failed(ErrorCode.KEY_INDEX_BEHIND, "behind")));
      case READ_ROWS ->
          new ShardRequest.ReadRows(
              12,
              LOOP,
              List.of(new RowOffsets(PARTITION, List.of(8L, 3L))),
              500,
              77,
              DEADLINE_NANOS);
      default -> new ShardReply.RowsRead(12, List.of(rows));
    };
  }

  private static ProduceRequest.Entry conditional(ClientCondition condition) {
    return new ProduceRequest.Entry(
        PARTITION, new OwnedBuffer(Unpooled.wrappedBuffer(batch())), condition);
  }

  private static BusMessage share(Hand hand, String reason) {
    Acknowledgement released = new Acknowledgement(5, 9, AcknowledgeType.RELEASE, 2, 1_000);
    return new ShardRequest.Share(
        11,
        LOOP,
        new ShareRequest(
            new Worker("jobs", "m-1", 1L << 40),
            List.of(
                new ShareRequest.Entry(PARTITION, List.of(released), ShareRequest.Action.FETCH)),
            new ShareLimits(500, 50_000, true, 100, false, hand),
            250,
            77,
            DEADLINE_NANOS,
            reason));
  }

  private static BusMessage shared() {
    AcquiredRecords acquired = new AcquiredRecords(0, 0, 2);
    return new ShardReply.Shared(
        11,
        List.of(
            ShareResult.NOTHING,
            new ShareResult(
                new ShareResult.Acknowledged(
                    ErrorCode.NONE, "", List.of(acquired.acknowledge(AcknowledgeType.ACCEPT)), 900),
                new ShareResult.Fetched(
                    ErrorCode.NONE,
                    "",
                    Optional.of(BufferSlice.of(batch())),
                    List.of(acquired),
                    30_000,
                    false))));
  }

  private static BusMessage inspect(ShareInspection entry) {
    return new ShardRequest.InspectShares(11, LOOP, "jobs", List.of(entry), 77, DEADLINE_NANOS);
  }

  private static BusMessage sharesInspected(WireKind kind) {
    ShareCounts counts = new ShareCounts(1, 2, 3, 4, 5, 6);
    ShareStatus status =
        new ShareStatus(
            ErrorCode.NONE,
            "",
            5,
            90,
            100,
            7,
            1L << 41,
            kind == WireKind.SHARES_COUNTED ? counts.withDeadLetters(7, 8) : counts,
            Map.of(ShareObstacle.KEY_WINDOW, "one key fills the window"),
            List.of(new Run(5, 6, RecordState.DELAYED, 2, 1L << 41)),
            3);
    return new ShardReply.SharesInspected(11, List.of(status));
  }

  private static BusMessage ask(GroupRequest<?> request) {
    return new CoordinatorRequest.Ask(13, LOOP, CoordinatorKind.GROUP, 17, request, DEADLINE_NANOS);
  }

  private static BusMessage answer(GroupReply response) {
    return new CoordinatorReply.Answered(14, CoordinatorKind.GROUP, response);
  }

  private static BusMessage described(ActiveProducer producer) {
    LogDescription log = new LogDescription(1L << 41, 3, 9, 4, List.of(producer));
    return new ShardReply.LogsDescribed(10, List.of(new LogsReply.Result(ErrorCode.NONE, "", log)));
  }

  /** What is for no shard. */
  private static BusMessage ofCluster(WireKind kind) {
    return switch (kind) {
      case LIST_KEYS, KEYS_LISTED, READ_ROWS, ROWS_READ -> ofRows(kind);
      case CHANGE_SIEVE, SIEVED_READ, SIEVED -> ofSieves(kind);
      case NODE_REPORT_REQUEST -> new NodeReportRequest(13, LOOP, "disks", "");
      case BACKUP_REQUEST -> new BackupRequest(14, LOOP, "move");
      case BACKUP_REPLY -> new BackupReply(14, false, 5, "the object store");
      case NODE_REPORT_REPLY -> new NodeReportReply(13, "{\"usedBytes\":\"1\"}");
      case HELLO -> new HelloRequest(11, LOOP);
      case HELLO_ANSWER ->
          new HelloReply(
              12,
              new NodeIdentity(
                  Optional.of("cluster"),
                  Optional.of(NODE),
                  "dir",
                  Optional.of(NODE),
                  Set.of(NODE),
                  "0@founder",
                  List.of(new NodeIdentity.Broker(NODE, "founder", 12, "localhost", 7801))));
      case COORDINATOR_QUESTION -> ask(new GroupRequest.Describe("group"));
      case COORDINATOR_ANSWER ->
          answer(new GroupReply.Done(GroupError.of(ErrorCode.UNKNOWN_MEMBER_ID)));
      case CONTROLLER_QUESTION ->
          request(
              new ControllerCommand.AlterPartition(
                  NODE,
                  5,
                  List.of(
                      new IsrChange(
                          PARTITION,
                          6,
                          7,
                          List.of(new IsrChange.Member(NODE, 5)),
                          List.of(new NodeId(2))))));
      case ALTER_GROUP_QUESTION ->
          request(
              new ControllerCommand.AlterGroup(
                  "group", Map.of("consumer.session.timeout.ms", "50000")));
      case CHANGE_ACCESS ->
          request(
              new ControllerCommand.ChangeAccess(
                  new AccessChange.AddAcls(List.of(TestAccess.mayRead("ann", "flights")))));
      case HEARTBEAT ->
          request(
              new ControllerCommand.BrokerHeartbeat(
                  new HeartbeatRequest(NODE, 5, true, false, Map.of(), 77, true)));
      case CONTROLLER_ANSWER ->
          new ControllerReply.Answered(16, new ControllerResult.Registered(5, 77));
      case CONTROLLER_REFUSAL ->
          new ControllerReply.Refused(
              17, ErrorCode.NOT_CONTROLLER, "not this node", Optional.of(NODE));
      case REPLICA_FETCH, SERVING_REPLICA_FETCH, IDLE_REPLICA_FETCH -> replicaFetch(kind);
      case IDLE_REPLICA_FETCHED -> new ReplicaFetchReply(19, 250, List.of(fetched()), 2, 40, 5);
      case REPLICA_FETCHED -> new ReplicaFetchReply(19, 250, List.of(fetched()));
      default -> ofOpaqueBytes(kind);
    };
  }

  private static ReplicaFetchRequest replicaFetch(WireKind kind) {
    return new ReplicaFetchRequest(
        18,
        LOOP,
        NODE,
        5,
        77,
        131_072,
        DEADLINE_NANOS / 4,
        DEADLINE_NANOS,
        List.of(new ReplicaFetchRequest.Entry(PARTITION, 3, 100, 90, 2, 95)),
        kind == WireKind.SERVING_REPLICA_FETCH,
        kind == WireKind.IDLE_REPLICA_FETCH ? 7_000 : 0,
        kind == WireKind.IDLE_REPLICA_FETCH ? 500 : 0);
  }

  private static BusMessage ofOpaqueBytes(WireKind kind) {
    return switch (kind) {
      case PLACED_APPEND -> placedAppend();
      case RELAY ->
          new RelayEnvelope(
              RelayEnvelope.Kind.MESSAGE,
              new NodeId(1),
              Optional.of(new NodeId(3)),
              new NodeId(2),
              7,
              8,
              9,
              "node.2.shards",
              bytes("frame"));
      case RAFT_MAIL -> new RaftEnvelope("3@directory", bytes("letter"));
      case METADATA_FETCH -> new MetadataFetchRequest(20, LOOP, bytes("question"));
      case METADATA_FETCHED -> new MetadataFetchReply(21, ErrorCode.NONE, bytes("answer"));
      default -> throw new IllegalArgumentException("there is no sample of " + kind);
    };
  }

  private static BusMessage request(ControllerCommand<?> command) {
    return new ControllerRequest(15, LOOP, command, DEADLINE_NANOS);
  }

  private static ProduceRequest.Entry appended() {
    return new ProduceRequest.Entry(
        PARTITION,
        new OwnedBuffer(Unpooled.wrappedBuffer(batch())),
        Optional.of(new AppendCondition(3, 100)));
  }

  private static ProduceRequest.Entry marker() {
    ByteBuffer marker = new TransactionMarker(5, (short) 2, true, 3).toBatch(1);
    return new ProduceRequest.Entry(
        PARTITION,
        new OwnedBuffer(Unpooled.wrappedBuffer(marker)),
        Optional.empty(),
        AppendOrigin.MARKER);
  }

  private static ProduceRequest.Entry inTransaction() {
    return new ProduceRequest.Entry(
        PARTITION,
        new OwnedBuffer(Unpooled.wrappedBuffer(batch())),
        Optional.empty(),
        AppendOrigin.CLIENT,
        Optional.of(new ProducerTransaction("pay", TransactionVersion.V2)));
  }

  private static BusMessage readCommitted() {
    return new ShardRequest.Read(
        1,
        LOOP,
        List.of(new FetchRequest.Entry(PARTITION, 5, 6, 1_000, Isolation.COMMITTED)),
        50_000,
        new ShardRequest.WaitFor(10, 5, true, DEADLINE_NANOS),
        77,
        DEADLINE_NANOS);
  }

  private static BusMessage committedReadDone() {
    List<AbortedTransaction> aborted = List.of(new AbortedTransaction(7, 2));
    return new ShardReply.ReadDone(6, List.of(read().committed(9, aborted, true)), true);
  }

  private static BusMessage findCommittedOffsets() {
    OffsetsRequest.Entry latest =
        new OffsetsRequest.Entry(PARTITION, OffsetsRequest.LATEST, -1, Isolation.COMMITTED);
    return new ShardRequest.FindOffsets(3, LOOP, List.of(latest), 1, DEADLINE_NANOS);
  }

  private static ReadResult read() {
    return new ReadResult(ErrorCode.NONE, "", Optional.of(BufferSlice.of(batch())), 10, 0, 3);
  }

  private static ReplicaFetchReply.Result fetched() {
    return new ReplicaFetchReply.Result(
        PARTITION,
        ErrorCode.NONE,
        "",
        3,
        100,
        99,
        0,
        -1,
        ReplicaFetchReply.NOT_DIVERGING,
        Optional.of(BufferSlice.of(batch())));
  }

  private static ByteBuffer bytes(String text) {
    return ByteBuffer.wrap(text.getBytes(StandardCharsets.UTF_8));
  }

  private static ByteBuffer batch() {
    RecordBatchBuilder builder = new RecordBatchBuilder(CompressionType.NONE, 256);
    builder.append(1, (byte[]) null, "flight".getBytes(StandardCharsets.UTF_8), List.of());
    return builder.build();
  }

  private static BusMessage placedAppend() {
    return new ShardRequest.Append(
        1,
        LOOP,
        Acks.ALL,
        List.of(appended().placedBy(4), inTransaction().placedBy(2)),
        77,
        DEADLINE_NANOS);
  }
}
