package io.millrace.damage;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.testing.Seeds;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.Queue;
import java.util.concurrent.Callable;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Damages every {@link FileKind} in every way, on a single node and in a cluster of three voters
 * and one other node; {@link Trial} has the rule. By default a sample of the cases runs, and the
 * cluster is left to the release check.
 *
 * <p>System properties below {@code millrace.sweep}: {@code cases}, a pattern of the names of the
 * cases to run instead; {@code files}, a pattern of the paths to damage; {@code seed}, the first
 * one; {@code single.seeds} and {@code cluster.seeds}, how many; {@code lanes}, the clusters that
 * run side by side.
 */
class DamageSweepIT {
  private static final String CASES = System.getProperty("millrace.sweep.cases", "");
  private static final Pattern FILES =
      Pattern.compile(System.getProperty("millrace.sweep.files", ""));
  private static final long SEED = Long.getLong("millrace.sweep.seed", 1);
  private static final int LANES = Integer.getInteger("millrace.sweep.lanes", 1);
  private static final int SAMPLED_SINGLE = Seeds.sample(3, 6);
  private static final int SAMPLED_CLUSTER = 1;

  private record Planned(boolean inCluster, FileKind kind, Damage damage, long seed) {
    @Override
    public String toString() {
      return "%s %s %s seed %d".formatted(inCluster ? "cluster" : "single", kind, damage, seed);
    }
  }

  @TempDir private Path folder;
  private final Queue<String> failures = new ConcurrentLinkedQueue<>();

  @Test
  void shouldServeEverythingOrRefuseAndNameTheFile() throws Exception {
    // given
    Queue<Planned> single = plan(false, Integer.getInteger("millrace.sweep.single.seeds", 1));
    Queue<Planned> cluster =
        plan(true, Integer.getInteger("millrace.sweep.cluster.seeds", Seeds.sample(0, 1)));
    List<Callable<Integer>> lanes = new ArrayList<>();
    for (int lane = 0; lane < LANES; lane++) {
      Path own = folder.resolve("lane-" + lane);
      lanes.add(() -> run(single, own.resolve("single"), 1, SAMPLED_SINGLE));
      lanes.add(() -> run(cluster, own.resolve("cluster"), Nodes.CLUSTER_SIZE, SAMPLED_CLUSTER));
    }

    // when
    ExecutorService threads = Executors.newFixedThreadPool(lanes.size());
    int ran = 0;
    try {
      for (Future<Integer> lane : threads.invokeAll(lanes)) {
        ran += lane.get();
      }
    } finally {
      threads.shutdownNow();
    }

    // then
    assertThat(failures).as("failures among %d cases", ran).isEmpty();
    assertThat(ran).isPositive();
  }

  private static Queue<Planned> plan(boolean inCluster, int seeds) {
    Queue<Planned> plan = new ConcurrentLinkedQueue<>();
    for (long seed = SEED; seed < SEED + seeds; seed++) {
      List<Planned> round = new ArrayList<>();
      for (FileKind kind : FileKind.values()) {
        for (Damage damage : Damage.values()) {
          Planned planned = new Planned(inCluster, kind, damage, seed);
          if (kind.isIn(inCluster) && Pattern.compile(CASES).matcher(planned.toString()).find()) {
            round.add(planned);
          }
        }
      }
      Collections.shuffle(round, Seeds.random(seed));
      plan.addAll(round);
    }
    return plan;
  }

  /** Takes cases from the plan; returns how many it ran. */
  private int run(Queue<Planned> plan, Path data, int size, int sampled) throws Exception {
    if (plan.isEmpty()) {
      return 0;
    }
    long began = System.nanoTime();
    try (Sample sample = new Sample(data, size)) {
      sample.prepare();
      report("prepared " + sample.nodes.ids(), began);
      return run(plan, sample, sampled);
    }
  }

  private int run(Queue<Planned> plan, Sample sample, int sampled) throws Exception {
    int ran = 0;
    while (ran < sampled || !CASES.isEmpty()) {
      Planned next = plan.poll();
      if (next == null) {
        break;
      }
      Optional<DamageCase> drawn =
          DamageCase.draw(sample, next.kind(), next.damage(), next.seed(), FILES);
      if (drawn.isPresent()) {
        run(sample, drawn.get(), next + " (" + drawn.get() + ")");
        ran++;
      }
    }
    return ran;
  }

  private void run(Sample sample, DamageCase damage, String name) throws Exception {
    long began = System.nanoTime();
    try {
      report(name + ": " + new Trial(sample, damage).run(), began);
    } catch (AssertionError e) {
      report(name + ": FAILED at " + e.getMessage(), began);
      failures.add(name + ": " + e.getMessage());
    }
  }

  private static void report(String line, long beganNanos) {
    System.out.printf("sweep: %5.1f s %s%n", (System.nanoTime() - beganNanos) / 1e9, line);
  }
}
