package io.millrace.server;

import io.millrace.link.ModelSource;
import io.millrace.model.PartitionId;
import io.millrace.model.TopicId;
import io.millrace.model.control.ControllerCommand;
import io.millrace.model.image.TopicImage;
import io.millrace.model.link.LinkChange;
import io.millrace.model.link.LinkImage;
import io.millrace.model.link.MirrorImage;
import io.millrace.model.link.MirrorState;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.IntStream;

/**
 * The link of an {@link OperatorWorld}, with its operator and its readers. A record that a reader
 * has got from the mirror is owed like an acknowledged one.
 *
 * <p>Held all the while: MirrorIsTrue, that readers get the source's record at each offset and
 * producers nothing in; PromotionHasAll; MirrorGoesOn, that only an accepted loss stops it.
 */
final class OperatedLink {
  private static final String NAME = "east";
  private static final long COPY_MS = 5_000;

  private final OperatorWorld world;
  private final SimulatedSource source;
  private final Map<PartitionId, Long> positions = new HashMap<>();
  private final Map<PartitionId, Long> readingUntilMs = new HashMap<>();

  /** The topics that were promoted or have failed over. */
  private final Set<TopicId> ended = new HashSet<>();

  private MirrorState wanted = MirrorState.COPYING;
  private int copied;

  OperatedLink(OperatorWorld world) {
    this.world = world;
    this.source = new SimulatedSource(world);
  }

  SimulatedSource source() {
    return source;
  }

  /** The number of records that readers have got. */
  int copied() {
    return copied;
  }

  Optional<MirrorState> state() {
    return mirror().map(MirrorImage::state);
  }

  private Optional<TopicImage> topic() {
    return world.image().topic(SimulatedSource.TOPIC);
  }

  private Optional<MirrorImage> mirror() {
    return topic().flatMap(TopicImage::mirror);
  }

  void begin() {
    create();
    world.every(100, this::write);
    world.every(50, () -> topic().ifPresent(this::watch));
  }

  private void create() {
    int factor = Math.min(world.operator().serving().size(), world.pick(List.of(1, 2, 3, 3)));
    change(
        new LinkChange.StoreLink(
            Map.of(
                "bootstrap.servers", "source:9092",
                "replication.factor", Integer.toString(Math.max(1, factor)),
                "sync.interval.ms", "1000",
                "promotion.quiet.ms", "500"),
            Map.of("min.insync.replicas", world.pick(List.of("1", "2", "2"))),
            true));
  }

  private void change(LinkChange change) {
    world.operator().command(new ControllerCommand.ChangeLink(NAME, change));
  }

  /** The producers of the source are stopped for a promotion, and go on after a failover. */
  private void write() {
    if (wanted != MirrorState.PROMOTING && ended.isEmpty() && world.random().nextInt(15) == 0) {
      int partition = somePartition();
      for (int left = 1 + world.random().nextInt(6); left > 0; left--) {
        source.write(partition);
      }
    }
  }

  private int somePartition() {
    return world.random().nextInt(SimulatedSource.PARTITIONS);
  }

  /** Does one thing to the link or its source, whose effect meets what the operator does next. */
  void act() {
    switch (world.random().nextInt(9)) {
      case 0 -> source.beAway(world.random().nextInt(10_000));
      case 1, 2 -> elect(source.log(somePartition()));
      case 3 -> expire(somePartition());
      case 4 -> pause();
      case 5, 6 -> want(MirrorState.PROMOTING);
      case 7 -> want(world.pick(List.of(MirrorState.FAILING_OVER, wanted)));
      default -> world.pass(world.random().nextInt(2_000));
    }
  }

  /** Sometimes so often that the source's epoch passes the mirror's. */
  private void elect(ModelSource log) {
    for (int left = world.pick(List.of(1, 1, 150)); left > 0; left--) {
      log.elect();
    }
  }

  private void expire(int partition) {
    ModelSource log = source.log(partition);
    if (wanted == MirrorState.COPYING && ended.isEmpty()) {
      long start = log.start() + world.random().nextLong(log.end() - log.start() + 1);
      world.note("the source deletes partition %s before offset %s", partition, start);
      topic().ifPresent(topic -> world.ledger().onExpiring(topic.partitionId(partition), start));
      log.deleteBefore(start);
    }
  }

  private void pause() {
    if (wanted == MirrorState.COPYING) {
      change(new LinkChange.SwitchLink(MirrorState.PAUSED, List.of()));
    }
  }

  private void want(MirrorState state) {
    if (wanted != MirrorState.FAILING_OVER && state != MirrorState.COPYING) {
      wanted = state;
      change(new LinkChange.SwitchLink(state, List.of()));
      world.pass(world.random().nextInt(1_500));
    }
  }

  /** Gives again the commands that failed or were lost in a recovery; helps a stopped mirror. */
  void repair() {
    LinkImage link = world.image().links().get(NAME);
    if (link == null) {
      create();
    } else if (isStranded()) {
      want(MirrorState.FAILING_OVER);
      change(new LinkChange.SwitchLink(wanted, List.of()));
    } else if (!link.state().isEnded() && link.state() != wanted) {
      change(new LinkChange.SwitchLink(wanted, List.of()));
    }
  }

