package io.millrace.cli;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.cli.common.ExitCode;
import io.millrace.testing.Await;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.serialization.StringSerializer;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class OversizedSourceIT {
  @TempDir private Path folder;

  @Test
  void shouldHoldUpOnlyTheTopicWithABatchBeyondTheLimit() {
    try (CommandBroker source = new CommandBroker(folder.resolve("source"), "kafka.port", "0");
        CommandBroker target =
            new CommandBroker(folder.resolve("target"), "socket.request.max.bytes", "2000000");
        KafkaProducer<String, String> producer =
            new KafkaProducer<>(
                Map.of("bootstrap.servers", source.kafka(), "max.request.size", 4_000_000),
                new StringSerializer(),
                new StringSerializer())) {
      // given
      source.done("topic", "create", "large", "-p=1", "--config", "max.message.bytes=4000000");
      source.done("topic", "create", "small", "-p=3");
      Await.until(() -> producer.send(new ProducerRecord<>("large", "x".repeat(3_000_000))).get());

      // when
      target.pass(
          CommandBroker.utf8(
              "links: {old: {settings: {bootstrap.servers: '%s'}}}".formatted(source.kafka())),
          "apply",
          "-");

      // then
      Await.until(
          () -> {
            String link = target.done("link", "describe", "old");
            List<String> failing =
                link.lines().filter(line -> line.contains("socket.request.max.bytes")).toList();
            Await.require(
                !failing.isEmpty() && failing.stream().noneMatch(line -> line.contains("small")),
                link);
            return link;
          });
      source.pass(CommandBroker.utf8("later"), "produce", "small");
      BackedUpBrokers.awaitValues(target, "small", "later\n");
      CommandResult dryRun = target.talk("link", "promote", "old", "--dry-run");
      assertThat(dryRun.out()).contains("max.message.bytes is 4000000 at the source");
      assertThat(dryRun.exitCode()).isEqualTo(ExitCode.UNHEALTHY);
    }
  }
}
