import example.Delivery;
import example.Order;
import io.millrace.client.SchemaRegistry;
import io.millrace.client.Serde;
import io.vertx.core.json.JsonArray;
import io.vertx.core.json.JsonObject;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.time.Instant;
import java.util.List;
import org.apache.avro.generic.GenericRecord;

/**
 * A check that the shaded client takes the application's own classes of Avro and Vert.x. Its
 * argument is a registry that has the shop's schema.
 */
public final class ShadedSerdes {
  public static void main(String[] arguments) throws IOException {
    SchemaRegistry registry = SchemaRegistry.at(arguments[0]);
    Serde<Order> orders = registry.values(Order.class);
    Serde<GenericRecord> generic = registry.values(GenericRecord.class);
    Order order = new Order("lamp", Instant.ofEpochMilli(7), Delivery.EXPRESS);
    GenericRecord read =
        generic.deserialize("orders", List.of(), orders.serialize("orders", order));
    require(order, orders.deserialize("orders", List.of(), generic.serialize("orders", read)));

    Serde<JsonObject> json = Serde.json(JsonObject.class);
    JsonObject object = JsonObject.of("cents", JsonArray.of(5));
    byte[] bytes = json.serialize("orders", object);
    require(object.encode(), new String(bytes, StandardCharsets.UTF_8));
    require(object, json.deserialize("orders", List.of(), bytes));
  }

  private static void require(Object expected, Object actual) {
    if (!expected.equals(actual)) {
      throw new AssertionError("expected " + expected + ", not " + actual);
    }
  }
}
