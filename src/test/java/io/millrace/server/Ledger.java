package io.millrace.server;

import static io.millrace.server.Bits.only;
import static io.millrace.server.Bits.without;

import io.millrace.group.SimulatedOffsets;
import io.millrace.log.simulation.Loss;
import io.millrace.model.NodeId;
import io.millrace.model.PartitionId;
import io.millrace.model.TopicId;
import io.millrace.model.TopicPartition;
import io.millrace.model.image.ClusterImage;
import io.millrace.model.image.PartitionImage;
import io.millrace.model.image.TierPointer;
import java.nio.file.Path;
import java.util.BitSet;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.BiFunction;
import java.util.function.ToIntFunction;
import java.util.function.ToLongFunction;
import java.util.stream.Stream;

/**
 * The acknowledged records of an {@link OperatorWorld}, and the invariants on them: LastCopyIsKept,
 * LeaderHasAll, InSyncHasAll, MovesAreDurable, OrphansAreReported and OffsetsAreKept. A record is
 * excused only by what the world itself did to its copies or ordered, and that is decided when the
 * world does it, so a deletion never excuses itself.
 */
final class Ledger {
  /** The ways in which a node loses records, by what it can know of that. */
  enum Cause {
    /** Its files show that something is missing. */
    EVIDENT,
    /** It knows that it may have lost its newest records, but not whether it has. */
    POSSIBLE,
    /** Its disk looks as if it had never had them. */
    SILENT
  }

  /**
   * An acknowledged record.
   *
   * @param leaderEpoch the epoch in which it was appended
   */
  record Entry(int number, long offset, int leaderEpoch) {}

  /** The records of one partition, as sets of their numbers. */
  private static final class Account {
    final TopicPartition name;
    final Map<Integer, Entry> entries = new HashMap<>();
    final BitSet owed = new BitSet();

    /** Records of which the world has destroyed a copy. */
    final BitSet harmed = new BitSet();

    /** Harmed records that no replica has any more. */
    final BitSet destroyed = new BitSet();

    /** Records that a leader may lack without anybody knowing. */
    final BitSet unknowable = new BitSet();

    /** Unknowable records that a leader has gone on without. */
    final BitSet orphaned = new BitSet();

    /** The unknowable records of which each node has had a copy, and the world has taken none. */
    final Map<NodeId, BitSet> witnessed = new HashMap<>();

    /** Records that an operator has given up. */
    final BitSet accepted = new BitSet();

    /**
     * The value that each tombstone deletes. Compaction may remove a tombstone once that is gone.
     */
    final Map<Integer, Integer> tombstones = new HashMap<>();

    /** Records that are read from the object store, so that no replica needs them. */
    BitSet history = new BitSet();

    /** Whether a replica was harmed during the present move, which may have read it before. */
    boolean isHarmedInMove;

    /** The records that were owed when the present move began. */
    BitSet beforeMove = new BitSet();

    final Set<NodeId> harmedNodes = new HashSet<>();
    final Map<NodeId, BitSet> possiblyLost = new HashMap<>();
    final Map<NodeId, BitSet> silentlyLost = new HashMap<>();

    Account(TopicPartition name) {
      this.name = name;
    }

    /** The records that a log with these records lacks. */
    BitSet missingFrom(BitSet held) {
      BitSet missing = without(owed, held, history);
      tombstones.forEach(
          (tombstone, value) -> missing.set(tombstone, missing.get(tombstone) && held.get(value)));
      return missing;
    }

    BitSet owedValues() {
      BitSet values = without(owed);
      tombstones.keySet().forEach(values::clear);
      return values;
    }
  }

  private final OperatorWorld world;
  private final Map<PartitionId, Account> accounts = new LinkedHashMap<>();
  private final Set<TopicId> deleted = new HashSet<>();

  /** Records that were not synced at a power loss, and that the node's recovery may cut off. */
  private final Map<NodeId, BitSet> torn = new HashMap<>();

  /** The same, also after those recoveries. */
  private final Map<NodeId, BitSet> everTorn = new HashMap<>();

