package io.millrace.server;

import io.millrace.client.DialingClients;
import io.millrace.client.StartPosition;
import io.millrace.log.simulation.Loss;
import io.millrace.model.ErrorCode;
import io.millrace.model.NodeId;
import io.millrace.model.PartitionId;
import io.millrace.model.TopicName;
import io.millrace.model.control.ControllerCommand;
import io.millrace.model.image.ClusterImage;
import io.millrace.model.image.TopicImage;
import io.millrace.model.image.TopicSplits;
import io.millrace.model.image.TopicSplits.Boundary;
import io.millrace.record.KeyHash;
import io.millrace.record.ReadResult;
import io.millrace.server.KeyedRecords.Written;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.function.BooleanSupplier;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.stream.Stream;

/**
 * A topic that is split two or three times while it is written and read. The Java clients, the
 * sessions, the group coordinators, the shards and the controller are all the program's own, on the
 * nodes of an {@link OperatorWorld}. Each third seed is calm. In the others, a fault strikes
 * between the two steps of each split.
 *
 * <ul>
 *   <li>KeyOrder: each reader gets a key's records in the order of their sending, except those of a
 *       producer with acks=0.
 *   <li>Once: no record is stored twice, or reaches a subscription twice. In a calm course, that
 *       holds for a group that commits too.
 *   <li>RefusedIsAbsent: no reader gets a record whose writer was told that it is not stored.
 *   <li>NothingStalls: each split finishes, each write is answered, and each reader gets every
 *       acknowledged record. In a calm course, it also gets every record with acks=0.
 *   <li>ShortPause: in a calm course, each write succeeds within two seconds.
 *   <li>Spreads: in the end, all members of a group that commits have partitions.
 * </ul>
 */
final class SplitWorld {
  static final TopicName TOPIC = new TopicName("orders");

  private static final long PATIENCE_MS = 30_000;
  private static final Map<String, String> SETTINGS =
      Map.of(
          "offsets.topic.num.partitions", "1",
          "transaction.state.log.num.partitions", "1",
          "group.consumer.heartbeat.interval.ms", "500",
          "group.consumer.session.timeout.ms", "3000",
          "replica.lag.time.max.ms", "2000",
          "log.checkpoint.interval.ms", "3600000",
          "request.timeout.ms", "5000");

  final OperatorWorld world;
  final boolean isCalm;
  final int size;
  final DialingClients clients;
  final KeyedRecords records;
  private final Random random;
  private final long seed;
  private final Set<SplitSituation> reached = EnumSet.noneOf(SplitSituation.class);
  private final List<Reader> readers = new ArrayList<>();
  private final List<Runnable> afterSplit = new ArrayList<>();
  private SplitWriters writers;
  private SplitSubscriber live;
  private SplitGroup committing;
  private SplitGroup uncommitted;
  private boolean isChurning;

  /** A subscription or a group. */
  interface Reader {
    Optional<Written> firstMissing();

    /** Checks what it has got, once the outcome of each write is known. */
    void check();

    void close();
  }

  SplitWorld(long seed) {
    this.seed = seed;
    world = new OperatorWorld(seed);
    isCalm = seed % 3 == 0;
    size = seed % 5 == 3 ? 1 : 3;
    random = world.random();
    clients = new DialingClients(world.time());
    records = new KeyedRecords(world);
  }

  void run() {
    world.runWithEndpoints(
        size,
        SETTINGS,
        () -> {
          begin();
          splitUnderLoad();
          finish();
          if (size == 1) {
            readAfterLoss();
          } else {
            readAfterExpiry();
          }
          world.check(clients.reported().isEmpty(), "NoUnexpectedError: %s", clients.reported());
        });
  }

  TopicImage topic() {
    return world.image().topic(TOPIC).orElseThrow();
  }

  void reach(SplitSituation situation, boolean isReached) {
    if (isReached && reached.add(situation)) {
      world.note("reached: %s", situation);
    }
  }

