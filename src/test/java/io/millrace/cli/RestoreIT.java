package io.millrace.cli;

import static io.millrace.cli.BackedUpBrokers.assertWriteRefused;
import static io.millrace.cli.BackedUpBrokers.awaitBackup;
import static io.millrace.cli.BackedUpBrokers.awaitValues;
import static io.millrace.cli.BackedUpBrokers.broker;
import static io.millrace.cli.CommandBroker.numbers;
import static io.millrace.cli.CommandBroker.utf8;
import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.cli.common.ExitCode;
import io.millrace.log.NioDisk;
import io.millrace.model.image.TierPointer;
import io.millrace.record.KeyHash;
import io.millrace.testing.Await;
import io.millrace.testing.LongRun;
import io.millrace.testing.TestAccess;
import io.millrace.tier.ObjectStore;
import io.millrace.tier.backup.Catalogs;
import io.millrace.tier.directory.DirectoryStore;
import io.vertx.core.json.JsonArray;
import io.vertx.core.json.JsonObject;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Restores from the directory into which one broker writes its backups. */
class RestoreIT {
  private static final TopicPartition ORDERS = new TopicPartition("orders", 1);
  private static final String TIERED = "remote.storage.enable=true";

  @TempDir private static Path shared;
  @TempDir private Path folder;
  private static CommandBroker old;

  @BeforeAll
  static void fillBroker() throws Exception {
    old =
        broker(
            shared.resolve("old"),
            shared.resolve("bucket"),
            TestAccess.reporting("topic.defaults.retention.ms", "-1"));
    // The copies are open, and would demand its log-in.
    old.done("user", "delete", "admin");
    old.done("topic", "create", "orders", "--partitions", "2", "--config", TIERED);
    old.done(
        "topic",
        "create",
        "accounts",
        "--partitions",
        "1",
        "--config",
        TIERED,
        "--config",
        "cleanup.policy=compact");
    old.done("topic", "create", "plain", "--partitions", "1", "--config", "retention.bytes=5000");
    old.pass(utf8(numbers(0, 10)), "produce", "orders", "--partition", "1");
    old.pass(utf8("ann:1\nbob:2\n"), "produce", "accounts", "--key-separator", ":");
    old.pass(utf8(numbers(0, 3)), "produce", "plain");
    old.done(
        "group", "reset", "billing", "--topic", "orders", "--partitions", "1", "--to-offset", "7");
    old.done("group", "reset", "billing", "--topic", "plain", "--to-offset", "2");
    old.done(
        "user",
        "create",
        "ann",
        "--password-file",
        Files.writeString(shared.resolve("password"), "secret").toString());
    old.done("acl", "add", "ann", "read", "orders");
    old.done("quota", "set", "--user", "ann", "producer_byte_rate=1048576");
    old.done("config", "set", "num.partitions=5");
    old.done("queue", "set", "jobs", "share.retry.backoff.ms=1234");
    schema(
        old,
        "register",
        "orders-value",
        Files.writeString(shared.resolve("a.avsc"), "\"string\"").toString());
    try (Admin admin = Admin.create(Map.of("bootstrap.servers", old.kafka()))) {
      admin.alterShareGroupOffsets("jobs", Map.of(ORDERS, 4L)).all().get();
    }
    awaitBackup(shared.resolve("bucket"));
  }

  @AfterAll
  static void stopBroker() {
    old.close();
  }

  private static String schema(CommandBroker broker, String... words) {
    List<String> command = new ArrayList<>(List.of("schema"));
    command.addAll(List.of(words));
    command.addAll(List.of("--registry", "http://" + broker.http() + "/registry"));
    return new String(
        TerminalRun.result(command.toArray(String[]::new)).succeeded(), StandardCharsets.UTF_8);
  }

  /** A copy of the bucket, in which every catalog has its objects. */
  private Path copyOfBucket() throws IOException {
    Path bucket = folder.resolve("bucket");
    ObjectStore from =
        DirectoryStore.open(
            new NioDisk(), shared.resolve("bucket"), 1000, System.currentTimeMillis());
    ObjectStore to = DirectoryStore.open(new NioDisk(), bucket, 1000, System.currentTimeMillis());
    List<String> names = new ArrayList<>(List.of(Catalogs.list(from).get(0).name()));
    from.forEach("owners/", names::add);
    from.forEach(TierPointer.FOLDERS, names::add);
    for (String name : names) {
      try (InputStream in = from.get(name)) {
        to.put(name, ObjectStore.Content.of(in.readAllBytes()));
      }
    }
    return bucket;
  }

  /** The description of the queue without its last cell, an age that grows between two calls. */
  private static String queueWithoutAge(CommandBroker broker) {
    return broker
        .done("queue", "describe", "jobs")
        .replaceAll("(?m)^(orders(?: +\\d+){8}) .*$", "$1");
  }