  /** Records that the operator's orders may delete, also before they are acknowledged. */
  private final BitSet expired = new BitSet();

  /** Records that have gone with the object store, until it is put back. */
  private final BitSet unmounted = new BitSet();

  private final SimulatedOffsets offsets = new SimulatedOffsets();
  private int acknowledged;
  private int newest = -1;

  /** The newest record when a node went back to an older copy. */
  private int forkedAfter = -1;

  /** The newest record when the cluster forgot metadata. Its epochs may be above all later ones. */
  private int forgottenUpTo = -1;

  Ledger(OperatorWorld world) {
    this.world = world;
  }

  int acknowledged() {
    return acknowledged;
  }

  /** The highest number of an acknowledged record. */
  int newest() {
    return newest;
  }

  void onAcknowledged(PartitionId id, TopicPartition name, Entry entry) {
    if (!deleted.contains(id.topicId())) {
      Account account = accounts.computeIfAbsent(id, none -> new Account(name));
      account.entries.put(entry.number(), entry);
      account.owed.set(entry.number(), !expired.get(entry.number()));
      account.history = history(world.image(), id);
      noteEarlierLosses(account, entry.number());
      noteEarlierRot(id, account, entry);
      acknowledged++;
      newest = Math.max(newest, entry.number());
    }
  }

  /** A replica may report a record and lose its power before a slower one has it too. */
  private void noteEarlierLosses(Account account, int number) {
    everTorn.forEach(
        (node, records) -> {
          if (records.get(number) && !copies(world.node(node), account).get(number)) {
            account.harmed.set(number);
            account.harmedNodes.add(node);
            account.possiblyLost.computeIfAbsent(node, none -> new BitSet()).set(number);
          }
        });
  }

  /** The world may change a bit of a record that is stored, and still waits for a follower. */
  private void noteEarlierRot(PartitionId id, Account account, Entry entry) {
    for (OperatedNode node : world.nodes()) {
      if (node.hadAccident() && hasRotted(node, account, entry.number())) {
        world.note(
            "offset %s of %s has rotted before it is acknowledged", entry.offset(), account.name);
        account.harmed.set(entry.number());
        account.harmedNodes.add(node.id());
        world.image().partition(id).ifPresent(partition -> excuse(account, partition));
      }
    }
  }

  private static boolean hasRotted(OperatedNode node, Account account, int number) {
    return node.stored().present(account.name).get(number)
        && !node.stored().intact(account.name).get(number);
  }

  /** Notes that an operator has asked for the deletion of a topic. */
  void onDeleting(TopicId topic) {
    deleted.add(topic);
    accounts.keySet().removeIf(id -> id.topicId().equals(topic));
  }

  /** Notes that a tombstone is about to be sent for a value, which compaction may then remove. */
  void onDeletingKey(PartitionId id, int tombstone, int value) {
    Account account = accounts.get(id);
    if (account != null) {
      account.owed.clear(value);
      account.tombstones.put(tombstone, value);
    }
  }

  /** Notes that an operator deletes these records, or the source of their mirror. */
  void onExpiring(PartitionId id, long beforeOffset) {
    owed(id).stream()
        .filter(entry -> entry.offset() < beforeOffset)
        .forEach(entry -> accounts.get(id).owed.clear(entry.number()));
    Account account = accounts.get(id);
    if (account != null) {
      entries(account, account.orphaned).stream()
          .filter(entry -> entry.offset() < beforeOffset)
          .forEach(entry -> account.orphaned.clear(entry.number()));
    }
  }

  /** Notes that a retention which the operator has set may delete these records. */
  void onExpiring(PartitionId id, List<Integer> numbers) {
    numbers.forEach(expired::set);
    if (accounts.containsKey(id)) {
      accounts.get(id).owed.andNot(expired);
    }
  }

  /** Follows the uploads. The end of tiering takes the records that only the store has. */
  void onPointers(ClusterImage before, ClusterImage now) {
    accounts.forEach(
        (id, account) -> {
          if (!before
              .tier(id)
              .map(TierPointer::folder)
              .equals(now.tier(id).map(TierPointer::folder))) {
            onExpiring(
                id, without(account.history, staying(id, account)).stream().boxed().toList());
          }
          account.history = history(now, id);
        });
  }

