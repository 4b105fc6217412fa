import io.millrace.client.Admin;
import io.millrace.client.Consumer;
import io.millrace.client.MillraceClient;
import io.millrace.client.Producer;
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
import java.util.Map;
import java.util.Properties;

/**
 * The service of {@code 94-first-year.sh}. It sends numbered orders, reads all orders in a group,
 * and serves the page and its tickets. It prints a journal, with lines of "EVENT DETAIL".
 *
 * <p>Arguments: the client's properties, and a user. {@code PASSWORD} has that user's password.
 */
public final class Shop extends VerticleBase {
  private static final int TICKET_SECONDS = 40;

  private final Map<String, String> settings;
  private final String user;
  private MillraceClient millrace;
  private Producer producer;
  private Admin admin;
  private long sending;
  private long sent;

  private Shop(Map<String, String> settings) {
    this.settings = settings;
    this.user = settings.get("sasl.username");
  }

  public static void main(String[] arguments) throws IOException {
    Properties lines = new Properties();
    try (Reader reader = Files.newBufferedReader(Path.of(arguments[0]))) {
      lines.load(reader);
    }
    Map<String, String> settings = new HashMap<>();
    lines.stringPropertyNames().forEach(name -> settings.put(name, lines.getProperty(name)));
    settings.put("sasl.username", arguments[1]);
    settings.put("sasl.password", System.getenv("PASSWORD"));
    Vertx vertx = Vertx.vertx();
    String id = vertx.deployVerticle(new Shop(settings)).onFailure(Shop::fail).await();
    Runtime.getRuntime().addShutdownHook(new Thread(() -> vertx.undeploy(id).await()));
    System.out.println("started " + arguments[1]);
  }

  @Override
  public Future<?> start() {
    millrace = MillraceClient.create(vertx, settings);
    admin = millrace.admin();
    producer = millrace.producer();
    sending = vertx.setPeriodic(50, due -> send());
    listen();
    Consumer orders =
        millrace.consumer(Map.of("group.id", "shop", "auto.offset.reset", "earliest"));
    orders.exceptionHandler(Shop::fail);
    orders.handler(order -> System.out.println("saw " + order.valueText()));
    return orders.subscribe(Subscription.topics("orders"));
  }

  @Override
  public Future<?> stop() {
    vertx.cancelTimer(sending);
    return producer.flush().compose(flushed -> millrace.close()).onFailure(Shop::fail);
  }

  private void send() {
    if (isClosing()) {
      return;
    }
    String order = user + "/" + ++sent;
    System.out.println("sent " + order);
    producer
        .send(ProducerRecord.ofText("orders", user + "/" + sent % 10, order))
        .onComplete(stored -> System.out.println("acknowledged " + order), Shop::fail);
  }

  private static boolean isClosing() {
    return Files.exists(Path.of("closing"));
  }

  /** The previous deployment has the port until it exits. */
  private void listen() {
    vertx
        .createHttpServer()
        .requestHandler(this::route)
        .listen(3000, "127.0.0.1")
        .onFailure(taken -> vertx.setTimer(100, due -> listen()));
  }

  private void route(HttpServerRequest request) {
    HttpServerResponse response = request.response().putHeader("Cache-Control", "no-store");
    Future<Void> answered =
        switch (request.path()) {
          case "/" -> {
            System.out.println("loaded page");
            yield response.sendFile("index.html");
          }
          case "/page.js", "/millrace.js" -> response.sendFile(request.path().substring(1));
          case "/urls.json" -> response.sendFile("/etc/shop/urls.json");
          case "/ticket" -> ticket().compose(response::end);
          case "/report" ->
              request
                  .body()
                  .onSuccess(report -> System.out.println("page " + report))
                  .compose(report -> response.end(Boolean.toString(isClosing())));
          default -> response.setStatusCode(404).end();
        };
    // The page asks again.
    answered.onFailure(
        cause -> {
          System.out.println("unanswered " + request.path() + " " + cause);
          response.setStatusCode(503).end();
        });
  }

  private Future<String> ticket() {
    TopicPermissions orders = TopicPermissions.of("orders", Operation.READ, Operation.WRITE);
    return admin.issueTicket(TicketRequest.of(orders).subject("ann").seconds(TICKET_SECONDS));
  }

  private static void fail(Throwable cause) {
    System.out.println("failed " + cause);
  }
}
