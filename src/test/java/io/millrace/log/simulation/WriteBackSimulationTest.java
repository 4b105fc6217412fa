package io.millrace.log.simulation;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchIOException;

import io.millrace.log.Batches;
import io.millrace.log.directory.DataDirectory;
import io.millrace.log.directory.DirectoryIdentity;
import io.millrace.log.directory.PartitionCheckpoint;
import io.millrace.log.segment.SegmentedLog;
import io.millrace.model.NodeId;
import io.millrace.model.PartitionId;
import io.millrace.model.TopicId;
import io.millrace.testing.Seeds;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.random.RandomGenerator;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/**
 * Logs that share the write-ahead log, whose node works on after write-backs have failed. It is
 * then stopped or killed, works again, and loses power. No acknowledged record may be missing.
 */
final class WriteBackSimulationTest {
  private static final int STEPS = 20;

  @Test
  void shouldKeepWhatWasAcknowledgedBeforeAndAfterARepair() {
    for (int seed = 0; seed < Seeds.count(150); seed++) {
      try {
        new Node(Seeds.random(seed)).live();
      } catch (IOException | AssertionError e) {
        throw new AssertionError("seed " + seed, e);
      }
    }
  }

  private static final class Replica {
    final PartitionId id;
    List<String> written = new ArrayList<>();
    int acknowledged;
    long recoveryPoint;
    SegmentedLog log;

    Replica(int number) {
      id = new PartitionId(new TopicId(1, 1), number);
    }
  }

  private static final class Node {
    private final RandomGenerator random;
    private final List<Replica> replicas = IntStream.range(0, 2).mapToObj(Replica::new).toList();
    private SimulatedDisk disk = new SimulatedDisk();
    private DataDirectory data;
    private boolean isBroken;
    private int values;

    Node(RandomGenerator random) {
      this.random = random;
    }

    void live() throws IOException {
      start("first");
      work(1 + random.nextInt(STEPS));
      disk.failWriteBacks();
      isBroken = true;
      work(random.nextInt(STEPS));
      if (random.nextBoolean()) {
        catchIOException(this::stop);
      }
      isBroken = false;
      disk = disk.afterKill();
      start("first");
      work(random.nextInt(STEPS));
      disk = disk.afterPowerLoss(Loss.ALL_DROPPED, 0);
      start("second");
    }

    private void start(String boot) throws IOException {
      SimulatedMachine machine = new SimulatedMachine(boot);
      data = DataDirectory.open(disk, World.ROOT, machine);
      assertThat(data.replay().gaps()).isEmpty();
      data.replay().finish();
      data.establish(new DirectoryIdentity("c", new NodeId(1), "d"));
      for (Replica each : replicas) {
        each.log = JournalCrashes.open(data, each.id, each.recoveryPoint);
        assertThat(each.log.damage()).isEmpty();
        List<String> read = Batches.valuesFrom(each.log, 0);
        assertThat(read.size()).isBetween(each.acknowledged, each.written.size());
        assertThat(read).isEqualTo(each.written.subList(0, read.size()));
        each.written = new ArrayList<>(read);
        each.acknowledged = read.size();
      }
      data.markRunning();
      data.useJournal((32 << 10) << random.nextInt(3), random.nextLong(), machine);
    }

    private void stop() throws IOException {
      for (Replica each : replicas) {
        each.log.close().run();
      }
      data.closeCleanly(Map.of());
    }

    private void work(int steps) throws IOException {
      for (int step = 0; step < steps; step++) {
        Replica one = replicas.get(random.nextInt(replicas.size()));
        try {
          switch (random.nextInt(12)) {
            case 0 -> data.purge(entry -> false);
            case 1, 2, 3, 4 -> one.log.closeIdleFiles();
            default -> write(one);
          }
        } catch (IOException e) {
          if (!isBroken) {
            throw e;
          }
        }
      }
    }

    private void write(Replica one) throws IOException {
      if (one.log.damage().isPresent()) {
        return;
      }
      String value = values++ + "x".repeat(200 + random.nextInt(900));
      one.written.add(value);
      one.log.append(Batches.of(SimulatedMachine.NOW_MS, value), 0);
      try {
        switch (random.nextInt(4)) {
          case 0 -> {
            return; // Its flush has not begun yet.
          }
          case 1 -> one.log.flushed(one.log.beginFlush().run());
          default -> SharedFlushes.run(data, Map.of(one.id, one.log));
        }
      } catch (IOException e) {
        one.log.failed(e);
        throw e;
      }
      one.acknowledged = one.written.size();
      one.recoveryPoint = one.log.recoveryPoint();
      data.checkpoint(Map.of(one.id, new PartitionCheckpoint(one.recoveryPoint, 0, 0)));
    }
  }
}
