package io.millrace.process;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIOException;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.millrace.cli.CommandResult;
import io.millrace.cli.TerminalRun;
import io.millrace.testing.Await;
import io.millrace.testing.Http;
import io.millrace.testing.LongRun;
import io.vertx.core.json.JsonObject;
import java.io.IOException;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** A disk that is really full: a small one in memory, mounted for the test. */
@Timeout(value = 2, unit = TimeUnit.MINUTES)
final class FullDiskIT {
  private static final int LINES = 8_000;
  private static final int FILLER_BYTES = 4 << 20;

  @TempDir private Path temp;
  private Path disk;
  private boolean mounted;

  @BeforeEach
  void mount() throws Exception {
    disk = Files.createDirectory(temp.resolve("disk"));
    mounted =
        Files.isExecutable(Path.of("/bin/mount"))
            && exitCode("/bin/mount", "-t", "tmpfs", "-o", "size=8m", "tmpfs", disk.toString())
                == 0;
    assumeTrue(mounted, "needs root, to mount a small disk");
  }

  @AfterEach
  void unmount() throws Exception {
    if (mounted) {
      assertThat(exitCode("/bin/umount", disk.toString())).isZero();
    }
  }

  @Test
  void shouldRefuseAWriteOverHttpUntilThereIsSpace() throws Exception {
    // given
    Path filler = Files.write(disk.resolve("filler"), new byte[FILLER_BYTES]);
    try (BrokerProcess broker = BrokerProcess.start(disk.resolve("data"))) {
      String address = "127.0.0.1:" + broker.tcpPort();
      post(broker, "/v1/topics/full", "{\"partitions\":1}");
      String value = "x".repeat(500_000);
      JsonObject record = JsonObject.of("value", value);
      Http http = Http.at(broker.httpPort());

      // when
      StringBuilder stored = new StringBuilder();
      HttpResponse<String> answer = http.send("POST", "/v1/topics/full/records", record);
      while (answer.statusCode() == 200) {
        stored.append(value).append('\n');
        answer = http.send("POST", "/v1/topics/full/records", record);
      }

      // then
      assertThat(answer.body()).contains("DISK_FULL", "nothing was written");
      String[] consume = {"consume", "full", "--format", "raw", "-b", address};
      assertThat(TerminalRun.run(consume)).isNotEmpty().isEqualTo(stored.toString());
      Files.delete(filler);
      Await.until(() -> http.post("/v1/topics/full/records", JsonObject.of("value", "after")));
      assertThat(TerminalRun.run(consume)).isEqualTo(stored + "after\n");
    }
  }

  @Test
  @LongRun
  void shouldRefuseRecordsWhileTheDiskIsFullAndServeReads() throws Exception {
    // given
    Path filler = Files.write(disk.resolve("filler"), new byte[FILLER_BYTES]);
    byte[] lines =
        IntStream.range(0, LINES)
            .mapToObj(i -> i + "x".repeat(1_000) + "\n")
            .collect(Collectors.joining())
            .getBytes(StandardCharsets.UTF_8);
    try (BrokerProcess broker = BrokerProcess.start(disk.resolve("data"))) {
      String address = "127.0.0.1:" + broker.tcpPort();
      CommandRun.run("topic", "create", "full", "--partitions", "1", "-b", address);

      // when
      CommandResult refused =
          CommandRun.run(
              lines,
              "produce",
              "full",
              "-b",
              address,
              "--property",
              "delivery.timeout.ms=3000",
              "--property",
              "request.timeout.ms=1000");
      CommandResult why = CommandRun.run("why", "-b", address);
      CommandResult read = CommandRun.run("consume", "full", "--format", "raw", "-b", address);
      Files.delete(filler);
      CommandResult accepted =
          CommandRun.run(
              "after\n".getBytes(StandardCharsets.UTF_8), "produce", "full", "-b", address);
      CommandResult last =
          CommandRun.run("consume", "full", "--format", "raw", "--from", "last:1", "-b", address);

      // then
      assertThat(refused.exitCode()).isEqualTo(1);
      assertThat(refused.err())
          .contains("disk is full: cannot write to full-0; nothing was written", "[DISK_FULL]");
      assertThat(why.out())
          .contains(
              "The disk of node 0 is full",
              "Why: Most of the used space",
              "belongs to other programs");
      String advice = why.out().lines().filter(line -> line.startsWith("  df ")).findFirst().get();
      assertThat(exitCode("/bin/bash", "-c", advice)).isZero();
      assertThat(read.exitCode()).as(read.err()).isZero();
      assertThat(read.bytes()).isNotEmpty().isEqualTo(Arrays.copyOf(lines, read.bytes().length));
      String acknowledged = read.out().lines().count() + " records are stored";
      assertThat(refused.err()).contains(acknowledged);
      assertThat(accepted.exitCode()).as(accepted.err()).isZero();
      assertThat(last.out()).isEqualTo("after\n");
      assertThat(broker.terminate()).as(broker.output()).isZero();
    }
  }

  @Test
  @LongRun
  void shouldFreeSpaceWithoutWaitingForTheNextRetentionCheck() throws Exception {
    try (BrokerProcess broker = BrokerProcess.start(disk.resolve("data"))) {
      post(broker, "/v1/topics/big", "{\"partitions\":1}");
      for (String remedy : List.of("DELETE", "PATCH")) {
        // given
        Files.deleteIfExists(disk.resolve("filler"));
        write(broker, "big", 8);
        fillTheDisk();
        Await.until(
            () -> {
              String why = send(broker, "GET", "/v1/problems", "");
              Await.require(why.contains("Deleting topic big"), why);
              return why;
            });
        assertThat(send(broker, "GET", "/v1/topics/big/deletion-preview", ""))
            .contains("cannot be undone");

        // when
        if (remedy.equals("PATCH")) {
          send(broker, remedy, "/v1/topics/big", "{\"settings\":{\"retention.ms\":\"1\"}}");
        } else {
          send(broker, remedy, "/v1/topics/big/records", "");
        }

        // then
        Await.until(
            () -> {
              Await.require(
                  Files.getFileStore(disk).getUsableSpace() > 1_000_000,
                  remedy + " frees nothing: " + broker.output());
              return remedy;
            });
      }
      write(broker, "big", 1);
    }
  }

