package io.millrace.protocol.stream;

import io.millrace.protocol.stream.message.AcceptLoss;
import io.millrace.protocol.stream.message.AccessChanged;
import io.millrace.protocol.stream.message.AccessDescribed;
import io.millrace.protocol.stream.message.AccessExplained;
import io.millrace.protocol.stream.message.Acknowledge;
import io.millrace.protocol.stream.message.AcknowledgeFailure;
import io.millrace.protocol.stream.message.Acknowledged;
import io.millrace.protocol.stream.message.AlterQueue;
import io.millrace.protocol.stream.message.AlterReplicationFactor;
import io.millrace.protocol.stream.message.AlterSettings;
import io.millrace.protocol.stream.message.AlterTopic;
import io.millrace.protocol.stream.message.Assigned;
import io.millrace.protocol.stream.message.Authenticate;
import io.millrace.protocol.stream.message.Authentication;
import io.millrace.protocol.stream.message.BackupDescribed;
import io.millrace.protocol.stream.message.BackupRequested;
import io.millrace.protocol.stream.message.BlockingTransactionsListed;
import io.millrace.protocol.stream.message.CaughtUp;
import io.millrace.protocol.stream.message.ChangeAcls;
import io.millrace.protocol.stream.message.ChangeQuotas;
import io.millrace.protocol.stream.message.CheckNodeStop;
import io.millrace.protocol.stream.message.CheckUndo;
import io.millrace.protocol.stream.message.ClaimStore;
import io.millrace.protocol.stream.message.ClusterDescribed;
import io.millrace.protocol.stream.message.ClusterRebalanced;
import io.millrace.protocol.stream.message.Commit;
import io.millrace.protocol.stream.message.Committed;
import io.millrace.protocol.stream.message.CompareLink;
import io.millrace.protocol.stream.message.ConditionFailed;
import io.millrace.protocol.stream.message.CopyLinkAcls;
import io.millrace.protocol.stream.message.CreatePartitions;
import io.millrace.protocol.stream.message.CreateReplicatedTopic;
import io.millrace.protocol.stream.message.CreateTopic;
import io.millrace.protocol.stream.message.Credit;
import io.millrace.protocol.stream.message.DecodeStream;
import io.millrace.protocol.stream.message.DeleteGroup;
import io.millrace.protocol.stream.message.DeleteLink;
import io.millrace.protocol.stream.message.DeleteOffsets;
import io.millrace.protocol.stream.message.DeleteRecords;
import io.millrace.protocol.stream.message.DeleteTopic;
import io.millrace.protocol.stream.message.DeleteUser;
import io.millrace.protocol.stream.message.DescribeAccess;
import io.millrace.protocol.stream.message.DescribeBackup;
import io.millrace.protocol.stream.message.DescribeCluster;
import io.millrace.protocol.stream.message.DescribeGroup;
import io.millrace.protocol.stream.message.DescribeKeyHistory;
import io.millrace.protocol.stream.message.DescribeLinks;
import io.millrace.protocol.stream.message.DescribeLogin;
import io.millrace.protocol.stream.message.DescribeMirror;
import io.millrace.protocol.stream.message.DescribeMoves;
import io.millrace.protocol.stream.message.DescribeOutline;
import io.millrace.protocol.stream.message.DescribeProblems;
import io.millrace.protocol.stream.message.DescribeQueue;
import io.millrace.protocol.stream.message.DescribeQuotas;
import io.millrace.protocol.stream.message.DescribeSettings;
import io.millrace.protocol.stream.message.DescribeTopicLoads;
import io.millrace.protocol.stream.message.DrainNode;
import io.millrace.protocol.stream.message.EncodeRecords;
import io.millrace.protocol.stream.message.ExplainAccess;
import io.millrace.protocol.stream.message.FetchOffsets;
import io.millrace.protocol.stream.message.ForceRestore;
import io.millrace.protocol.stream.message.Gap;
import io.millrace.protocol.stream.message.GetHistory;
import io.millrace.protocol.stream.message.GetLatest;
import io.millrace.protocol.stream.message.GetLatestDecoded;
import io.millrace.protocol.stream.message.GetMetadata;
import io.millrace.protocol.stream.message.GetPosition;
import io.millrace.protocol.stream.message.Goaway;
import io.millrace.protocol.stream.message.GroupDeleted;
import io.millrace.protocol.stream.message.GroupDescribed;
import io.millrace.protocol.stream.message.GroupsListed;
import io.millrace.protocol.stream.message.HandleDeadLetters;
import io.millrace.protocol.stream.message.Hello;
import io.millrace.protocol.stream.message.HistoryReply;
import io.millrace.protocol.stream.message.InitProducer;
import io.millrace.protocol.stream.message.KeyHistoryDescribed;
import io.millrace.protocol.stream.message.KeysLocated;
import io.millrace.protocol.stream.message.LatestDecoded;
import io.millrace.protocol.stream.message.LatestReply;
import io.millrace.protocol.stream.message.LeaveQueue;
import io.millrace.protocol.stream.message.LinkAclsCopied;
import io.millrace.protocol.stream.message.LinkChanged;
import io.millrace.protocol.stream.message.LinkCompared;
import io.millrace.protocol.stream.message.LinksDescribed;
import io.millrace.protocol.stream.message.ListBlockingTransactions;
import io.millrace.protocol.stream.message.ListGroups;
import io.millrace.protocol.stream.message.ListOffsets;
import io.millrace.protocol.stream.message.ListTrash;
import io.millrace.protocol.stream.message.LocateKeys;
import io.millrace.protocol.stream.message.LoginDescribed;
import io.millrace.protocol.stream.message.LossAccepted;
import io.millrace.protocol.stream.message.MetadataReply;
import io.millrace.protocol.stream.message.MirrorDescribed;
import io.millrace.protocol.stream.message.MovesDescribed;
import io.millrace.protocol.stream.message.NodeChanged;
import io.millrace.protocol.stream.message.NodeRemovalDescribed;
import io.millrace.protocol.stream.message.NodeStopChecked;
import io.millrace.protocol.stream.message.OffsetsDeleted;
import io.millrace.protocol.stream.message.OffsetsFetched;
import io.millrace.protocol.stream.message.OffsetsListed;
import io.millrace.protocol.stream.message.OffsetsReset;
import io.millrace.protocol.stream.message.OutlineDescribed;
import io.millrace.protocol.stream.message.Pause;
import io.millrace.protocol.stream.message.PeekQueue;
import io.millrace.protocol.stream.message.Ping;
import io.millrace.protocol.stream.message.PlaceRecords;
import io.millrace.protocol.stream.message.Pong;
import io.millrace.protocol.stream.message.PositionReply;
import io.millrace.protocol.stream.message.PreviewDeletion;
import io.millrace.protocol.stream.message.PreviewSettings;
import io.millrace.protocol.stream.message.Previewed;
import io.millrace.protocol.stream.message.ProblemsDescribed;
import io.millrace.protocol.stream.message.Produce;
import io.millrace.protocol.stream.message.ProduceIf;
import io.millrace.protocol.stream.message.ProduceOnce;
import io.millrace.protocol.stream.message.ProduceRecords;
import io.millrace.protocol.stream.message.ProduceTransaction;
import io.millrace.protocol.stream.message.Produced;
import io.millrace.protocol.stream.message.ProducerInitialized;
import io.millrace.protocol.stream.message.Progress;
import io.millrace.protocol.stream.message.PromoteLink;
import io.millrace.protocol.stream.message.PurgeQueue;
import io.millrace.protocol.stream.message.PurgeTrash;
import io.millrace.protocol.stream.message.QueueAltered;
import io.millrace.protocol.stream.message.QueueDescribed;
import io.millrace.protocol.stream.message.QueueInspected;
import io.millrace.protocol.stream.message.QueueRecords;
import io.millrace.protocol.stream.message.QuotasDescribed;
import io.millrace.protocol.stream.message.RebalanceCluster;
import io.millrace.protocol.stream.message.Records;
import io.millrace.protocol.stream.message.RecordsDeleted;
import io.millrace.protocol.stream.message.RecordsEncoded;
import io.millrace.protocol.stream.message.RecordsPlaced;
import io.millrace.protocol.stream.message.RecordsRestored;
import io.millrace.protocol.stream.message.Released;
import io.millrace.protocol.stream.message.RemoveNode;
import io.millrace.protocol.stream.message.RenewTicketKey;
import io.millrace.protocol.stream.message.RequestBackup;
import io.millrace.protocol.stream.message.ResetOffsets;
import io.millrace.protocol.stream.message.RestoreCluster;
import io.millrace.protocol.stream.message.RestoreRecords;
import io.millrace.protocol.stream.message.RestoreTopic;
import io.millrace.protocol.stream.message.Restored;
import io.millrace.protocol.stream.message.Resume;
import io.millrace.protocol.stream.message.Revoked;
import io.millrace.protocol.stream.message.Seek;
import io.millrace.protocol.stream.message.SettingsAltered;
import io.millrace.protocol.stream.message.SettingsDescribed;
import io.millrace.protocol.stream.message.Sought;
import io.millrace.protocol.stream.message.StoreClaimed;
import io.millrace.protocol.stream.message.StoreLink;
import io.millrace.protocol.stream.message.StoreUser;
import io.millrace.protocol.stream.message.Subscribe;
import io.millrace.protocol.stream.message.SubscribeFiltered;
import io.millrace.protocol.stream.message.SubscribeQueue;
import io.millrace.protocol.stream.message.Subscribed;
import io.millrace.protocol.stream.message.SwitchLink;
import io.millrace.protocol.stream.message.Throttle;
import io.millrace.protocol.stream.message.TopicChanged;
import io.millrace.protocol.stream.message.TopicLoadsDescribed;
import io.millrace.protocol.stream.message.TransactionProduced;
import io.millrace.protocol.stream.message.TrashListed;
import io.millrace.protocol.stream.message.UndoChecked;
import io.millrace.protocol.stream.message.Unsubscribe;
import io.millrace.protocol.stream.message.Unsubscribed;
import io.millrace.protocol.stream.message.Welcome;
import java.util.Arrays;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import org.apache.avro.Schema;
import org.apache.avro.SchemaNormalization;
import org.apache.avro.specific.SpecificRecord;
import org.apache.avro.specific.SpecificRecordBase;

