package io.millrace.endpoint.session.handler;

import static io.millrace.model.access.Operation.ALTER;
import static io.millrace.model.access.Operation.ALTER_CONFIGS;
import static io.millrace.model.access.Operation.CREATE;
import static io.millrace.model.access.Operation.DELETE;
import static io.millrace.model.access.Operation.DESCRIBE;
import static io.millrace.model.access.Operation.DESCRIBE_CONFIGS;
import static io.millrace.model.access.Operation.IDEMPOTENT_WRITE;
import static io.millrace.model.access.Operation.READ;
import static io.millrace.model.access.Operation.WRITE;
import static io.millrace.model.access.ResourceType.CLUSTER;
import static io.millrace.model.access.ResourceType.GROUP;
import static io.millrace.model.access.ResourceType.TOPIC;
import static io.millrace.model.access.ResourceType.TRANSACTIONAL_ID;

import io.millrace.endpoint.access.ClientAccess;
import io.millrace.endpoint.access.ClusterOutlines;
import io.millrace.endpoint.access.Needs;
import io.millrace.endpoint.access.RegistryAccess;
import io.millrace.endpoint.admin.BackupAdmin;
import io.millrace.endpoint.admin.ConfirmedChanges;
import io.millrace.endpoint.admin.ErasureAdmin;
import io.millrace.endpoint.admin.GroupAdmin;
import io.millrace.endpoint.admin.LinkAdmin;
import io.millrace.endpoint.admin.MaintenanceAdmin;
import io.millrace.endpoint.admin.ProblemAdmin;
import io.millrace.endpoint.admin.QueueAdmin;
import io.millrace.endpoint.admin.SplitAdmin;
import io.millrace.endpoint.admin.TrashAdmin;
import io.millrace.endpoint.session.MessageDispatcher;
import io.millrace.endpoint.session.OutputSubscription;
import io.millrace.endpoint.session.Request;
import io.millrace.endpoint.session.StreamSession;
import io.millrace.endpoint.session.group.MemberClaims;
import io.millrace.endpoint.session.presence.LoopPresence;
import io.millrace.endpoint.session.read.SharedReads;
import io.millrace.endpoint.session.write.EndpointProducers;
import io.millrace.endpoint.session.write.MessageIdWrites;
import io.millrace.endpoint.session.write.OutputWrites;
import io.millrace.endpoint.session.write.TicketWrites;
import io.millrace.filter.Query;
import io.millrace.model.ErrorCode;
import io.millrace.model.StreamException;
import io.millrace.model.access.Operation;
import io.millrace.model.image.ClusterImage;
import io.millrace.protocol.stream.MessageType;
import io.millrace.protocol.stream.message.AcceptLoss;
import io.millrace.protocol.stream.message.Acknowledge;
import io.millrace.protocol.stream.message.AcknowledgeFailure;
import io.millrace.protocol.stream.message.AlterQueue;
import io.millrace.protocol.stream.message.AlterReplicationFactor;
import io.millrace.protocol.stream.message.AlterSettings;
import io.millrace.protocol.stream.message.AlterTopic;
import io.millrace.protocol.stream.message.Authenticate;
import io.millrace.protocol.stream.message.CancelOutput;
import io.millrace.protocol.stream.message.ChangeAcls;
import io.millrace.protocol.stream.message.ChangeQuotas;
import io.millrace.protocol.stream.message.CheckNodeStop;
import io.millrace.protocol.stream.message.CheckUndo;
import io.millrace.protocol.stream.message.ClaimStore;
import io.millrace.protocol.stream.message.Commit;
import io.millrace.protocol.stream.message.CompareLink;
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
import io.millrace.protocol.stream.message.ExplainAccess;
import io.millrace.protocol.stream.message.FetchOffsets;
import io.millrace.protocol.stream.message.ForcePartitions;
import io.millrace.protocol.stream.message.ForceRestore;
import io.millrace.protocol.stream.message.ForecastDeletions;
import io.millrace.protocol.stream.message.GetHistory;
import io.millrace.protocol.stream.message.GetHistoryBetween;
import io.millrace.protocol.stream.message.GetLatest;
import io.millrace.protocol.stream.message.GetLatestDecoded;
import io.millrace.protocol.stream.message.GetMetadata;
import io.millrace.protocol.stream.message.GetPosition;
import io.millrace.protocol.stream.message.HandleDeadLetters;
import io.millrace.protocol.stream.message.Hello;
import io.millrace.protocol.stream.message.Identify;
import io.millrace.protocol.stream.message.InitProducer;
import io.millrace.protocol.stream.message.IssueTicket;
import io.millrace.protocol.stream.message.LeaveQueue;
import io.millrace.protocol.stream.message.ListBlockingTransactions;
import io.millrace.protocol.stream.message.ListGroups;
import io.millrace.protocol.stream.message.ListMissingAcls;
import io.millrace.protocol.stream.message.ListOffsets;
import io.millrace.protocol.stream.message.ListRows;
import io.millrace.protocol.stream.message.ListTrash;
import io.millrace.protocol.stream.message.LocateKeys;
import io.millrace.protocol.stream.message.NodesReached;
import io.millrace.protocol.stream.message.OpenOutput;
import io.millrace.protocol.stream.message.Pause;
import io.millrace.protocol.stream.message.PeekQueue;
import io.millrace.protocol.stream.message.Ping;
import io.millrace.protocol.stream.message.PlaceRecords;
import io.millrace.protocol.stream.message.PlanMoves;
import io.millrace.protocol.stream.message.PlanTraffic;
import io.millrace.protocol.stream.message.Pong;
import io.millrace.protocol.stream.message.PreviewChange;
import io.millrace.protocol.stream.message.PreviewDeletion;
import io.millrace.protocol.stream.message.PreviewSettings;
import io.millrace.protocol.stream.message.Produce;
import io.millrace.protocol.stream.message.ProduceBatches;
import io.millrace.protocol.stream.message.ProduceIf;
import io.millrace.protocol.stream.message.ProduceOnce;
import io.millrace.protocol.stream.message.ProducePlaced;
import io.millrace.protocol.stream.message.ProduceRecords;
import io.millrace.protocol.stream.message.ProduceRound;
import io.millrace.protocol.stream.message.ProduceTransaction;
import io.millrace.protocol.stream.message.ProduceWithId;
import io.millrace.protocol.stream.message.PromoteLink;
import io.millrace.protocol.stream.message.PurgeQueue;
import io.millrace.protocol.stream.message.PurgeTrash;
import io.millrace.protocol.stream.message.ReadRegistry;
import io.millrace.protocol.stream.message.RebalanceCluster;
import io.millrace.protocol.stream.message.RegisterSchema;
import io.millrace.protocol.stream.message.Released;
import io.millrace.protocol.stream.message.RemoveNode;
import io.millrace.protocol.stream.message.RenewTicketKey;
import io.millrace.protocol.stream.message.RequestBackup;
import io.millrace.protocol.stream.message.ResetOffsets;
import io.millrace.protocol.stream.message.RestoreCluster;
import io.millrace.protocol.stream.message.RestoreRecords;
import io.millrace.protocol.stream.message.RestoreTopic;
import io.millrace.protocol.stream.message.Resume;
import io.millrace.protocol.stream.message.Seek;
import io.millrace.protocol.stream.message.SetPresence;
import io.millrace.protocol.stream.message.SplitTopic;
import io.millrace.protocol.stream.message.StoreLink;
import io.millrace.protocol.stream.message.StoreUser;
import io.millrace.protocol.stream.message.Subscribe;
import io.millrace.protocol.stream.message.SubscribeFiltered;
import io.millrace.protocol.stream.message.SubscribeOutput;
import io.millrace.protocol.stream.message.SubscribeQueue;
import io.millrace.protocol.stream.message.SubscribeWorker;
import io.millrace.protocol.stream.message.SwitchLink;
import io.millrace.protocol.stream.message.Unsubscribe;
import io.millrace.protocol.stream.message.UseSchemaVersion;
import io.millrace.protocol.stream.message.WriteOutput;
import io.netty.buffer.ByteBuf;
import java.util.HashMap;
import java.util.Map;
import java.util.stream.Collectors;
import org.apache.avro.specific.SpecificRecord;
import org.jspecify.annotations.Nullable;

