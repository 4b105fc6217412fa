package example;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.millrace.client.MillraceClient;
import io.millrace.client.ProducerRecord;
import io.millrace.client.StartPosition;
import io.millrace.client.Subscription;
import io.millrace.test.Millrace;
import io.millrace.test.MillraceBroker;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import io.vertx.core.Vertx;
import io.vertx.core.http.HttpClient;
import io.vertx.core.http.HttpMethod;
import io.vertx.core.http.HttpResponseExpectation;
import io.vertx.junit5.VertxExtension;
import io.vertx.junit5.VertxTestContext;
import java.io.IOException;
import java.net.ServerSocket;
import java.util.Map;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;

@ExtendWith(VertxExtension.class)
@Millrace(topics = {"orders", "labels", "archive", "rejected"})
class ShopTest {
  private MillraceClient millrace;
  private HttpClient http;
  private int port;

  @BeforeEach
  void deploy(Vertx vertx, MillraceBroker broker) throws IOException {
    port = freePort();
    http = vertx.createHttpClient();
    millrace = MillraceClient.create(vertx, Map.of("bootstrap.servers", broker.tcpAddress()));
    vertx.deployVerticle(new Shop(broker.tcpAddress(), port, Throwable::printStackTrace)).await();
  }

  @Test
  void shouldArchiveTheLabelOfAnOrder(VertxTestContext test) {
    post("/orders/1/lamp")
        .compose(stored -> firstValue("archive"))
        .andThen(label -> assertEquals("ship lamp", label.result()))
        .onComplete(test.succeedingThenComplete());
  }

  @Test
  void shouldRejectAnOrderThatIsNotAvro(VertxTestContext test) {
    millrace
        .producer()
        .send(ProducerRecord.ofText("orders", "2", "a lamp, please"))
        .compose(stored -> firstValue("rejected"))
        .andThen(order -> assertEquals("a lamp, please", order.result()))
        .onComplete(test.succeedingThenComplete());
  }

  private Future<?> post(String path) {
    return http.request(HttpMethod.POST, port, "127.0.0.1", path)
        .compose(request -> request.send())
        .expecting(HttpResponseExpectation.SC_OK);
  }

  private Future<String> firstValue(String topic) {
    Promise<String> first = Promise.promise();
    return millrace
        .consumer()
        .handler(record -> first.tryComplete(record.valueText()))
        .subscribe(Subscription.topics(topic).from(StartPosition.earliest()))
        .compose(subscribed -> first.future());
  }

  private static int freePort() throws IOException {
    try (ServerSocket socket = new ServerSocket(0)) {
      return socket.getLocalPort();
    }
  }
}
