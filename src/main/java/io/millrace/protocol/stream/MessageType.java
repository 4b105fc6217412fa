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
import io.millrace.protocol.stream.message.BatchesProduced;
import io.millrace.protocol.stream.message.BlockingTransactionsListed;
import io.millrace.protocol.stream.message.CancelOutput;
import io.millrace.protocol.stream.message.CaughtUp;
import io.millrace.protocol.stream.message.ChangeAcls;
import io.millrace.protocol.stream.message.ChangeConfirmed;
import io.millrace.protocol.stream.message.ChangePreviewed;
import io.millrace.protocol.stream.message.ChangeQuotas;
import io.millrace.protocol.stream.message.CheckNodeStop;
import io.millrace.protocol.stream.message.CheckUndo;
import io.millrace.protocol.stream.message.ClaimStore;
import io.millrace.protocol.stream.message.ClientsCounted;
import io.millrace.protocol.stream.message.ClusterDescribed;
import io.millrace.protocol.stream.message.ClusterRebalanced;
import io.millrace.protocol.stream.message.Commit;
import io.millrace.protocol.stream.message.Committed;
import io.millrace.protocol.stream.message.CompareLink;
import io.millrace.protocol.stream.message.ConditionFailed;
import io.millrace.protocol.stream.message.ConfirmChange;
import io.millrace.protocol.stream.message.CopyLinkAcls;
import io.millrace.protocol.stream.message.CountClients;
import io.millrace.protocol.stream.message.CountQueue;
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
import io.millrace.protocol.stream.message.DeletionsForecast;
import io.millrace.protocol.stream.message.DescribeAccess;
import io.millrace.protocol.stream.message.DescribeBackup;
import io.millrace.protocol.stream.message.DescribeCluster;
import io.millrace.protocol.stream.message.DescribeErasure;
import io.millrace.protocol.stream.message.DescribeGroup;
import io.millrace.protocol.stream.message.DescribeKeyHistory;
import io.millrace.protocol.stream.message.DescribeLinks;
import io.millrace.protocol.stream.message.DescribeLogin;
import io.millrace.protocol.stream.message.DescribeMetadataVersion;
import io.millrace.protocol.stream.message.DescribeMirror;
import io.millrace.protocol.stream.message.DescribeMoves;
import io.millrace.protocol.stream.message.DescribeOutline;
import io.millrace.protocol.stream.message.DescribeProblems;
import io.millrace.protocol.stream.message.DescribeQueue;
import io.millrace.protocol.stream.message.DescribeQuotas;
import io.millrace.protocol.stream.message.DescribeSettings;
import io.millrace.protocol.stream.message.DescribeSplits;
import io.millrace.protocol.stream.message.DescribeTopicLoads;
import io.millrace.protocol.stream.message.DescribeTraffic;
import io.millrace.protocol.stream.message.DrainNode;
import io.millrace.protocol.stream.message.EncodeRecords;
import io.millrace.protocol.stream.message.Erase;
import io.millrace.protocol.stream.message.ErasePrefix;
import io.millrace.protocol.stream.message.Erased;
import io.millrace.protocol.stream.message.ErasureDescribed;
import io.millrace.protocol.stream.message.ExplainAccess;
import io.millrace.protocol.stream.message.FetchOffsets;
import io.millrace.protocol.stream.message.ForcePartitions;
import io.millrace.protocol.stream.message.ForceRestore;
import io.millrace.protocol.stream.message.ForecastDeletions;
import io.millrace.protocol.stream.message.Gap;
import io.millrace.protocol.stream.message.GetHistory;
import io.millrace.protocol.stream.message.GetHistoryBetween;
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
import io.millrace.protocol.stream.message.Identified;
import io.millrace.protocol.stream.message.Identify;
import io.millrace.protocol.stream.message.InitProducer;
import io.millrace.protocol.stream.message.IssueTicket;
import io.millrace.protocol.stream.message.KeyHistoryDescribed;
import io.millrace.protocol.stream.message.KeysLocated;
import io.millrace.protocol.stream.message.LatestDecoded;
import io.millrace.protocol.stream.message.LatestReply;
import io.millrace.protocol.stream.message.LeaderHint;
import io.millrace.protocol.stream.message.LeaveQueue;
import io.millrace.protocol.stream.message.LinkAclsCopied;
import io.millrace.protocol.stream.message.LinkChanged;
import io.millrace.protocol.stream.message.LinkCompared;
import io.millrace.protocol.stream.message.LinksDescribed;
import io.millrace.protocol.stream.message.ListBlockingTransactions;
import io.millrace.protocol.stream.message.ListGroups;
import io.millrace.protocol.stream.message.ListMissingAcls;
import io.millrace.protocol.stream.message.ListOffsets;
import io.millrace.protocol.stream.message.ListRows;
import io.millrace.protocol.stream.message.ListTrash;
import io.millrace.protocol.stream.message.LocateKeys;
import io.millrace.protocol.stream.message.LoginDescribed;
import io.millrace.protocol.stream.message.LossAccepted;
import io.millrace.protocol.stream.message.MetadataReply;
import io.millrace.protocol.stream.message.MetadataVersionDescribed;
import io.millrace.protocol.stream.message.MirrorDescribed;
import io.millrace.protocol.stream.message.MissingAclsListed;
import io.millrace.protocol.stream.message.MoveHint;
import io.millrace.protocol.stream.message.MovesDescribed;
import io.millrace.protocol.stream.message.MovesPlanned;
import io.millrace.protocol.stream.message.NodeChanged;
import io.millrace.protocol.stream.message.NodeList;
import io.millrace.protocol.stream.message.NodeRemovalDescribed;
import io.millrace.protocol.stream.message.NodeStatus;
import io.millrace.protocol.stream.message.NodeStopChecked;
import io.millrace.protocol.stream.message.NodesReached;
import io.millrace.protocol.stream.message.OffsetsDeleted;
import io.millrace.protocol.stream.message.OffsetsFetched;
import io.millrace.protocol.stream.message.OffsetsListed;
import io.millrace.protocol.stream.message.OffsetsReset;
import io.millrace.protocol.stream.message.OpenOutput;
import io.millrace.protocol.stream.message.OutlineDescribed;
import io.millrace.protocol.stream.message.OutputEvents;
import io.millrace.protocol.stream.message.OutputWritten;
import io.millrace.protocol.stream.message.PartitionAncestors;
import io.millrace.protocol.stream.message.Pause;
import io.millrace.protocol.stream.message.PeekQueue;
import io.millrace.protocol.stream.message.Ping;
import io.millrace.protocol.stream.message.PlaceRecords;
import io.millrace.protocol.stream.message.PlacementChanged;
import io.millrace.protocol.stream.message.PlanMoves;
import io.millrace.protocol.stream.message.PlanTraffic;
import io.millrace.protocol.stream.message.Pong;
import io.millrace.protocol.stream.message.PositionReply;
import io.millrace.protocol.stream.message.PrefixPreviewed;
import io.millrace.protocol.stream.message.PresenceLost;
import io.millrace.protocol.stream.message.PresenceSet;
import io.millrace.protocol.stream.message.PreviewChange;
import io.millrace.protocol.stream.message.PreviewDeletion;
import io.millrace.protocol.stream.message.PreviewSettings;
import io.millrace.protocol.stream.message.Previewed;
import io.millrace.protocol.stream.message.ProblemsDescribed;
import io.millrace.protocol.stream.message.Produce;
import io.millrace.protocol.stream.message.ProduceBatches;
import io.millrace.protocol.stream.message.ProduceIf;
import io.millrace.protocol.stream.message.ProduceOnce;
import io.millrace.protocol.stream.message.ProducePlaced;
import io.millrace.protocol.stream.message.ProduceRecords;
import io.millrace.protocol.stream.message.ProduceRound;
import io.millrace.protocol.stream.message.ProduceTransaction;
import io.millrace.protocol.stream.message.ProduceWithId;
import io.millrace.protocol.stream.message.Produced;
import io.millrace.protocol.stream.message.ProducedWithId;
import io.millrace.protocol.stream.message.ProducerInitialized;
import io.millrace.protocol.stream.message.Progress;
import io.millrace.protocol.stream.message.PromoteLink;
import io.millrace.protocol.stream.message.PurgeQueue;
import io.millrace.protocol.stream.message.PurgeTrash;
import io.millrace.protocol.stream.message.QueueAltered;
import io.millrace.protocol.stream.message.QueueCounted;
import io.millrace.protocol.stream.message.QueueDescribed;
import io.millrace.protocol.stream.message.QueueInspected;
import io.millrace.protocol.stream.message.QueueRecords;
import io.millrace.protocol.stream.message.QuotasDescribed;
import io.millrace.protocol.stream.message.ReadRegistry;
import io.millrace.protocol.stream.message.RebalanceCluster;
import io.millrace.protocol.stream.message.Records;
import io.millrace.protocol.stream.message.RecordsDeleted;
import io.millrace.protocol.stream.message.RecordsEncoded;
import io.millrace.protocol.stream.message.RecordsPlaced;
import io.millrace.protocol.stream.message.RecordsRestored;
import io.millrace.protocol.stream.message.RegisterSchema;
import io.millrace.protocol.stream.message.RegistryReply;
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
import io.millrace.protocol.stream.message.RoundProduced;
import io.millrace.protocol.stream.message.RowsListed;
import io.millrace.protocol.stream.message.SchemaVersionUsed;
import io.millrace.protocol.stream.message.Seek;
import io.millrace.protocol.stream.message.SetPresence;
import io.millrace.protocol.stream.message.SettingsAltered;
import io.millrace.protocol.stream.message.SettingsDescribed;
import io.millrace.protocol.stream.message.Sought;
import io.millrace.protocol.stream.message.SplitReported;
import io.millrace.protocol.stream.message.SplitTopic;
import io.millrace.protocol.stream.message.SplitsDescribed;
import io.millrace.protocol.stream.message.StoreClaimed;
import io.millrace.protocol.stream.message.StoreLink;
import io.millrace.protocol.stream.message.StoreUser;
import io.millrace.protocol.stream.message.Subscribe;
import io.millrace.protocol.stream.message.SubscribeFiltered;
import io.millrace.protocol.stream.message.SubscribeOutput;
import io.millrace.protocol.stream.message.SubscribeQueue;
import io.millrace.protocol.stream.message.SubscribeWorker;
import io.millrace.protocol.stream.message.Subscribed;
import io.millrace.protocol.stream.message.SwitchLink;
import io.millrace.protocol.stream.message.TableOpened;
import io.millrace.protocol.stream.message.Throttle;
import io.millrace.protocol.stream.message.TicketIssued;
import io.millrace.protocol.stream.message.TopicChanged;
import io.millrace.protocol.stream.message.TopicLoadsDescribed;
import io.millrace.protocol.stream.message.TrafficDescribed;
import io.millrace.protocol.stream.message.TrafficPlanned;
import io.millrace.protocol.stream.message.TransactionProduced;
import io.millrace.protocol.stream.message.TrashListed;
import io.millrace.protocol.stream.message.UndoChecked;
import io.millrace.protocol.stream.message.Unsubscribe;
import io.millrace.protocol.stream.message.Unsubscribed;
import io.millrace.protocol.stream.message.UseSchemaVersion;
import io.millrace.protocol.stream.message.Welcome;
import io.millrace.protocol.stream.message.WriteOutput;
import java.lang.reflect.Constructor;
import java.util.Arrays;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
import java.util.stream.Collectors;
import org.apache.avro.Schema;
import org.apache.avro.specific.SpecificRecord;
import org.apache.avro.specific.SpecificRecordBase;

