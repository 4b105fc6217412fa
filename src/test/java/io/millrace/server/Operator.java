package io.millrace.server;

import io.millrace.model.NodeId;
import io.millrace.model.PartitionId;
import io.millrace.model.TopicName;
import io.millrace.model.control.ControllerCommand;
import io.millrace.model.control.ControllerResult;
import io.millrace.model.image.BrokerImage;
import io.millrace.model.image.PartitionImage;
import io.vertx.core.Promise;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;

/**
 * The operator of an {@link OperatorWorld}, who does one thing after the other through the commands
 * of any running node. A command may be refused or time out; that is the program's right.
 */
final class Operator {
  private static final long COMMAND_MS = 6_000;
  private static final long STOP_MS = 12_000;

  /** The time until compaction may have removed a new tombstone. */
  private static final long TOMBSTONES_MS = 70_000;

  private static final List<TopicName> TOPICS =
      List.of(new TopicName("flights"), new TopicName("orders"));

  private final OperatorWorld world;
  private final Random random;

  private final Accidents accidents;
  private final Remedies remedies;
  private final Tiering tiering;
  private final Map<PartitionId, Set<Set<NodeId>>> targets = new HashMap<>();

  Operator(OperatorWorld world) {
    this.world = world;
    this.random = world.random();
    this.accidents = new Accidents(world, this);
    this.tiering = new Tiering(world, this);
    this.remedies = new Remedies(world, this);
  }

  void install(int nodes) {
    formCluster(nodes);
    accidents.takeBackups();
    TOPICS.forEach(this::createTopic);
  }

  void formCluster(int nodes) {
    OperatedNode first = world.addNode();
    if (nodes > 1) {
      seed(first);
      first.settings().put("cluster.bootstrap", "true");
    }
    first.enable();
    world.await(() -> first.serving().isPresent(), STOP_MS);
    first.settings().remove("cluster.bootstrap");
    for (int i = 1; i < nodes; i++) {
      seed(world.addNode()).enable();
    }
    world.check(
        world.await(() -> serving().size() == nodes, 30_000),
        "Heals: no cluster forms: %s",
        world.nodes());
  }

  static OperatedNode seed(OperatedNode node) {
    node.settings().put("cluster.seeds", "seed:7800");
    return node;
  }

  boolean isAlone() {
    return !world.nodes().get(0).settings().containsKey("cluster.seeds");
  }

  void act(OperatorAction action) {
    remedies.apply();
    TOPICS.stream().filter(name -> world.image().topic(name).isEmpty()).forEach(this::createTopic);
    world.note("next: %s", action);
    switch (action) {
      case MOVE_THERE_AND_BACK -> moveThereAndBack();
      case MOVE_AND_CANCEL -> moveAndCancel();
      case MOVE_WHILE_DOWN -> moveWhileDown();
      case ALTER_REPLICATION_FACTOR -> alterReplicationFactor();
      case DRAIN -> drain();
      case CANCEL_DRAINS -> cancelDrains();
      case ADD_NODE -> addNode();
      case RECREATE_TOPIC -> recreateTopic();
      case RESTART_ONE_BY_ONE -> restartOneByOne();
      case RESTART_ALL -> restartAll();
      case MISCONFIGURE -> misconfigure();
      case FILL_DISK -> restartOnFullDisk();
      case DELETE_RECORDS -> deleteRecords();
      case SHORTEN_RETENTION -> world.deletions().shortenRetention(world.pick(TOPICS));
      case CHANGE_SETTINGS -> changeSettings();
      case TIER_ON -> tiering.turnOn(world.pick(TOPICS), random.nextInt(3) > 0);
      case TIER_OFF -> tiering.turnOff(mostlyUncompacted(), accidents);
      case WRONG_STORE -> tiering.replaceStore(mostlyUncompacted(), random.nextBoolean());
      case UNDO -> new Undo(world, this).run(mostlyUncompacted());
      case RECOVER_BEHIND_STORE -> tiering.recoverBehindStore(world.pick(TOPICS), accidents);
      case ROT_AND_LOWER_FACTOR -> rotAndLowerFactor();
      default -> accidents.happen(action);
    }
    accidents.takeBackups();
  }

