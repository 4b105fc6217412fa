package io.millrace.cli;

import static io.millrace.cli.BackedUpBrokers.assertWriteRefused;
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
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.serialization.StringSerializer;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tiered topics after the loss of metadata, of local segments, and of objects. */
class HistoryAfterLossIT {
  @TempDir private Path folder;

  private Path bucket() {
    return folder.resolve("bucket");
  }

  private CommandBroker start(String data) {
    return broker(folder.resolve(data), bucket());
  }

  private static void create(CommandBroker broker, String setting) {
    broker.done(
        "topic",
        "create",
        "t",
        "--partitions",
        "1",
        "--config",
        "remote.storage.enable=true",
        "--config",
        setting);
  }

  /** Writes numbers, each as its own key. */
  private static void write(CommandBroker broker, int from, int to) {
    String lines = numbers(from, to).replaceAll("n(\\d+)", "$1:$0");
    broker.pass(utf8(lines), "produce", "t", "--partition", "0", "--key-separator", ":");
  }

  /** Writes the number 6 in a transaction of a new producer with the same id. */
  private static void transact(CommandBroker broker, boolean commits) {
    Map<String, Object> settings =
        Map.of("bootstrap.servers", broker.kafka(), "transactional.id", "app");
    try (KafkaProducer<String, String> producer =
        new KafkaProducer<>(settings, new StringSerializer(), new StringSerializer())) {
      producer.initTransactions();
      producer.beginTransaction();
      producer.send(new ProducerRecord<>("t", 0, "6", "n6"));
      producer.flush();
      if (commits) {
        producer.commitTransaction();
      } else {
        producer.abortTransaction();
      }
    }
  }

  private void writeAndUpload(CommandBroker broker, int from, int to) throws IOException {
    write(broker, from, to);
    awaitBackup(bucket());
  }

  private static List<Path> files(Path folder, String suffix) throws IOException {
    try (Stream<Path> all = Files.walk(folder)) {
      return all.filter(file -> file.toString().endsWith(suffix)).sorted().toList();
    }
  }

  /** Leaves a recovered directory with two records, and a store with six. */
  private void recoverOlderCopy(String setting, Consumer<CommandBroker> later) throws IOException {
    copyAndGoOn(setting, later);
    recover();
  }

  private void copyAndGoOn(String setting, Consumer<CommandBroker> later) throws IOException {
    Path data = folder.resolve("lost");
    try (CommandBroker broker = start("lost")) {
      create(broker, setting);
      transact(broker, false);
      writeAndUpload(broker, 0, 2);
    }
    for (Path file : files(data, "")) {
      Files.copy(file, folder.resolve("older").resolve(data.relativize(file)));
    }
    try (CommandBroker broker = start("lost")) {
      later.accept(broker);
      writeAndUpload(broker, 2, 6);
    }
  }

  private void recover() {
    TerminalRun.result(
            "cluster", "recover", "--data", folder.resolve("older").toString(), "--force")
        .succeeded();
  }

  private static void awaitWhy(CommandBroker broker, String... texts) {
    Await.until(
        () -> {
          String said = broker.talk("why", "topic", "t").out().replaceAll("\\s+", " ");
          Await.require(Stream.of(texts).allMatch(said::contains), said);
          return said;
        });
  }

  @ParameterizedTest
  @ValueSource(strings = {"cleanup.policy=delete", "cleanup.policy=compact"})
  @LongRun
  void shouldKeepWhatWasUploadedAfterTheMetadataOfARecovery(String setting) throws Exception {
    // given
    recoverOlderCopy(
        setting,
        broker -> {
          transact(broker, false);
          transact(broker, false);
        });

    try (CommandBroker recovered = start("older")) {
      // when
      transact(recovered, true);
      awaitBackup(bucket());

      // then
      awaitValues(recovered, "t", numbers(0, 7));
    }
    try (CommandBroker restored = start("empty")) {
      assertThat(restored.done("cluster", "restore")).doesNotContain("warning");
      awaitValues(restored, "t", numbers(0, 7));
    }
  }

  @Test
  @LongRun
  void shouldRestoreTopicsAndPartitionsThatARecoveryDoesNotKnow() throws Exception {
    // given
    recoverOlderCopy(
        "cleanup.policy=delete",
        broker -> {
          broker.done(
              "topic",
              "create",
              "late",
              "--partitions",
              "1",
              "--config",
              "remote.storage.enable=true");
          broker.pass(utf8(numbers(10, 12)), "produce", "late");
          broker.done("topic", "alter", "t", "--partitions", "2");
          broker.pass(utf8(numbers(20, 22)), "produce", "t", "--partition", "1");
        });

    try (CommandBroker recovered = start("older")) {
      // when
      writeAndUpload(recovered, 6, 7);
      recovered.done("topic", "restore", "late");
      String report = recovered.done("topic", "restore", "t", "--as", "added");

      // then
      awaitValues(recovered, "late", numbers(10, 12));
      awaitValues(recovered, "added", numbers(20, 22));
      awaitValues(recovered, "t", numbers(0, 7));
      assertThat(report).contains("empty partitions, whose records another topic has: added");
      recovered
          .talk("topic", "restore", "t", "--as", "again")
          .assertFailed(ExitCode.FAILED, "no backup has");
    }
  }