  Set<SplitSituation> reached() {
    return reached;
  }

  private void begin() {
    // A single node is async, so that it has records to lose. Half of the clusters are, too.
    Map<String, String> settings =
        size == 1 || seed % 2 == 1
            ? Map.of("min.insync.replicas", size == 1 ? "1" : "2", "flush.ms", "3600000")
            : Map.of("min.insync.replicas", "2");
    int partitions = 1 + random.nextInt(2);
    world
        .operator()
        .command(new ControllerCommand.CreateTopic(TOPIC, partitions, size, settings, false));
    world.pass(100);
    live = subscribed("the live reader", StartPosition.latest());
    committing = new SplitGroup(this, true);
    uncommitted = new SplitGroup(this, false);
    readers.addAll(List.of(committing, uncommitted));
    await(() -> committing.isSpread() && uncommitted.isSpread(), () -> "a group does not form");
    writers = new SplitWriters(this);
    world.every(300, this::churn);
  }

  private SplitSubscriber subscribed(String name, StartPosition start) {
    SplitSubscriber reader = new SplitSubscriber(this, name, any -> true);
    readers.add(reader);
    await(reader.subscribe(start)::succeeded, () -> name + " cannot subscribe");
    return reader;
  }

  private void churn() {
    if (!isChurning) {
      return;
    }
    switch (random.nextInt(isCalm ? 4 : 6)) {
      case 0, 1 -> committing.changeMembers();
      case 2 -> uncommitted.changeMembers();
      case 4 -> {
        List<ClientMachine> some =
            List.of(live.machine(), committing.anyMachine(), uncommitted.anyMachine());
        world.after(random.nextInt(200), world.pick(some).loseAnswers());
      }
      default -> {}
    }
  }

  private void splitUnderLoad() {
    SplitSubscriber paused = subscribed("the paused reader", StartPosition.latest());
    SplitSubscriber resuming = subscribed("the resuming reader", StartPosition.latest());
    boolean beginsEmpty = seed % 7 == 6;
    if (!beginsEmpty) {
      writers.wakeSleeper();
      writers.setWriting(true);
      world.pass(200);
    }
    paused.pause();
    StartPosition token = resuming.suspend();
    isChurning = true;
    committing.setSlow(true);
    world.pass(100 + random.nextInt(400));
    for (int left = 2 + random.nextInt(2); left > 0 && count() < 8; left--) {
      // The children of a split without writes are still empty at the next one.
      boolean isQuiet = left > 1 && (isFirstSplit() ? seed % 4 == 0 : random.nextBoolean());
      writers.setWriting(!isQuiet);
      split();
      reach(SplitSituation.READER_TWO_SPLITS_BEHIND, isTwoSplitsBehind(paused));
      world.pass(random.nextInt(random.nextBoolean() ? 30 : 1_000));
    }
    writers.setWriting(true);
    writers.wakeSleeper();
    world.pass(500);
    paused.resume();
    await(resuming.subscribe(token)::succeeded, () -> resuming + " cannot resume");
    resuming.subscribe(resuming.suspend());
    subscribed("the late reader", StartPosition.earliest());
    world.pass(random.nextInt(500));
  }

  private boolean isFirstSplit() {
    return topic().splits().all().stream().noneMatch(TopicSplits.Split::isFinished);
  }

  private boolean isTwoSplitsBehind(Reader reader) {
    List<TopicSplits.Split> splits = topic().splits().all();
    return splits.size() > 1
        && reader
            .firstMissing()
            .filter(record -> record.partition >= 0 && record.partition < splits.get(0).parents())
            .filter(
                record -> record.offset < splits.get(0).boundaries().get(record.partition).offset())
            .isPresent();
  }