  private static Map<String, Long> offsets(CommandBroker broker, String group) throws Exception {
    try (Admin admin = Admin.create(Map.of("bootstrap.servers", broker.kafka()))) {
      return admin
          .listConsumerGroupOffsets(group)
          .partitionsToOffsetAndMetadata()
          .get()
          .entrySet()
          .stream()
          .collect(
              Collectors.toMap(each -> each.getKey().toString(), each -> each.getValue().offset()));
    }
  }

  private static KafkaConsumer<String, String> member(CommandBroker broker) {
    return new KafkaConsumer<>(
        Map.of(
            "bootstrap.servers",
            broker.kafka(),
            "group.id",
            "billing",
            "group.protocol",
            "consumer",
            "enable.auto.commit",
            false,
            "allow.auto.create.topics",
            false,
            "fetch.max.wait.ms",
            20),
        new StringDeserializer(),
        new StringDeserializer());
  }

  private static void join(KafkaConsumer<String, String> member, String... topics) {
    member.subscribe(List.of(topics));
    Await.until(
        () -> {
          member.poll(Duration.ofMillis(20));
          Await.require(!member.assignment().isEmpty(), "the member has not joined");
          return member;
        });
  }

  @Test
  void shouldRehearseBesideTheRunningBroker() throws Exception {
    try (CommandBroker copy = broker(folder, shared.resolve("bucket"))) {
      // when
      String report = copy.done("cluster", "restore", "--read-only");

      // then
      assertThat(report)
          .contains(
              "read-only", "not tiered, and are empty: plain", "topic.defaults.retention.ms=-1");
      awaitValues(copy, "orders", numbers(0, 10));
      awaitValues(copy, "accounts", "1\n2\n");
      assertThat(copy.done("topic", "describe", "plain")).contains("retention.bytes=5000");
      assertThat(offsets(copy, "billing")).isEqualTo(Map.of("orders-1", 7L, "plain-0", 0L));
      assertThat(queueWithoutAge(copy))
          .contains("share.retry.backoff.ms=1234")
          .containsPattern("orders +1 +4 +10 +6 ")
          .isEqualTo(queueWithoutAge(old));
      for (String kind : List.of("user", "acl", "quota")) {
        assertThat(copy.done(kind, "list")).contains("ann").isEqualTo(old.done(kind, "list"));
      }
      assertThat(copy.done("config", "get", "num.partitions")).contains("5");
      assertThat(schema(copy, "get", "orders-value")).contains("string");
      assertThat(
              schema(
                  copy,
                  "register",
                  "other-value",
                  Files.writeString(folder.resolve("b.avsc"), "\"long\"").toString()))
          .contains("id 2");
      assertThat(shared.resolve("bucket/owners/2")).doesNotExist();
      copy.talk("cluster", "restore").assertFailed(ExitCode.FAILED, "it is restored already");
    }
  }

  @Test
  @LongRun
  void shouldContinueARestoreThatHasFailedAndTakeTheStoreOver() throws Exception {
    // given
    Path bucket = copyOfBucket();
    try (CommandBroker small = broker(folder.resolve("new"), bucket, "max.partitions", "3")) {
      small.talk("cluster", "restore").assertFailed(ExitCode.FAILED, "max.partitions");
      small
          .talk("cluster", "restore", "--read-only")
          .assertFailed(ExitCode.FAILED, "without --read-only is unfinished");
      awaitValues(small, "accounts", "1\n2\n");
      assertWriteRefused(small, "accounts", "is being restored");
    }

    try (CommandBroker next = broker(folder.resolve("new"), bucket)) {
      // when
      next.done("cluster", "restore");
      next.pass(utf8("eve:3\n"), "produce", "accounts", "--key-separator", ":");
      next.pass(utf8(numbers(0, 1)), "produce", "plain");
      next.pass(utf8(numbers(10, 12)), "produce", "orders", "--partition", "1");
      awaitBackup(bucket);
      next.talk("topic", "restore", "orders")
          .assertFailed(ExitCode.FAILED, "topic 'orders' exists");
      String[] earlier = {
        "topic",
        "restore",
        "orders",
        "--as",
        "earlier",
        "--before",
        Instant.now().toString(),
        "--from",
        "store"
      };
      next.deleting("topic", "delete", "orders");
      next.done("topic", "create", "orders");
      try (KafkaConsumer<String, String> member = member(next)) {
        join(member, "plain", "saved", "earlier");
        next.talk("topic", "restore", "orders", "--as", "saved")
            .assertFailed(ExitCode.FAILED, "groups that have members: billing");
        next.talk(earlier).assertFailed(ExitCode.FAILED, "groups that have members: billing");
      }
      try (KafkaConsumer<String, String> member = member(next)) {
        join(member, "plain");
        next.done(earlier);
      }
      String report = next.done("topic", "restore", "orders", "--as", "saved");

      // then
      assertThat(report).contains("topic saved, groups: 2");
      awaitValues(next, "saved", numbers(0, 12));
      assertThat(offsets(next, "billing"))
          .containsEntry("saved-1", 7L)
          .containsEntry("earlier-1", 7L);
      awaitValues(next, "earlier", numbers(0, 12));
      assertThat(schema(next, "get", "orders-value")).contains("string");
      assertThat(bucket.resolve("owners/2")).exists();
      next.talk("topic", "restore", "orders", "--as", "again")
          .assertFailed(ExitCode.FAILED, "no backup has records of a deleted topic 'orders'");
    }
  }

