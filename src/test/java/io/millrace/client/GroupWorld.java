package io.millrace.client;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.model.ErrorCode;
import io.millrace.model.StreamException;
import io.millrace.model.TopicPartition;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.BitSet;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.stream.LongStream;
import java.util.stream.Stream;

/**
 * One seeded run of a group whose members come and go. In three of four runs, they also crash, lose
 * connections, are expelled, and have work that fails or hangs.
 *
 * <ul>
 *   <li>CommittedIsFinished: no commit passes a record whose work has not succeeded
 *   <li>OnlyAssigned: the listener has been told of each partition that is read, and of its loss
 *   <li>InOrder: a handler begins a record when those before it have finished
 *   <li>AncestorsFirst: no record of a split's child is begun or committed before those below its
 *       ancestors' boundaries
 *   <li>NothingTwice: without faults, each record is finished once
 *   <li>ExactlyOnce: transform writes each record's results once and in order, unless they are
 *       always refused and the record is skipped
 *   <li>Progress: when the faults end, everything is committed, and every member closes
 * </ul>
 */
final class GroupWorld {
  private static final int MAX_POLL_INTERVAL_MS = 1_000;
  private static final Map<String, String> SETTINGS =
      Map.of(
          "group.id",
          "g",
          "fetch.max.bytes",
          "600",
          "auto.commit.interval.ms",
          "70",
          "max.poll.interval.ms",
          "" + MAX_POLL_INTERVAL_MS,
          "handler.backoff.ms",
          "10",
          "max.poll.records",
          "4",
          "max.poll.bytes",
          "2000",
          "reconnect.backoff.ms",
          "5",
          "reconnect.backoff.max.ms",
          "100");

  enum Mode {
    HANDLER,
    CHUNKS,
    PIPE,
    PROCESS,
    BATCHES,
    TRANSFORM
  }

  private final long seed;
  private final Mode mode;
  private final Random random;
  private final SimulatedLoop loop = new SimulatedLoop();
  private final ModelGroup group;
  private final List<Instance> instances = new ArrayList<>();
  private final List<Future<Void>> closes = new ArrayList<>();
  private final List<BitSet> finished;
  private final List<String> violations = new ArrayList<>(); // The client catches what is thrown.
  private final boolean hasFaults;
  private final RuntimeException outage = new IllegalStateException("the database is down");
  private boolean isHealed;

  GroupWorld(long seed, Mode mode) {
    this.seed = seed;
    this.mode = mode;
    this.random = new Random(new SplittableRandom(seed).nextLong());
    this.hasFaults = random.nextInt(4) > 0;
    this.finished = Stream.generate(BitSet::new).limit(1 + random.nextInt(4)).toList();
    this.group = new ModelGroup(loop, random, finished.size(), this::onCommit);
  }

  /** Makes all partitions descendants of the first, with records before the boundaries. */
  GroupWorld split() {
    for (int child = 1; child < finished.size(); child++) {
      int parent = child - Integer.highestOneBit(child);
      for (int batches = random.nextInt(12); batches > 0; batches--) {
        group.write(parent, 1 + random.nextInt(5));
      }
      group.split(parent, child);
    }
    return this;
  }

  void run() {
    for (int step = 0; step < 60; step++) {
      group.write(random.nextInt(finished.size()), 1 + random.nextInt(5));
      loop.runFor(random.nextInt(80));
      if (!instances.isEmpty()) {
        disturb(instances.get(random.nextInt(instances.size())));
      }
      if (instances.isEmpty() || (instances.size() < 3 && random.nextInt(8) == 0)) {
        instances.add(new Instance());
      }
    }
    isHealed = true;
    require(loop.runUntil(group::isAllCommitted, 60_000), "Progress of commits");
    instances.forEach(each -> closes.add(each.consumer.close()));
    require(loop.runUntil(Future.all(closes)::succeeded, 60_000), "Progress of closes");
    require(
        instances.stream().noneMatch(each -> each.host.isConnected()),
        "Progress: a connection is left");
    assertThat(loop.reported()).as("%s, seed %s", mode, seed).isSubsetOf(outage);
    assertThat(violations).as("%s, seed %s", mode, seed).isEmpty();
  }

  private void disturb(Instance instance) {
    if (random.nextInt(20) == 0) {
      instances.remove(instance);
      closes.add(instance.consumer.close());
    } else if (random.nextInt(20) == 0 && mode != Mode.PIPE) {
      instance.consumer.pause();
      loop.schedule(random.nextInt(200), instance.consumer::resume);
    } else if (isFault(40)) {
      instances.remove(instance);
      instance.host.disconnect(Integer.MAX_VALUE);
    } else if (isFault(10)) {
      instance.host.disconnect(random.nextInt(4) == 0 ? random.nextInt(1_000) : 0);
    } else if (isFault(20)) {
      instance.host.expel();
    }
  }

  private boolean isFault(int oneIn) {
    return hasFaults && !isHealed && random.nextInt(oneIn) == 0;
  }

  private void require(boolean holds, String invariant) {
    if (!holds) {
      violations.add(invariant + " at " + loop.elapsedNanos() / 1_000_000 + " ms");
    }
  }

