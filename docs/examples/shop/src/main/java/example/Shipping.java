package example;

import io.millrace.client.Consumer;
import io.millrace.client.ConsumerRecord;
import io.millrace.client.MillraceClient;
import io.millrace.client.ProcessOptions;
import io.millrace.client.Producer;
import io.millrace.client.ProducerRecord;
import io.millrace.client.Serde;
import io.millrace.client.Subscription;
import io.millrace.model.ErrorCode;
import io.millrace.model.StreamException;
import io.vertx.core.Future;
import io.vertx.core.Handler;
import io.vertx.core.VerticleBase;
import java.util.Map;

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
    return millrace.schemaRegistry().values("orders", Order.class).compose(this::ship);
  }

  private Future<?> ship(Serde<Order> serde) {
    Consumer orders = millrace.consumer(Map.of("group.id", "shipping"));
    ProcessOptions options = new ProcessOptions().concurrency(8).skipIf(this::reject);
    orders
        .process(options, order -> label(order, serde).compose(producer::send))
        .onFailure(onFatal);
    return orders.subscribe(Subscription.topics("orders"));
  }

  @Override
  public Future<?> stop() {
    return millrace.close();
  }

  /** The timer stands for a call of a carrier's API. */
  private Future<ProducerRecord> label(ConsumerRecord record, Serde<Order> serde) {
    Order order = record.value(serde);
    String label = order == null ? "cancel" : "ship " + order.getItem();
    return vertx.timer(5).map(ProducerRecord.ofText("labels", record.keyText(), label));
  }

  private Future<Boolean> reject(ConsumerRecord order, Throwable failure, int attempts) {
    if (!(failure instanceof StreamException e && e.code() == ErrorCode.INVALID_RECORD)) {
      return Future.succeededFuture(false);
    }
    ProducerRecord copy = new ProducerRecord("rejected", order.keyBytes(), order.valueBytes());
    return producer.send(copy).map(true);
  }
}