/**
 * The messages of protocol version 1. A message is identified by its Avro fingerprint in binary and
 * by its lowerCamelCase name in JSON.
 *
 * <p>The fingerprints are written out, so that a process parses only the schemas that it uses. A
 * test compares them with the schemas.
 */
public enum MessageType {
  HELLO(Hello.class, 0x5f057c803a27257bL),
  WELCOME(Welcome.class, 0x16a22cd654d7fb11L),
  AUTHENTICATION(Authentication.class, 0x41d00976dade853bL),
  AUTHENTICATE(Authenticate.class, 0x22370b3d4b87285dL),
  INIT_PRODUCER(InitProducer.class, 0x8ddde28528ae97f5L),
  PRODUCER_INITIALIZED(ProducerInitialized.class, 0x14284031e5c8bab6L),
  PRODUCE(Produce.class, 0x52ba82d33d806b64L),
  SPLIT_TOPIC(SplitTopic.class, 0xa6e1782407601a80L),
  SPLIT_REPORTED(SplitReported.class, 0xc2f750ad3800a1cdL),
  DESCRIBE_SPLITS(DescribeSplits.class, 0xe580933af36ce419L),
  SPLITS_DESCRIBED(SplitsDescribed.class, 0x14fb68d38484bedaL),
  DESCRIBE_METADATA_VERSION(DescribeMetadataVersion.class, 0x586e5aeec4b253fcL),
  METADATA_VERSION_DESCRIBED(MetadataVersionDescribed.class, 0x907d26ae8ff65964L),
  PRODUCE_PLACED(ProducePlaced.class, 0x0e9a2169e4a78deeL),
  PRODUCE_ROUND(ProduceRound.class, 0xe9fa3ced07fafc36L),
  ROUND_PRODUCED(RoundProduced.class, 0x382c66e12d5b221cL),
  PRODUCE_RECORDS(ProduceRecords.class, 0xbad9b48c1853ca8cL),
  PRODUCED(Produced.class, 0x13653febcfb8adf5L),
  PRODUCE_IF(ProduceIf.class, 0xab9d2003448e7910L),
  CONDITION_FAILED(ConditionFailed.class, 0x442afc3644699df2L),
  GET_LATEST(GetLatest.class, 0xd740d08dbbe1a615L),
  LATEST_REPLY(LatestReply.class, 0x71c205c68f0bfc5eL),
  LOCATE_KEYS(LocateKeys.class, 0xb4643692d7512efbL),
  KEYS_LOCATED(KeysLocated.class, 0x69bf783aba872eecL),
  GET_LATEST_DECODED(GetLatestDecoded.class, 0xee25d36b3ff7206bL),
  ENCODE_RECORDS(EncodeRecords.class, 0x97952b57db14b32eL),
  DECODE_STREAM(DecodeStream.class, 0x14f5d500c5df1b1aL),
  READ_REGISTRY(ReadRegistry.class, 0xf8f90c1091c27b6dL),
  REGISTER_SCHEMA(RegisterSchema.class, 0x93756223d53d74f0L),
  REGISTRY_REPLY(RegistryReply.class, 0xcf683382fececb35L),
  USE_SCHEMA_VERSION(UseSchemaVersion.class, 0x7652c94ab9164df4L),
  SCHEMA_VERSION_USED(SchemaVersionUsed.class, 0x42f0a76a5d6ebcd7L),
  TABLE_OPENED(TableOpened.class, 0x7df5db17877b3fdaL),
  PARTITION_ANCESTORS(PartitionAncestors.class, 0x3a57b9c20627b15fL),
  LATEST_DECODED(LatestDecoded.class, 0x312d4c7c90203103L),
  GET_HISTORY(GetHistory.class, 0x5e0aacfe8befb9a9L),
  GET_HISTORY_BETWEEN(GetHistoryBetween.class, 0x382e4f6c9b6285a2L),
  HISTORY_REPLY(HistoryReply.class, 0x0795b12a511e5d89L),
  LIST_ROWS(ListRows.class, 0x632ec4899045db98L),
  ROWS_LISTED(RowsListed.class, 0xf4d85175c7eb6f2bL),
  DESCRIBE_KEY_HISTORY(DescribeKeyHistory.class, 0xcfb3df2342aa1ce2L),
  KEY_HISTORY_DESCRIBED(KeyHistoryDescribed.class, 0x81ca1145c016071fL),
  RECORDS_ENCODED(RecordsEncoded.class, 0xe101e18a5596c3edL),
  PLACE_RECORDS(PlaceRecords.class, 0x08a5c5cb59c9531dL),
  RECORDS_PLACED(RecordsPlaced.class, 0x88faf5890589f96bL),
  PRODUCE_ONCE(ProduceOnce.class, 0x816b9d6a86f24c39L),
  PRODUCE_BATCHES(ProduceBatches.class, 0x037006e52838ae3dL),
  BATCHES_PRODUCED(BatchesProduced.class, 0xe78fc228a8795ee8L),
  PLACEMENT_CHANGED(PlacementChanged.class, 0x97e0c60d6cb78b39L),
  PRODUCE_WITH_ID(ProduceWithId.class, 0x43e990aeb01c27e5L),
  PRODUCED_WITH_ID(ProducedWithId.class, 0x04a703973ea3137dL),
  PRODUCE_TRANSACTION(ProduceTransaction.class, 0x42e572fd759cbcf6L),
  TRANSACTION_PRODUCED(TransactionProduced.class, 0x330c42ae5363a49bL),
  SUBSCRIBE(Subscribe.class, 0x0d405459a5f3ff1bL),
  SUBSCRIBE_FILTERED(SubscribeFiltered.class, 0x1468167cbeecc955L),
  SUBSCRIBED(Subscribed.class, 0x18ba9f3f7e153159L),
  CREDIT(Credit.class, 0x7513967331164ddcL),
  RECORDS(Records.class, 0x580376d5e3e511f9L),
  CAUGHT_UP(CaughtUp.class, 0x05a964f8796fc1c8L),
  PROGRESS(Progress.class, 0xd7199a8eaad0739dL),
  GAP(Gap.class, 0xc144ba3eff978815L),
  PAUSE(Pause.class, 0x32dceb834b692269L),
  RESUME(Resume.class, 0x8ed97ea0a13c1132L),
  SEEK(Seek.class, 0xf9cf5b96ecc03333L),
  SOUGHT(Sought.class, 0xd5104e57cde84c35L),
  GET_POSITION(GetPosition.class, 0x4fab1ed0cb4f5d2bL),
  POSITION_REPLY(PositionReply.class, 0xeb8d2208ec79c95eL),
  UNSUBSCRIBE(Unsubscribe.class, 0x5951c7d39132f453L),
  UNSUBSCRIBED(Unsubscribed.class, 0x18016d98b49c2dfeL),
  GET_METADATA(GetMetadata.class, 0xc1c75480f1da3885L),
  METADATA_REPLY(MetadataReply.class, 0xe87212e5ca04b44eL),
  LIST_OFFSETS(ListOffsets.class, 0x54ecf5896e47d61bL),
  OFFSETS_LISTED(OffsetsListed.class, 0x9e6bc9e63faf00faL),
  LIST_BLOCKING_TRANSACTIONS(ListBlockingTransactions.class, 0x0f3bcdba31956a07L),
  BLOCKING_TRANSACTIONS_LISTED(BlockingTransactionsListed.class, 0xe1f92a923c82e57eL),
  CREATE_TOPIC(CreateTopic.class, 0xc0a9507281fe96f9L),
  CREATE_REPLICATED_TOPIC(CreateReplicatedTopic.class, 0x007827bd9d6825efL),
  DESCRIBE_TOPIC_LOADS(DescribeTopicLoads.class, 0xd41e6ea52f2ea081L),
  TOPIC_LOADS_DESCRIBED(TopicLoadsDescribed.class, 0xb9ac6b5062220216L),
  DELETE_TOPIC(DeleteTopic.class, 0x2f1e67b294d33ea9L),
  ALTER_TOPIC(AlterTopic.class, 0xe3d32f8e0d776460L),
  ALTER_REPLICATION_FACTOR(AlterReplicationFactor.class, 0x66ba43df99124fd1L),
  CREATE_PARTITIONS(CreatePartitions.class, 0x7cdc5d252d13f364L),
  FORCE_PARTITIONS(ForcePartitions.class, 0x876fb1018515f1aaL),
  TOPIC_CHANGED(TopicChanged.class, 0x018aa2ad5e562044L),
  DELETE_RECORDS(DeleteRecords.class, 0x2b38e7ff367a5b3fL),
  RECORDS_DELETED(RecordsDeleted.class, 0x8892787f5272f535L),
  COMMIT(Commit.class, 0xedbc208b11f3c1bbL),
  COMMITTED(Committed.class, 0xb2bfb9c719581aa5L),
  ASSIGNED(Assigned.class, 0x783c3fe756431c59L),
  REVOKED(Revoked.class, 0xed07de9d1ffce4c1L),
  RELEASED(Released.class, 0x55e50ed93d01d500L),
  SUBSCRIBE_QUEUE(SubscribeQueue.class, 0x54b0fb281699d33dL),
  SUBSCRIBE_WORKER(SubscribeWorker.class, 0x958200e7bfa98aa6L),
  QUEUE_RECORDS(QueueRecords.class, 0x158ff5b048dfb6bdL),
  ACKNOWLEDGE(Acknowledge.class, 0x1a8f9b6a331189b1L),
  ACKNOWLEDGE_FAILURE(AcknowledgeFailure.class, 0xba8326ea0d4aa063L),
  LEAVE_QUEUE(LeaveQueue.class, 0x2bfa968ed038bed9L),
  ACKNOWLEDGED(Acknowledged.class, 0x23b21083d1d764e5L),
  LIST_GROUPS(ListGroups.class, 0xf1203fa387d9b7bfL),
  GROUPS_LISTED(GroupsListed.class, 0x43c4df6d10cd17f4L),
  DESCRIBE_GROUP(DescribeGroup.class, 0x1c61875fd830bf66L),
  GROUP_DESCRIBED(GroupDescribed.class, 0x12c0789122a5d990L),
  FETCH_OFFSETS(FetchOffsets.class, 0x78005be3611ca5a9L),
  OFFSETS_FETCHED(OffsetsFetched.class, 0xbcdee534f77bb7d4L),
  RESET_OFFSETS(ResetOffsets.class, 0x8499a042ea8d83bcL),
  OFFSETS_RESET(OffsetsReset.class, 0x7ebc6f99f8913d59L),
  DELETE_OFFSETS(DeleteOffsets.class, 0xe4e9e553c71f1b5cL),
  OFFSETS_DELETED(OffsetsDeleted.class, 0xa993b9a5ed6696caL),
  DELETE_GROUP(DeleteGroup.class, 0x02088ce66984589fL),
  GROUP_DELETED(GroupDeleted.class, 0xc140bd10ed49b78aL),
  DESCRIBE_CLUSTER(DescribeCluster.class, 0xd979b6ccfbb7beb2L),
  CLUSTER_DESCRIBED(ClusterDescribed.class, 0x4ab832a697e7b9caL),
  DRAIN_NODE(DrainNode.class, 0x6c05370d410cd534L),
  NODE_CHANGED(NodeChanged.class, 0x94ae54b91b0f701bL),
  REMOVE_NODE(RemoveNode.class, 0x33a007bdb3cb2a6dL),
  NODE_REMOVAL_DESCRIBED(NodeRemovalDescribed.class, 0xc0768123be02d151L),
  ACCEPT_LOSS(AcceptLoss.class, 0x901c845201964da9L),
  LOSS_ACCEPTED(LossAccepted.class, 0x650e7cf6adfb1051L),
  RESTORE_CLUSTER(RestoreCluster.class, 0x9a8eff8b48253404L),
  RESTORE_TOPIC(RestoreTopic.class, 0x09edd694f08a086dL),
  RESTORED(Restored.class, 0xc69dc6fa3fdc6f15L),
  FORCE_RESTORE(ForceRestore.class, 0xe52168d1fc1d9301L),
  CLAIM_STORE(ClaimStore.class, 0x58c6479b12ba5009L),
  STORE_CLAIMED(StoreClaimed.class, 0x24e1975a0351b4c4L),
  RESTORE_RECORDS(RestoreRecords.class, 0xc82dd2c098482064L),
  RECORDS_RESTORED(RecordsRestored.class, 0xc4b24df62c3ba3d4L),
  DESCRIBE_MOVES(DescribeMoves.class, 0x6c2a15a266e0c3f4L),
  MOVES_DESCRIBED(MovesDescribed.class, 0x037d3584cf2f12a2L),
  PLAN_MOVES(PlanMoves.class, 0x6d50ae24379d231bL),
  MOVES_PLANNED(MovesPlanned.class, 0x53e303994d96bc82L),
  PLAN_TRAFFIC(PlanTraffic.class, 0xa60e1b2a104f77bbL),
  TRAFFIC_PLANNED(TrafficPlanned.class, 0x29ff692fc9184251L),
  DESCRIBE_TRAFFIC(DescribeTraffic.class, 0x936bc41d8c270ea9L),
  TRAFFIC_DESCRIBED(TrafficDescribed.class, 0xf27aa0be5350499dL),
  CHECK_NODE_STOP(CheckNodeStop.class, 0x0394a774ccae6833L),
  NODE_STOP_CHECKED(NodeStopChecked.class, 0x2494c771893b8db9L),
  REQUEST_BACKUP(RequestBackup.class, 0x5e5bbae7e26220d5L),
  BACKUP_REQUESTED(BackupRequested.class, 0x8b6846a345a63325L),
  DESCRIBE_BACKUP(DescribeBackup.class, 0x51096002fbd3a053L),
  BACKUP_DESCRIBED(BackupDescribed.class, 0x822fb2a744c40b44L),
  DESCRIBE_OUTLINE(DescribeOutline.class, 0x6b8e526b16abf37dL),
  OUTLINE_DESCRIBED(OutlineDescribed.class, 0x2fbebed7a5b7b5f7L),
  CHECK_UNDO(CheckUndo.class, 0xbd4ac4ba16e672aeL),
  UNDO_CHECKED(UndoChecked.class, 0xe5687e2c93810998L),
  PREVIEW_DELETION(PreviewDeletion.class, 0x35f66c0d7143be0aL),
  PREVIEW_SETTINGS(PreviewSettings.class, 0xe76eb6a5616e9a36L),
  FORECAST_DELETIONS(ForecastDeletions.class, 0xb53a209ecc76d781L),
  DELETIONS_FORECAST(DeletionsForecast.class, 0xb7ec12c6a74f7324L),
  PREVIEWED(Previewed.class, 0x86955dd17e13bf64L),
  PREVIEW_CHANGE(PreviewChange.class, 0xef5638c86ceace62L),
  CHANGE_PREVIEWED(ChangePreviewed.class, 0x408a493b4316bcc1L),
  CONFIRM_CHANGE(ConfirmChange.class, 0x2b156ab01c26f09cL),
  CHANGE_CONFIRMED(ChangeConfirmed.class, 0x9730c9332a4b1ae7L),
  REBALANCE_CLUSTER(RebalanceCluster.class, 0x6c3d1a72f4efca95L),
  CLUSTER_REBALANCED(ClusterRebalanced.class, 0x5c6ce6622d1a9eadL),
  DESCRIBE_SETTINGS(DescribeSettings.class, 0x2325486e54cec20fL),
  SETTINGS_DESCRIBED(SettingsDescribed.class, 0x1250e46ec5ce8e0bL),
  ALTER_SETTINGS(AlterSettings.class, 0x4508d64a88a22954L),
  SETTINGS_ALTERED(SettingsAltered.class, 0x68e85a4c6bb0d4f6L),
  DESCRIBE_LINKS(DescribeLinks.class, 0xb26e3ede55d1a956L),
  LINKS_DESCRIBED(LinksDescribed.class, 0x467cb351d2c86ff6L),
  STORE_LINK(StoreLink.class, 0x2d381af0fac48453L),
  SWITCH_LINK(SwitchLink.class, 0x5a621ccb5a9e0833L),
  DELETE_LINK(DeleteLink.class, 0x5850f9f69fd6e44cL),
  LINK_CHANGED(LinkChanged.class, 0x25794f4284067ccaL),
  COMPARE_LINK(CompareLink.class, 0xc55564fe2ccd946bL),
  LINK_COMPARED(LinkCompared.class, 0x08ad20f251522e41L),
  PROMOTE_LINK(PromoteLink.class, 0x9eb022a4f7785f65L),
  COPY_LINK_ACLS(CopyLinkAcls.class, 0xb2d5fab2d970a05aL),
  LINK_ACLS_COPIED(LinkAclsCopied.class, 0xbf3f36905876a713L),
  DESCRIBE_MIRROR(DescribeMirror.class, 0x24ef945109337c3fL),
  MIRROR_DESCRIBED(MirrorDescribed.class, 0xb216152b56d04b42L),
  LIST_TRASH(ListTrash.class, 0x3c3ffb9d572b0145L),
  PURGE_TRASH(PurgeTrash.class, 0xca2f6b703a8c9dedL),
  TRASH_LISTED(TrashListed.class, 0x46451391b3a23210L),
  OPEN_OUTPUT(OpenOutput.class, 0x5aa7fa0510c74c40L),
  WRITE_OUTPUT(WriteOutput.class, 0x1d86e95c09ce37fbL),
  CANCEL_OUTPUT(CancelOutput.class, 0xe5d0b756451c5abfL),
  OUTPUT_WRITTEN(OutputWritten.class, 0xc28ee222eb45e214L),
  SUBSCRIBE_OUTPUT(SubscribeOutput.class, 0x4670b606831471fdL),
  OUTPUT_EVENTS(OutputEvents.class, 0xb29d993a2c5c3918L),
  ERASE_PREFIX(ErasePrefix.class, 0xdb27da7281d1a948L),
  PREFIX_PREVIEWED(PrefixPreviewed.class, 0x3fd55e7c6e8b794aL),
  ERASE(Erase.class, 0x7aa383651a9af477L),
  ERASED(Erased.class, 0xc55078c1e8c10cc2L),
  DESCRIBE_ERASURE(DescribeErasure.class, 0x7e9b996534540e74L),
  ERASURE_DESCRIBED(ErasureDescribed.class, 0x737586dcf7f1b35cL),
  SET_PRESENCE(SetPresence.class, 0xa4d127d6069781dcL),
  PRESENCE_SET(PresenceSet.class, 0x2e32d00e4a8fe0e4L),
  PRESENCE_LOST(PresenceLost.class, 0x079b43035d530a03L),
  DESCRIBE_QUEUE(DescribeQueue.class, 0xf7bf37dc41351f62L),
  QUEUE_DESCRIBED(QueueDescribed.class, 0xaae16917e35611bbL),
  COUNT_QUEUE(CountQueue.class, 0x4ca66a858c11b5dfL),
  QUEUE_COUNTED(QueueCounted.class, 0x258fd8cad527fd49L),
  PEEK_QUEUE(PeekQueue.class, 0x7a3d3ddf57a7f0f4L),
  PURGE_QUEUE(PurgeQueue.class, 0xfbc94d2dc1bd646bL),
  HANDLE_DEAD_LETTERS(HandleDeadLetters.class, 0x77196af17d44d290L),
  QUEUE_INSPECTED(QueueInspected.class, 0x7193918eded37531L),
  ALTER_QUEUE(AlterQueue.class, 0xb7bf8192c670df38L),
  QUEUE_ALTERED(QueueAltered.class, 0x3cc504d51263d060L),
  DESCRIBE_ACCESS(DescribeAccess.class, 0x8b78d1153267ed74L),
  ACCESS_DESCRIBED(AccessDescribed.class, 0xc42fa0ac25693ba3L),
  STORE_USER(StoreUser.class, 0x50f7196dd76c2735L),
  DELETE_USER(DeleteUser.class, 0x92ae2628fbe2e6f7L),
  CHANGE_ACLS(ChangeAcls.class, 0x1d539f4eebf86c4fL),
  ACCESS_CHANGED(AccessChanged.class, 0x4036696227d94e28L),
  DESCRIBE_QUOTAS(DescribeQuotas.class, 0xa07cfd2d43c7d4c9L),
  QUOTAS_DESCRIBED(QuotasDescribed.class, 0xb2f628d56416139fL),
  CHANGE_QUOTAS(ChangeQuotas.class, 0x84479ca890ae5b03L),
  RENEW_TICKET_KEY(RenewTicketKey.class, 0x901bffa0c081d1c6L),
  EXPLAIN_ACCESS(ExplainAccess.class, 0x3a8c1ced1730ab17L),
  ACCESS_EXPLAINED(AccessExplained.class, 0xc908e74a69e4e9d7L),
  LIST_MISSING_ACLS(ListMissingAcls.class, 0xf56c0b9af8de29cbL),
  MISSING_ACLS_LISTED(MissingAclsListed.class, 0x5952c39e8c61e566L),
  ISSUE_TICKET(IssueTicket.class, 0xbaf7ad235caa4678L),
  TICKET_ISSUED(TicketIssued.class, 0xe03a062f7a0d9989L),
  DESCRIBE_LOGIN(DescribeLogin.class, 0x14fc2e3afe4ce20aL),
  LOGIN_DESCRIBED(LoginDescribed.class, 0xc5223ca538f56e75L),
  DESCRIBE_PROBLEMS(DescribeProblems.class, 0xc622891761b5a15dL),
  PROBLEMS_DESCRIBED(ProblemsDescribed.class, 0xc2a382a7551cd43dL),
  PING(Ping.class, 0x7d80d9a34e62fbc0L),
  PONG(Pong.class, 0xc27caec75b659e27L),
  THROTTLE(Throttle.class, 0xf21c0b46cc544529L),
  IDENTIFY(Identify.class, 0x648b646dc484f7f9L),
  IDENTIFIED(Identified.class, 0x42a72c83564e0ed8L),
  NODE_LIST(NodeList.class, 0x629a01da4ba98939L),
  NODES_REACHED(NodesReached.class, 0x64d7ea01c2f075a3L),
  LEADER_HINT(LeaderHint.class, 0xfb46ef38895dae5cL),
  MOVE_HINT(MoveHint.class, 0xd0f389247e7a0090L),
  NODE_STATUS(NodeStatus.class, 0x682bdda05ca6801dL),
  COUNT_CLIENTS(CountClients.class, 0xcac47f1852bedeffL),
  CLIENTS_COUNTED(ClientsCounted.class, 0x981eecf0ae117a92L),
  GOAWAY(Goaway.class, 0xfe2c054bddf06220L),
  ERROR(io.millrace.protocol.stream.message.Error.class, 0xe4cd7934d8ad2035L);

  private static final Map<Long, MessageType> BY_FINGERPRINT = index(MessageType::fingerprint);
  private static final Map<String, MessageType> BY_NAME = index(MessageType::jsonName);
  private static final Map<Class<?>, MessageType> BY_CLASS = index(type -> type.messageClass);

  private static final ClassValue<Constructor<?>> CONSTRUCTORS =
      new ClassValue<>() {
        @Override
        protected Constructor<?> computeValue(Class<?> type) {
          try {
            return type.getConstructor();
          } catch (NoSuchMethodException e) {
            throw new IllegalStateException(type + " is not a generated class", e);
          }
        }
      };

  private final Class<? extends SpecificRecordBase> messageClass;
  private final long fingerprint;
  private final String jsonName;

  MessageType(Class<? extends SpecificRecordBase> messageClass, long fingerprint) {
    this.messageClass = messageClass;
    this.fingerprint = fingerprint;
    String name = messageClass.getSimpleName();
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
    return newMessage().getSchema();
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
    try {
      return (SpecificRecordBase) CONSTRUCTORS.get(messageClass).newInstance();
    } catch (ReflectiveOperationException e) {
      throw new IllegalStateException("cannot create a " + jsonName + " message", e);
    }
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