/** The registry of message handlers by message type. */
public final class MessageHandlers implements MessageDispatcher {
  private final Map<Class<?>, Registered> byMessage = new HashMap<>();
  private final SharedReads reads;
  private final EndpointProducers producers;
  private final SubscriptionHandlers subscriptions;
  private final ProducerHandlers writes;
  private final KeyHandlers keys;
  private final RegistryHandlers registry;
  private final LoopPresence presence;

  /** A handler, and the rights that its messages need. */
  private record Registered(MessageHandler<?> handler, Needs needs) {}

  /**
   * @param claims shared by all loops of the node; the others are of one loop, and closed with it
   */
  public MessageHandlers(
      SharedReads reads,
      EndpointProducers producers,
      LoopPresence presence,
      MemberClaims claims,
      RegistryAccess registry) {
    this.registry = new RegistryHandlers(registry);
    this.presence = presence;
    this.reads = reads;
    this.producers = producers;
    this.subscriptions = new SubscriptionHandlers(reads, claims);
    this.writes = new ProducerHandlers(producers);
    this.keys = new KeyHandlers(producers);
    addAll();
  }

  private void addAll() {
    addTopics();
    addKeys();
    addSchemas();
    add(
        Authenticate.class,
        Needs.NOTHING,
        (session, message, frame, access) -> session.login().evaluate(message));
    add(Commit.class, Needs.to(READ, GROUP).and(READ, TOPIC), SubscriptionHandlers::commit);
    add(Credit.class, Needs.PRINCIPAL, SubscriptionHandlers::credit);
    add(DeleteGroup.class, GroupAdmin.TO_DELETE, GroupHandlers::deleteGroup);
    add(
        DeleteOffsets.class,
        Needs.to(DELETE, GROUP).and(READ, TOPIC),
        GroupHandlers::deleteOffsets);
    add(DeleteRecords.class, Needs.to(DELETE, TOPIC), OffsetHandlers::deleteRecords);
    add(DeleteTopic.class, Needs.to(DELETE, TOPIC), TopicHandlers::deleteTopic);
    add(DescribeGroup.class, GroupAdmin.TO_DESCRIBE, new DescribeGroupHandler());
    add(FetchOffsets.class, GroupAdmin.TO_DESCRIBE, GroupHandlers::fetchOffsets);
    add(
        GetMetadata.class,
        Needs.to(DESCRIBE, TOPIC).and(DESCRIBE_CONFIGS, TOPIC),
        TopicHandlers::getMetadata);
    add(GetPosition.class, Needs.PRINCIPAL, SubscriptionHandlers::getPosition);
    add(Hello.class, Needs.NOTHING, ConnectionHandlers::hello);
    add(
        InitProducer.class,
        Needs.to(WRITE, TOPIC).or(IDEMPOTENT_WRITE, CLUSTER),
        ProducerHandlers::initProducer);
    add(
        ListBlockingTransactions.class,
        Needs.to(DESCRIBE, TOPIC).and(DESCRIBE, TRANSACTIONAL_ID),
        TopicHandlers::listBlockingTransactions);
    add(ListGroups.class, GroupAdmin.TO_LIST, GroupHandlers::listGroups);
    add(ListOffsets.class, Needs.to(DESCRIBE, TOPIC), OffsetHandlers::listOffsets);
    add(Pause.class, Needs.PRINCIPAL, SubscriptionHandlers::pause);
    add(Ping.class, Needs.NOTHING, ConnectionHandlers::ping);
    add(Pong.class, Needs.NOTHING, ConnectionHandlers::pong);
    add(Produce.class, Needs.to(WRITE, TOPIC), ProduceHandler::produce);
    add(ProducePlaced.class, Needs.to(WRITE, TOPIC), ProduceHandler::producePlaced);
    add(ProduceRound.class, Needs.to(WRITE, TOPIC), ProduceHandler::produceRound);
    add(ProduceRecords.class, Needs.to(WRITE, TOPIC), writes::produceRecords);
    add(
        ProduceTransaction.class,
        Needs.to(WRITE, TOPIC).and(WRITE, TRANSACTIONAL_ID).and(READ, GROUP).and(READ, TOPIC),
        writes::produceTransaction);
    add(Released.class, Needs.to(READ, GROUP), SubscriptionHandlers::released);
    add(ResetOffsets.class, GroupAdmin.TO_RESET, GroupHandlers::resetOffsets);
    add(Resume.class, Needs.PRINCIPAL, SubscriptionHandlers::resume);
    add(Seek.class, Needs.PRINCIPAL, SubscriptionHandlers::seek);
    add(Subscribe.class, Needs.to(READ, TOPIC).and(READ, GROUP), subscriptions::subscribe);
    add(
        SubscribeFiltered.class,
        Needs.to(READ, TOPIC).and(READ, GROUP),
        subscriptions::subscribeFiltered);
    add(Unsubscribe.class, Needs.PRINCIPAL, SubscriptionHandlers::unsubscribe);
    add(
        SubscribeQueue.class,
        Needs.to(READ, GROUP).and(READ, TOPIC),
        SubscriptionHandlers::subscribeQueue);
    add(
        SubscribeWorker.class,
        Needs.to(READ, GROUP).and(READ, TOPIC),
        SubscriptionHandlers::subscribeWorker);
    add(Acknowledge.class, Needs.PRINCIPAL, SubscriptionHandlers::acknowledge);
    add(AcknowledgeFailure.class, Needs.PRINCIPAL, SubscriptionHandlers::acknowledgeFailure);
    add(LeaveQueue.class, Needs.PRINCIPAL, SubscriptionHandlers::leaveQueue);
    addCluster();
    addAccess();
  }

