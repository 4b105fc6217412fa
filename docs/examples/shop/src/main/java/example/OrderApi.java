package example;

import io.millrace.client.AsyncSchemaRegistry;
import io.millrace.client.MillraceClient;
import io.millrace.client.Producer;
import io.millrace.client.ProducerRecord;
import io.millrace.client.SchemaDefinition;
import io.millrace.client.Serde;
import io.vertx.core.Future;
import io.vertx.core.VerticleBase;
import io.vertx.ext.web.Router;
import io.vertx.ext.web.RoutingContext;
import io.vertx.ext.web.handler.StaticHandler;
import java.time.Instant;
import java.util.Map;

/** The HTTP API and the page. It answers 200 once an order is stored. */
final class OrderApi extends VerticleBase {
  private final Map<String, String> settings;
  private final int port;
  private Producer producer;

  OrderApi(Map<String, String> settings, int port) {
    this.settings = settings;
    this.port = port;
  }

  @Override
  public Future<?> start() {
    MillraceClient millrace = MillraceClient.create(vertx, settings);
    producer = millrace.producer();
    AsyncSchemaRegistry registry = millrace.schemaRegistry();
    return registry
        .register("orders-value", SchemaDefinition.avro(Order.class))
        .compose(id -> registry.values("orders", Order.class))
        .compose(this::listen);
  }

  private Future<?> listen(Serde<Order> serde) {
    Router router = Router.router(vertx);
    router.post("/orders/:id/:item").handler(request -> store(request, serde));
    router.get().handler(StaticHandler.create());
    return vertx.createHttpServer().requestHandler(router).listen(port, "127.0.0.1");
  }

  private void store(RoutingContext request, Serde<Order> serde) {
    Order order =
        Order.newBuilder().setItem(request.pathParam("item")).setPlaced(Instant.now()).build();
    producer
        .send(ProducerRecord.of("orders", request.pathParam("id"), order, serde))
        .onSuccess(stored -> request.end("stored\n"))
        .onFailure(failure -> request.fail(503, failure));
  }
}