  private BitSet history(ClusterImage image, PartitionId id) {
    return image
        .tier(id)
        .filter(pointer -> !SimulatedClients.isCompacted(image.topic(id.topicId()).orElseThrow()))
        .map(world.store()::records)
        .orElseGet(BitSet::new);
  }

  /**
   * The records that replicas have on their disks, and that no local retention is about to take.
   */
  private BitSet staying(PartitionId id, Account account) {
    BitSet local = new BitSet();
    if (!world.deletions().hasShortLocalRetention(id)) {
      world.image().partition(id).stream()
          .flatMap(partition -> partition.targetReplicas().stream().filter(partition::mayLead))
          .forEach(node -> local.or(localCopies(world.node(node), account)));
    }
    return local;
  }

  /** Whether each replica has all its records on its own disk. */
  boolean isAllLocal() {
    return accounts.entrySet().stream()
        .allMatch(
            each ->
                !world.deletions().hasShortLocalRetention(each.getKey())
                    && world.image().partition(each.getKey()).stream()
                        .flatMap(partition -> partition.replicas().stream())
                        .allMatch(
                            node ->
                                without(
                                        only(each.getValue().history, each.getValue().owed),
                                        localCopies(world.node(node), each.getValue()))
                                    .isEmpty()));
  }

  /** Whether the store has all owed records that pointers lead to. */
  boolean isStoreWhole() {
    BitSet stored = world.store().records();
    return accounts.values().stream()
        .allMatch(account -> without(only(account.history, account.owed), stored).isEmpty());
  }

  /** Notes which records the object store lacks from now on. */
  void onStoreLost(BitSet lost) {
    unmounted.clear();
    unmounted.or(lost);
    accounts.forEach((id, account) -> unmounted.andNot(staying(id, account)));
  }

  /** The records that the partition must serve, in the order of their offsets. */
  List<Entry> owed(PartitionId id) {
    Account account = accounts.get(id);
    return account == null ? List.of() : entries(account, account.owedValues());
  }

  private static List<Entry> entries(Account account, BitSet numbers) {
    return numbers.stream()
        .mapToObj(account.entries::get)
        .sorted(Comparator.comparingLong(Entry::offset))
        .toList();
  }

  /** Changes the disk of a stopped node, and notes which records it loses by that. */
  void harm(OperatedNode node, Cause cause, Runnable change) {
    harm(node, (id, lost) -> cause, change);
    node.removals().onHarmed();
  }

  /** The same for a loss that the node can tell only if it begins below this offset. */
  void harm(OperatedNode node, PartitionId partition, long knownEndOffset, Runnable change) {
    harm(
        node,
        (id, lost) ->
            id.equals(partition) && lost.get(0).offset() < knownEndOffset
                ? Cause.EVIDENT
                : Cause.SILENT,
        () -> {
          StoredRecords before = node.stored();
          change.run();
          Account account = accounts.get(partition);
          if (account != null && node.startsAsAfterPowerLoss()) {
            tearBehindGap(node, account, before, knownEndOffset);
          }
        });
    node.removals().onHarmed();
  }

  /**
   * The same for the journal of writes.
   *
   * @param isEvident false if it may look like a torn write, which only checkpoints can refute
   */
  void harmJournal(OperatedNode node, boolean isEvident, Runnable change) {
    ToLongFunction<PartitionId> knownEnd =
        id -> isEvident ? Long.MAX_VALUE : node.checkpointOf(id).recoveryPoint();
    harm(
        node,
        (id, lost) ->
            lost.get(0).offset() < knownEnd.applyAsLong(id) ? Cause.EVIDENT : Cause.POSSIBLE,
        () -> {
          StoredRecords before = node.stored();
          change.run();
          accounts.forEach(
              (id, account) -> tearBehindGap(node, account, before, knownEnd.applyAsLong(id)));
        });
    node.removals().onHarmed();
  }