  private void addTopics() {
    add(AlterTopic.class, Needs.to(ALTER_CONFIGS, TOPIC), TopicHandlers::alterTopic);
    add(
        AlterReplicationFactor.class,
        Needs.to(ALTER, TOPIC),
        TopicHandlers::alterReplicationFactor);
    add(CreatePartitions.class, Needs.to(ALTER, TOPIC), TopicHandlers::createPartitions);
    add(ForcePartitions.class, Needs.to(ALTER, TOPIC), TopicHandlers::forcePartitions);
    add(
        CreateReplicatedTopic.class,
        Needs.to(CREATE, TOPIC).or(CREATE, CLUSTER),
        TopicHandlers::createReplicatedTopic);
    add(CreateTopic.class, Needs.to(CREATE, TOPIC).or(CREATE, CLUSTER), TopicHandlers::createTopic);
    add(SplitTopic.class, SplitAdmin.NEEDS, TopicHandlers::splitTopic);
    add(DescribeSplits.class, Needs.to(DESCRIBE, TOPIC), TopicHandlers::describeSplits);
    add(DescribeTopicLoads.class, Needs.to(DESCRIBE, TOPIC), TopicHandlers::describeTopicLoads);
    add(PreviewChange.class, ConfirmedChanges.TO_PREVIEW, PreviewHandlers::change);
    add(ConfirmChange.class, ConfirmedChanges.TO_CONFIRM, PreviewHandlers::confirm);
  }

