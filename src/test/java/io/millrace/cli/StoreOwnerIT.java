package io.millrace.cli;

import static io.millrace.cli.BackedUpBrokers.awaitBackup;
import static io.millrace.cli.BackedUpBrokers.awaitValues;
import static io.millrace.cli.BackedUpBrokers.broker;
import static io.millrace.cli.CommandBroker.numbers;
import static io.millrace.cli.CommandBroker.utf8;
import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.cli.common.ExitCode;
import io.millrace.testing.Await;
import io.millrace.testing.LongRun;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The ways in which a cluster comes to own an object store. */
class StoreOwnerIT {
  @TempDir private Path folder;

  private static void fill(CommandBroker broker, Path bucket) throws IOException {
    broker.done(
        "topic", "create", "t", "--partitions", "1", "--config", "remote.storage.enable=true");
    broker.pass(utf8(numbers(0, 3)), "produce", "t");
    awaitBackup(bucket);
  }

  private static void awaitWhy(CommandBroker broker, String text) {
    Await.until(
        () -> {
          String said = broker.talk("why").out().replaceAll("\\s+", " ");
          Await.require(said.contains(text), said);
          return said;
        });
  }

  @Test
  void shouldTakeTheStoreOfARunningClusterOnlyByForceAndGiveItBack() throws IOException {
    Path bucket = folder.resolve("bucket");
    // An owner has three times the median gap between its backups to answer a probe.
    try (CommandBroker first =
            broker(folder.resolve("first"), bucket, "remote.upload.interval.ms", "1500");
        CommandBroker second = broker(folder.resolve("second"), bucket)) {
      // given
      awaitWhy(first, "No topic is tiered");
      fill(first, bucket);
      awaitBackup(bucket); // The first gap may be short, since the first backup waits for uploads.

      // when // then
      second.talk("cluster", "restore").assertFailed(ExitCode.FAILED, "still runs");
      assertThat(bucket.resolve("owners/2")).doesNotExist();
      second.done("cluster", "restore", "--force");
      assertThat(first.done("cluster", "claim-store", "--force")).contains("owner 3");
      awaitBackup(bucket);
    }
  }

  @Test
  @LongRun
  void shouldFillANewStoreWithTheRecordsOfTheNodes() throws IOException {
    // given
    Path bucket = folder.resolve("new");
    try (CommandBroker broker = broker(folder.resolve("data"), Path.of(""))) {
      fill(broker, folder.resolve("data/remote"));
      awaitWhy(broker, "inside the data directory");
    }

    // when
    try (CommandBroker broker = broker(folder.resolve("data"), bucket)) {
      awaitWhy(broker, "millrace cluster claim-store");
      broker.done("cluster", "claim-store");
      Await.until(
          () -> {
            try (Stream<Path> files = Files.walk(bucket)) {
              return files
                  .filter(file -> file.toString().endsWith(".manifest"))
                  .findAny()
                  .orElseThrow();
            }
          });
      awaitBackup(bucket);
    }

    // then
    try (CommandBroker restored = broker(folder.resolve("restored"), bucket)) {
      assertThat(restored.done("cluster", "restore")).doesNotContain("warning");
      awaitValues(restored, "t", numbers(0, 3));
    }
  }
}