  @Test
  void shouldRefuseWritesToAnOlderCopyUntilItIsRecoveredWithTheRightStore() throws Exception {
    // given
    copyAndGoOn("cleanup.policy=delete", broker -> {});
    String owner = Files.readString(bucket().resolve("owners/1"));

    // when // then
    try (CommandBroker older = start("older")) {
      assertWriteRefused(older, "t", "the object store is newer");
      awaitValues(older, "t", numbers(0, 2));
    }
    recover();
    Files.writeString(bucket().resolve("owners/1"), "?");
    try (CommandBroker recovered = start("older")) {
      awaitWhy(recovered, "is offline", "the recovered metadata");
    }
    try (CommandBroker recovered = broker(folder.resolve("older"), folder.resolve("another"))) {
      awaitWhy(recovered, "is offline", "lacks the object owners/1");
    }
    Files.writeString(bucket().resolve("owners/1"), owner);
    try (CommandBroker recovered = start("older")) {
      write(recovered, 6, 7);
      awaitValues(recovered, "t", numbers(0, 7));
    }
  }

  @Test
  @LongRun
  void shouldRefuseWritesToAnOlderCopyOfWhichOnlyUploadsTell() throws Exception {
    // given
    copyAndGoOn("cleanup.policy=delete", broker -> {});
    for (Path file : files(bucket().resolve("catalogs"), "")) {
      if (Files.isRegularFile(file)) {
        Files.delete(file);
      }
    }

    // when // then
    try (CommandBroker older = start("older")) {
      assertWriteRefused(older, "t", "the object store is newer");
      awaitWhy(older, ".manifest, which is newer");
    }
    recover();
    try (CommandBroker recovered = start("older")) {
      write(recovered, 6, 7);
      awaitValues(recovered, "t", numbers(0, 7));
    }
  }

  @Test
  @LongRun
  void shouldRestoreDeletedRecordsFromAnEarlierBackupWithObjectsOfTheirOwn() throws Exception {
    try (CommandBroker broker = start("data")) {
      // given
      create(broker, "retention.ms=3600000");
      transact(broker, false);
      writeAndUpload(broker, 0, 3);
      String time = Instant.now().toString();
      writeAndUpload(broker, 3, 4);
      List<Path> originals = Await.until(() -> files(bucket(), ".records"));
      broker.deleting("topic", "delete-records", "t", "--before", "6");
      awaitBackup(bucket());

      // when
      broker.done("topic", "restore", "t", "--as", "saved", "--before", time, "--from", "store");

      // then
      for (Path object : originals) {
        Files.delete(object);
      }
      broker.pass(utf8(numbers(3, 5)), "produce", "saved");
      awaitValues(broker, "saved", numbers(0, 5));
      assertThat(broker.values("saved", "--partition", "0", "--from", "3"))
          .isEqualTo(numbers(1, 5));
      assertThat(broker.done("topic", "describe", "saved")).contains("retention.ms=-1");
      broker.deleting("topic", "delete", "t");
      broker
          .talk("topic", "restore", "t", "--before", "2020-01-01T00:00:00Z", "--from", "store")
          .assertFailed(ExitCode.FAILED, "the oldest backup is of");
      assertThat(broker.done("topic", "restore", "t", "--from", "store")).contains("--before TIME");
    }
  }

  @Test
  @LongRun
  void shouldReadFromTheStoreWhatAnAcceptedLossHasTakenFromTheLog() throws Exception {
    // given
    try (CommandBroker broker = start("data")) {
      create(broker, "segment.ms=1");
      broker.done("topic", "alter", "t", "--config", "unclean.leader.election.enable=true");
      for (int i = 0; i < 3; i++) {
        writeAndUpload(broker, i, i + 1);
      }
    }
    List<Path> segments = files(folder.resolve("data/t-0"), ".log");
    assertThat(segments).hasSizeGreaterThanOrEqualTo(3);
    Files.delete(segments.get(1));

    try (CommandBroker broker = start("data")) {
      // when
      assertThat(broker.done("topic", "accept-loss", "t")).contains("loss accepted");
      write(broker, 3, 4);

      // then
      awaitValues(broker, "t", numbers(0, 4));
    }
    try (CommandBroker broker = start("data")) {
      assertThat(broker.values("t")).isEqualTo(numbers(0, 4));
    }
  }

  @Test
  @LongRun
  void shouldNameThePartitionsOfARestoreWhoseObjectsAreCutOrMissing() throws Exception {
    // given
    try (CommandBroker broker = start("lost")) {
      create(broker, "cleanup.policy=compact");
      writeAndUpload(broker, 0, 2);
    }
    Path records = files(bucket(), ".records").get(0);
    Files.write(records, new byte[0]);

    // when // then
    try (CommandBroker rehearsal = start("rehearsal")) {
      assertThat(rehearsal.done("cluster", "restore", "--read-only"))
          .contains("t-0 (1, first: the object " + bucket().relativize(records), "has 0 bytes");
    }
    for (Path manifest : files(bucket(), ".manifest")) {
      Files.delete(manifest);
    }
    try (CommandBroker restored = start("empty")) {
      assertThat(restored.done("cluster", "restore"))
          .contains("cannot be read: t-0 (1, first: the object", ".manifest is missing");
      awaitWhy(restored, "is offline", ".manifest is missing");
      restored.deleting(
          "topic",
          "alter",
          "t",
          "--config",
          "remote.log.delete.on.disable=true",
          "--config",
          "remote.storage.enable=false");
      write(restored, 2, 3);
      assertThat(restored.values("t", "--partition", "0", "--from", "2")).isEqualTo(numbers(2, 3));
    }
  }
}
