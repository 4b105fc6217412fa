package example;

import io.millrace.client.Consumer;
import io.millrace.client.ConsumerRecord;
import io.millrace.client.MillraceClient;
import io.millrace.client.ProcessOptions;
import io.millrace.client.Producer;
import io.millrace.client.ProducerRecord;
import io.millrace.client.Subscription;
import io.vertx.core.Future;
import io.vertx.core.Handler;
import io.vertx.core.VerticleBase;
import io.vertx.core.json.DecodeException;
import io.vertx.core.json.JsonObject;
import java.util.Map;
import java.util.Objects;

/** A member of the group "shipping", which makes a label for each order. */
final class Shipping extends VerticleBase {
  private final Map<String, String> settings;
  private final Handler<Throwable> onFatal;
  private MillraceClient millrace;
  private Producer producer;

  Shipping(Map<String, String> settings, Handler<Throwable> onFatal) {
    this.settings = settings;
    this.onFatal = onFatal;
  }

  @Override
  public Future<?> start() {
    millrace = MillraceClient.create(vertx, settings);
    producer = millrace.producer();
    Consumer orders = millrace.consumer(Map.of("group.id", "shipping"));
    ProcessOptions options = new ProcessOptions().concurrency(8).skipIf(this::reject);
    orders.process(options, order -> label(order).compose(producer::send)).onFailure(onFatal);
    return orders.subscribe(Subscription.topics("orders"));
  }

  @Override
  public Future<?> stop() {
    return millrace.close();
  }

  /** The timer stands for a call of a carrier's API. */
  private Future<ProducerRecord> label(ConsumerRecord order) {
    String json = Objects.requireNonNullElse(order.valueText(), "");
    String label = "ship " + new JsonObject(json).getString("item");
    return vertx.timer(5).map(ProducerRecord.ofText("labels", order.keyText(), label));
  }

  private Future<Boolean> reject(ConsumerRecord order, Throwable failure, int attempts) {
    if (!(failure instanceof DecodeException)) {
      return Future.succeededFuture(false);
    }
    ProducerRecord copy = new ProducerRecord("rejected", order.keyBytes(), order.valueBytes());
    return producer.send(copy).map(true);
  }
}
