package io.millrace.process;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.client.BlockingConsumer;
import io.millrace.client.BlockingProducer;
import io.millrace.client.ConsumerRecord;
import io.millrace.client.ProducerRecord;
import io.millrace.client.StartPosition;
import io.millrace.client.Subscription;
import io.millrace.testing.LongRun;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/**
 * Three processes of the jar and the manual's application, which is killed (SIGKILL) and started
 * again, as the node is that leads the topic it writes. {@code -Dmillrace.exactly.once.rounds} says
 * how often the application is killed.
 */
@LongRun
final class ExactlyOnceIT {
  private static final int NODES = 3;
  private static final int ORDERS_A_ROUND = 1_000;
  private static final int ROUNDS = Integer.getInteger("millrace.exactly.once.rounds", 2);

  @TempDir private Path folder;
  private final List<String> orders = new ArrayList<>();
  private final List<String> bills = new ArrayList<>();

  @Test
  @Timeout(600)
  void shouldBillEachOrderOnceWhenApplicationAndLeaderAreKilled() throws Exception {
    try (LocalCluster cluster = LocalCluster.start(folder, NODES)) {
      // given
      cluster.createTopic(1, "orders", 3);
      cluster.createTopic(1, "bills", 1);
      Map<String, String> settings = Map.of("bootstrap.servers", cluster.tcpAddresses());
      try (BlockingProducer producer = BlockingProducer.open(settings);
          BlockingConsumer reader = BlockingConsumer.open(settings)) {
        reader.subscribe(Subscription.topics("bills").from(StartPosition.earliest()));
        for (int round = 0; round < ROUNDS; round++) {
          order(producer);
          Process application = startApplication(cluster);
          try {
            readBills(reader, orders.size() - ORDERS_A_ROUND / 2);

            // when
            if (round == 1) {
              int leader = leaderOfBills(cluster);
              cluster.kill(leader);
              order(producer);
              readBills(reader, orders.size() - ORDERS_A_ROUND / 2);
              cluster.launch(leader);
              cluster.awaitReady(leader);
            }
          } finally {
            application.destroyForcibly().waitFor();
          }
        }
        Process application = startApplication(cluster);
        try {
          readBills(reader, orders.size());
        } finally {
          application.destroyForcibly().waitFor();
        }
        orders.add("end");
        producer.send(ProducerRecord.ofText("bills", null, "end")).get();
        while (!bills.contains("end")) {
          readBills(reader, bills.size() + 1);
        }
      }

      // then
      assertThat(bills).containsExactlyInAnyOrderElementsOf(orders);
    }
  }

  private void order(BlockingProducer producer) throws InterruptedException {
    for (int i = 0; i < ORDERS_A_ROUND; i++) {
      String order = Integer.toString(orders.size());
      orders.add(order);
      producer.send(ProducerRecord.ofText("orders", order, order));
    }
    producer.flush();
  }

  private Process startApplication(LocalCluster cluster) throws IOException {
    return new ProcessBuilder(
            Path.of(System.getProperty("java.home"), "bin", "java").toString(),
            "-XX:TieredStopAtLevel=1",
            "-cp",
            System.getProperty("java.class.path"),
            ExactlyOnceTour.class.getName(),
            cluster.tcpAddresses())
        .redirectErrorStream(true)
        .redirectOutput(ProcessBuilder.Redirect.appendTo(folder.resolve("application").toFile()))
        .start();
  }

  private void readBills(BlockingConsumer reader, int count) throws InterruptedException {
    while (bills.size() < count) {
      reader.poll(Duration.ofSeconds(1)).stream()
          .map(ConsumerRecord::valueText)
          .forEach(bills::add);
    }
  }

  private static int leaderOfBills(LocalCluster cluster) throws InterruptedException {
    return cluster
        .get(1, "/v1/topics/bills")
        .getJsonArray("partitions")
        .getJsonObject(0)
        .getInteger("leader");
  }
}
