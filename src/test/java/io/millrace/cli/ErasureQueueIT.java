package io.millrace.cli;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.testing.Await;
import io.millrace.testing.Http;
import io.vertx.core.json.JsonArray;
import io.vertx.core.json.JsonObject;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** An erasure beside a queue that has a batch of old records in its cache. */
final class ErasureQueueIT {
  @Test
  void shouldNotServeACachedJobAfterItsErasureIsComplete(@TempDir Path data) throws IOException {
    try (CommandBroker broker =
        new CommandBroker(
            data,
            "log.hot.bytes",
            "0",
            "log.checkpoint.interval.ms",
            "100",
            "offsets.topic.num.partitions",
            "1",
            "share.coordinator.state.topic.num.partitions",
            "1")) {
      // given
      broker.done("topic", "create", "jobs", "--config", "erasure.enable=true");
      broker
          .web()
          .post(
              "/v1/topics/jobs/records",
              new JsonArray(
                  Stream.of("ann", "bob", "cy")
                      .map(key -> JsonObject.of("key", key, "value", key))
                      .toList()));
      assertThat(takeOne(broker)).isEqualTo("ann");

      // when
      broker.done("erase", "jobs", "--key", "bob", "--wait");

      // then
      assertThat(takeOne(broker)).isEqualTo("cy");
    }
  }

  private static String takeOne(CommandBroker broker) {
    JsonObject request =
        JsonObject.of("topics", List.of("jobs"), "fromEarliest", true, "maxRecords", 1);
    return Await.until(
        () -> {
          List<JsonObject> jobs =
              Http.objects(broker.web().post("/v1/queues/workers/take", request), "records");
          Await.require(!jobs.isEmpty(), "no job");
          return jobs.get(0).getString("value");
        });
  }
}
