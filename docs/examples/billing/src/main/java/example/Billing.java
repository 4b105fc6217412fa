package example;

import io.millrace.client.BlockingConsumer;
import io.millrace.client.BlockingProducer;
import io.millrace.client.ConsumerRecord;
import io.millrace.client.ProducerRecord;
import io.millrace.client.Subscription;
import io.millrace.client.Transaction;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;

/** Writes one bill for each order, however often it is killed and started again. */
public final class Billing implements Callable<Void> {
  private static final Map<String, Integer> PRICES = Map.of("tea", 3, "cake", 5);

  private final String address;
  private final String instance;
  private volatile boolean running = true;

  Billing(String address, String instance) {
    this.address = address;
    this.instance = instance;
  }

  public static void main(String[] args) throws InterruptedException {
    new Billing(args[0], args[1]).call();
  }

  @Override
  public Void call() throws InterruptedException {
    Map<String, String> reading =
        Map.of(
            "bootstrap.servers", address,
            "group.id", "billing",
            "group.instance.id", instance,
            "auto.offset.reset", "earliest",
            "enable.auto.commit", "false");
    try (var consumer = BlockingConsumer.open(reading);
        var producer = BlockingProducer.open(Map.of("bootstrap.servers", address))) {
      consumer.subscribe(Subscription.topics("orders"));
      while (running) {
        List<ConsumerRecord> orders = consumer.poll(Duration.ofSeconds(1));
        if (!orders.isEmpty()) {
          List<ProducerRecord> bills = orders.stream().map(Billing::bill).toList();
          producer.sendTransaction(Transaction.of(bills).withPositions(consumer.groupPositions()));
        }
      }
    }
    return null;
  }

  void stop() {
    running = false;
  }

  private static ProducerRecord bill(ConsumerRecord order) {
    String item = order.valueText();
    if (item == null || !PRICES.containsKey(item)) {
      return new ProducerRecord("refused", order.keyBytes(), order.valueBytes());
    }
    return ProducerRecord.ofText("bills", order.keyText(), PRICES.get(item) + " EUR for " + item);
  }
}