  private void addKeys() {
    addOutputs();
    add(ErasePrefix.class, PrefixErasure.NEEDS, ErasureHandlers::erasePrefix);
    add(GetLatest.class, Needs.to(READ, TOPIC), KeyHandlers::getLatest);
    add(GetHistory.class, Needs.to(READ, TOPIC), KeyHandlers::getHistory);
    add(GetHistoryBetween.class, Needs.to(READ, TOPIC), KeyHandlers::getHistoryBetween);
    add(ListRows.class, Needs.to(READ, TOPIC), KeyHandlers::listRows);
    add(DescribeKeyHistory.class, Needs.to(DESCRIBE, TOPIC), TopicHandlers::describeKeyHistory);
    TicketWrites ofTickets = new TicketWrites(producers);
    add(PlaceRecords.class, Needs.to(WRITE, TOPIC), ofTickets::place);
    add(
        ProduceOnce.class,
        Needs.to(WRITE, TOPIC),
        (session, message, frame, access) -> {
          ofTickets.produce(session, message, frame, access);
          session.routing.onSequencedWrite(message.getTopic(), access);
        });
    add(
        ProduceBatches.class,
        Needs.to(WRITE, TOPIC),
        (session, message, frame, access) -> {
          ofTickets.produceBatches(session, message, frame, access);
          session.routing.onSequencedWrite(message.getTopic(), access);
        });
    add(
        SetPresence.class,
        Needs.to(WRITE, TOPIC),
        (session, message, frame, access) -> presence.set(session, message, frame, access));
    add(LocateKeys.class, Needs.to(WRITE, TOPIC), keys::locateKeys);
    add(ProduceIf.class, Needs.to(WRITE, TOPIC).and(READ, TOPIC), keys::produceIf);
    add(
        ProduceWithId.class,
        Needs.to(WRITE, TOPIC).and(READ, TOPIC),
        new MessageIdWrites(producers)::produce);
  }

