package io.millrace.process;

import io.millrace.client.BlockingConsumer;
import io.millrace.client.BlockingProducer;
import io.millrace.client.ConsumerRecord;
import io.millrace.client.ProducerRecord;
import io.millrace.client.Subscription;
import io.millrace.client.Transaction;
import io.millrace.model.StreamException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/**
 * The manual's application that processes each record exactly once; {@link ExactlyOnceIT} kills it.
 */
final class ExactlyOnceTour {
  private ExactlyOnceTour() {}

  /**
   * Runs until it is killed.
   *
   * @param arguments the brokers' addresses
   */
  public static void main(String[] arguments) throws InterruptedException {
    String address = arguments[0];
    Map<String, String> reading =
        Map.of(
            "bootstrap.servers", address,
            "group.id", "billing",
            "group.instance.id", "billing-1", // So that a restart gets its partitions back at once.
            "auto.offset.reset", "earliest",
            "enable.auto.commit", "false");
    try (BlockingConsumer orders = BlockingConsumer.open(reading);
        BlockingProducer bills = BlockingProducer.open(Map.of("bootstrap.servers", address))) {
      while (true) {
        try {
          orders.subscribe(Subscription.topics("orders")); // From the committed offsets.
          while (true) {
            List<ProducerRecord> made = new ArrayList<>();
            for (ConsumerRecord order : orders.poll(Duration.ofSeconds(1))) {
              made.add(ProducerRecord.ofText("bills", order.keyText(), order.valueText()));
            }
            bills.sendTransaction(Transaction.of(made).withPositions(orders.groupPositions()));
          }
        } catch (StreamException e) {
          System.err.println("Nothing was written, or all of it; going on: " + e.getMessage());
        }
      }
    }
  }
}
