package io.millrace.verticle.controller;

import static io.millrace.partition.ReplicationHistory.check;

import io.millrace.log.Workers;
import io.millrace.metadata.ControllerDriver;
import io.millrace.model.ErrorCode;
import io.millrace.model.PartitionId;
import io.millrace.model.TopicName;
import io.millrace.model.config.BrokerSettings;
import io.millrace.model.config.RemoteSettings;
import io.millrace.model.config.SettingValues;
import io.millrace.model.control.ControllerCommand;
import io.millrace.model.control.TierChange;
import io.millrace.model.control.TierCommit;
import io.millrace.model.image.ClusterImage;
import io.millrace.model.image.TierPointer;
import io.millrace.model.image.TopicImage;
import io.millrace.partition.SimulatedPartition;
import io.millrace.record.BatchHeader;
import io.millrace.testing.SimulatedTime;
import io.millrace.tier.InMemoryStore;
import io.millrace.tier.NodeTier;
import io.millrace.tier.ShardTier;
import io.millrace.tier.TestTiers;
import io.millrace.tier.TierLimits;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.Supplier;

/**
 * The object store of a {@link ClusterWorld}, which delays requests, fails, and loses replies; the
 * replicas keep nothing that is uploaded. Some commits are given up by their sender and arrive
 * late.
 *
 * <p>Held for each pointer: OnlyTheLeaderCommits, RoundsFollowEachOther, NamedObjectsExist,
 * TierEqualsLog; all the while NoGap; at the end AllIsUploaded. The readers of the world check
 * NoAbortedRead and OnlyCommittedIsRead for history too.
 */
final class ClusterTiers {
  static final Map<String, String> TOPIC =
      Map.of("remote.storage.enable", "true", "retention.ms", "-1", "local.retention.bytes", "0");
  private static final SettingValues BROKER =
      BrokerSettings.of(Map.of("remote.upload.interval.ms", "500"));

  private final ClusterWorld world;
  private final InMemoryStore store = new InMemoryStore();

  /** The leader epoch in which each manifest was sent to the controller. */
  private final Map<String, Integer> epochs = new HashMap<>();

  private List<ClusterNode> nodes = List.of();
  private List<PartitionId> partitions = List.of();
  private BooleanSupplier isHealing = () -> false;
  private boolean isDown;

  ClusterTiers(ClusterWorld world) {
    this.world = world;
    store.before(request -> failIf(isDown || isUnlucky(20), "the request is refused"));
    store.after(request -> failIf(isUnlucky(20), "the reply is lost"));
  }

  private boolean isUnlucky(int oneIn) {
    return !isHealing.getAsBoolean() && world.random().nextInt(oneIn) == 0;
  }

  private static void failIf(boolean fails, String cause) throws IOException {
    if (fails) {
      throw new IOException(cause);
    }
  }

  long downloads() {
    return store.count(InMemoryStore.Kind.RANGE);
  }

  /** The requests of replicas that start over. */
  long starts() {
    return store.requests().stream()
        .filter(each -> each.kind() == InMemoryStore.Kind.GET && each.name().endsWith(".producers"))
        .count();
  }

  void begin(TopicImage topic, List<ClusterNode> all, BooleanSupplier healing) {
    nodes = all;
    isHealing = healing;
    partitions =
        topic.partitions().stream().map(each -> topic.partitionId(each.partition())).toList();
    world.every(500, () -> isDown = isUnlucky(isDown ? 2 : 15));
    world.every(100, this::checkNoGap);
    world.every(
        200,
        () -> {
          if (committed().tiers().pointerCount() == 0) {
            nodes.forEach(node -> node.control(driver -> enable(driver, topic.name())));
          }
        });
  }

  private static void enable(ControllerDriver driver, TopicName topic) {
    driver.execute(controller -> controller.changeTier(new TierChange.SetOwner(1)));
    driver.execute(controller -> controller.alterTopic(topic, TOPIC));
  }

  private ClusterImage committed() {
    return world.log().committed().cluster();
  }

