package io.millrace.process;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.client.BlockingConsumer;
import io.millrace.client.BlockingProducer;
import io.millrace.client.ConsumerRecord;
import io.millrace.client.ProducerRecord;
import io.millrace.client.StartPosition;
import io.millrace.client.Subscription;
import io.millrace.testing.Await;
import io.millrace.testing.LongRun;
import io.millrace.testing.Programs;
import io.millrace.testing.Tools;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.BooleanSupplier;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Three processes that copy a topic with {@code transform}, while they and their brokers fail. */
@LongRun
final class TransformFaultsIT {
  private static final int RECORDS = 200_000;
  private static final int KEYS = 1_000;
  private static final int STAGES = 5;

  @TempDir private Path folder;
  private final List<Process> copiers = new ArrayList<>();
  private final int[] copiesOfKey = new int[KEYS];
  private final Set<String> writers = new HashSet<>();
  private int sent;
  private int copied;

  @Test
  @Timeout(600)
  void shouldCopyEachRecordOnceAndInTheOrderOfItsKey() throws Exception {
    Tools.require("kill");
    Map<String, String> sessions =
        Map.of(
            "group.consumer.session.timeout.ms",
            "6000",
            "group.consumer.heartbeat.interval.ms",
            "1000");
    try (LocalCluster cluster = LocalCluster.start(folder, 3, sessions)) {
      // given
      cluster.createTopic(1, "in", 12);
      cluster.createTopic(1, "out", 5);
      Map<String, String> settings = Map.of("bootstrap.servers", cluster.tcpAddresses());
      try (BlockingProducer producer = BlockingProducer.open(settings);
          BlockingConsumer reader = BlockingConsumer.open(settings)) {
        reader.subscribe(Subscription.topics("out").from(StartPosition.earliest()));
        for (int i = 0; i < 3; i++) {
          startCopier(cluster);
        }

        // when
        awaitWorkOf(0, producer, reader).destroyForcibly().waitFor();
        startCopier(cluster);

        Process stopped = awaitWorkOf(1, producer, reader);
        signal("-STOP", stopped);
        readUntil(reader, () -> copied == sent); // So its session has ended.
        signal("-CONT", stopped);

        undeploy(awaitWorkOf(2, producer, reader));
        startCopier(cluster);

        for (int node = 1; node <= 2; node++) {
          awaitWorkOf(1, producer, reader);
          cluster.kill(node);
          readUntil(reader, () -> copied == sent);
          cluster.launch(node);
          cluster.awaitReady(node);
        }

        // then: no copy follows the last one
        for (int copier : List.of(1, 3, 4)) {
          undeploy(copiers.get(copier));
        }
        assertThat(copied).isEqualTo(RECORDS);
        send(producer, "out", KEYS);
        readUntil(reader, () -> copied == sent);
      }
    } finally {
      copiers.forEach(Process::destroyForcibly);
    }
  }

  private void startCopier(LocalCluster cluster) throws IOException {
    String name = String.valueOf(copiers.size());
    List<String> command =
        Programs.java(
            "-Xmx128m",
            "-cp",
            System.getProperty("java.class.path"),
            TransformCopier.class.getName(),
            cluster.tcpAddresses(),
            name);
    copiers.add(Programs.logged(folder.resolve("copier-" + name), command).start());
  }

  /** Sends the records of a stage, and returns a copier while it works on them. */
  private Process awaitWorkOf(int copier, BlockingProducer producer, BlockingConsumer reader)
      throws InterruptedException {
    send(producer, "in", RECORDS / STAGES);
    readUntil(reader, () -> copied > sent - RECORDS / STAGES);
    writers.clear();
    readUntil(reader, () -> writers.contains(String.valueOf(copier)) || copied == sent);
    assertThat(copied).as("records are left for the fault").isLessThan(sent);
    return copiers.get(copier);
  }

  private void send(BlockingProducer producer, String topic, int count)
      throws InterruptedException {
    for (int end = sent + count; sent < end; sent++) {
      producer.send(ProducerRecord.ofText(topic, "" + sent % KEYS, "" + sent / KEYS));
    }
    producer.flush();
  }

  private void readUntil(BlockingConsumer reader, BooleanSupplier condition)
      throws InterruptedException {
    while (!condition.getAsBoolean()) {
      List<ConsumerRecord> records = reader.poll(Duration.ofSeconds(90));
      assertThat(records).as("progress after %d of %d records", copied, sent).isNotEmpty();
      for (ConsumerRecord record : records) {
        int key = Integer.parseInt(record.keyText());
        assertThat(record.valueText()).as("key %d", key).isEqualTo("" + copiesOfKey[key]++);
        writers.add(record.headerText("by"));
        copied++;
      }
    }
  }

  private static void signal(String name, Process process) throws Exception {
    Programs.output(Await.LIMIT, "kill", name, "" + process.pid());
  }

  private static void undeploy(Process copier) throws Exception {
    copier.getOutputStream().close();
    assertThat(copier.waitFor()).isZero();
  }
}
