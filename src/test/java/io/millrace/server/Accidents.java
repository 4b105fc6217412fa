package io.millrace.server;

import io.millrace.log.AtomicFile;
import io.millrace.log.simulation.Loss;
import io.millrace.log.simulation.SimulatedDisk;
import io.millrace.log.simulation.StoredJournal;
import io.millrace.metadata.MemberId;
import io.millrace.model.NodeId;
import io.millrace.model.PartitionId;
import io.millrace.model.control.ControllerCommand;
import io.millrace.model.image.BrokerImage;
import io.millrace.record.BatchHeader;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.TreeMap;
import java.util.function.Consumer;

/**
 * The harm that lasts: lost machines and disks, restored copies, and lost or damaged files. It may
 * destroy the last copy of a record, which the {@link Ledger} then excuses. It leaves a majority of
 * the voters, or keeps the files that the operator can put back.
 */
final class Accidents {
  private static final Path METADATA = OperatedNode.DATA.resolve("metadata");

  /** A copy of a node's disk, with the node's registration and the voters when it was taken. */
  private record Backup(
      SimulatedDisk disk, String directoryId, long brokerEpoch, int voterChanges) {}

  private final OperatorWorld world;
  private final Operator operator;
  private final Random random;
  private final Map<NodeId, Backup> backups = new HashMap<>();

  Accidents(OperatorWorld world, Operator operator) {
    this.world = world;
    this.operator = operator;
    this.random = world.random();
  }

  void happen(OperatorAction accident) {
    switch (accident) {
      case REPLACE_DISK -> strike(this::replaceDisk);
      case RESTORE_BACKUP -> restoreBackup();
      case RESTORE_UNNOTICED -> new Forks(world, operator).restoreUnnoticed();
      case LOSE_MACHINE -> loseMachine();
      case LOSE_MAJORITY -> loseMajority(survivor -> {}, () -> {});
      case LOSE_FOLDER, LOSE_SEGMENT, LOSE_CHECKPOINTS ->
          strike(node -> damagePartition(node, accident));
      case LOSE_JOURNAL -> loseJournal();
      case ROT -> operator.somePartition().forEach(this::rot);
      case CUT_METADATA, LOSE_METADATA -> strike(node -> damageMetadata(node, accident));
      default -> throw new IllegalArgumentException(accident + " is no accident");
    }
  }

  /** Copies the disks of some running nodes, as snapshots of their volumes do. */
  void takeBackups() {
    for (OperatedNode node : operator.serving()) {
      if (!backups.containsKey(node.id())
          || backups.get(node.id()).voterChanges() != world.history().voterChanges()
          || random.nextInt(3) == 0) {
        world
            .image()
            .broker(node.id())
            .ifPresent(
                broker ->
                    backups.put(
                        node.id(),
                        new Backup(
                            copy(node.disk()),
                            broker.directoryId(),
                            broker.incarnation(),
                            world.history().voterChanges())));
      }
    }
  }

  static SimulatedDisk copy(SimulatedDisk disk) {
    return disk.afterPowerLoss(Loss.NOTHING_LOST, 0);
  }

  /** Harms a node while it alone is stopped, or while all are and it was the last to stop. */
  private void strike(Consumer<OperatedNode> harm) {
    OperatedNode victim = world.pick(world.nodes());
    if (victim.serving().isEmpty()) {
      return;
    }
    boolean stopsAll = random.nextBoolean();
    if (stopsAll) {
      operator.shuffled(world.others(victim)).forEach(operator::stop);
    }
    if (random.nextInt(3) == 0) {
      victim.disable();
      world.outages().kill(victim);
    } else {
      operator.stop(victim);
    }
    world.pass(random.nextInt(1_000));
    harm.accept(victim);
    if (random.nextBoolean()) {
      victim.enable();
      world.pass(random.nextInt(6_000));
    }
    operator.startAll();
  }