  private void addOutputs() {
    OutputWrites outputs = new OutputWrites(producers);
    add(OpenOutput.class, OutputWrites.TO_OPEN, outputs::open);
    add(WriteOutput.class, Needs.to(WRITE, TOPIC), outputs::write);
    add(CancelOutput.class, Needs.to(Operation.CANCEL, TOPIC), outputs::cancel);
    add(
        SubscribeOutput.class,
        Needs.to(READ, TOPIC),
        (session, message, frame, access) -> OutputSubscription.open(session, message, access));
  }

  private void addSchemas() {
    add(ReadRegistry.class, Needs.to(DESCRIBE, TOPIC), registry::read);
    add(RegisterSchema.class, Needs.to(WRITE, TOPIC), registry::register);
    add(
        UseSchemaVersion.class,
        Needs.PRINCIPAL,
        (session, message, frame, access) -> session.streams().useNext(message));
    add(DecodeStream.class, Needs.PRINCIPAL, SubscriptionHandlers::decodeStream);
    add(EncodeRecords.class, Needs.to(WRITE, TOPIC), ProducerHandlers::encodeRecords);
    add(GetLatestDecoded.class, Needs.to(READ, TOPIC), KeyHandlers::getLatestDecoded);
  }

  private void addCluster() {
    add(
        Identify.class,
        Needs.NOTHING,
        (session, message, frame, access) -> session.routing.identify(message));
    add(
        NodesReached.class,
        Needs.PRINCIPAL,
        (session, message, frame, access) -> session.routing.onReached(message));
    add(DescribeCluster.class, Needs.to(DESCRIBE, CLUSTER), ClusterHandlers::describeCluster);
    add(DescribeProblems.class, ProblemAdmin.NEEDS, new DescribeProblemsHandler());
    add(DescribeMoves.class, MaintenanceAdmin.NEEDS, MaintenanceHandlers::describeMoves);
    add(PlanMoves.class, MaintenanceAdmin.TO_PLAN, MaintenanceHandlers::planMoves);
    add(PlanTraffic.class, MaintenanceAdmin.TO_PLAN, TrafficHandlers::planTraffic);
    add(
        DescribeTraffic.class,
        Needs.to(DESCRIBE, TOPIC).or(DESCRIBE, CLUSTER),
        TrafficHandlers::describeTraffic);
    add(CheckNodeStop.class, MaintenanceAdmin.NEEDS, MaintenanceHandlers::checkNodeStop);
    add(CountClients.class, Needs.to(DESCRIBE, CLUSTER), MaintenanceHandlers::countClients);
    add(RequestBackup.class, BackupAdmin.TO_REQUEST, BackupHandlers::request);
    add(DescribeBackup.class, Needs.to(DESCRIBE, CLUSTER), BackupHandlers::describe);
    add(DescribeOutline.class, ClusterOutlines.NEEDS, MaintenanceHandlers::outline);
    add(
        DescribeMetadataVersion.class,
        Needs.to(DESCRIBE, CLUSTER),
        MaintenanceHandlers::metadataVersion);
    add(CheckUndo.class, Needs.to(DESCRIBE, TOPIC), PreviewHandlers::undo);
    add(DrainNode.class, Needs.to(ALTER, CLUSTER), ClusterHandlers::drainNode);
    add(RemoveNode.class, Needs.to(ALTER, CLUSTER), ClusterHandlers::removeNode);
    add(AcceptLoss.class, Needs.to(ALTER, CLUSTER), TopicHandlers::acceptLoss);
    add(RestoreCluster.class, Needs.to(ALTER, CLUSTER), ClusterHandlers::restoreCluster);
    add(ForceRestore.class, Needs.to(ALTER, CLUSTER), ClusterHandlers::forceRestore);
    add(ClaimStore.class, Needs.to(ALTER, CLUSTER), ClusterHandlers::claimStore);
    add(RestoreTopic.class, Needs.to(ALTER, CLUSTER), ClusterHandlers::restoreTopic);
    add(RestoreRecords.class, Needs.to(ALTER, CLUSTER), ClusterHandlers::restoreRecords);
    add(RebalanceCluster.class, Needs.to(ALTER, CLUSTER), ClusterHandlers::rebalanceCluster);
    add(PreviewDeletion.class, Needs.to(DELETE, TOPIC), PreviewHandlers::deletion);
    add(
        PreviewSettings.class,
        Needs.to(ALTER_CONFIGS, TOPIC).or(ALTER_CONFIGS, CLUSTER).and(DESCRIBE, TOPIC),
        PreviewHandlers::settings);
    add(
        ForecastDeletions.class,
        Needs.to(ALTER_CONFIGS, TOPIC).or(ALTER_CONFIGS, CLUSTER).and(DESCRIBE, TOPIC),
        PreviewHandlers::forecast);
    add(DescribeSettings.class, Needs.to(DESCRIBE_CONFIGS, CLUSTER), SettingsHandlers::describe);
    add(AlterSettings.class, Needs.to(ALTER_CONFIGS, CLUSTER), SettingsHandlers::alter);
    add(DescribeLinks.class, LinkAdmin.TO_DESCRIBE, LinkHandlers::describe);
    add(StoreLink.class, LinkAdmin.TO_CHANGE, LinkHandlers::store);
    add(SwitchLink.class, LinkAdmin.TO_CHANGE, LinkHandlers::switchTo);
    add(DeleteLink.class, LinkAdmin.TO_CHANGE, LinkHandlers::delete);
    add(CompareLink.class, LinkAdmin.TO_CHANGE, LinkHandlers::compare);
    add(PromoteLink.class, LinkAdmin.TO_CHANGE, LinkHandlers::promote);
    add(CopyLinkAcls.class, LinkAdmin.TO_CHANGE, LinkHandlers::copyAcls);
    add(DescribeMirror.class, LinkAdmin.TO_DESCRIBE_MIRROR, LinkHandlers::describeMirror);
    add(ListTrash.class, TrashAdmin.TO_LIST, TrashHandlers::list);
    add(PurgeTrash.class, TrashAdmin.TO_PURGE, TrashHandlers::purge);
    add(Erase.class, ErasureAdmin.TO_ERASE, ErasureHandlers::erase);
    add(DescribeErasure.class, ErasureAdmin.TO_DESCRIBE, ErasureHandlers::describe);
    add(DescribeQueue.class, QueueAdmin.TO_DESCRIBE, QueueAdminHandlers::describe);
    add(CountQueue.class, QueueAdmin.TO_DESCRIBE, QueueAdminHandlers::count);
    add(PeekQueue.class, QueueAdmin.TO_PEEK, QueueAdminHandlers::peek);
    add(PurgeQueue.class, QueueAdmin.TO_PURGE, QueueAdminHandlers::purge);
    add(
        HandleDeadLetters.class,
        QueueAdmin.TO_HANDLE_DEAD_LETTERS,
        QueueAdminHandlers::deadLetters);
    add(AlterQueue.class, QueueAdmin.TO_ALTER, QueueAdminHandlers::alter);
  }