/**
 * The messages of protocol version 1. A message is identified by its Avro fingerprint in binary and
 * by its lowerCamelCase name in JSON.
 */
@SuppressWarnings("ImmutableEnumChecker") // Schemas are never changed after their class is loaded.
public enum MessageType {
  HELLO(Hello::new),
  WELCOME(Welcome::new),
  AUTHENTICATION(Authentication::new),
  AUTHENTICATE(Authenticate::new),
  INIT_PRODUCER(InitProducer::new),
  PRODUCER_INITIALIZED(ProducerInitialized::new),
  PRODUCE(Produce::new),
  PRODUCE_RECORDS(ProduceRecords::new),
  PRODUCED(Produced::new),
  PRODUCE_IF(ProduceIf::new),
  CONDITION_FAILED(ConditionFailed::new),
  GET_LATEST(GetLatest::new),
  LATEST_REPLY(LatestReply::new),
  LOCATE_KEYS(LocateKeys::new),
  KEYS_LOCATED(KeysLocated::new),
  GET_LATEST_DECODED(GetLatestDecoded::new),
  ENCODE_RECORDS(EncodeRecords::new),
  DECODE_STREAM(DecodeStream::new),
  LATEST_DECODED(LatestDecoded::new),
  GET_HISTORY(GetHistory::new),
  HISTORY_REPLY(HistoryReply::new),
  DESCRIBE_KEY_HISTORY(DescribeKeyHistory::new),
  KEY_HISTORY_DESCRIBED(KeyHistoryDescribed::new),
  RECORDS_ENCODED(RecordsEncoded::new),
  PLACE_RECORDS(PlaceRecords::new),
  RECORDS_PLACED(RecordsPlaced::new),
  PRODUCE_ONCE(ProduceOnce::new),
  PRODUCE_TRANSACTION(ProduceTransaction::new),
  TRANSACTION_PRODUCED(TransactionProduced::new),
  SUBSCRIBE(Subscribe::new),
  SUBSCRIBE_FILTERED(SubscribeFiltered::new),
  SUBSCRIBED(Subscribed::new),
  CREDIT(Credit::new),
  RECORDS(Records::new),
  CAUGHT_UP(CaughtUp::new),
  PROGRESS(Progress::new),
  GAP(Gap::new),
  PAUSE(Pause::new),
  RESUME(Resume::new),
  SEEK(Seek::new),
  SOUGHT(Sought::new),
  GET_POSITION(GetPosition::new),
  POSITION_REPLY(PositionReply::new),
  UNSUBSCRIBE(Unsubscribe::new),
  UNSUBSCRIBED(Unsubscribed::new),
  GET_METADATA(GetMetadata::new),
  METADATA_REPLY(MetadataReply::new),
  LIST_OFFSETS(ListOffsets::new),
  OFFSETS_LISTED(OffsetsListed::new),
  LIST_BLOCKING_TRANSACTIONS(ListBlockingTransactions::new),
  BLOCKING_TRANSACTIONS_LISTED(BlockingTransactionsListed::new),
  CREATE_TOPIC(CreateTopic::new),
  CREATE_REPLICATED_TOPIC(CreateReplicatedTopic::new),
  DESCRIBE_TOPIC_LOADS(DescribeTopicLoads::new),
  TOPIC_LOADS_DESCRIBED(TopicLoadsDescribed::new),
  DELETE_TOPIC(DeleteTopic::new),
  ALTER_TOPIC(AlterTopic::new),
  ALTER_REPLICATION_FACTOR(AlterReplicationFactor::new),
  CREATE_PARTITIONS(CreatePartitions::new),
  TOPIC_CHANGED(TopicChanged::new),
  DELETE_RECORDS(DeleteRecords::new),
  RECORDS_DELETED(RecordsDeleted::new),
  COMMIT(Commit::new),
  COMMITTED(Committed::new),
  ASSIGNED(Assigned::new),
  REVOKED(Revoked::new),
  RELEASED(Released::new),
  SUBSCRIBE_QUEUE(SubscribeQueue::new),
  QUEUE_RECORDS(QueueRecords::new),
  ACKNOWLEDGE(Acknowledge::new),
  ACKNOWLEDGE_FAILURE(AcknowledgeFailure::new),
  LEAVE_QUEUE(LeaveQueue::new),
  ACKNOWLEDGED(Acknowledged::new),
  LIST_GROUPS(ListGroups::new),
  GROUPS_LISTED(GroupsListed::new),
  DESCRIBE_GROUP(DescribeGroup::new),
  GROUP_DESCRIBED(GroupDescribed::new),
  FETCH_OFFSETS(FetchOffsets::new),
  OFFSETS_FETCHED(OffsetsFetched::new),
  RESET_OFFSETS(ResetOffsets::new),
  OFFSETS_RESET(OffsetsReset::new),
  DELETE_OFFSETS(DeleteOffsets::new),
  OFFSETS_DELETED(OffsetsDeleted::new),
  DELETE_GROUP(DeleteGroup::new),
  GROUP_DELETED(GroupDeleted::new),
  DESCRIBE_CLUSTER(DescribeCluster::new),
  CLUSTER_DESCRIBED(ClusterDescribed::new),
  DRAIN_NODE(DrainNode::new),
  NODE_CHANGED(NodeChanged::new),
  REMOVE_NODE(RemoveNode::new),
  NODE_REMOVAL_DESCRIBED(NodeRemovalDescribed::new),
  ACCEPT_LOSS(AcceptLoss::new),
  LOSS_ACCEPTED(LossAccepted::new),
  RESTORE_CLUSTER(RestoreCluster::new),
  RESTORE_TOPIC(RestoreTopic::new),
  RESTORED(Restored::new),
  FORCE_RESTORE(ForceRestore::new),
  CLAIM_STORE(ClaimStore::new),
  STORE_CLAIMED(StoreClaimed::new),
  RESTORE_RECORDS(RestoreRecords::new),
  RECORDS_RESTORED(RecordsRestored::new),
  DESCRIBE_MOVES(DescribeMoves::new),
  MOVES_DESCRIBED(MovesDescribed::new),
  CHECK_NODE_STOP(CheckNodeStop::new),
  NODE_STOP_CHECKED(NodeStopChecked::new),
  REQUEST_BACKUP(RequestBackup::new),
  BACKUP_REQUESTED(BackupRequested::new),
  DESCRIBE_BACKUP(DescribeBackup::new),
  BACKUP_DESCRIBED(BackupDescribed::new),
  DESCRIBE_OUTLINE(DescribeOutline::new),
  OUTLINE_DESCRIBED(OutlineDescribed::new),
  CHECK_UNDO(CheckUndo::new),
  UNDO_CHECKED(UndoChecked::new),
  PREVIEW_DELETION(PreviewDeletion::new),
  PREVIEW_SETTINGS(PreviewSettings::new),
  PREVIEWED(Previewed::new),
  REBALANCE_CLUSTER(RebalanceCluster::new),
  CLUSTER_REBALANCED(ClusterRebalanced::new),
  DESCRIBE_SETTINGS(DescribeSettings::new),
  SETTINGS_DESCRIBED(SettingsDescribed::new),
  ALTER_SETTINGS(AlterSettings::new),
  SETTINGS_ALTERED(SettingsAltered::new),
  DESCRIBE_LINKS(DescribeLinks::new),
  LINKS_DESCRIBED(LinksDescribed::new),
  STORE_LINK(StoreLink::new),
  SWITCH_LINK(SwitchLink::new),
  DELETE_LINK(DeleteLink::new),
  LINK_CHANGED(LinkChanged::new),
  COMPARE_LINK(CompareLink::new),
  LINK_COMPARED(LinkCompared::new),
  PROMOTE_LINK(PromoteLink::new),
  COPY_LINK_ACLS(CopyLinkAcls::new),
  LINK_ACLS_COPIED(LinkAclsCopied::new),
  DESCRIBE_MIRROR(DescribeMirror::new),
  MIRROR_DESCRIBED(MirrorDescribed::new),
  LIST_TRASH(ListTrash::new),
  PURGE_TRASH(PurgeTrash::new),
  TRASH_LISTED(TrashListed::new),
  DESCRIBE_QUEUE(DescribeQueue::new),
  QUEUE_DESCRIBED(QueueDescribed::new),
  PEEK_QUEUE(PeekQueue::new),
  PURGE_QUEUE(PurgeQueue::new),
  HANDLE_DEAD_LETTERS(HandleDeadLetters::new),
  QUEUE_INSPECTED(QueueInspected::new),
  ALTER_QUEUE(AlterQueue::new),
  QUEUE_ALTERED(QueueAltered::new),
  DESCRIBE_ACCESS(DescribeAccess::new),
  ACCESS_DESCRIBED(AccessDescribed::new),
  STORE_USER(StoreUser::new),
  DELETE_USER(DeleteUser::new),
  CHANGE_ACLS(ChangeAcls::new),
  ACCESS_CHANGED(AccessChanged::new),
  DESCRIBE_QUOTAS(DescribeQuotas::new),
  QUOTAS_DESCRIBED(QuotasDescribed::new),
  CHANGE_QUOTAS(ChangeQuotas::new),
  RENEW_TICKET_KEY(RenewTicketKey::new),
  EXPLAIN_ACCESS(ExplainAccess::new),
  ACCESS_EXPLAINED(AccessExplained::new),
  DESCRIBE_LOGIN(DescribeLogin::new),
  LOGIN_DESCRIBED(LoginDescribed::new),
  DESCRIBE_PROBLEMS(DescribeProblems::new),
  PROBLEMS_DESCRIBED(ProblemsDescribed::new),
  PING(Ping::new),
  PONG(Pong::new),
  THROTTLE(Throttle::new),
  GOAWAY(Goaway::new),
  ERROR(io.millrace.protocol.stream.message.Error::new);

