package io.millrace.server;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.testing.Await;
import io.millrace.testing.Http;
import io.millrace.testing.TestNodes;
import io.vertx.core.Future;
import java.nio.file.Path;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.FutureTask;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A cluster node's event loops for HTTP, beside the one that runs the shard and the bus. */
final class HttpLoopsIT {
  @Test
  void shouldServePagesButPassNoHealthCheckWhileTheOtherLoopIsStuck(@TempDir Path folder)
      throws Exception {
    try (TestNodes nodes = TestNodes.start(folder, 3, Map.of("event.loops", "1"))) {
      // given
      Http http = nodes.http(1);
      CompletableFuture<Void> stuck = new CompletableFuture<>();
      CompletableFuture<Void> released = new CompletableFuture<>();
      FutureTask<Integer> check =
          new FutureTask<>(() -> http.send("GET", "/health/live").statusCode());

      // when
      nodes
          .server(1)
          .command(
              any -> {
                stuck.complete(null);
                return Future.succeededFuture(released.join());
              });
      stuck.get();
      new Thread(check).start();

      // then
      try {
        long before = ticks(http.text("GET", "/metrics"));
        Await.until("two more ticks", () -> ticks(http.text("GET", "/metrics")) > before + 2);
        assertThat(check).isNotDone();
      } finally {
        released.complete(null);
      }
      assertThat(check.get()).isEqualTo(200);
    }
  }

  @Test
  void shouldHaveNoneOnAStandaloneNode(@TempDir Path folder) throws Exception {
    try (TestNodes nodes = TestNodes.start(folder, 1, Map.of())) {
      // when
      String metrics = nodes.http(1).text("GET", "/metrics");

      // then
      assertThat(metrics).contains("millrace_event_loop_lag_seconds").doesNotContain("http-0");
    }
  }

  private static long ticks(String metrics) {
    return metrics
        .lines()
        .filter(line -> line.startsWith("millrace_event_loop_lag_seconds_count{loop=\"http-0\"}"))
        .mapToLong(line -> (long) Double.parseDouble(line.substring(line.indexOf(' ') + 1)))
        .sum();
  }
}
