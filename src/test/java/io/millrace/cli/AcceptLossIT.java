package io.millrace.cli;

import static io.millrace.cli.CommandBroker.numbers;
import static io.millrace.cli.CommandBroker.utf8;
import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.cli.common.ExitCode;
import io.millrace.testing.Http;
import io.vertx.core.json.JsonObject;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class AcceptLossIT {
  @TempDir private Path folder;

  @Test
  void shouldContinueBehindTheLostRecordsOnceTheirLossIsAccepted() throws Exception {
    // given
    Path data = folder.resolve("data");
    try (CommandBroker broker = new CommandBroker(data)) {
      broker.done("topic", "create", "t", "--partitions", "2");
      broker.pass(utf8(numbers(0, 5)), "produce", "t", "--partition", "0");
    }
    Files.move(data.resolve("t-0"), folder.resolve("gone"));

    try (CommandBroker broker = new CommandBroker(data)) {
      // when
      JsonObject told = dryRunOverHttp(broker);
      String accepted = broker.done("topic", "accept-loss", "t");
      String again = broker.done("topic", "accept-loss", "t", "--partition", "0");
      broker.pass(utf8(numbers(5, 6)), "produce", "t", "--partition", "0");

      // then
      String loss = "continues at offset 5. What its files lack from offset 0 to 4 is lost.";
      assertThat(told.getJsonArray("partitions").getJsonObject(0).getString("text")).endsWith(loss);
      assertThat(accepted.lines())
          .singleElement()
          .asString()
          .startsWith("t partition 0: loss accepted.")
          .endsWith(loss);
      assertThat(again).startsWith("t partition 0: unchanged.");
      assertThat(broker.values("t", "--partition", "0", "--from", "5", "--max", "1"))
          .isEqualTo("n5\n");
      broker
          .talk("topic", "accept-loss", "t", "--partition", "2")
          .assertFailed(ExitCode.FAILED, "has no partition 2");
    }
  }

  private static JsonObject dryRunOverHttp(CommandBroker broker) throws Exception {
    return new JsonObject(
        Http.at(broker.http())
            .send("POST", "/v1/topics/t/accept-loss", "{\"dryRun\":true}")
            .body());
  }
}