  private void addAccess() {
    add(ChangeAcls.class, Needs.to(ALTER, CLUSTER), AccessHandlers::changeAcls);
    add(ChangeQuotas.class, Needs.to(ALTER_CONFIGS, CLUSTER), AccessHandlers::changeQuotas);
    add(DescribeQuotas.class, Needs.to(DESCRIBE_CONFIGS, CLUSTER), AccessHandlers::describeQuotas);
    add(DeleteUser.class, Needs.to(ALTER, CLUSTER), AccessHandlers::deleteUser);
    add(DescribeAccess.class, Needs.to(DESCRIBE, CLUSTER), AccessHandlers::describeAccess);
    add(DescribeLogin.class, Needs.PRINCIPAL, AccessHandlers::describeLogin);
    add(ExplainAccess.class, Needs.to(DESCRIBE, CLUSTER), AccessHandlers::explainAccess);
    add(IssueTicket.class, Needs.PRINCIPAL, AccessHandlers::issueTicket);
    add(ListMissingAcls.class, Needs.to(DESCRIBE, CLUSTER), AccessHandlers::listMissingAcls);
    add(RenewTicketKey.class, Needs.to(ALTER, CLUSTER), AccessHandlers::renewTicketKey);
    add(StoreUser.class, Needs.to(ALTER, CLUSTER), AccessHandlers::storeUser);
  }