  private TopicName mostlyUncompacted() {
    TopicName first = world.pick(TOPICS);
    return world.image().topic(first).filter(SimulatedClients::isCompacted).isPresent()
        ? world.pick(TOPICS)
        : first;
  }

  List<OperatedNode> serving() {
    return world.nodes().stream().filter(node -> node.serving().isPresent()).toList();
  }

  /** Gives a command to some node; returns whether it succeeded. */
  boolean command(ControllerCommand<?> command) {
    if (!world.await(() -> !serving().isEmpty(), COMMAND_MS)) {
      return false;
    }
    NodeProcess process = world.pick(serving()).serving().orElseThrow();
    world.note("operator: %s", command);
    if (command instanceof ControllerCommand.DeleteTopic delete) {
      // Only now: while no node served, a recovery may have given the name to another topic.
      world.image().topic(delete.name()).ifPresent(topic -> world.ledger().onDeleting(topic.id()));
    }
    Promise<ControllerResult> result = Promise.promise();
    process.execute(() -> process.metadata().execute(command).onComplete(result));
    boolean done = world.await(result.future(), COMMAND_MS);
    if (!done) {
      world.note("operator: that failed: %s", result.future().cause());
    }
    return done;
  }

  private void createTopic(TopicName name) {
    int factor = Math.max(1, Math.min(serving().size(), world.pick(List.of(1, 2, 2, 3, 3, 3))));
    Map<String, String> settings = new TreeMap<>();
    settings.put("segment.bytes", "1024");
    settings.put("min.insync.replicas", world.pick(List.of("1", "2", "2")));
    settings.put("flush.mode", world.pickFlushMode());
    settings.remove("flush.mode", "");
    if (random.nextInt(3) == 0) {
      settings.put("cleanup.policy", "compact");
      settings.put("delete.retention.ms", "500");
      settings.put("min.cleanable.dirty.ratio", "0.01");
    }
    command(new ControllerCommand.CreateTopic(name, 2, factor, settings, false));
  }

  void recreateTopic() {
    TopicName name = world.pick(TOPICS);
    deleteTopic(name);
    createTopic(name);
  }

  void deleteTopic(TopicName name) {
    // A deletion that timed out might still hit the next topic of this name.
    for (int i = 0; i < 20 && world.image().topic(name).isPresent(); i++) {
      if (!command(new ControllerCommand.DeleteTopic(name))) {
        world.pass(15_000);
      }
    }
  }

  /** Takes a replica away and gives it back soon, mostly under the same leader. */
  private void moveThereAndBack() {
    for (PartitionId id : somePartition()) {
      List<NodeId> home = partition(id).targetReplicas();
      if (random.nextBoolean()) {
        delayFetches(id, home.get(home.size() - 1));
      }
      move(id, replaced(home, home.size() - 1));
      world.await(
          () -> world.image().partition(id).filter(PartitionImage::isMoving).isEmpty(), 5_000);
      world.pass(random.nextInt(1_000));
      List<NodeId> back = new ArrayList<>(home);
      if (random.nextBoolean()) {
        back.set(0, replaced(home, 0).get(0));
      }
      move(id, back);
    }
  }

  /** Lets a fetch of this follower arrive when it may have been removed and added again. */
  private void delayFetches(PartitionId id, NodeId follower) {
    for (NodeId leader : partition(id).leader().stream().toList()) {
      world
          .outages()
          .stall(world.node(follower), world.node(leader), 1_500 + random.nextInt(1_000));
      world.pass(600);
    }
  }