  /** Whether it has stopped, or a forced recovery has made a mirror of a topic that had ended. */
  private boolean isStranded() {
    return topic()
        .filter(topic -> topic.readOnlyMirror().isPresent())
        .filter(topic -> ended.contains(topic.id()) || state().get() == MirrorState.STOPPED)
        .isPresent();
  }

  private void watch(TopicImage topic) {
    MirrorImage mirror = topic.mirror().orElseThrow();
    world.check(
        mirror.state() != MirrorState.STOPPED
            || mirror.reason().contains("a loss was accepted")
            || ended.contains(topic.id()),
        "MirrorGoesOn: %s",
        mirror.reason());
    if (mirror.ending().isPresent() && ended.add(topic.id())) {
      world.note("the mirror is %s: %s", mirror.state(), mirror.ending().get());
      if (mirror.state() == MirrorState.PROMOTED) {
        requireAll(topic, mirror.ending().get());
      }
    }
    if (!ended.contains(topic.id())) {
      IntStream.range(0, SimulatedSource.PARTITIONS)
          .mapToObj(topic::partitionId)
          .forEach(this::read);
    }
  }

  /** After a promotion, what the readers have not got yet is owed too. */
  private void requireAll(TopicImage topic, MirrorImage.Ending ending) {
    for (int i = 0; i < SimulatedSource.PARTITIONS; i++) {
      ModelSource log = source.log(i);
      world.check(
          ending.ends().get(i).endOffset() == log.end(),
          "PromotionHasAll: partition %s ends at %s, the source at %s",
          i,
          ending.ends().get(i).endOffset(),
          log.end());
      PartitionId id = topic.partitionId(i);
      boolean isUnharmed = world.nodes().stream().noneMatch(OperatedNode::hadAccident);
      for (long offset = position(id); isUnharmed && offset < log.end(); offset++) {
        owe(id, offset, ending.firstEpoch());
      }
    }
  }

  private long position(PartitionId id) {
    return Math.max(positions.getOrDefault(id, 0L), source.log(id.partition()).start());
  }

  private void read(PartitionId id) {
    List<OperatedNode> leaders = world.clients().leaders(id);
    if (leaders.isEmpty() || world.elapsedMs() < readingUntilMs.getOrDefault(id, 0L)) {
      return;
    }
    NodeProcess process = world.pick(leaders).serving().orElseThrow();
    int epoch = process.image().partition(id).orElseThrow().leaderEpoch();
    readingUntilMs.put(id, world.elapsedMs() + 2_500);
    SimulatedClients.fetch(process, id, position(id), epoch, 1)
        .onSuccess(
            result -> {
              readingUntilMs.remove(id);
              Map<Long, Integer> served = new TreeMap<>();
              result.slice().ifPresent(slice -> SimulatedClients.collect(slice, served));
              if (!process.loop().hasEnded()
                  && world.isMirror(id)
                  && !ended.contains(id.topicId())) {
                served.forEach((offset, number) -> onRead(id, offset, number, epoch));
              }
            });
  }

  /**
   * @param number negative for a batch that stands for offsets without records
   */
  private void onRead(PartitionId id, long offset, int number, int leaderEpoch) {
    if (number >= 0) {
      world.check(
          source.number(id.partition(), offset).equals(Optional.of(number)),
          "MirrorIsTrue: offset %s of %s is not the source's",
          offset,
          world.describe(id));
    }
    if (offset >= position(id)) {
      boolean isNext = number >= 0 && offset == position(id);
      world.check(
          isNext || !state().orElseThrow().copies(),
          "MirrorIsTrue: %s lacks offset %s",
          world.describe(id),
          position(id));
      if (isNext) {
        owe(id, offset, leaderEpoch);
        copied++;
      }
    }
  }

  private void owe(PartitionId id, long offset, int leaderEpoch) {
    int number = source.number(id.partition(), offset).orElseThrow();
    world
        .ledger()
        .onAcknowledged(id, world.name(id), new Ledger.Entry(number, offset, leaderEpoch));
    positions.put(id, offset + 1);
  }

  /** The reason why the link is not yet as its operator wants it. */
  Optional<String> flaw() {
    MirrorState link =
        Optional.ofNullable(world.image().links().get(NAME)).map(LinkImage::state).orElse(null);
    boolean isRight =
        wanted == MirrorState.COPYING
            ? state().equals(Optional.of(wanted))
            : link != null && link.isEnded();
    return isRight
        ? Optional.empty()
        : Optional.of("the link is %s and its mirror %s, not %s".formatted(link, mirror(), wanted));
  }

  Optional<String> flawOfCopying(PartitionId id) {
    source.write(id.partition());
    long end = source.log(id.partition()).end();
    return world.await(() -> position(id) >= end, COPY_MS)
        ? world.clients().firstUnserved(id)
        : Optional.of("is not copied from offset " + position(id) + " on");
  }
}