  private void split() {
    int parents = count();
    BooleanSupplier hasBegun = () -> topic().splits().outdating(parents).isPresent();
    if (!isCalm) {
      disturbWriters();
    }
    for (long until = world.elapsedMs() + PATIENCE_MS; !hasBegun.getAsBoolean(); world.pass(1)) {
      world.check(world.elapsedMs() < until, "NothingStalls: no split begins");
      world.pick(world.nodes()).serving().ifPresent(process -> askForSplit(process, parents));
      world.time().runUntil(hasBegun, 300);
    }
    ClusterImage before = world.image();
    writers.burst();
    if (random.nextInt(3) == 0) {
      SplitSubscriber reader = new SplitSubscriber(this, "the reader at " + parents, any -> true);
      readers.add(reader);
      reader.subscribe(StartPosition.earliest());
    }
    if (!isCalm) {
      strike(before, random.nextInt(parents));
    }
    world.check(
        world.time().runUntil(() -> topic().splits().isStale(parents), PATIENCE_MS),
        "NothingStalls: the split of %s partitions does not finish",
        parents);
    reach(
        SplitSituation.CONTROLLER_CHANGED, !before.controller().equals(world.image().controller()));
    for (int parent = 0; parent < parents; parent++) {
      Optional<NodeId> leader = topic().partitions().get(parent).leader();
      reach(
          SplitSituation.LEADER_CHANGED,
          leader.isPresent() && !leader.equals(leaderIn(before, parent)));
    }
    afterSplit.forEach(each -> world.after(random.nextInt(100), each));
    afterSplit.clear();
    world.note("split: %s", topic().splits());
  }

  private void askForSplit(NodeProcess process, int parents) {
    world.note("operator: splits %s partitions", parents);
    process.execute(
        () -> process.metadata().execute(new ControllerCommand.BeginSplit(TOPIC, parents, false)));
  }

  /** Leaves the outcome of the last batches before a split open until after it. */
  private void disturbWriters() {
    for (ClientMachine machine : writers.machines()) {
      switch (random.nextInt(4)) {
        case 0, 1 -> afterSplit.add(machine.loseAnswers());
        case 2 -> machine.delayRequests(100 + random.nextInt(800));
        default -> {}
      }
    }
    writers.burst();
    world.pass(random.nextInt(50));
  }

  private static Optional<NodeId> leaderIn(ClusterImage image, int partition) {
    return image.topic(TOPIC).orElseThrow().partitions().get(partition).leader();
  }

  /** Two of six seeds begin with a kill, so that a few seeds change both controller and leader. */
  private void strike(ClusterImage image, int parent) {
    boolean isKill = isFirstSplit() && seed % 6 < 3;
    boolean hitsController = isKill ? seed % 6 == 1 : random.nextBoolean();
    Optional<NodeId> aim = hitsController ? image.controller() : leaderIn(image, parent);
    OperatedNode node = aim.map(world::node).orElse(world.nodes().get(0));
    Outages outages = world.outages();
    if (isKill) {
      node.disable();
      outages.kill(node);
      afterSplit.add(node::enable);
      return;
    }
    world.pass(random.nextBoolean() ? 0 : random.nextInt(12));
    switch (random.nextInt(size == 1 ? 2 : 7)) {
      case 0 -> outages.kill(node);
      case 1 -> outages.pause(node, 200 + random.nextInt(4_000));
      case 2 -> outages.cut(node, world.others(node), 200 + random.nextInt(4_000));
      case 3, 4, 5 -> outages.stall(node, world.pick(world.others(node)), random.nextInt(1_000));
      default -> node.serving().ifPresent(NodeProcess::stop);
    }
  }

  private void finish() {
    isChurning = false;
    writers.setWriting(false);
    committing.setSlow(false);
    committing.fill();
    world.outages().end();
    awaitAnswers();
    readers.forEach(this::awaitRecords);
    world.check(
        world.await(committing::isSpread, PATIENCE_MS), "Spreads: a member has no partition");
    readers.forEach(Reader::check);
    readers.forEach(Reader::close);
    noteMovedKeys();
  }