  /** Lets the first replica of a partition be joined by one that is copied anew. */
  void renewSecondReplica(PartitionId id) {
    NodeId first = partition(id).targetReplicas().get(0);
    List<NodeId> pair = replaced(List.of(first, first), 0);
    for (List<NodeId> target : List.of(List.of(first), pair)) {
      move(id, target);
      world.await(
          () -> world.image().partition(id).filter(PartitionImage::isMoving).isEmpty(), 8_000);
    }
  }

  private void moveAndCancel() {
    for (PartitionId id : somePartition()) {
      List<NodeId> home = partition(id).targetReplicas();
      move(id, replaced(home, random.nextInt(home.size())));
      if (random.nextBoolean()) {
        command(new ControllerCommand.ReassignPartitions(Map.of(id, Optional.empty())));
      }
    }
  }

  /** Moves a replica off a stopped node, and back after the partition has been written to. */
  private void moveWhileDown() {
    List<PartitionId> compacted =
        world.topics().stream()
            .filter(SimulatedClients::isCompacted)
            .map(topic -> topic.partitionId(0))
            .limit(1)
            .toList();
    for (PartitionId id : compacted.isEmpty() ? somePartition() : compacted) {
      List<NodeId> home = partition(id).targetReplicas();
      OperatedNode node = world.node(home.get(home.size() - 1));
      stop(node);
      move(id, replaced(home, home.size() - 1));
      world.clients().burst(id, 80);
      world.pass(
          compacted.isEmpty() || random.nextBoolean() ? random.nextInt(15_000) : TOMBSTONES_MS);
      move(id, home);
      node.enable();
    }
  }

  /** Runs one node of a cluster for a while without its retention setting, or with a wrong date. */
  private void misconfigure() {
    OperatedNode node = world.pick(world.nodes());
    if (serving().size() < 2 || serving().size() < world.image().brokers().size()) {
      return;
    }
    Map<String, String> right = Map.copyOf(node.settings());
    stop(node);
    if (random.nextBoolean()) {
      world.note("operator: node %s lacks its retention setting", node.id());
      node.settings().remove("topic.defaults.retention.ms");
    } else {
      world.note("operator: node %s has a wrong date", node.id());
      node.setClockAhead(TimeUnit.DAYS.toMillis(365));
    }
    node.enable();
    world.pass(4_000 + random.nextInt(8_000));
    stop(node);
    node.settings().putAll(right);
    node.setClockAhead(0);
    node.enable();
  }

  private void restartOnFullDisk() {
    OperatedNode node = world.pick(world.nodes());
    if (node.serving().isPresent()) {
      stop(node);
      world.note("operator: the disk of node %s is full", node.id());
      node.fillDisk();
      node.enable();
      world.check(
          !world.await(() -> node.refusals() > 0, 3_000),
          "Heals: a full disk keeps node %s from starting: %s",
          node.id(),
          node.refusal());
      node.addSpace();
    }
  }

  /** Lets the partitions of a topic have more or fewer replicas. */
  private void alterReplicationFactor() {
    command(
        new ControllerCommand.AlterReplicationFactor(world.pick(TOPICS), 1 + random.nextInt(3)));
  }

  /** Deletes records. Sometimes they have to be erased, or a disk fills up while they are kept. */
  private void deleteRecords() {
    if (random.nextBoolean()) {
      world.deletions().deleteWhileFollowerIsAway();
    }
    partitionsOf(world.pick(TOPICS)).forEach(world.deletions()::deleteRecords);
    OperatedNode node = world.pick(world.nodes());
    if (random.nextInt(3) == 0) {
      node.serving().ifPresent(node.removals()::purge);
    } else if (random.nextBoolean()) {
      restartOnFullDisk();
    }
  }

  /** Goes down to one replica while nobody has read the damage of some. */
  private void rotAndLowerFactor() {
    TopicName topic = world.pick(TOPICS);
    partitionsOf(topic).forEach(accidents::rot);
    command(new ControllerCommand.AlterReplicationFactor(topic, 1));
  }