  @Test
  @LongRun
  void shouldConfirmAShorterDefaultRetentionOnAFullDisk() throws Exception {
    // given
    Path data = disk.resolve("data");
    try (BrokerProcess broker = BrokerProcess.start(data)) {
      post(broker, "/v1/topics/big", "{\"partitions\":1}");
      write(broker, "big", 8);
      fillTheDisk();
      broker.terminate();
    }
    fillTheDisk();
    try (BrokerProcess broker = BrokerProcess.start(data, "topic.defaults.retention.ms=1")) {
      String address = "127.0.0.1:" + broker.tcpPort();
      assertThat(send(broker, "GET", "/v1/problems", "")).contains("millrace config unset");

      // when
      CommandResult confirmed =
          CommandRun.run("config", "unset", "topic.defaults.retention.ms", "-b", address);

      // then
      assertThat(confirmed.exitCode()).as(confirmed.err()).isZero();
      Await.until("free space", () -> Files.getFileStore(disk).getUsableSpace() > 1_000_000);
    }
  }

  @Test
  @LongRun
  void shouldStopAndStartOnAFullDisk() throws Exception {
    // given
    Path data = disk.resolve("data");
    try (BrokerProcess broker = BrokerProcess.start(data)) {
      String address = "127.0.0.1:" + broker.tcpPort();
      CommandRun.run("topic", "create", "full", "--partitions", "1", "-b", address);
      CommandRun.run("before\n".getBytes(StandardCharsets.UTF_8), "produce", "full", "-b", address);
      fillTheDisk();
      broker.terminate();
    }
    fillTheDisk();

    // when
    try (BrokerProcess broker = BrokerProcess.start(data)) {
      String address = "127.0.0.1:" + broker.tcpPort();
      CommandResult read = CommandRun.run("consume", "full", "--format", "raw", "-b", address);

      // then
      assertThat(read.out()).as(broker.output()).isEqualTo("before\n");
    }
  }

  @Test
  @LongRun
  void shouldRefuseNeitherMetadataNorRecordsWhileTheTrashHasSpace() throws Exception {
    // given
    try (BrokerProcess broker =
        BrokerProcess.start(
            disk.resolve("data"),
            "log.trash.min.free.percent=0",
            "log.checkpoint.interval.ms=3600000")) {
      post(broker, "/v1/topics/new", "{}");
      fillTheTrashAndTheDisk(broker);

      // when
      for (int i = 0; i < 300 && Files.getFileStore(disk).getUsableSpace() == 0; i++) {
        send(
            broker,
            "PATCH",
            "/v1/topics/new",
            "{\"settings\":{\"segment.ms\":\"9000%s\"}}".formatted(i));
      }
      assertThat(Files.getFileStore(disk).getUsableSpace()).isPositive();
      fillTheTrashAndTheDisk(broker);
      write(broker, "new", 8);

      // then
      assertThat(broker.output())
          .contains("the disk is full, emptying the trash")
          .doesNotContain("disk is full:");
      assertThat(send(broker, "GET", "/v1/trash", "")).doesNotContain("topic-deleted");
    }
  }

  private void fillTheTrashAndTheDisk(BrokerProcess broker) throws Exception {
    Files.deleteIfExists(disk.resolve("filler"));
    post(broker, "/v1/topics/old", "{\"partitions\":1}");
    write(broker, "old", 10);
    send(broker, "DELETE", "/v1/topics/old", "");
    assertThat(send(broker, "GET", "/v1/trash", "")).contains("topic-deleted");
    fillTheDisk();
  }

  private static void write(BrokerProcess broker, String topic, int halfMegabytes)
      throws Exception {
    for (int i = 0; i < halfMegabytes; i++) {
      post(
          broker,
          "/v1/topics/" + topic + "/records",
          "{\"value\":\"" + "x".repeat(500_000) + "\"}");
    }
  }

  private static void post(BrokerProcess broker, String path, String json) throws Exception {
    send(broker, "POST", path, json);
  }

  /** Sends a request that must succeed at its first attempt. */
  private static String send(BrokerProcess broker, String method, String path, String json)
      throws Exception {
    HttpResponse<String> response = Http.at(broker.httpPort()).send(method, path, json);
    assertThat(response.statusCode()).as(response.body()).isBetween(200, 204);
    return response.body();
  }

  /** Writes until the disk refuses, since the broker may take some of the free space meanwhile. */
  private void fillTheDisk() throws IOException {
    byte[] more = new byte[Math.toIntExact(Files.getFileStore(disk).getTotalSpace()) + 1];
    assertThatIOException()
        .isThrownBy(
            () ->
                Files.write(
                    disk.resolve("filler"),
                    more,
                    StandardOpenOption.CREATE,
                    StandardOpenOption.APPEND))
        .withMessageContaining("No space left");
  }

  private static int exitCode(String... command) throws Exception {
    Process process = new ProcessBuilder(command).redirectErrorStream(true).start();
    process.getInputStream().readAllBytes();
    return process.waitFor();
  }
}
