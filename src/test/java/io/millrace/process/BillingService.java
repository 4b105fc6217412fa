package io.millrace.process;

import io.millrace.client.Consumer;
import io.millrace.client.ConsumerRecord;
import io.millrace.client.MillraceClient;
import io.millrace.client.Producer;
import io.millrace.client.ProducerRecord;
import io.millrace.client.Subscription;
import io.vertx.core.DeploymentOptions;
import io.vertx.core.Future;
import io.vertx.core.VerticleBase;
import io.vertx.core.Vertx;
import java.util.Map;
import java.util.UUID;

/**
 * The verticle of the production rehearsal. It processes orders in a group, writes an invoice with
 * an id of its own for each, and prints its journal.
 */
public final class BillingService extends VerticleBase {
  /** One for each partition. Their twelve connections are enough for a fourth node to get some. */
  private static final int INSTANCES = 6;

  private final Map<String, String> settings;

  private BillingService(Map<String, String> settings) {
    this.settings = settings;
  }

  /** The arguments are the settings of the connection, each as {@code NAME=VALUE}. */
  public static void main(String[] arguments) {
    Map<String, String> settings = ShippingService.settings(arguments);
    Vertx vertx = Vertx.vertx();
    Runtime.getRuntime().addShutdownHook(new Thread(() -> vertx.close().await()));
    vertx
        .deployVerticle(
            () -> new BillingService(settings), new DeploymentOptions().setInstances(INSTANCES))
        .onFailure(BillingService::noteFailure);
  }

  @Override
  public Future<?> start() {
    MillraceClient millrace = MillraceClient.create(vertx, settings);
    Producer producer = millrace.producer();
    Consumer orders =
        millrace.consumer(Map.of("group.id", "billing", "auto.offset.reset", "earliest"));
    orders.process(order -> bill(order, producer)).onFailure(BillingService::noteFailure);
    return orders.subscribe(Subscription.topics("orders"));
  }

  private static Future<?> bill(ConsumerRecord order, Producer producer) {
    String invoice = UUID.randomUUID().toString();
    System.out.println("sent " + invoice);
    return producer
        .send(ProducerRecord.ofText("invoices", order.valueText(), invoice))
        .onSuccess(stored -> System.out.println("handled " + order.valueText()))
        .onFailure(BillingService::noteFailure);
  }

  static void noteFailure(Throwable failure) {
    System.out.println("failed " + failure);
  }
}