  /** Restores a copy from an earlier broker epoch, or one of the present after all were killed. */
  private void restoreBackup() {
    if (random.nextBoolean()) {
      operator.restartOneByOne();
      world.pass(2_000);
    } else if (operator.serving().size() == world.nodes().size()) {
      world.topics().stream()
          .limit(1)
          .forEach(topic -> operator.alter(topic.name(), Map.of("min.insync.replicas", "1")));
      backups.clear();
      takeBackups();
      world.pass(5_000);
      world.nodes().forEach(OperatedNode::disable);
      world.nodes().forEach(world.outages()::kill);
      OperatedNode victim = world.pick(world.nodes());
      restoreBackup(victim);
      if (random.nextBoolean()) {
        // A silent machine is fenced only after the others have registered, so it is in sync last.
        world.outages().cut(victim, world.others(victim), 10_000);
        world.others(victim).forEach(OperatedNode::enable);
        world.await(world.outages()::isCalm, 15_000);
      }
      world.nodes().forEach(OperatedNode::enable);
      return;
    }
    strike(this::restoreBackup);
  }

  private void replaceDisk(OperatedNode node) {
    if (world.history().canLose(node)) {
      world.note("accident: node %s gets an empty disk", node.id());
      wipe(node);
    }
  }

  private void wipe(OperatedNode node) {
    node.onAccident();
    world.history().onLost(node);
    world.ledger().harm(node, Ledger.Cause.EVIDENT, () -> node.mount(new SimulatedDisk()));
    node.keepUndamaged(null);
  }

  private void loseMachine() {
    OperatedNode node = world.pick(world.nodes());
    if (node.serving().isPresent() && world.history().canLose(node)) {
      world.note("accident: node %s is gone for good", node.id());
      node.kill();
      wipe(node);
      node.retire();
      world.pass(random.nextInt(8_000));
      if (random.nextBoolean()) {
        operator.command(new ControllerCommand.DrainBroker(node.id(), true));
      }
    }
  }

  /** Loses the disks of most other nodes, and goes on from one voter. */
  void loseMajority(Consumer<OperatedNode> beforeLoss, Runnable beforeStart) {
    List<OperatedNode> voters =
        operator.serving().stream()
            .filter(
                node ->
                    node.serving()
                        .flatMap(NodeProcess::member)
                        .filter(world.history().voters()::contains)
                        .isPresent())
            .toList();
    if (operator.isAlone()
        || voters.isEmpty()
        || operator.serving().size() < world.nodes().size()) {
      return;
    }
    OperatedNode survivor = world.pick(voters);
    world.note("accident: only node %s is sure to survive", survivor.id());
    beforeLoss.accept(survivor);
    List<OperatedNode> others = world.others(survivor);
    others.forEach(OperatedNode::disable);
    others.forEach(OperatedNode::kill);
    world.pass(random.nextInt(20_000));
    operator.stop(survivor);
    for (OperatedNode node : others) {
      node.onAccident();
      if (random.nextInt(3) == 0) {
        operator.remedies().rejoin(node);
      } else {
        wipe(node);
      }
    }
    world.check(
        operator.remedies().recover(survivor),
        "Heals: voter %s cannot be recovered",
        survivor.id());
    beforeStart.run();
    operator.startAll();
  }

