package io.millrace.cli.queue;

import static io.millrace.cli.CommandBroker.utf8;
import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.cli.CommandBroker;
import io.millrace.cli.CommandResult;
import io.millrace.client.BlockingProducer;
import io.millrace.client.BlockingQueueWorker;
import io.millrace.client.ProducerRecord;
import io.millrace.model.share.QueueHeaders;
import io.millrace.record.RecordHeader;
import io.millrace.testing.Await;
import io.millrace.testing.LongRun;
import java.io.StringReader;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Properties;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/**
 * {@code queue requeue} with few rights, with large jobs, and for queues that have lost their
 * state.
 */
@Timeout(60)
class RequeueIT {
  @TempDir private static Path data;
  private static CommandBroker broker;

  @BeforeAll
  static void startBroker() {
    broker =
        new CommandBroker(
            data,
            "security.mode",
            "enforce",
            "offsets.topic.num.partitions",
            "1",
            "share.coordinator.state.topic.num.partitions",
            "1",
            "transaction.state.log.num.partitions",
            "1",
            "group.share.auto.offset.reset",
            "earliest",
            "shutdown.timeout.ms",
            "1000");
  }

  @AfterAll
  static void stopBroker() {
    broker.close();
  }

  private static CommandResult as(String user, String line, String... more) {
    String[] login = {"--login", data.resolve(user + ".properties").toString()};
    return broker.talk(
        Stream.of(line.split(" ", -1), more, login).flatMap(Stream::of).toArray(String[]::new));
  }

  private static String done(String line, String... more) {
    CommandResult result = as("admin", line, more);
    assertThat(result.exitCode()).as(result.err()).isZero();
    return result.out();
  }

  private static Map<String, String> settings(String name, String value) throws Exception {
    Properties login = new Properties();
    login.load(new StringReader(Files.readString(data.resolve("admin.properties"))));
    return Map.of(
        "bootstrap.servers",
        broker.address(),
        "sasl.jaas.config",
        login.getProperty("sasl.jaas.config"),
        name,
        value);
  }

  private static void write(ProducerRecord record) throws Exception {
    try (BlockingProducer producer = BlockingProducer.open(settings("compression.type", "gzip"))) {
      producer.send(record).get();
    }
  }

  /** Makes a topic and a queue of this name, whose only job is a dead letter. */
  private static void reject(String name, String value) throws Exception {
    done("topic create --partitions 1 --config max.message.bytes=2000", name);
    done("queue set", name, "--dead-letter-topic", name + ".dead");
    write(ProducerRecord.ofText(name, null, value));
    try (BlockingQueueWorker worker = BlockingQueueWorker.open(settings("group.id", name))) {
      worker.subscribe(List.of(name));
      worker.poll(Duration.ofSeconds(20)).get(0).reject("no");
      worker.flush();
    }
    Await.until(
        () -> {
          String dead = done("queue peek --dead", name);
          Await.require(dead.lines().count() == 2 && dead.contains("DELIVERIES"), dead);
          return dead;
        });
  }

  @Test
  void shouldRequeueWithoutRightsOnTheQueueOrToReadItsTopic() throws Exception {
    // given
    reject("few", "new");
    write(
        ProducerRecord.ofText("few.dead", null, "old")
            .withHeaders(
                List.of(
                    RecordHeader.ofText(QueueHeaders.GROUP, "few"),
                        RecordHeader.ofText(QueueHeaders.TOPIC, "few"),
                    RecordHeader.ofText(QueueHeaders.PARTITION, "0"),
                        RecordHeader.ofText(QueueHeaders.OFFSET, "0"))));
    done(
        "user create ann --password-file",
        Files.write(data.resolve("password"), utf8("secret")).toString());
    Files.writeString(
        data.resolve("ann.properties"),
        Files.readString(data.resolve("admin.properties"))
            .replace("\"admin\"", "\"ann\"")
            .replaceAll("password=\".*?\"", "password=\"secret\""));
    Stream.of("read few.dead", "read group:few.requeue", "write few", "write transactional-id:*")
        .forEach(right -> done("acl add ann " + right));

    // when
    CommandResult result = as("ann", "queue requeue few --from few.dead");

    // then
    assertThat(result.out()).as(result.err()).isEqualTo("requeued: 2\n");
    assertThat(result.err()).contains("you may not read 'few'");
    assertThat(done("queue redeliver few --all")).isEqualTo("redelivered: 0\n");
    assertThat(as("ann", "queue redeliver few --all").err()).contains("GROUP_AUTHORIZATION_FAILED");

    // when the topic is erasable
    done("topic alter few --config erasure.enable=true");
    done("group reset few.requeue --topic few.dead --to-earliest");

    // then
    assertThat(as("ann", "queue requeue few --from few.dead").err())
        .contains("ask for the permission Read", "aborted transactions", "may have run already");
  }

  @Test
  @LongRun
  void shouldRequeueAJobThatFitsOnlyWhenCompressed() throws Exception {
    // given
    String large = "x".repeat(9_000);
    reject("large", large);

    // when
    done("queue requeue large");

    // then
    assertThat(done("consume large --format raw").lines()).containsExactly(large, large);
  }

  @Test
  @LongRun
  void shouldStopAtALetterOfADeletedQueue() throws Exception {
    // given
    reject("gone", "job");
    done("queue redeliver gone --all");

    // when
    Await.until(
        () -> {
          CommandResult deleted = as("admin", "group delete gone");
          Await.require(deleted.exitCode() == 0, deleted.err());
          return deleted;
        });

    // then
    assertNeedsForce("gone");
  }

  @Test
  @LongRun
  void shouldKeepTheCopyOfARedeliveredJobUntilItIsDone() throws Exception {
    // given
    reject("small", "job");
    done("queue redeliver small --all");

    // when
    CommandResult refused = as("admin", "queue requeue small --skip-missing");
    done("topic delete-records small --partition 0 --before 1");

    // then
    assertThat(refused.err()).contains("is not done yet");
    assertThat(done("queue requeue small")).isEqualTo("requeued: 1\n");
  }

  @Test
  @LongRun
  void shouldStopAtALetterOfAnotherTopicOfTheSameName() throws Exception {
    // given
    reject("anew", "job");

    // when
    done("topic delete anew");
    done("topic create anew");

    // then
    assertNeedsForce("anew");
  }

  private static void assertNeedsForce(String name) {
    String requeue = "queue requeue %s --from %s.dead".formatted(name, name);
    CommandResult refused = as("admin", requeue, "--skip-missing");
    assertThat(refused.out()).isEqualTo("requeued: 0\n");
    assertThat(refused.exitCode()).isEqualTo(1);
    assertThat(refused.err()).contains("may have been redelivered", "--force");
    assertThat(done(requeue, "--force")).isEqualTo("requeued: 1\n");
  }
}
