import io.millrace.client.Admin;
import io.millrace.client.Consumer;
import io.millrace.client.ConsumerRecord;
import io.millrace.client.MillraceClient;
import io.millrace.client.ProducerRecord;
import io.millrace.client.Subscription;
import io.millrace.client.TicketRequest;
import io.millrace.client.TopicPermissions;
import io.millrace.model.access.Operation;
import io.vertx.core.Future;
import io.vertx.core.VerticleBase;
import io.vertx.core.Vertx;
import io.vertx.core.http.HttpServerRequest;
import io.vertx.core.http.HttpServerResponse;
import java.io.IOException;
import java.io.Reader;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Properties;
import java.util.concurrent.CompletableFuture;

/** A service that writes a bill for each order, and serves a page that shows the bills. */
public class Cashier extends VerticleBase {
  private final Map<String, String> settings;
  private final CompletableFuture<Throwable> fatal = new CompletableFuture<>();
  private MillraceClient millrace;
  private Admin admin;

  Cashier(Map<String, String> settings) {
    this.settings = settings;
  }

  @Override
  public Future<?> start() {
    millrace = MillraceClient.create(vertx, settings);
    admin = millrace.admin();
    Consumer orders =
        millrace.consumer(Map.of("group.id", "cashier", "auto.offset.reset", "earliest"));
    orders.transform(Cashier::bill).onFailure(fatal::complete);
    return Future.all(
        orders.subscribe(Subscription.topics("orders")),
        vertx.createHttpServer().requestHandler(this::route).listen(3000, "127.0.0.1"));
  }

  @Override
  public Future<?> stop() {
    return millrace.close();
  }

  private static Future<List<ProducerRecord>> bill(ConsumerRecord order) {
    String text = "Bill for " + order.valueText();
    return Future.succeededFuture(List.of(ProducerRecord.ofText("bills", order.keyText(), text)));
  }

  private void route(HttpServerRequest request) {
    HttpServerResponse response = request.response().putHeader("Cache-Control", "no-store");
    Future<Void> sent =
        switch (request.path()) {
          case "/" -> response.sendFile("index.html");
          case "/page.js" -> response.sendFile("page.js");
          case "/urls.json" -> response.sendFile("urls.json");
          case "/ticket" -> ticket().compose(response::end);
          default -> response.setStatusCode(404).end();
        };
    sent.onFailure(
        failure -> {
          failure.printStackTrace();
          response.setStatusCode(503).end();
        });
  }

  /** A ticket to read the bills, or none without a user. Check your visitor's session here. */
  private Future<String> ticket() {
    return settings.containsKey("sasl.username")
        ? admin.issueTicket(TicketRequest.of(TopicPermissions.of("bills", Operation.READ)))
        : Future.succeededFuture("");
  }

  public static void main(String[] files) throws IOException {
    Map<String, String> settings = new HashMap<>();
    for (String file : files) {
      Properties lines = new Properties();
      try (Reader reader = Files.newBufferedReader(Path.of(file))) {
        lines.load(reader);
      }
      lines.stringPropertyNames().forEach(name -> settings.put(name, lines.getProperty(name)));
    }
    Cashier cashier = new Cashier(settings);
    Vertx vertx = Vertx.vertx();
    Runtime.getRuntime().addShutdownHook(new Thread(() -> vertx.close().await()));
    vertx
        .deployVerticle(cashier)
        .onComplete(
            id -> System.out.println("The page is at http://localhost:3000/"),
            cashier.fatal::complete);
    cashier.fatal.join().printStackTrace();
    System.exit(1);
  }
}
