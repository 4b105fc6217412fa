import io.millrace.client.MillraceClient;
import io.millrace.client.ProducerRecord;
import io.vertx.core.Future;
import io.vertx.core.VerticleBase;
import io.vertx.core.Vertx;
import java.util.Map;

public class Send extends VerticleBase {
  @Override
  public Future<?> start() {
    return MillraceClient.create(vertx, Map.of("bootstrap.servers", "127.0.0.1:7070"))
        .producer()
        .send(ProducerRecord.ofText("gates", "ATL", "boarding"))
        .onSuccess(stored -> System.out.println("stored at offset " + stored.offset()));
  }

  public static void main(String[] args) {
    // The broker's jar has a native transport, and Java 25 would warn when Netty loads it.
    System.setProperty("io.netty.transport.noNative", "true");
    Vertx vertx = Vertx.vertx();
    try {
      vertx.deployVerticle(new Send()).await();
    } finally {
      vertx.close().await();
    }
  }
}