  /**
   * Restores a whole disk. Raft assumes that members keep their votes and entries, and a copy
   * cannot be told from a true disk by itself. So it is one of the present voters, and the others
   * have all entries or know that it is old.
   */
  private void restoreBackup(OperatedNode node) {
    Backup backup = backups.get(node.id());
    BrokerImage broker = world.image().broker(node.id()).orElse(null);
    if (backup == null
        || broker == null
        || !broker.directoryId().equals(backup.directoryId())
        || backup.voterChanges() != world.history().voterChanges()
        || !world.history().canLose(node)) {
      return;
    }
    boolean isKnownToBeOld = backup.brokerEpoch() < broker.incarnation();
    if (world.history().isSafeOnOthers(node)
        || world.history().othersKnowLaterEpoch(node, backup.brokerEpoch())) {
      if (isKnownToBeOld) {
        world
            .history()
            .onOlderCopy(new MemberId(node.id(), backup.directoryId()), backup.brokerEpoch());
      }
      world.note(
          "accident: node %s is restored from broker epoch %s", node.id(), backup.brokerEpoch());
      node.onAccident();
      world.history().onLost(node);
      world
          .ledger()
          .harm(
              node,
              isKnownToBeOld ? Ledger.Cause.POSSIBLE : Ledger.Cause.SILENT,
              () -> node.mount(copy(backup.disk())));
      world.ledger().onEvidenceLost(node);
      node.keepUndamaged(null);
    }
  }

  private List<Path> segments(OperatedNode node, PartitionId id) {
    Path folder = OperatedNode.folder(world.name(id));
    return node.disk().files(OperatedNode.DATA).stream()
        .filter(file -> file.getParent().equals(folder) && file.toString().endsWith(".log"))
        .toList();
  }

  private void damagePartition(OperatedNode node, OperatorAction accident) {
    List<PartitionId> held =
        world.partitions().stream().filter(id -> !segments(node, id).isEmpty()).toList();
    if (held.isEmpty() || node.undamaged().isPresent()) {
      return;
    }
    PartitionId id = world.pick(held);
    List<Path> segments = segments(node, id);
    Path last = segments.get(segments.size() - 1);
    if (accident == OperatorAction.LOSE_FOLDER) {
      loseRecords(node, id, () -> remove(node, last.getParent()));
    } else if (accident == OperatorAction.LOSE_SEGMENT) {
      Runnable loss =
          world.pick(
              List.of(
                  () -> remove(node, segments.get(0)),
                  () -> remove(node, world.pick(segments)),
                  () -> cut(node, last)));
      loseRecords(node, id, loss);
    } else {
      loseCheckpoints(node, segments);
    }
  }

  private void loseCheckpoints(OperatedNode node, List<Path> segments) {
    Path checkpoints = OperatedNode.DATA.resolve("checkpoints");
    Path last = segments.get(segments.size() - 1);
    world.ledger().onEvidenceLost(node);
    if (random.nextBoolean()) {
      world
          .ledger()
          .harm(
              node,
              Ledger.Cause.POSSIBLE,
              () -> List.of(checkpoints, last).forEach(file -> remove(node, file)));
    } else {
      world.outages().losePower(node);
      remove(node, checkpoints);
      rot(node, segments.get(0));
    }
  }

  /** A node can tell that it has lost records only below its checkpoint. */
  private void loseRecords(OperatedNode node, PartitionId id, Runnable loss) {
    node.mount(copy(node.disk()));
    world.ledger().harm(node, id, node.checkpointOf(id).recoveryPoint(), loss);
  }

  /** Changes a bit of an old record on some replicas, whether their nodes run or not. */
  void rot(PartitionId id) {
    for (OperatedNode node : world.nodes()) {
      List<Path> segments = segments(node, id);
      // Beyond the recovery point, nobody could tell rot from a write that a power loss has torn.
      long synced =
          segments.isEmpty() || node.undamaged().isPresent()
              ? 0
              : node.checkpointOf(id).recoveryPoint();
      int old =
          (int)
                  segments.stream()
                      .filter(segment -> StoredRecords.baseOffset(segment) <= synced)
                      .count()
              - 1;
      if (old > 0 && random.nextInt(3) > 0) {
        rot(node, world.pick(segments.subList(0, old)));
        if (!node.settings().get("log.hot.bytes").equals("0")) {
          node.kill(); // Nobody reads the disk while the records are in memory.
        }
      }
    }
  }

