package io.millrace.endpoint.kafka;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.cli.TerminalRun;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Properties;
import org.apache.kafka.clients.admin.AbortTransactionSpec;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.ProducerState;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.serialization.StringSerializer;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A transaction whose coordinator has lost its state. */
final class HangingTransactionIT {
  private static final TopicPartition FEES = new TopicPartition("fees", 0);

  @TempDir private Path folder;

  private static String run(KafkaBroker broker, String command) throws Exception {
    return TerminalRun.run((command + " -b 127.0.0.1:" + broker.tcpPort()).split(" "));
  }

  private static void leaveOpen(KafkaBroker broker) {
    Properties properties = broker.client();
    properties.put("transactional.id", "fee-writer");
    KafkaProducer<String, String> producer =
        new KafkaProducer<>(properties, new StringSerializer(), new StringSerializer());
    producer.initTransactions();
    producer.beginTransaction();
    KafkaBroker.await(producer.send(new ProducerRecord<>(FEES.topic(), "1")));
    producer.close(Duration.ZERO);
  }

  @Test
  void shouldBeReportedUntilItIsAborted() throws Exception {
    // given
    Path data = folder.resolve("data");
    String[] settings = {"tcp.port", "0", "transaction.state.log.num.partitions", "1"};
    String known;
    try (KafkaBroker broker = new KafkaBroker(data, settings)) {
      run(broker, "topic create fees");
      leaveOpen(broker);
      known = run(broker, "why topic fees");
    }

    // when
    Files.move(data.resolve("__transaction_state-0"), folder.resolve("gone"));
    try (KafkaBroker broker = new KafkaBroker(data, settings);
        Admin admin = broker.admin()) {
      run(broker, "topic accept-loss __transaction_state");

      // then
      assertThat(known).startsWith("Nothing is known to be wrong");
      KafkaCluster.until(
          "it is reported",
          () ->
              run(broker, "why topic fees")
                  .contains("abort --topic fees --partition 0 --start-offset 0"));
      ProducerState open =
          KafkaBroker.await(admin.describeProducers(List.of(FEES)).partitionResult(FEES))
              .activeProducers()
              .get(0);
      KafkaBroker.await(
          admin
              .abortTransaction(
                  new AbortTransactionSpec(
                      FEES,
                      open.producerId(),
                      (short) open.producerEpoch(),
                      open.coordinatorEpoch().orElse(0)))
              .all());
      KafkaCluster.until("it is over", () -> run(broker, "why topic fees").equals(known));
    }
  }
}