  private void onCommit(int partition, long offset) {
    require(offset <= finished.get(partition).nextClearBit(0), "CommittedIsFinished");
    require(offset == 0 || group.anchors(partition).isEmpty(), "AncestorsFirst: a commit");
    if (mode == Mode.TRANSFORM) {
      List<String> expected =
          LongStream.range(0, offset)
              .filter(each -> !isAlwaysRefused(each))
              .mapToObj(GroupWorld::resultsOf)
              .flatMap(List::stream)
              .toList();
      require(
          expected.equals(group.outputs.getOrDefault("" + partition, List.of())), "ExactlyOnce");
    }
  }

  private boolean isAlwaysRefused(long offset) {
    return hasFaults && offset % 37 == 20;
  }

  private static List<String> resultsOf(long offset) {
    return List.of(offset + "a", offset + "b").subList(0, (int) (offset % 3));
  }

  /** One process with one member. */
  private final class Instance implements RebalanceListener {
    final ModelGroup.Host host = group.new Host(() -> isFault(20));
    final Consumer consumer = new Consumer(ConsumerSettings.of(SETTINGS), loop, host, random);
    private final Set<TopicPartition> assigned = new HashSet<>();
    private final Set<Integer> busy = new HashSet<>();
    private List<ProducerRecord> lastResults = List.of();

    Instance() {
      consumer.rebalanceListener(this);
      ProcessOptions options = new ProcessOptions().concurrency(1 + random.nextInt(3));
      switch (mode) {
        case HANDLER -> consumer.handler(this::handle);
        case CHUNKS -> consumer.chunkHandler(chunk -> chunk.forEach(this::handle));
        case PIPE -> pipe();
        case PROCESS -> consumer.process(options, record -> process(List.of(record)));
        case BATCHES -> consumer.processBatches(options, this::process);
        case TRANSFORM ->
            consumer.transform(
                options.skipIf(this::skips),
                record -> process(List.of(record)).map(done -> results(record)));
      }
      consumer.subscribe(Subscription.topics(ModelGroup.TOPIC));
    }

    private void handle(ConsumerRecord record) {
      int partition = begin(record).partition();
      require(record.offset() <= finished.get(partition).nextClearBit(0), "InOrder");
      require(
          group.unpassed(partition, each -> finished.get(each).nextClearBit(0)).isEmpty(),
          "AncestorsFirst: a record");
      if (isFault(30)) {
        throw outage;
      }
      finish(record);
    }

    private List<ProducerRecord> results(ConsumerRecord input) {
      List<String> values =
          isAlwaysRefused(input.offset()) || isFault(50)
              ? List.of("unwritten", ModelGroup.INVALID)
              : resultsOf(input.offset());
      List<ProducerRecord> made =
          values.stream()
              .map(value -> ProducerRecord.ofText("out", "" + input.partition(), value))
              .toList();
      // The application uses the arrays of its last results again.
      lastResults.forEach(old -> Arrays.fill(old.value().array(), (byte) '#'));
      lastResults = made;
      return made;
    }

    private Future<Boolean> skips(ConsumerRecord record, Throwable failure, int attempts) {
      return Future.succeededFuture(
          isAlwaysRefused(record.offset())
              && failure instanceof StreamException e
              && e.code() == ErrorCode.INVALID_REQUEST
              && attempts >= 3);
    }

    private void pipe() {
      consumer
          .pipeTo(new RecordSink(record -> work(List.of(record))))
          .onFailure(failure -> loop.execute(this::pipe));
    }

    private Future<Void> process(List<ConsumerRecord> records) {
      int partition = records.get(0).partition();
      require(
          busy.add(partition) && records.get(0).offset() <= finished.get(partition).nextClearBit(0),
          "InOrder");
      require(
          group.unpassed(partition, each -> finished.get(each).nextClearBit(0)).isEmpty(),
          "AncestorsFirst: a record");
      return work(records).andThen(done -> busy.remove(partition));
    }

    private Future<Void> work(List<ConsumerRecord> records) {
      records.forEach(this::begin);
      Promise<Void> done = Promise.promise();
      Runnable end =
          () -> {
            if (isFault(30)) {
              done.fail("the database is down");
            } else {
              records.forEach(this::finish);
              done.complete();
            }
          };
      if (random.nextBoolean()) {
        end.run();
      } else {
        loop.schedule(isFault(100) ? MAX_POLL_INTERVAL_MS + 300 : random.nextInt(30), end);
      }
      return done.future();
    }

    private ConsumerRecord begin(ConsumerRecord record) {
      require(
          assigned.contains(TopicPartition.of(record.topic(), record.partition())),
          "OnlyAssigned: a record");
      return record;
    }

    private void finish(ConsumerRecord record) {
      BitSet offsets = finished.get(record.partition());
      int offset = Integer.parseInt(record.valueText());
      require(hasFaults || !offsets.get(offset), "NothingTwice");
      offsets.set(offset);
    }

    @Override
    public void onAssigned(Map<TopicPartition, Long> positions) {
      positions.keySet().forEach(each -> require(assigned.add(each), "OnlyAssigned: no onLost"));
    }

    @Override
    public void onPartitionsRevoked(Set<TopicPartition> partitions) {
      assigned.removeAll(partitions);
    }

    @Override
    public void onLost(Set<TopicPartition> partitions) {
      assigned.removeAll(partitions);
    }
  }
}