  private static final Map<Long, MessageType> BY_FINGERPRINT = index(MessageType::fingerprint);
  private static final Map<String, MessageType> BY_NAME = index(MessageType::jsonName);
  private static final Map<Class<?>, MessageType> BY_CLASS =
      index(type -> type.newMessage().getClass());

  private final Supplier<SpecificRecordBase> constructor;
  private final Schema schema;
  private final long fingerprint;
  private final String jsonName;

  MessageType(Supplier<SpecificRecordBase> constructor) {
    this.constructor = constructor;
    this.schema = constructor.get().getSchema();
    this.fingerprint = SchemaNormalization.parsingFingerprint64(schema);
    String name = schema.getName();
    this.jsonName = Character.toLowerCase(name.charAt(0)) + name.substring(1);
  }

  private static <K> Map<K, MessageType> index(Function<MessageType, K> key) {
    Map<K, MessageType> indexed = new HashMap<>();
    for (MessageType type : values()) {
      if (indexed.put(key.apply(type), type) != null) {
        throw new IllegalStateException("two messages are identified by " + key.apply(type));
      }
    }
    return Map.copyOf(indexed);
  }

  /** The schema that version 1 writes. */
  public Schema schema() {
    return schema;
  }

  /** CRC-64-AVRO of the schema's parsing canonical form. */
  public long fingerprint() {
    return fingerprint;
  }

  /** The value of {@code type} in JSON. */
  public String jsonName() {
    return jsonName;
  }

  /** An empty message of this type. */
  SpecificRecordBase newMessage() {
    return constructor.get();
  }

  /** The type of a message object. */
  public static MessageType of(SpecificRecord message) {
    MessageType type = BY_CLASS.get(message.getClass());
    if (type == null) {
      throw new IllegalArgumentException(message.getClass() + " is not a message");
    }
    return type;
  }

  static Optional<MessageType> ofFingerprint(long fingerprint) {
    return Optional.ofNullable(BY_FINGERPRINT.get(fingerprint));
  }

  static Optional<MessageType> ofJsonName(String name) {
    return Optional.ofNullable(BY_NAME.get(name));
  }

  /** All names, for an error message. */
  static String allNames() {
    return Arrays.stream(values()).map(MessageType::jsonName).collect(Collectors.joining(", "));
  }
}
