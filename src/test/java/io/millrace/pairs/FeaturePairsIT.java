package io.millrace.pairs;

import io.millrace.testing.Await;
import io.millrace.testing.LongRun;
import io.millrace.testing.TestNodes;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.stream.Stream;
import org.junit.jupiter.api.DynamicTest;
import org.junit.jupiter.api.TestFactory;
import org.junit.jupiter.api.io.TempDir;

/**
 * Runs topics with drawn features ({@link Row}) and drawn ways to write and to read ({@link Way})
 * on one cluster, and holds their records, the lag of their groups and {@code why} against a model.
 * Links copy to a second cluster.
 *
 * <p>A failure names its seed and case. {@code -Dmillrace.pairs.seed=7 -Dmillrace.pairs.cases=12}
 * runs that one alone; the cases are a pattern. By default four run, which use every way between
 * them. The first has all features.
 */
@LongRun
class FeaturePairsIT {
  private static final long SEED = Long.getLong("millrace.pairs.seed", 1);
  private static final String CASES = System.getProperty("millrace.pairs.cases", "[0128]");

  /** The cases that run side by side; each waits most of its time. */
  private static final int LANES = Integer.getInteger("millrace.pairs.lanes", 15);

  private static final long CASE_LIMIT_SECONDS = 3 * Await.LIMIT.toSeconds();

  @TempDir Path folder;
  @TempDir Path ofStandby;

  /** Starts all cases; closing the stream stops the clusters. */
  @TestFactory
  Stream<DynamicTest> shouldAgreeWithTheModel() throws IOException {
    List<Cluster> clusters = TestNodes.sideBySide(List.of(folder, ofStandby), Cluster::new);
    Link.copySchemas(clusters.get(0), clusters.get(1));
    ExecutorService lanes = Executors.newFixedThreadPool(LANES);
    List<DynamicTest> tests = new ArrayList<>();
    for (Case drawn : Case.covering(SEED)) {
      if (Integer.toString(drawn.number()).matches(CASES)) {
        Future<?> result = lanes.submit(() -> run(drawn, clusters));
        tests.add(DynamicTest.dynamicTest(drawn.toString(), () -> await(drawn, result)));
      }
    }
    return tests.stream()
        .onClose(
            () -> {
              lanes.shutdownNow();
              TestNodes.sideBySide(clusters, FeaturePairsIT::close);
            });
  }

  private static Cluster close(Cluster cluster) {
    cluster.close();
    return cluster;
  }

  private static Case run(Case drawn, List<Cluster> clusters) throws Exception {
    long startNanos = System.nanoTime();
    Thread.currentThread().setName(drawn.toString());
    try (Trial trial = new Trial(drawn, clusters.get(0), clusters.get(1))) {
      trial.run();
    }
    System.out.printf("pairs: %s, %.1f s%n", drawn, (System.nanoTime() - startNanos) / 1e9);
    return drawn;
  }

  private static void await(Case drawn, Future<?> result) throws InterruptedException {
    try {
      // With a link, all is done in two clusters.
      result.get(CASE_LIMIT_SECONDS * (drawn.rows().contains(Row.LINKS) ? 2 : 1), TimeUnit.SECONDS);
    } catch (ExecutionException e) {
      throw new AssertionError(drawn + ": " + e.getCause().getMessage(), e.getCause());
    } catch (TimeoutException e) {
      AssertionError hang = new AssertionError(drawn + " does not end", e);
      Thread.getAllStackTraces().entrySet().stream()
          .filter(each -> each.getKey().getName().equals(drawn.toString()))
          .forEach(each -> hang.setStackTrace(each.getValue()));
      result.cancel(true);
      throw hang;
    }
  }
}
