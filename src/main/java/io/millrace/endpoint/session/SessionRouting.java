package io.millrace.endpoint.session;

import io.millrace.bus.report.ClientReport;
import io.millrace.diagnosis.SplitRisk;
import io.millrace.endpoint.ConnectionLimits;
import io.millrace.endpoint.access.ClientAccess;
import io.millrace.endpoint.access.Needs;
import io.millrace.model.ErrorCode;
import io.millrace.model.NodeId;
import io.millrace.model.PartitionId;
import io.millrace.model.StreamException;
import io.millrace.model.TopicId;
import io.millrace.model.access.Operation;
import io.millrace.model.access.ResourcePattern;
import io.millrace.model.access.ResourceType;
import io.millrace.model.config.AutomaticIdWindow;
import io.millrace.model.config.StreamSettings;
import io.millrace.model.image.BrokerImage;
import io.millrace.model.image.BrokerListener;
import io.millrace.model.image.PartitionImage;
import io.millrace.model.image.TopicImage;
import io.millrace.protocol.stream.Features;
import io.millrace.protocol.stream.message.Identified;
import io.millrace.protocol.stream.message.Identify;
import io.millrace.protocol.stream.message.LeaderHint;
import io.millrace.protocol.stream.message.ListedNode;
import io.millrace.protocol.stream.message.MoveHint;
import io.millrace.protocol.stream.message.NodeList;
import io.millrace.protocol.stream.message.NodesReached;
import io.millrace.protocol.stream.message.PlacementChanged;
import io.millrace.protocol.stream.message.PlainRecord;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The part of a session that tells its client about other nodes.
 *
 * <p>Threading: its session's.
 */
public final class SessionRouting {
  /**
   * The time after which a hint is repeated, since a node with older metadata may have undone it.
   */
  private static final long HINT_MS = 5_000;

  /** The time for which a client is left alone after it has connected, or was asked to move. */
  private static final long REST_MS = 10_000;

  /** With a shorter presence.grace.ms, a move could show as a departure. */
  private static final long MIN_GRACE_MS = 5_000;

  private final StreamSession session;
  private final Map<PartitionId, NodeId> hinted = new HashMap<>();

  /** The topics whose partitions the client predicts, as it knows them. */
  private final Map<TopicId, Prediction> predicted = new HashMap<>(2);

  private long hintsExpireNanos;
  private boolean isRoute;
  private boolean moves;
  private boolean wantsAncestors;
  private boolean writesTableTokens;
  private long askedAtAgeMs;

  /** The last topic to which the client has written a record with both a key and a partition. */
  private @Nullable TopicId namedTarget;

  /** Null unless the session is on the TCP listener. */
  private ConnectionLimits.@Nullable Slot slot;

  private boolean learnsNodes;
  private NodeList listed = new NodeList(List.of(), "");
  private List<Integer> reached = List.of();

  private record Prediction(TopicImage topic, ClientAccess writer) {
    boolean isOutdated() {
      try {
        TopicImage now = writer.topic(Operation.WRITE, topic.id());
        return now == null
            || now.partitions().size() != topic.partitions().size()
            || KeyPartitions.areLookedUp(now) != KeyPartitions.areLookedUp(topic);
      } catch (StreamException e) {
        return true; // The ticket was replaced, and the next send asks under the new one.
      }
    }
  }

  SessionRouting(StreamSession session) {
    this.session = session;
  }

  ConnectionLimits.Slot register(ConnectionLimits limits, String peer) {
    try {
      slot = limits.open(peer);
    } catch (StreamException e) {
      if (e.code() != ErrorCode.THROTTLED) {
        throw e;
      }
      // Only its hello will tell whether this is the command of an administrator.
      slot = limits.openReserved(ConnectionLimits.Reserve.COMMANDS, e).orElseThrow(() -> e);
    }
    return slot;
  }

  /** The error for all clients but an administrator's commands; empty if the node had room. */
  public Optional<StreamException> refusalOfOthers() {
    return slot == null ? Optional.empty() : slot.refusal();
  }