  /** Changes a setting that must cost no record, of a topic and of the cluster. */
  private void changeSettings() {
    alter(
        world.pick(TOPICS),
        world.pick(
            List.of(
                Map.of("segment.bytes", "2048"),
                Map.of("segment.ms", "3"),
                Map.of("flush.mode", world.pickFlushMode()),
                Map.of("min.insync.replicas", world.pick(List.of("1", "2", "3"))))));
    long retentionMs = world.pick(List.of(-1L, TimeUnit.DAYS.toMillis(70)));
    command(
        new ControllerCommand.AlterBrokerSettings(
            Optional.empty(),
            Map.of("topic.defaults.retention.ms", Long.toString(retentionMs)),
            false));
  }

  /** Changes settings of a topic; returns whether that succeeded. */
  boolean alter(TopicName topic, Map<String, String> changes) {
    return command(new ControllerCommand.AlterTopic(topic, changes));
  }

  List<PartitionId> partitionsOf(TopicName topic) {
    return world.partitions().stream().filter(id -> world.name(id).topic().equals(topic)).toList();
  }

  Tiering tiering() {
    return tiering;
  }

  Remedies remedies() {
    return remedies;
  }

  /** One partition, or none if there is no topic. */
  List<PartitionId> somePartition() {
    return world.partitions().isEmpty() ? List.of() : List.of(world.pick(world.partitions()));
  }

  PartitionImage partition(PartitionId id) {
    return world.image().partition(id).orElseThrow();
  }

  /** These replicas, with another node at one position if there is one. */
  private List<NodeId> replaced(List<NodeId> replicas, int position) {
    List<NodeId> spare =
        world.nodes().stream().map(OperatedNode::id).filter(id -> !replicas.contains(id)).toList();
    List<NodeId> target = new ArrayList<>(replicas);
    if (!spare.isEmpty()) {
      target.set(position, world.pick(spare));
    }
    return target;
  }

  void move(PartitionId id, List<NodeId> target) {
    targets.computeIfAbsent(id, none -> new HashSet<>()).add(Set.copyOf(target));
    command(new ControllerCommand.ReassignPartitions(Map.of(id, Optional.of(target))));
  }

  /** Whether the operator has ever asked for just these replicas. */
  boolean hasAskedFor(PartitionId id, List<NodeId> replicas) {
    return targets.getOrDefault(id, Set.of()).contains(Set.copyOf(replicas));
  }

  private void drain() {
    command(new ControllerCommand.DrainBroker(world.pick(world.nodes()).id(), true));
  }

  void cancelDrains() {
    for (BrokerImage broker : world.image().brokers()) {
      if (broker.draining() && !world.node(broker.id()).isGone()) {
        command(new ControllerCommand.DrainBroker(broker.id(), false));
      }
    }
  }

  /** Adds a node; a single node first becomes a cluster of one. */
  void addNode() {
    if (isAlone()) {
      OperatedNode first = world.nodes().get(0);
      stop(first);
      seed(first).enable();
    }
    if (world.nodes().size() < OperatorWorld.MAX_NODES) {
      seed(world.addNode()).enable();
    }
  }

  /** Stops a node with SIGTERM, and with SIGKILL if that takes too long. */
  void stop(OperatedNode node) {
    world.note("operator: stops node %s", node.id());
    node.disable();
    node.process().ifPresent(NodeProcess::stop);
    world.await(() -> node.process().isEmpty(), STOP_MS);
    node.kill();
  }

  void restartOneByOne() {
    for (OperatedNode node : shuffled(world.nodes())) {
      stop(node);
      node.enable();
      world.await(() -> node.serving().isPresent(), 5_000);
    }
  }

  private void restartAll() {
    shuffled(world.nodes()).forEach(this::stop);
    startAll();
  }

  void startAll() {
    for (OperatedNode node : shuffled(world.nodes())) {
      node.enable();
      world.pass(random.nextInt(3_000));
    }
  }

  List<OperatedNode> shuffled(List<OperatedNode> nodes) {
    List<OperatedNode> order = new ArrayList<>(nodes);
    Collections.shuffle(order, random);
    return order;
  }
}