  /** After a power loss, a log ends at its first gap above the known end. */
  private void tearBehindGap(
      OperatedNode node, Account account, StoredRecords before, long knownEndOffset) {
    BitSet left = node.stored().present(account.name);
    List<Entry> gap =
        entries(account, only(without(before.present(account.name), left), account.owed));
    if (!gap.isEmpty() && gap.get(0).offset() >= knownEndOffset) {
      BitSet cut = torn.computeIfAbsent(node.id(), none -> new BitSet());
      entries(account, only(left, account.owed)).stream()
          .filter(entry -> entry.offset() > gap.get(0).offset())
          .forEach(entry -> cut.set(entry.number()));
    }
  }

  private void harm(
      OperatedNode node, BiFunction<PartitionId, List<Entry>, Cause> causes, Runnable change) {
    requireLastCopies();
    StoredRecords before = node.stored();
    change.run();
    accounts.forEach(
        (id, account) -> {
          account.harmed.or(
              only(without(before.anywhere(), node.stored().anywhere()), account.owed));
          // These orphans were set aside and reported, until the world took them.
          account.orphaned.andNot(
              without(before.anywhere(), before.inLogs(), node.stored().anywhere()));
          BitSet gone = without(before.intact(account.name), copies(node, account));
          account.witnessed.computeIfPresent(
              node.id(),
              (same, had) ->
                  without(
                      had,
                      without(before.anywhere(), node.stored().anywhere()),
                      torn.getOrDefault(same, new BitSet())));
          BitSet lost = only(gone, account.owed);
          // An older copy may bring back a value whose tombstone has been compacted away.
          lost.or(
              without(
                  account.missingFrom(copies(node, account)),
                  account.missingFrom(before.intact(account.name))));
          account.harmed.or(lost);
          account.isHarmedInMove |=
              !lost.isEmpty()
                  && world.image().partition(id).filter(PartitionImage::isMoving).isPresent();
          // A node cannot tell whether the records in a hole were acknowledged.
          BitSet hole = without(before.intact(account.name), localCopies(node, account));
          if (!lost.isEmpty() || hole.previousSetBit(copies(node, account).length() - 1) >= 0) {
            account.harmedNodes.add(node.id());
          }
          Cause cause = lost.isEmpty() ? Cause.EVIDENT : causes.apply(id, entries(account, lost));
          if (cause != Cause.EVIDENT) {
            (cause == Cause.SILENT ? account.silentlyLost : account.possiblyLost)
                .computeIfAbsent(node.id(), none -> new BitSet())
                .or(lost);
          }
        });
    onImage(world.image());
  }

  /** Notes that a node is about to lose the file by which it knows of its earlier losses. */
  void onEvidenceLost(OperatedNode node) {
    for (Account account : accounts.values()) {
      BitSet lost = without(account.harmed, node.stored().present(account.name));
      account.possiblyLost.computeIfAbsent(node.id(), none -> new BitSet()).or(lost);
      if (!wasRestored() && without(lost, account.history).intersects(world.store().records())) {
        onRestored(); // Like an older copy, it lacks its own upload and does not know that.
      }
    }
    onImage(world.image());
  }

  /**
   * Notes that the metadata may go back to one of these images. Their replicas may then lead
   * without the records that they lack, and the replicas of today must keep and report those.
   */
  void onForgotten(List<ClusterImage> kept) {
    onRestored();
    forgottenUpTo = newest;
    accounts.forEach(
        (id, account) -> {
          Stream.concat(kept.stream(), Stream.of(world.image()))
              .flatMap(image -> image.partition(id).stream())
              .flatMap(partition -> partition.replicas().stream())
              .forEach(
                  node ->
                      account.unknowable.or(
                          without(account.owed, localCopies(world.node(node), account))));
          world.image().partition(id).ifPresent(partition -> noteWitnesses(account, partition));
        });
  }

  /** Notes that a node goes back to an older copy, which may lack its own uploads. */
  void onRestored() {
    forkedAfter = newest;
  }

  boolean wasRestored() {
    return forkedAfter >= 0;
  }