  /** Whether the client, as it has logged in by now, may look at the cluster. */
  public boolean mayDescribeCluster() {
    return session
        .access
        .with(Needs.to(Operation.DESCRIBE, ResourceType.CLUSTER), "Hello")
        .allows(Operation.DESCRIBE, ResourceType.CLUSTER, ResourcePattern.CLUSTER_NAME);
  }

  boolean isTcp() {
    return slot != null;
  }

  /** Answers with the ids of this node and its cluster. */
  public void identify(Identify message) {
    session.send(
        new Identified(
            message.getRequestId(), session.loop().image().clusterId(), self(), session.peer()));
  }

  private int self() {
    return session.loop().services().nodeId().getAsInt();
  }

  /** Returns false if a client with these features wants a route, for which there is no room. */
  public boolean admit(List<String> features) {
    isRoute = isTcp() && features.contains(Features.ROUTE);
    return hasRoom();
  }

  private boolean hasRoom() {
    return !isRoute || Objects.requireNonNull(slot).keepAsRoute();
  }

  /** Ends a route whose room is needed. */
  void sweep() {
    if (!hasRoom()) {
      session.goaway("this node is short of connections");
    }
  }

  /**
   * Tells the client the leader of a partition that it writes to. A first connection also names its
   * own node, which ends the route to the former leader.
   */
  public void onProduce(String topic, PartitionId partition) {
    if (!learnsNodes && !isRoute) {
      return;
    }
    SessionLoop loop = session.loop();
    NodeId leader = loop.image().partition(partition).flatMap(PartitionImage::leader).orElse(null);
    if (leader == null || (leader.value() == self() && listed.getNodes().size() < 2)) {
      return;
    }
    if (hinted.isEmpty() || loop.nowNanos() - hintsExpireNanos >= 0) {
      hinted.clear();
      hintsExpireNanos = loop.inMs(HINT_MS);
    }
    if (!leader.equals(hinted.put(partition, leader))) {
      session.send(new LeaderHint(topic, partition.partition(), leader.value()));
    }
  }

  /** Notes a write of sequenced plain records, if the client does not know splits. */
  public void onSequencedWrite(String name, ClientAccess writer) {
    TopicImage topic = wantsAncestors ? null : writer.filteringKeys().topic(Operation.WRITE, name);
    if (topic != null) {
      onUnfencedWrite(topic, SplitRisk.EARLIER_JAVASCRIPT);
    }
  }

  /** Notes a write of plain records, before the server has chosen their partitions. */
  public void onPlainWrite(TopicImage topic, List<PlainRecord> records) {
    if (KeyPartitions.areLookedUp(topic)) {
      return; // Our own clients name the partitions that they have looked up.
    }
    for (PlainRecord record : records) {
      if (record.getPartition() != null && record.getKey() != null) {
        namedTarget = topic.id();
        onUnfencedWrite(topic, SplitRisk.NAMED_PARTITIONS);
        return;
      }
    }
  }

  /** The same for a write under the condition of a partition's end. */
  public void onWriteIfEndOffset(TopicImage topic, List<PlainRecord> records) {
    boolean areNamed = records.stream().allMatch(record -> record.getPartition() != null);
    onUnfencedWrite(topic, areNamed ? SplitRisk.NAMED_END_OFFSET : SplitRisk.END_OFFSET);
  }

  /** The same for a write with a message id. A window that a user has set forbids a split. */
  public void onWriteWithId(TopicImage topic, List<PlainRecord> records) {
    if (AutomaticIdWindow.isIn(topic.settings())
        && records.stream().anyMatch(record -> record.getPartition() == null)) {
      onUnfencedWrite(topic, SplitRisk.MESSAGE_IDS);
    }
  }

  /** The effects of a topic's split on this session as its reader. */
  Stream<SplitRisk.Client> risksOfSplit(TopicImage topic) {
    Set<SplitRisk> risks = EnumSet.noneOf(SplitRisk.class);
    for (OpenStream stream : session.streams().all()) {
      if (stream.hasChosenPartitions() && stream.reads(topic)) {
        risks.add(SplitRisk.CHOSEN_PARTITIONS);
      }
      if (namedTarget != null && !namedTarget.equals(topic.id()) && stream.reads(topic)) {
        risks.add(SplitRisk.FORWARDER);
      }
    }
    return risks.stream()
        .map(
            risk ->
                new SplitRisk.Client(
                    risk, risk.describe(session.origin().clientId(), session.peer())));
  }

