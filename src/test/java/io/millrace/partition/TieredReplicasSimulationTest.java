package io.millrace.partition;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.model.NodeId;
import io.millrace.model.image.TierPointer;
import io.millrace.record.BatchHeader;
import io.millrace.record.RecordSlice;
import io.millrace.testing.Seeds;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Random;
import java.util.TreeMap;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/**
 * A tiered partition with real logs under what {@code ClusterWorld} lacks: unclean elections, empty
 * disks and deletions. UploadedNeverChanges: from the log start on, every replica serves each
 * record that was ever uploaded. At the end all replicas serve the same, without a gap.
 */
class TieredReplicasSimulationTest {
  private static final int STEPS = 60;

  @Test
  void shouldServeAllThatWasEverUploaded() {
    for (long seed = 0; seed < Seeds.count(Seeds.sample(6, 30)); seed++) {
      try {
        new Course(seed).run();
      } catch (AssertionError | RuntimeException e) {
        throw new AssertionError("seed " + seed + ": " + e.getMessage(), e);
      }
    }
  }

  private static final class Course {
    private final Random random;
    private final TieredReplicas world = new TieredReplicas();

    /** By offset, then by leader epoch. */
    private final Map<Long, Map<Integer, String>> written = new HashMap<>();

    private final NavigableMap<Long, String> uploaded = new TreeMap<>();

    Course(long seed) {
      random = Seeds.random(seed);
      world.whenUploaded = this::onUploaded;
      world.set("local.retention.ms", random.nextBoolean() ? "0" : "-2");
    }

    private void onUploaded(TierPointer next) {
      for (long offset =
              Math.max(world.leader().partition.tier().startOffset(), world.pointer.endOffset());
          offset < next.endOffset();
          offset++) {
        RecordSlice slice = world.leader().readOnce(offset, false).slice().orElseThrow();
        int epoch = BatchHeader.leaderEpoch(SimulatedPartition.run(slice::readAll), 0);
        slice.release();
        uploaded.put(offset, written.get(offset).get(epoch));
      }
    }

    void run() {
      for (int step = 0; step < STEPS; step++) {
        step();
        for (int ticks = random.nextInt(5); ticks > 0; ticks--) {
          world.tick();
          for (int tasks = random.nextInt(30); tasks > 0 && !world.tasks.isEmpty(); tasks--) {
            world.tasks.remove().run();
          }
        }
      }
      world.setStoreDown(false);
      world.replicas.forEach(TieredReplica::reconnect);
      world.upload();
      elect(leader(), inSync());
      world.upload();
      write();
      world.upload();
      world.upload();
      long start = world.pointer.startOffset();
      NavigableMap<Long, String> all = world.leader().records(false);
      assertThat(all).as("NoGap").hasSize((int) (world.leader().log.endOffset() - start));
      assertThat(all).as("UploadedNeverChanges").isEqualTo(uploaded.tailMap(start));
      world.replicas.forEach(
          each -> assertThat(each.records(false)).as("ReplicasAgree").isEqualTo(all));
    }

    private int leader() {
      return world.replicas.indexOf(world.leader());
    }

    private List<Integer> inSync() {
      return new ArrayList<>(world.image.inSyncReplicas().stream().map(NodeId::value).toList());
    }

    private void elect(int leader, List<Integer> inSync) {
      world.node(leader).isCutOff = false;
      world.elect(
          IntStream.concat(IntStream.of(leader), inSync.stream().mapToInt(node -> node))
              .distinct()
              .toArray());
    }

    private void step() {
      int node = random.nextInt(TieredReplicas.NODES.size());
      TieredReplica replica = world.node(node);
      List<Integer> others = inSync();
      others.remove(Integer.valueOf(node));
      switch (random.nextInt(12)) {
        case 0, 1, 2, 3 -> write();
        case 4 -> {
          if (!others.isEmpty()) {
            replica.isCutOff = true;
            elect(others.get(0), others);
          }
        }
        case 5 -> {
          replica.reconnect();
          world.upload();
          if (leads() && replica.partition.highWatermark() == world.leader().log.endOffset()) {
            others.add(node);
            elect(leader(), others);
          }
        }
        case 6 -> elect(node, inSync().contains(node) ? others : List.of());
        case 7 -> {
          if (!inSync().contains(node)) {
            replica.wipe();
          }
        }
        case 8 -> {
          replica.restart();
          elect(leader(), inSync());
        }
        case 9 -> world.setStoreDown(random.nextInt(3) == 0);
        case 10 -> {
          if (leads() && random.nextBoolean()) {
            world.deleteBefore(random.nextLong(world.leader().partition.highWatermark() + 1));
          }
        }
        default -> world.upload();
      }
    }

    private boolean leads() {
      return world.leader().partition.leading() != null;
    }

    private void write() {
      String text = "e" + world.image.leaderEpoch() + "-";
      for (int count = 1 + random.nextInt(25); count > 0 && leads(); count--) {
        long offset = world.leader().log.endOffset();
        written
            .computeIfAbsent(offset, first -> new HashMap<>())
            .put(world.image.leaderEpoch(), text + offset);
        world.write(1, text);
      }
    }
  }
}
