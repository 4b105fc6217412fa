package example;

import io.millrace.client.MillraceClient;
import io.millrace.client.Producer;
import io.millrace.client.ProducerRecord;
import io.vertx.core.Future;
import io.vertx.core.VerticleBase;
import io.vertx.ext.web.Router;
import io.vertx.ext.web.RoutingContext;
import io.vertx.ext.web.handler.BodyHandler;
import java.util.Map;

/** The HTTP API. It answers 200 once an order is stored. */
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
    producer = MillraceClient.create(vertx, settings).producer();
    Router router = Router.router(vertx);
    router.post("/orders/:id").handler(BodyHandler.create(false)).handler(this::store);
    return vertx.createHttpServer().requestHandler(router).listen(port, "127.0.0.1");
  }

  private void store(RoutingContext request) {
    producer
        .send(ProducerRecord.ofText("orders", request.pathParam("id"), request.body().asString()))
        .onSuccess(stored -> request.end("stored\n"))
        .onFailure(failure -> request.fail(503, failure));
  }
}
