package io.millrace.process;

import io.millrace.client.BlockingProducer;
import io.millrace.client.ConsumerRecord;
import io.millrace.client.GroupWorker;
import io.millrace.client.ProducerRecord;
import io.millrace.client.Subscription;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;

/**
 * The Java service of the production rehearsal. It consumes orders in a group, writes a job for
 * each, and prints its journal. Every job has an id of its own, so an order that is handled twice
 * does not look like a job that is stored twice.
 */
public final class ShippingService {
  private ShippingService() {}

  /** The arguments are the settings of the connection, each as {@code NAME=VALUE}. */
  public static void main(String[] arguments) throws InterruptedException {
    Map<String, String> settings = settings(arguments);
    try (BlockingProducer producer = BlockingProducer.open(Map.copyOf(settings))) {
      settings.put("group.id", "shipping");
      settings.put("auto.offset.reset", "earliest");
      GroupWorker.builder(settings, Subscription.topics("orders"))
          .startBatches(orders -> ship(orders, producer))
          .await();
    }
  }

  static Map<String, String> settings(String[] arguments) {
    Map<String, String> settings = new HashMap<>();
    for (String argument : arguments) {
      String[] setting = argument.split("=", 2);
      settings.put(setting[0], setting[1]);
    }
    return settings;
  }

  private static void ship(List<ConsumerRecord> orders, BlockingProducer producer)
      throws InterruptedException {
    List<CompletableFuture<?>> sends = new ArrayList<>();
    for (ConsumerRecord order : orders) {
      String job = UUID.randomUUID().toString();
      System.out.println("sent " + job);
      sends.add(
          producer
              .send(ProducerRecord.ofText("mails", order.valueText(), job))
              .whenComplete(
                  (stored, failure) ->
                      System.out.println(
                          failure == null ? "acknowledged " + job : "failed " + failure)));
    }
    sends.forEach(CompletableFuture::join);
    orders.forEach(order -> System.out.println("handled " + order.valueText()));
  }
}
