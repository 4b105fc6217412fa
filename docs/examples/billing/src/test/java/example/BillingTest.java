package example;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.millrace.client.BlockingConsumer;
import io.millrace.client.BlockingProducer;
import io.millrace.client.ConsumerRecord;
import io.millrace.client.ProducerRecord;
import io.millrace.client.StartPosition;
import io.millrace.client.Subscription;
import io.millrace.test.Millrace;
import io.millrace.test.MillraceBroker;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ForkJoinPool;
import java.util.concurrent.Future;
import org.junit.jupiter.api.Test;

@Millrace(topics = {"orders", "bills", "refused"})
class BillingTest {
  @Test
  void shouldBillEachOrderOnceAcrossARestart(MillraceBroker broker) throws Exception {
    Map<String, String> settings = Map.of("bootstrap.servers", broker.tcpAddress());
    try (var orders = BlockingProducer.open(settings);
        var bills = BlockingConsumer.open(settings)) {
      bills.subscribe(Subscription.topics("bills").from(StartPosition.earliest()));

      orders.send(ProducerRecord.ofText("orders", "ann", "tea")).get();
      assertEquals(List.of("3 EUR for tea"), runUntilBilled(broker, bills));

      orders.send(ProducerRecord.ofText("orders", "bob", "unicorn")).get();
      orders.send(ProducerRecord.ofText("orders", "bob", "cake")).get();
      assertEquals(List.of("5 EUR for cake"), runUntilBilled(broker, bills));
    }
  }

  /** Starts the service, waits for the next bills, and stops it. */
  private static List<String> runUntilBilled(MillraceBroker broker, BlockingConsumer bills)
      throws Exception {
    Billing billing = new Billing(broker.tcpAddress(), "test");
    Future<Void> service = ForkJoinPool.commonPool().submit(billing);
    try {
      return bills.poll(Duration.ofSeconds(30)).stream().map(ConsumerRecord::valueText).toList();
    } finally {
      billing.stop();
      service.get(); // Throws what the service threw.
    }
  }
}
