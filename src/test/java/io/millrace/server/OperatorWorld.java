package io.millrace.server;

import io.millrace.model.NodeId;
import io.millrace.model.PartitionId;
import io.millrace.model.TopicPartition;
import io.millrace.model.image.ClusterImage;
import io.millrace.model.image.TopicImage;
import io.millrace.testing.SimulatedNetwork;
import io.millrace.testing.SimulatedTime;
import io.vertx.core.Future;
import io.vertx.core.buffer.Buffer;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * One to five nodes in the hands of an {@link Operator}, between the faults of {@link Outages}.
 * Each node runs the program's own verticles, controller, Raft log, data directory and segments, on
 * a simulated Vert.x, disk, network and object store. The same seed takes the same course.
 *
 * <p>Held all the while: LastCopyIsKept, LeaderHasAll, InSyncHasAll, MovesAreDurable,
 * OrphansAreReported and OffsetsAreKept ({@link Ledger}); OneHistory, ProducerIdsOnce,
 * VotersKeepAMajority and SafetyFallsOnRequest ({@link MetadataHistory}); ClaimsAreTrue ({@link
 * Claims}); DeletedStaysDeleted ({@link Deletions}); TrashKeeps and RemovalsAreReported ({@link
 * Removals}); AckIsDurable and CutStaysCut ({@link Journals}); TrashCostsNoWrite; RestoreIsTrue
 * ({@link Undo}); NoUnexpectedError. At the end it Heals ({@link Remedies}).
 */
final class OperatorWorld {
  static final String DEFAULT_FLUSH_MODE = "topic.defaults.flush.mode";

  static final int MAX_NODES = 5;

  private static final long STEP_MS = 50;

  private final SimulatedTime time;
  private final OperatorAction favoured;
  private final boolean fillsDisksInCuts;
  private final long beganNanos;
  private final Random random;
  private final SimulatedNetwork network;
  private final Transcript transcript;
  private final boolean mixesFlushModes;
  private final Map<String, String> settings = new TreeMap<>();
  private final List<OperatedNode> nodes = new ArrayList<>();
  private final List<SimulatedThreads> threads = new ArrayList<>();
  private final MetadataHistory history = new MetadataHistory(this);
  private final Ledger ledger = new Ledger(this);
  private final Claims claims = new Claims(this);
  private final Journals journals = new Journals(this);
  private final OperatedStore store = new OperatedStore(this);
  private final Deletions deletions;
  private final SimulatedClients clients;
  private final Outages outages;
  private final Operator operator;
  private final Optional<OperatedLink> link;
  private boolean hasEndpoints;
  private @Nullable AssertionError violation;

  OperatorWorld(long seed) {
    this(seed, false);
  }

  /**
   * @param isLinked whether it also mirrors a topic of another cluster
   */
  OperatorWorld(long seed, boolean isLinked) {
    time = new SimulatedTime(seed);
    favoured = OperatorAction.favouredBy(seed);
    fillsDisksInCuts = seed % 4 == 2;
    mixesFlushModes = seed % 4 == 3;
    beganNanos = time.monotonicNanos();
    random = time.random();
    network = new SimulatedNetwork(time);
    transcript = new Transcript(time, bug -> fail("NoUnexpectedError: %s", bug));
    deletions = new Deletions(this);
    clients = new SimulatedClients(this);
    outages = new Outages(this, network);
    operator = new Operator(this);
    link = isLinked ? Optional.of(new OperatedLink(this)) : Optional.empty();
    settings.put("log.shards", pick(List.of("1", "1", "2")));
    settings.put("log.checkpoint.interval.ms", pick(List.of("1000", "5000")));
    settings.put("log.retention.check.interval.ms", "2000");
    settings.put("log.cleaner.backoff.ms", "1000");
    settings.put("log.cleaner.dedupe.buffer.size", "4096");
    settings.put("log.hot.bytes", pick(List.of("0", "1000000")));
    settings.put("log.write.journal.bytes", pick(List.of("32768", "65536")));
    settings.put("replica.lag.time.max.ms", pick(List.of("2000", "10000")));
    settings.put("replication.throttle.bytes.per.sec", pick(List.of("16384", "52428800")));
    settings.put("metadata.snapshot.records", pick(List.of("10", "2000")));
    settings.put("metadata.raft.snapshot.entries", pick(List.of("20", "2000")));
    settings.put("metadata.raft.learner.timeout.ms", "5000");
    if (seed % 2 == 0) {
      settings.put("metadata.raft.batch.bytes", "1");
    }
    settings.put("remote.storage.url", "/store");
    settings.put("remote.upload.interval.ms", "1000");
    settings.put("remote.backup.retention.ms", pick(List.of("20000", "86400000")));
    settings.put("cluster.balance.enable", pick(List.of("true", "false")));
    settings.put("topic.defaults.retention.ms", Long.toString(TimeUnit.DAYS.toMillis(100)));
  }