  private <T extends SpecificRecord> void add(
      Class<T> message, Needs needs, MessageHandler<T> handler) {
    byMessage.put(message, new Registered(handler, needs));
  }

  private <T extends SpecificRecord> void add(Class<T> type, Needs needs, AdminHandler<T> handler) {
    add(
        type,
        needs,
        (session, message, frame, access) ->
            handler
                .translate(session.loop(), message, access)
                .answer(Request.begin(session, message, frame.readableBytes())));
  }

  /** The rights that each message of clients needs. */
  Map<Class<?>, Needs> needs() {
    return byMessage.entrySet().stream()
        .collect(Collectors.toMap(Map.Entry::getKey, each -> each.getValue().needs()));
  }

  @Override
  @SuppressWarnings("unchecked") // add() pairs each class with a handler of it
  public void dispatch(StreamSession session, SpecificRecord message, ByteBuf frame) {
    Registered registered = byMessage.get(message.getClass());
    if (registered == null) {
      throw new StreamException(
          ErrorCode.INVALID_REQUEST,
          MessageType.of(message).jsonName() + " is sent by the server, not by clients");
    }
    ((MessageHandler<SpecificRecord>) registered.handler())
        .handle(
            session,
            message,
            frame,
            session.access(registered.needs(), message.getClass().getSimpleName()));
  }

  @Override
  public void subscribeByUrl(
      StreamSession session, Subscribe subscribe, @Nullable Query query, ClientAccess access) {
    subscriptions.open(session, subscribe, query, true, access);
  }

  @Override
  public Runnable reserveForWrites(long sizeBytes) {
    producers.reserve(sizeBytes);
    return () -> producers.release(sizeBytes);
  }

  @Override
  public void onTick(long nowNanos) {
    producers.tick(nowNanos);
    reads.tick();
    presence.tick(nowNanos);
  }

  @Override
  public void onImage(ClusterImage image) {
    producers.onImage(image);
    reads.retryLeaders();
  }

  @Override
  public void onClosed(StreamSession session, boolean hasLeft) {
    presence.onClosed(session, hasLeft);
  }

  @Override
  public void close() {
    producers.close();
    reads.close();
  }
}