  private void awaitAnswers() {
    await(() -> writers.unanswered() == 0, () -> writers.unanswered() + " writes are unanswered");
  }

  private void awaitRecords(Reader reader) {
    await(
        () -> reader.firstMissing().isEmpty(),
        () -> reader + " lacks " + reader.firstMissing().orElseThrow());
  }

  private void noteMovedKeys() {
    TopicSplits splits = topic().splits();
    records
        .predecessors(any -> true)
        .forEach(
            (record, before) -> {
              List<Boundary> ancestors = splits.ancestorsOf(record.partition);
              reach(
                  SplitSituation.EMPTY_ANCESTOR,
                  ancestors.size() > 1
                      && ancestors.get(0).offset() == 0
                      && ancestors.get(1).partition() == before.partition);
            });
    for (Written record : records.stored().filter(each -> !each.isOrdered).toList()) {
      int owner = KeyHash.partitionFor(StandardCharsets.UTF_8.encode(record.key), count());
      reach(
          SplitSituation.ACKS_0_BEHIND_THE_FENCE,
          splits.ancestorsOf(owner).stream()
              .anyMatch(
                  each -> each.partition() == record.partition && each.offset() <= record.offset));
    }
  }

  private int count() {
    return topic().partitions().size();
  }

  /** Deletes the first partition up to its first boundary or its last, and reads what is left. */
  private void readAfterExpiry() {
    long start = world.pick(topic().splits().all()).boundaries().get(0).offset();
    await(() -> deletesBefore(start), () -> "records cannot be deleted");
    readAgain(record -> record.partition > 0 || record.offset >= start);
    reach(SplitSituation.EXPIRED_ANCESTOR, start > 0);
  }

  /** Takes the unsynced records from a single node, writes a few more, and reads those. */
  private void readAfterLoss() {
    OperatedNode node = world.nodes().get(0);
    node.kill();
    world.ledger().losePower(node, Loss.ALL_DROPPED);
    await(() -> node.serving().isPresent(), () -> "the node does not start: " + node);
    int first = records.count();
    writers.addWriter();
    world.pass(50);
    awaitAnswers();
    readAgain(record -> record.number >= first);
    Stream<Boundary> awaited =
        records
            .stored()
            .filter(record -> record.number >= first && record.partition > 0)
            .flatMap(record -> topic().splits().ancestorsOf(record.partition).stream());
    reach(SplitSituation.ANCESTOR_LOST_RECORDS, awaited.anyMatch(each -> isBeyondEnd(node, each)));
  }

  private boolean isBeyondEnd(OperatedNode leader, Boundary boundary) {
    PartitionId id = topic().partitionId(boundary.partition());
    Future<ReadResult> read =
        SimulatedClients.fetch(leader.serving().orElseThrow(), id, boundary.offset(), -1, 0)
            .onSuccess(ReadResult::releaseRecords);
    return world.await(read, 500) && read.result().error() == ErrorCode.OFFSET_OUT_OF_RANGE;
  }

  private void readAgain(Predicate<Written> exists) {
    SplitSubscriber reader = new SplitSubscriber(this, "the last reader", exists);
    reader.subscribe(StartPosition.earliest());
    awaitRecords(reader);
    reader.check();
  }

  private boolean deletesBefore(long offset) {
    PartitionId id = topic().partitionId(0);
    Promise<Long> deleted = Promise.promise();
    for (OperatedNode leader : world.clients().leaders(id).stream().limit(1).toList()) {
      NodeProcess process = leader.serving().orElseThrow();
      process.execute(
          () ->
              process
                  .partitions()
                  .deleteRecords(id, offset, process.deadline(500))
                  .onComplete(deleted));
    }
    return world.await(deleted.future(), 500);
  }

  private void await(BooleanSupplier condition, Supplier<String> otherwise) {
    if (!world.await(condition, PATIENCE_MS)) {
      throw new AssertionError("NothingStalls: " + otherwise.get());
    }
  }
}
