package io.millrace.cli;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.testing.Await;
import io.millrace.testing.FileSearch;
import io.millrace.testing.LongRun;
import io.vertx.core.json.JsonObject;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A table that has lost a segment in its middle. */
final class LostKeysIT {
  private static final String TABLE = "/v1/topics/t/";

  @TempDir private Path data;

  private CommandBroker broker() {
    return new CommandBroker(data, "key.index.memory.bytes", "1048576");
  }

  @Test
  @LongRun
  void shouldFollowTheSurvivingRecordsAlsoWithTheFilesOfTheFormerIndex() throws IOException {
    // given
    fill();
    Map<Path, byte[]> former = new HashMap<>();
    for (Path file : indexFiles()) {
      former.put(file, Files.readAllBytes(file));
    }
    Files.delete(FileSearch.filesWith(data.resolve("t-0"), "lost value").get(0));

    try (CommandBroker broker = broker()) {
      // when
      Await.until(
          () -> {
            CommandResult result = broker.talk("topic", "accept-loss", "t", "--partition", "0");
            Await.require(result.exitCode() == 0, result.err());
            return result;
          });
      Await.until(() -> broker.web().get(TABLE + "keys/k0"));

      // then
      JsonObject next = JsonObject.of("key", "ann", "value", "next");
      assertThat(broker.web().send("POST", TABLE + "records?ifKeyOffset=1", next).body())
          .contains("but is at offset 0");
      assertSurvivor(broker);
    }
    for (Path file : indexFiles()) {
      Files.delete(file);
    }
    for (Map.Entry<Path, byte[]> file : former.entrySet()) {
      Files.createDirectories(file.getKey().getParent());
      Files.write(file.getKey(), file.getValue());
    }
    try (CommandBroker broker = broker()) {
      assertSurvivor(broker);
    }
  }

  private void fill() {
    try (CommandBroker broker = broker()) {
      broker.done(
          "topic create t -p 1 -c key.index.enable=true -c key.history.enable=true -c segment.bytes=1048576"
              .split(" "));
      for (String line : List.of("ann:kept value", "ann:lost value", "bob:1")) {
        broker.pass(CommandBroker.utf8(line + "x".repeat(600_000)), "produce", "t", "-K", ":");
      }
      String many =
          IntStream.range(0, 40_000).mapToObj(i -> "k" + i + ":v\n").collect(Collectors.joining());
      broker.pass(CommandBroker.utf8(many), "produce", "t", "-K", ":");
      Await.until(
          () -> {
            Await.require(!indexFiles().isEmpty(), "the index has no file");
            return true;
          });
    }
  }

  private List<Path> indexFiles() throws IOException {
    try (Stream<Path> all = Files.walk(data)) {
      return all.filter(
              file ->
                  file.startsWith(data.resolve("key-index")) && file.toString().endsWith(".keys"))
          .toList();
    }
  }

  private static void assertSurvivor(CommandBroker broker) {
    for (String read : List.of("keys/ann", "rows?limit=1", "history/ann")) {
      assertThat(Await.until(() -> broker.web().get(TABLE + read)).encode().replace("x", ""))
          .contains("kept value")
          .doesNotContain("lost value");
    }
  }
}