  private void rot(OperatedNode node, Path segment) {
    if (!node.disk().files(OperatedNode.DATA).contains(segment)) {
      return;
    }
    ByteBuffer bytes = ByteBuffer.wrap(OperatedNode.bytes(node.disk(), segment));
    List<Integer> batches =
        StoredRecords.batches(bytes).stream()
            .filter(at -> StoredRecords.number(bytes, at) >= 0)
            .toList();
    if (!batches.isEmpty()) {
      int position = world.pick(batches) + BatchHeader.SIZE_BYTES + 1;
      world.ledger().harm(node, Ledger.Cause.EVIDENT, () -> flip(node, segment, position));
    }
  }

  /** Lets records that are in a journal meet a truncation, a power loss, and damage. */
  private void loseJournal() {
    Map<String, String> settings = new TreeMap<>();
    settings.put("flush.mode", "ack");
    settings.put("segment.bytes", world.pick(List.of("2048", "65536", "65536")));
    world.topics().forEach(topic -> operator.alter(topic.name(), settings));
    if (!operator.isAlone()) {
      OperatedNode deposed = busiestLeader();
      writeToJournal(deposed);
      world.outages().cut(deposed, world.others(deposed), 5_000);
      writeTogether(deposed);
      world.pass(8_000);
    }
    for (boolean isHarmed : List.of(false, true)) {
      OperatedNode node = busiestLeader();
      writeToJournal(node);
      SimulatedDisk older = copy(node.disk());
      for (int i = random.nextInt(4); i >= 0; i--) {
        writeToJournal(node);
      }
      world.pass(world.pick(List.of(0, 0, 1_000)));
      node.disable();
      world.outages().kill(node);
      if (!isHarmed) {
        world.outages().losePower(node);
      } else if (node.undamaged().isEmpty()) {
        damageJournal(node, older);
      }
      node.enable();
    }
  }

  private OperatedNode busiestLeader() {
    world.await(() -> operator.serving().size() == world.nodes().size(), 5_000);
    return Collections.max(world.nodes(), Comparator.comparingInt(node -> ledBy(node).size()));
  }

  /** Writes until only the node's journal has made some record durable, but not for ever. */
  private void writeToJournal(OperatedNode node) {
    for (int i = 0; i < 8; i++) {
      writeTogether(node);
      SimulatedDisk left = node.disk().afterPowerLoss(Loss.ALL_DROPPED, 0);
      if (!new StoredRecords(left).inLogs().equals(StoredRecords.inSegments(left).inLogs())) {
        return;
      }
    }
  }

  private List<PartitionId> ledBy(OperatedNode node) {
    return world.partitions().stream()
        .filter(id -> world.clients().leaders(id).contains(node))
        .toList();
  }

  /** Writes twice to each of its partitions, since the first record finds no company. */
  private void writeTogether(OperatedNode node) {
    for (int i = 0; i < 2; i++) {
      for (PartitionId id : ledBy(node).size() > 1 ? ledBy(node) : world.partitions()) {
        world
            .clients()
            .leaders(id)
            .forEach(leader -> world.clients().produce(leader, id, () -> {}));
      }
    }
    world.pass(20);
  }

  private void damageJournal(OperatedNode node, SimulatedDisk older) {
    if (random.nextInt(4) > 0) {
      world.note("node %s loses its power", node.id());
      world.ledger().losePower(node, Loss.ALL_DROPPED);
    }
    node.mount(copy(node.disk()));
    SimulatedDisk whole = copy(node.disk());
    List<StoredJournal.Entry> entries = StoredRecords.journal(whole).entries();
    if (entries.isEmpty()) {
      return;
    }
    StoredJournal.Entry hit = world.pick(entries);
    boolean isState = random.nextInt(3) == 0;
    boolean isFollowed =
        entries.stream()
            .anyMatch(next -> next.file().equals(hit.file()) && next.block() > hit.block());
    Path file = OperatedNode.DATA.resolve(isState ? StoredJournal.STATE : hit.file());
    int position = (isState ? 0 : hit.block()) + random.nextInt(26);
    switch (random.nextInt(4)) {
      case 0 -> world.ledger().harmJournal(node, true, () -> remove(node, file));
      case 1 -> world.ledger().harmJournal(node, true, () -> cut(node, file));
      case 2 ->
          world.ledger().harmJournal(node, isState || isFollowed, () -> flip(node, file, position));
      default -> putBack(node, file, older);
    }
    if (random.nextBoolean()) {
      node.enable();
      world.pass(random.nextInt(4_000));
      operator.stop(node);
      putBack(node, file, whole);
    }
  }