  /**
   * Notes that forgotten uploads return. Records that took their offsets while the store was silent
   * cannot be served too, so their replicas must keep and report them.
   */
  void onUploadsReturning() {
    accounts.forEach(
        (id, account) -> {
          if (world.image().tier(id).isPresent()) {
            account.owed.stream()
                .filter(number -> number > forkedAfter)
                .forEach(account.unknowable::set);
            noteWitnesses(account, world.image().partition(id).orElseThrow());
          }
        });
  }

  /** Cuts the power of a stopped node. */
  void losePower(OperatedNode node, Loss loss) {
    harm(
        node,
        (id, lost) -> Cause.POSSIBLE,
        () -> {
          StoredRecords synced = new StoredRecords(node.disk().afterPowerLoss(Loss.ALL_DROPPED, 0));
          BitSet unsynced = torn.computeIfAbsent(node.id(), none -> new BitSet());
          unsynced.or(without(node.stored().anywhere(), synced.anywhere()));
          // A synced copy that was set aside does not keep a record in the log.
          for (Account account : accounts.values()) {
            unsynced.or(without(node.stored().intact(account.name), synced.intact(account.name)));
          }
          everTorn.computeIfAbsent(node.id(), none -> new BitSet()).or(unsynced);
          node.reboot(loss);
        });
  }

  void onRecovered(OperatedNode node) {
    torn.remove(node.id());
  }

  private BitSet copies(OperatedNode node, Account account) {
    BitSet all = localCopies(node, account);
    all.or(account.history);
    return all;
  }

  private BitSet localCopies(OperatedNode node, Account account) {
    return without(node.stored().intact(account.name), torn.getOrDefault(node.id(), new BitSet()));
  }

  private BitSet copies(Collection<NodeId> nodes, Account account) {
    BitSet all = new BitSet();
    nodes.forEach(node -> all.or(copies(world.node(node), account)));
    return all;
  }

  /** Shows the next committed image to a group coordinator. */
  void requireOffsets(ClusterImage image) {
    offsets.onImage(image);
    world.check(
        offsets.areKeptExcept(deleted),
        "OffsetsAreKept: a group has lost its offset in a topic that nobody deleted");
  }

  /** Decides which of the harmed records are excused now. */
  void onImage(ClusterImage image) {
    accounts.forEach(
        (id, account) -> {
          PartitionImage partition = image.partition(id).orElse(null);
          if (partition != null && account.harmed.intersects(account.owed)) {
            excuse(account, partition);
          }
        });
  }

  private void excuse(Account account, PartitionImage partition) {
    account.destroyed.or(without(account.harmed, copies(partition.replicas(), account)));
    List<NodeId> trusted = partition.replicas().stream().filter(partition::mayLead).toList();
    BitSet safe = copies(trusted, account);
    account.possiblyLost.forEach(
        (node, lost) -> {
          lost.andNot(copies(world.node(node), account));
          account.unknowable.or(without(lost, safe));
        });
    account.silentlyLost.forEach(
        (node, lost) -> {
          lost.andNot(copies(world.node(node), account));
          if (trusted.contains(node)) {
            account.unknowable.or(lost);
          }
        });
    noteWitnesses(account, partition);
  }

  private void noteWitnesses(Account account, PartitionImage partition) {
    for (NodeId node : partition.replicas()) {
      account
          .witnessed
          .computeIfAbsent(node, none -> new BitSet())
          .or(only(account.unknowable, localCopies(world.node(node), account)));
    }
  }

  /** Checks that the nodes still have the orphans that they had, where {@code why} reports them. */
  void requireOrphansReported() {
    BitSet reported = new BitSet();
    for (OperatedNode node : world.operator().serving()) {
      reported.or(node.stored().inLogs());
      node.serving()
          .orElseThrow()
          .strays()
          .forEach(stray -> reported.or(node.stored().intact(Path.of(stray.path()))));
    }
    for (Account account : accounts.values()) {
      account.witnessed.forEach(
          (node, had) -> {
            BitSet silent =
                without(only(had, account.orphaned), reported, account.history, expired);
            world.check(
                silent.isEmpty(),
                "OrphansAreReported: node %s had %s, and no node reports them",
                node,
                describe(account, silent));
          });
    }
  }