  void run() {
    run(pick(favoured.sizes()), this::actAtRandom);
  }

  private void actAtRandom() {
    outages.begin();
    for (int i = 0; i < favoured.courseLength(); i++) {
      link.ifPresent(OperatedLink::act);
      operator.act(i % 3 == 1 ? favoured : pick(OperatorAction.common()));
      pass(random.nextInt(3_000));
    }
  }

  /** Runs a course on so many nodes, under all invariants. */
  void run(int size, Runnable course) {
    supervise(
        () -> {
          operator.install(size);
          link.ifPresent(OperatedLink::begin);
          clients.begin();
          claims.begin();
          every(250, ledger::requireLastCopies);
          every(5_000, () -> nodes().forEach(node -> node.removals().noteDurable()));
          pass(2_000);
          course.run();
          outages.end();
          operator.remedies().restoreService();
        });
  }

  /** Runs a course that brings its own clients, on nodes with a {@link SimulatedEndpoint}. */
  void runWithEndpoints(int size, Map<String, String> ownSettings, Runnable course) {
    hasEndpoints = true;
    settings.putAll(ownSettings);
    supervise(
        () -> {
          operator.formCluster(size);
          course.run();
          pass(1);
        });
  }

  boolean hasEndpoints() {
    return hasEndpoints;
  }

  private void supervise(Runnable course) {
    transcript.open();
    try {
      note("%s", settings);
      course.run();
    } finally {
      nodes.forEach(OperatedNode::kill);
      threads.forEach(SimulatedThreads::close);
      transcript.close();
    }
  }

  /** Whether this course has {@link CutShortages}. */
  boolean fillsDisksInCuts() {
    return fillsDisksInCuts;
  }

  SimulatedTime time() {
    return time;
  }

  long elapsedMs() {
    return (time.monotonicNanos() - beganNanos) / SimulatedTime.MS;
  }

  Random random() {
    return random;
  }

  <T> T pick(List<T> some) {
    return some.get(random.nextInt(some.size()));
  }

  MetadataHistory history() {
    return history;
  }

  Ledger ledger() {
    return ledger;
  }

  Journals journals() {
    return journals;
  }

  OperatedStore store() {
    return store;
  }

  Deletions deletions() {
    return deletions;
  }

  /** Whether any node has ever lost files, or had them damaged or put back. */
  boolean hadAccident() {
    return nodes.stream().anyMatch(OperatedNode::hadAccident);
  }

  Claims claims() {
    return claims;
  }

  SimulatedClients clients() {
    return clients;
  }

  Outages outages() {
    return outages;
  }

  Operator operator() {
    return operator;
  }

  Optional<OperatedLink> link() {
    return link;
  }

  /** Whether a partition is a mirror that only its link writes to. */
  boolean isMirror(PartitionId id) {
    return image().topic(id.topicId()).flatMap(TopicImage::readOnlyMirror).isPresent();
  }

  /** Differs between runs that took different courses. */
  int digest() {
    return 31 * transcript.digest() + random.nextInt();
  }

  /** The newest committed image. */
  ClusterImage image() {
    return history.committed();
  }

  List<TopicImage> topics() {
    return image().topics().stream()
        .filter(topic -> !topic.name().equals(Undo.SAVED))
        .sorted(Comparator.comparing(topic -> topic.name().value()))
        .toList();
  }

  List<PartitionId> partitions() {
    return topics().stream()
        .flatMap(
            topic -> IntStream.range(0, topic.partitions().size()).mapToObj(topic::partitionId))
        .toList();
  }