  /** Notes a write that a split of the topic would affect. */
  public void onUnfencedWrite(TopicImage topic, SplitRisk risk) {
    SessionLoop loop = session.loop();
    loop.services()
        .journal()
        .refusals()
        .unfencedWriters()
        .onWrite(topic.id(), risk, session.origin().clientId(), session.peer(), loop.nowNanos());
  }

  /** The client, which has these features, was sent its welcome. */
  public void onWelcomed(List<String> features) {
    learnsNodes = isTcp() && features.contains(Features.NODES);
    moves = features.contains(Features.MOVES);
    wantsAncestors = features.contains(Features.SPLITS);
    writesTableTokens = features.contains(Features.TABLE_TOKENS);
    onImage();
  }

  /** True if the client orders the partitions of split topics in its own buffers. */
  public boolean wantsAncestors() {
    return wantsAncestors;
  }

  /** True if the client has announced {@link Features#TABLE_TOKENS}. */
  public boolean writesTableTokens() {
    return writesTableTokens;
  }

  /** Tells the client of changed topics, and of changed addresses of the nodes. */
  void onImage() {
    predicted.values().removeIf(this::tellIfOutdated);
    if (!learnsNodes) {
      return;
    }
    List<ListedNode> nodes = new ArrayList<>();
    for (BrokerImage broker : session.loop().image().brokers()) {
      broker
          .endpoint(BrokerListener.TCP)
          .ifPresent(
              at ->
                  nodes.add(
                      new ListedNode(
                          broker.id().value(),
                          at.host(),
                          at.port(),
                          broker.fenced(),
                          broker.draining())));
    }
    NodeList now =
        new NodeList(nodes, session.loop().access().dependsOnAddresses() ? session.peer() : "");
    if (!nodes.isEmpty() && !now.equals(listed)) {
      listed = now;
      session.send(now);
    }
  }

  public void onReached(NodesReached message) {
    reached =
        listed.getNodes().stream()
            .map(ListedNode::getNodeId)
            .filter(message.getNodeIds()::contains)
            .toList();
  }

  /** This session's part in its node's report. */
  public ClientReport count() {
    return isRoute || !session.liveness.hasHello() || !session.transport().isLasting()
        ? ClientReport.NONE
        : new ClientReport(isTcp() ? 1 : 0, isTcp() ? 0 : 1, canFollow() ? 1 : 0);
  }

  long restedMs() {
    return session.liveness.ageMs(session.loop().nowNanos()) - askedAtAgeMs;
  }

  boolean mayBeAsked() {
    return restedMs() >= REST_MS && canMove();
  }

  boolean isMovableMember() {
    return session.streams().all().stream().anyMatch(OpenStream::isMember) && canMove();
  }

  private boolean canMove() {
    return moves
        && session.streams().all().stream().allMatch(OpenStream::canMove)
        && (!session.liveness.isPresent()
            || session.loop().settings().get(StreamSettings.PRESENCE_GRACE_MS) >= MIN_GRACE_MS);
  }

  void askToMove(List<Integer> targets) {
    askedAtAgeMs += restedMs();
    session.send(new MoveHint(targets));
  }

  /** True if the client has reached another node that takes clients. */
  private boolean canFollow() {
    return listed.getNodes().stream()
        .filter(node -> node.getNodeId() != self() && !node.getFenced() && !node.getDraining())
        .anyMatch(node -> reached.contains(node.getNodeId()));
  }

  /**
   * Notes that the client predicts partitions from this topic. A retry is not checked, so the
   * client has to hear of a change before its next send.
   */
  public void onPredicting(TopicImage topic, ClientAccess writer) {
    Prediction known = new Prediction(topic, writer.filteringKeys());
    if (!tellIfOutdated(known)) {
      predicted.put(topic.id(), known);
    }
  }

  private boolean tellIfOutdated(Prediction known) {
    boolean isOutdated = known.isOutdated();
    if (isOutdated) {
      session.send(new PlacementChanged(known.topic().name().value()));
    }
    return isOutdated;
  }
}