  void requireLastCopies() {
    world.nodes().forEach(node -> node.removals().check());
    BitSet anywhere = world.store().records();
    world.nodes().forEach(node -> anywhere.or(node.stored().anywhere()));
    for (Account account : accounts.values()) {
      BitSet gone =
          without(
              account.owedValues(),
              anywhere,
              unmounted,
              account.destroyed,
              account.unknowable,
              account.accepted);
      if (!gone.isEmpty()) {
        world.fail("LastCopyIsKept: no disk has %s", describe(account, gone));
      }
    }
  }

  /** Checks that a new leader lacks nothing that one of these nodes knows to be committed. */
  void onElected(PartitionId id, NodeId leader, List<OperatedNode> witnesses) {
    Account account = accounts.get(id);
    if (account == null
        || world.node(leader).isGone() // It told what it had before the world wiped it.
        || !account.unknowable.intersects(account.owed)
        || !account.accepted.isEmpty()) {
      return;
    }
    BitSet missing = account.missingFrom(world.node(leader).stored().present(account.name));
    boolean hasForked = forgottenUpTo >= 0;
    if ((hasForked || world.image().awaitsStoreTakeover()) && world.image().tier(id).isPresent()) {
      missing.andNot(world.store().records()); // It serves only once it has these; see onServed.
    }
    for (OperatedNode witness : witnesses) {
      BitSet onlyHere = without(localCopies(world.node(leader), account), copies(witness, account));
      if (hasForked && onlyHere.stream().anyMatch(account.entries::containsKey)) {
        continue; // Each has acknowledged records of its own history; see requireOrphansReported.
      }
      long committed = witness.checkpointOf(id).highWatermark();
      BitSet known = only(missing, copies(witness, account));
      world.check(
          entries(account, known).stream().noneMatch(entry -> entry.offset() < committed),
          "LeaderHasAll: node %s is elected without %s, which node %s has",
          leader,
          describe(account, known),
          witness.id());
    }
  }

  /** Checks that the replicas which a change removes are not the last with some record. */
  void onChanged(PartitionId id, PartitionImage before, PartitionImage now) {
    Account account = accounts.get(id);
    if (account == null) {
      return;
    }
    if (now.lossAcceptedEpoch() > before.lossAcceptedEpoch() && now.leader().isPresent()) {
      // Another replica may lead before this one has served, and need not have lost the same.
      account.owed.andNot(
          without(account.accepted, copies(world.node(now.leader().get()), account)));
    }
    if (!before.isMoving()) {
      account.beforeMove = account.owedValues();
    }
    if (!account.isHarmedInMove && !now.replicas().containsAll(before.inSyncReplicas())) {
      BitSet dropped =
          without(
              only(account.owedValues(), copies(before.inSyncReplicas(), account)),
              copies(now.replicas(), account),
              account.unknowable,
              account.accepted);
      world.check(
          dropped.isEmpty(),
          "LastCopyIsKept: only removed replicas have %s",
          describe(account, dropped));
      BitSet moved =
          only(only(account.beforeMove, account.owed), copies(now.inSyncReplicas(), account));
      BitSet exposed = without(moved, synced(now.replicas(), account), account.history);
      world.check(
          exposed.isEmpty() || !exposed.intersects(synced(before.inSyncReplicas(), account)),
          "MovesAreDurable: only removed replicas have synced %s",
          describe(account, exposed));
    }
    account.isHarmedInMove &= now.isMoving();
  }

  private BitSet synced(Collection<NodeId> nodes, Account account) {
    BitSet all = new BitSet();
    nodes.stream()
        .map(node -> world.node(node).disk().afterPowerLoss(Loss.ALL_DROPPED, 0))
        .forEach(disk -> all.or(new StoredRecords(disk).intact(account.name)));
    return all;
  }

  /** Checks a follower that joins the in-sync replicas of a partition that nothing has harmed. */
  void onInSync(PartitionId id, NodeId follower) {
    Account account = accounts.get(id);
    if (account != null && account.harmed.isEmpty() && account.accepted.isEmpty()) {
      BitSet missing = account.missingFrom(world.node(follower).stored().present(account.name));
      missing.andNot(account.unknowable); // It cannot have more than its leader; see onServed.
      world.check(
          missing.isEmpty(),
          "InSyncHasAll: node %s is in sync without %s",
          follower,
          describe(account, missing));
    }
  }