  TopicPartition name(PartitionId id) {
    return new TopicPartition(image().topic(id.topicId()).orElseThrow().name(), id.partition());
  }

  String describe(PartitionId id) {
    return image()
        .partition(id)
        .map(partition -> name(id).topic() + "-" + MetadataHistory.describe(partition))
        .orElse("a deleted partition");
  }

  /** The nodes that have not gone for good. */
  List<OperatedNode> nodes() {
    return nodes.stream().filter(node -> !node.isGone()).toList();
  }

  List<OperatedNode> others(OperatedNode self) {
    return nodes().stream().filter(node -> node != self).toList();
  }

  OperatedNode node(NodeId id) {
    return nodes.stream().filter(node -> node.id().equals(id)).findFirst().orElseThrow();
  }

  /** A new machine under an id that was never used; its broker is not started yet. */
  OperatedNode addNode() {
    List<NodeId> free =
        IntStream.range(0, nodes.size() + MAX_NODES)
            .mapToObj(NodeId::new)
            .filter(id -> nodes.stream().noneMatch(node -> node.id().equals(id)))
            .toList();
    OperatedNode node = new OperatedNode(this, pick(free), settings);
    if (mixesFlushModes && nodes.size() % 2 == 1) {
      node.settings().put(DEFAULT_FLUSH_MODE, "async");
    }
    nodes.add(node);
    return node;
  }

  /** A topic's flush.mode; an empty text leaves it to each node's default. */
  String pickFlushMode() {
    return pick(List.of("", "", "ack", "async", "async"));
  }

  /** Brings a frame to the process that consumes its address, if the network does. */
  void send(OperatedNode from, String address, Buffer frame) {
    for (OperatedNode to : nodes) {
      SimulatedVertx loop = to.process().map(NodeProcess::loop).orElse(null);
      if (loop != null && loop.consumes(address)) {
        network.send(from.id().value(), to.id().value(), () -> loop.receive(address, frame));
      }
    }
  }

  /** Whether a connection is refused: the machine answers, and has no process. */
  boolean refuses(OperatedNode from, NodeId to) {
    return !node(to).isGone() && node(to).process().isEmpty() && areLinked(from, node(to));
  }

  boolean areLinked(OperatedNode one, OperatedNode other) {
    return one == other
        || !(network.isCut(one.id().value(), other.id().value())
            || network.isCut(other.id().value(), one.id().value()));
  }

  /** The blocking threads of a process. They may cause its crash, so only the world ends them. */
  SimulatedThreads threadsOf(SimulatedVertx loop) {
    SimulatedThreads own = new SimulatedThreads(loop);
    threads.add(own);
    return own;
  }

  void runOn(OperatedNode node, Runnable event) {
    transcript.speaker(node.id());
    event.run();
  }

  void every(long ms, Runnable task) {
    after(
        ms,
        () -> {
          task.run();
          every(ms, task);
        });
  }

  void after(long ms, Runnable task) {
    time.after(ms * SimulatedTime.MS, task);
  }

  /** Lets time pass; throws the first violation, which a future may have swallowed. */
  void pass(long ms) {
    for (long left = ms; left > 0; left -= STEP_MS) {
      time.run(Math.min(left, STEP_MS) * SimulatedTime.MS);
      if (violation != null) {
        throw violation;
      }
    }
  }

  /** Lets time pass until the condition holds, at most so long; returns whether it does. */
  boolean await(BooleanSupplier condition, long atMostMs) {
    for (long ms = 0; ms < atMostMs && !condition.getAsBoolean(); ms += STEP_MS) {
      pass(STEP_MS);
    }
    return condition.getAsBoolean();
  }

  /** Returns whether the future has succeeded within this time. */
  boolean await(Future<?> future, long atMostMs) {
    return await(future::isComplete, atMostMs) && future.succeeded();
  }

  void note(String format, Object... values) {
    transcript.add(format, values);
  }

  void check(boolean holds, String format, Object... values) {
    if (!holds) {
      fail(format, values);
    }
  }

  void fail(String format, Object... values) {
    if (violation == null) {
      note("VIOLATED " + format, values);
      violation = new AssertionError(format.formatted(values) + " (at " + elapsedMs() + " ms)");
    }
  }
}