  /**
   * @param followed the image that the node's partitions follow
   */
  void attach(
      PartitionId id,
      SimulatedPartition replica,
      SimulatedPartition.Node node,
      ControllerClient controller,
      Supplier<ClusterImage> followed) {
    Workers workers = TestTiers.workers(task -> node.later(0, isUnlucky(30) ? 2_000 : 20, task));
    NodeTier tier = TestTiers.node(store, world.time(), world.random()::nextLong);
    replica.attach(
        new ShardTier(
            tier,
            new TierLimits(tier, BROKER.get(RemoteSettings.CACHE_BYTES)),
            BROKER,
            workers,
            workers,
            workers,
            Runnable::run),
        new SimulatedPartition.Commits() {
          @Override
          public boolean ownsStore() {
            return followed.get().tierOwner().isPresent();
          }

          @Override
          public void commit(int leaderEpoch, TierPointer next, Consumer<ErrorCode> whenAnswered) {
            epochs.putIfAbsent(next.manifest(), leaderEpoch);
            ControllerCommand.CommitTier command =
                new ControllerCommand.CommitTier(List.of(new TierCommit(id, leaderEpoch, next)));
            if (isUnlucky(8)) {
              node.later(0, 10, () -> whenAnswered.accept(ErrorCode.UNKNOWN_SERVER_ERROR));
              node.later(0, 1_000, () -> controller.send(command, 2_000));
              return;
            }
            BooleanSupplier isSeen =
                () ->
                    followed.get().tier(id).filter(now -> now.round() >= next.round()).isPresent();
            controller
                .execute(command, 2_000)
                .map(done -> done.results().get(0).error())
                .otherwise(ErrorCode.REQUEST_TIMED_OUT)
                .onSuccess(
                    error ->
                        once(
                            node,
                            () -> error != ErrorCode.NONE || isSeen.getAsBoolean(),
                            () -> whenAnswered.accept(error)));
          }
        });
    keepUp(replica, node);
  }

  private static void once(SimulatedPartition.Node node, BooleanSupplier isReady, Runnable action) {
    node.later(1, 20, isReady.getAsBoolean() ? action : () -> once(node, isReady, action));
  }

  private void keepUp(SimulatedPartition replica, SimulatedPartition.Node node) {
    node.later(
        50,
        150,
        () -> {
          replica.tier();
          keepUp(replica, node);
        });
  }

  private void checkNoGap() {
    for (PartitionId id : partitions) {
      long uploaded = committed().tier(id).map(TierPointer::endOffset).orElse(0L);
      for (ClusterNode node : nodes) {
        long start = node.disk(id).log().startOffset();
        check(
            start <= uploaded,
            "NoGap: node %s starts at %s, uploaded is %s",
            node.self(),
            start,
            uploaded);
      }
    }
  }

  void onCommit(ClusterImage before, ClusterImage now) {
    for (PartitionId id : now.tiers().changedSince(before.tiers())) {
      TierPointer pointer = now.tier(id).orElseThrow();
      long round = before.tier(id).map(TierPointer::round).orElse(-1L);
      check(pointer.round() == round + 1, "RoundsFollowEachOther: %s after %s", pointer, round);
      if (round >= 0) {
        int epoch = before.partition(id).orElseThrow().leaderEpoch();
        check(
            epochs.get(pointer.manifest()) == epoch,
            "OnlyTheLeaderCommits: %s in epoch %s",
            pointer,
            epoch);
        checkObjects(id, pointer);
      }
    }
  }

  private void checkObjects(PartitionId id, TierPointer pointer) {
    List<TestTiers.Block> blocks = SimulatedPartition.run(() -> TestTiers.blocks(store, pointer));
    List<byte[]> log = world.history(id).committedBatches();
    int next = 0;
    long end = 0;
    for (TestTiers.Block block : blocks) {
      for (byte[] batch : block.batches()) {
        check(
            next < log.size() && Arrays.equals(batch, log.get(next++)),
            "TierEqualsLog: after offset %s of %s",
            end,
            pointer);
        end = BatchHeader.nextOffset(ByteBuffer.wrap(batch), 0);
      }
    }
    check(end == pointer.endOffset(), "NoGap: the objects of %s end at %s", pointer, end);
  }

  /** Lets the last retries pass. */
  void finish() {
    BooleanSupplier isAllUploaded =
        () ->
            partitions.stream()
                .allMatch(
                    id ->
                        committed().tier(id).orElseThrow().endOffset()
                            == world.history(id).committedEnd());
    for (int seconds = 0; seconds < 35 && !isAllUploaded.getAsBoolean(); seconds++) {
      world.time().run(1_000 * SimulatedTime.MS);
    }
    check(isAllUploaded.getAsBoolean(), "AllIsUploaded: %s", committed().tiers().pointers());
  }
}
