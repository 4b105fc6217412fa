package example;

import io.vertx.core.Future;
import io.vertx.core.Handler;
import io.vertx.core.VerticleBase;
import io.vertx.core.Vertx;
import java.util.Map;
import java.util.concurrent.CompletableFuture;

/** The application. Its arguments are the brokers' TCP addresses and its own HTTP port. */
public final class Shop extends VerticleBase {
  private final Map<String, String> settings;
  private final int port;
  private final Handler<Throwable> onFatal;

  Shop(String brokers, int port, Handler<Throwable> onFatal) {
    this.settings = Map.of("bootstrap.servers", brokers, "auto.offset.reset", "earliest");
    this.port = port;
    this.onFatal = onFatal;
  }

  @Override
  public Future<?> start() {
    return Future.all(
        vertx.deployVerticle(new OrderApi(settings, port)),
        vertx.deployVerticle(new Shipping(settings, onFatal)),
        vertx.deployVerticle(new Archive(settings, onFatal)));
  }

  public static void main(String[] arguments) {
    CompletableFuture<Throwable> fatal = new CompletableFuture<>();
    Shop shop = new Shop(arguments[0], Integer.parseInt(arguments[1]), fatal::complete);
    Vertx vertx = Vertx.vertx();
    Runtime.getRuntime().addShutdownHook(new Thread(() -> vertx.close().await()));
    vertx
        .deployVerticle(shop)
        .onComplete(id -> System.out.println("The shop is open"), fatal::complete);
    fatal.join().printStackTrace();
    System.exit(1);
  }
}
