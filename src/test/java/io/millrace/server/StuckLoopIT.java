package io.millrace.server;

import io.millrace.testing.Await;
import io.millrace.testing.Http;
import io.millrace.testing.LongRun;
import io.millrace.testing.TestNodes;
import io.vertx.core.Future;
import java.nio.file.Path;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A node whose event loop is stuck, while its process and its other threads run. */
final class StuckLoopIT {
  @Test
  @LongRun
  void shouldMoveItsLeadershipsToTheOtherNodes(@TempDir Path folder) throws Exception {
    try (TestNodes nodes = TestNodes.start(folder, 3, Map.of("event.loops", "1"))) {
      // given
      Http first = nodes.http(1);
      Await.until("three nodes vote", () -> first.tree("/v1/cluster").get("voters").size() == 3);
      Await.until(
          () -> first.tree("POST", "/v1/topics/t", "{'replicationFactor':3,'partitions':3}"));
      int controller = first.tree("/v1/cluster").get("controller").asInt();
      int stuck = controller % 3 + 1;
      Callable<Boolean> leads =
          () ->
              nodes
                  .http(controller)
                  .tree("/v1/topics/t")
                  .findValuesAsText("leader")
                  .contains("" + stuck);
      Await.until("it leads a partition", leads);
      CompletableFuture<Void> released = new CompletableFuture<>();

      // when
      nodes.server(stuck).command(any -> Future.succeededFuture(released.join()));

      // then
      try {
        Await.until("it leads none", () -> !leads.call());
      } finally {
        released.complete(null);
      }
    }
  }
}