  @Test
  void shouldLetOnlyAnAdminRestoreAndKeepItsLogin() throws Exception {
    // given
    String admin = folder.resolve("admin.properties").toString();
    String ann =
        Files.writeString(
                folder.resolve("ann.properties"),
                "sasl.mechanism=SCRAM-SHA-256\nsasl.jaas.config=org.apache.kafka.common.security.scram.ScramLoginModule required username=\"ann\" password=\"secret\";")
            .toString();
    broker(folder, shared.resolve("bucket"), "security.mode", "enforce").close();

    try (CommandBroker open = broker(folder, shared.resolve("bucket"))) {
      // when // then
      open.talk("cluster", "restore", "--read-only")
          .assertFailed(ExitCode.FAILED, "CLUSTER_AUTHORIZATION_FAILED");
      open.done("cluster", "restore", "--read-only", "--login", admin);
      assertThat(open.done("whoami", "--login", ann)).contains("ann");
      assertThat(open.done("whoami", "--login", admin)).contains("admin");
    }
  }

  @Test
  void shouldRefuseWithoutTakingTheStore() throws Exception {
    Path bucket = folder.resolve("bucket");
    try (CommandBroker empty = broker(folder.resolve("new"), bucket)) {
      // when // then
      old.talk("cluster", "restore")
          .assertFailed(ExitCode.FAILED, "only an empty cluster can be restored, and it has topic");
      empty
          .talk("cluster", "restore")
          .assertFailed(ExitCode.FAILED, "there is no backup in " + bucket);
      empty
          .talk("topic", "restore", "orders", "--as", "_schemas")
          .assertFailed(ExitCode.FAILED, "internal topic");
      Files.writeString(
          copyOfBucket().resolve("catalogs/000000001-999999999999999999-000000000000001"),
          "damaged");
      empty.talk("cluster", "restore").assertFailed(ExitCode.FAILED, "000000000000001 is corrupt");
      assertThat(bucket.resolve("owners/2")).doesNotExist();
    }
  }

  @Test
  void shouldKeepTheBoundariesOfASplit() throws Exception {
    // given a key that moves, and whose later record has the earlier timestamp
    String key =
        IntStream.range(0, 100)
            .mapToObj(i -> "k" + i)
            .filter(each -> KeyHash.partitionFor(ByteBuffer.wrap(utf8(each)), 2) == 1)
            .findFirst()
            .orElseThrow();
    try (CommandBroker source = broker(folder.resolve("source"), folder.resolve("bucket"))) {
      source.done("topic", "create", "grown", "--partitions", "1", "--config", TIERED);
      for (int round = 0; round < 2; round++) {
        source
            .web()
            .post(
                "/v1/topics/grown/records",
                JsonArray.of(
                    JsonObject.of(
                        "key",
                        key,
                        "value",
                        "n" + round,
                        "timestampMs",
                        System.currentTimeMillis() - round * 50_000L)));
        source.done("topic", "split", "grown", "--from", "1");
      }
      source.done("topic", "create", "rooms", "--config", "presence.enable=true");
      assertThat(source.talk("cluster", "backup").exitCode()).isZero();
      source.done("topic", "create", "clicks", "--config", "remote.storage.enable=false");
      assertThat(source.talk("cluster", "backup").exitCode()).isEqualTo(1);
      CommandResult partial = source.talk("cluster", "backup", "--partial");
      assertThat(partial.exitCode()).isZero();
      assertThat(partial.out()).contains("not tiered: clicks");
    }
    try (CommandBroker copy = broker(folder.resolve("copy"), folder.resolve("bucket"))) {
      // when
      copy.done("cluster", "restore", "--read-only");

      // then
      awaitValues(copy, "grown", numbers(0, 2));
      assertThat(copy.done("history", "grown", key, "--forward", "--format", "raw"))
          .isEqualTo(numbers(0, 2));
    }
  }
}