  /** Checks a node that has just answered as the leader of this epoch. */
  void onServed(OperatedNode leader, PartitionId id, int leaderEpoch, long startOffset) {
    Account account = accounts.get(id);
    if (account == null) {
      return;
    }
    BitSet missing = account.missingFrom(leader.stored().present(account.name));
    account.owedValues().stream()
        .filter(number -> account.entries.get(number).offset() < startOffset)
        .forEach(missing::set);
    entries(account, missing).stream()
        .filter(entry -> entry.leaderEpoch() > leaderEpoch && entry.number() > forgottenUpTo)
        .forEach(entry -> missing.clear(entry.number()));
    if (missing.isEmpty()) {
      return;
    }
    BitSet lost = without(missing, account.unknowable, account.accepted);
    world.check(
        lost.isEmpty(),
        "LeaderHasAll: node %s leads in epoch %s without %s",
        leader.id(),
        leaderEpoch,
        describe(account, lost));
    world.note("excused: node %s leads without %s", leader.id(), describe(account, missing));
    account.orphaned.or(without(only(missing, account.owedValues()), account.accepted));
    account.owed.andNot(missing);
  }

  /** Whether a node lacks, without an excuse, a record up to this number. */
  boolean lacksUpTo(OperatedNode node, PartitionId id, int number) {
    Account account = accounts.get(id);
    return account != null
        && without(
                    account.missingFrom(node.stored().present(account.name)),
                    account.unknowable,
                    account.accepted)
                .previousSetBit(number)
            >= 0;
  }

  /** The replicas that may fairly lead after a loss: the longest, or any if some log has holes. */
  List<NodeId> candidates(PartitionId id, List<NodeId> running) {
    Account account = accounts.getOrDefault(id, new Account(world.name(id)));
    ToIntFunction<NodeId> newest =
        node -> only(world.node(node).stored().present(account.name), account.owed).length();
    int most = running.stream().mapToInt(newest).max().orElseThrow();
    boolean mayHaveHoles =
        running.stream()
            .anyMatch(
                node ->
                    account.harmedNodes.contains(node)
                        && !world.node(node).stored().present(account.name).isEmpty());
    return running.stream()
        .filter(node -> mayHaveHoles || newest.applyAsInt(node) == most)
        .toList();
  }

  /** Whether one of these nodes has all records of the partition. */
  boolean hasIntactCopy(PartitionId id, Collection<NodeId> nodes) {
    Account account = accounts.get(id);
    if (account == null) {
      return true;
    }
    // Replicas differ in whether compaction had applied a tombstone before it was lost.
    BitSet lostTombstones = new BitSet();
    account.tombstones.keySet().stream()
        .filter(number -> account.accepted.get(number) || account.unknowable.get(number))
        .forEach(lostTombstones::set);
    return nodes.stream()
        .map(node -> account.missingFrom(copies(world.node(node), account)))
        .anyMatch(missing -> without(missing, lostTombstones).isEmpty());
  }

  /** Gives up the records that one of these candidates lacks, and all that follow a rotted one. */
  void acceptLoss(PartitionId id, Collection<NodeId> candidates) {
    Account account = accounts.get(id);
    for (NodeId node : account == null ? List.<NodeId>of() : candidates) {
      BitSet intact = copies(world.node(node), account);
      int rotted = without(world.node(node).stored().present(account.name), intact).nextSetBit(0);
      account.accepted.or(without(account.owed, rotted < 0 ? intact : intact.get(0, rotted)));
    }
  }

  private static String describe(Account account, BitSet numbers) {
    List<Entry> all = entries(account, numbers);
    return all.isEmpty()
        ? ""
        : "%s records of %s, offsets %s to %s"
            .formatted(
                all.size(), account.name, all.get(0).offset(), all.get(all.size() - 1).offset());
  }
}
