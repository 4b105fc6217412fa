import com.sun.net.httpserver.HttpServer;
import example.Delivery;
import example.Order;
import io.millrace.client.SchemaRegistry;
import io.millrace.client.Serde;
import io.vertx.core.json.JsonObject;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.time.Instant;
import java.util.Arrays;
import java.util.List;
import org.apache.avro.io.BinaryDecoder;
import org.apache.avro.io.BinaryEncoder;
import org.apache.avro.io.DecoderFactory;
import org.apache.avro.io.EncoderFactory;
import org.apache.avro.specific.SpecificDatumReader;
import org.apache.avro.specific.SpecificDatumWriter;

/**
 * The cost of a generated class with a registry's serde, as a multiple of Avro alone. Avro alone
 * reuses its buffer, encoder and decoder. Both take turns in one warm JVM.
 */
public final class SerdeCost {
  private static final int WARM_ROUNDS = 20;
  private static final int ROUNDS = 41;
  private static final int CALLS = 200_000;
  private static final Object[] RESULTS = new Object[64];
  private static BinaryDecoder decoder;

  private interface Call {
    Object run() throws IOException;
  }

  public static void main(String[] arguments) throws IOException {
    Order order =
        new Order("a green desk lamp", Instant.ofEpochMilli(1_767_225_600_000L), Delivery.EXPRESS);
    HttpServer registry = registry();
    Serde<Order> serde =
        SchemaRegistry.at("http://127.0.0.1:" + registry.getAddress().getPort())
            .values(Order.class);
    byte[] stored = serde.serialize("orders", order);
    Order read = serde.deserialize("orders", List.of(), stored);
    registry.stop(0);
    if (!order.equals(read)) {
      throw new AssertionError(read);
    }

    var writer = new SpecificDatumWriter<>(Order.class);
    var reader = new SpecificDatumReader<>(Order.class);
    var bytes = new ByteArrayOutputStream();
    BinaryEncoder encoder = EncoderFactory.get().binaryEncoder(bytes, null);
    compare(
        "write",
        () -> serde.serialize("orders", order),
        () -> {
          bytes.reset();
          writer.write(order, encoder);
          encoder.flush();
          return bytes.toByteArray();
        });
    compare(
        "read",
        () -> serde.deserialize("orders", List.of(), stored),
        () -> {
          decoder = DecoderFactory.get().binaryDecoder(stored, 5, stored.length - 5, decoder);
          return reader.read(null, decoder);
        });
  }

  /** A registry with the one schema, which the serde needs only before the measurement. */
  private static HttpServer registry() throws IOException {
    String version =
        JsonObject.of("id", 1, "version", 1, "schema", Order.getClassSchema().toString()).encode();
    HttpServer server = HttpServer.create(new InetSocketAddress("127.0.0.1", 0), 0);
    server.createContext(
        "/",
        exchange -> {
          boolean isList = exchange.getRequestURI().getPath().endsWith("/versions");
          exchange.sendResponseHeaders(200, 0);
          exchange
              .getResponseBody()
              .write((isList ? "[1]" : version).getBytes(StandardCharsets.UTF_8));
          exchange.close();
        });
    server.start();
    return server;
  }

  private static void compare(String name, Call serde, Call avro) throws IOException {
    double[] ratios = new double[ROUNDS];
    double[] nanos = new double[ROUNDS];
    for (int round = -WARM_ROUNDS; round < ROUNDS; round++) {
      int at = Math.max(0, round);
      nanos[at] = nanosOf(avro);
      ratios[at] = nanosOf(serde) / nanos[at];
    }
    Arrays.sort(ratios);
    Arrays.sort(nanos);
    System.out.printf(
        "%s: %.2f times Avro's %.0f ns (quartiles %.2f to %.2f)%n",
        name, ratios[ROUNDS / 2], nanos[ROUNDS / 2], ratios[ROUNDS / 4], ratios[3 * ROUNDS / 4]);
  }

  private static double nanosOf(Call call) throws IOException {
    long begun = System.nanoTime();
    for (int i = 0; i < CALLS; i++) {
      RESULTS[i % RESULTS.length] = call.run();
    }
    return (double) (System.nanoTime() - begun) / CALLS;
  }
}