  private void putBack(OperatedNode node, Path file, SimulatedDisk from) {
    if (from.files(OperatedNode.DATA).contains(file)) {
      Change copying = disk -> AtomicFile.replace(disk, file, from.bytes(file));
      world.ledger().harmJournal(node, false, () -> change(node, "gets back", file, copying));
    }
  }

  /** After a power loss the manifest may lag, so that a cut journal passes for a torn write. */
  private void damageMetadata(OperatedNode node, OperatorAction accident) {
    List<Path> logs =
        node.disk().files(OperatedNode.DATA).stream()
            .filter(
                file ->
                    file.getParent().equals(METADATA) && file.toString().matches(".*\\.(log|raft)"))
            .toList();
    if (node.hasRebooted() || node.undamaged().isPresent()) {
      return;
    }
    node.mount(copy(node.disk()));
    node.keepUndamaged(copy(node.disk()));
    Path newest =
        logs.isEmpty() ? OperatedNode.DATA.resolve("manifest") : logs.get(logs.size() - 1);
    Path identity =
        OperatedNode.DATA.resolve(
            world.pick(List.of("manifest", "meta.properties", "cluster.properties")));
    switch (random.nextInt(4) + (accident == OperatorAction.CUT_METADATA ? 0 : 4)) {
      case 0, 1 -> cut(node, newest);
      case 2 ->
          flip(
              node, newest, OperatedNode.bytes(node.disk(), newest).length - 1 - random.nextInt(8));
      case 3 -> restoreMetadata(node);
      case 4, 5 -> remove(node, newest);
      case 6 -> remove(node, identity);
      default -> {
        remove(node, METADATA);
        remove(node, OperatedNode.DATA.resolve("cluster.properties"));
      }
    }
  }

  private void restoreMetadata(OperatedNode node) {
    Backup backup = backups.get(node.id());
    if (backup != null) {
      remove(node, METADATA);
      change(
          node,
          "gets back an older",
          METADATA,
          disk -> {
            disk.createDirectories(METADATA);
            for (Path file : backup.disk().files(OperatedNode.DATA)) {
              if (file.getParent().equals(METADATA)) {
                disk.open(file, true).write(ByteBuffer.wrap(backup.disk().bytes(file)), 0);
              }
            }
          });
    }
  }

  private void remove(OperatedNode node, Path path) {
    change(node, "loses", path, disk -> disk.delete(path));
  }

  private void cut(OperatedNode node, Path file) {
    change(
        node,
        "loses the end of",
        file,
        disk ->
            disk.open(file, true).truncate(random.nextInt(Math.max(1, disk.bytes(file).length))));
  }

  private void flip(OperatedNode node, Path file, int position) {
    change(
        node,
        "has a changed bit in",
        file,
        disk -> {
          if (position >= 0) {
            disk.flipByte(file, position);
          }
        });
  }

  private interface Change {
    void apply(SimulatedDisk disk) throws IOException;
  }

  private void change(OperatedNode node, String what, Path path, Change change) {
    world.note("accident: node %s %s %s", node.id(), what, path);
    node.onAccident();
    try {
      change.apply(node.disk());
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
    node.mount(node.process().isPresent() ? node.disk() : copy(node.disk()));
  }
}
