package io.millrace.process;

import io.millrace.client.AsyncSchemaRegistry;
import io.millrace.client.MillraceClient;
import io.millrace.client.Producer;
import io.millrace.client.ProducerRecord;
import io.millrace.client.SchemaDefinition;
import io.millrace.client.Serde;
import io.vertx.core.Future;
import io.vertx.core.VerticleBase;
import io.vertx.core.Vertx;
import java.util.Map;
import org.apache.avro.Schema;
import org.apache.avro.SchemaBuilder;
import org.apache.avro.generic.GenericRecord;
import org.apache.avro.generic.GenericRecordBuilder;

/**
 * The Avro producer of the production rehearsal, in two releases. Each registers its schema, writes
 * the products' prices in turn, and prints its journal. A price's id is {@code
 * RELEASE-PRODUCT-ROUND}, so that readers can check the order of each key.
 */
public final class PriceService extends VerticleBase {
  private static final int PRODUCTS = 50;
  private static final long INTERVAL_MS = 100;

  /** The new field comes first, so a reader with the wrong version gets a wrong id. */
  private static final Map<String, Schema> SCHEMAS =
      Map.of(
          "old", SchemaBuilder.record("Price").fields().requiredString("id").endRecord(),
          "new",
              SchemaBuilder.record("Price")
                  .fields()
                  .name("currency")
                  .type()
                  .stringType()
                  .stringDefault("EUR")
                  .requiredString("id")
                  .endRecord());

  private final String release;
  private final Schema schema;
  private final Map<String, String> settings;
  private int sent;

  private PriceService(String release, Map<String, String> settings) {
    this.release = release;
    this.schema = SCHEMAS.get(release);
    this.settings = settings;
  }

  /** The arguments are the settings of the connection, and {@code release=old} or {@code new}. */
  public static void main(String[] arguments) {
    Map<String, String> settings = ShippingService.settings(arguments);
    String release = settings.remove("release");
    Vertx.vertx()
        .exceptionHandler(BillingService::noteFailure)
        .deployVerticle(new PriceService(release, settings))
        .onFailure(BillingService::noteFailure);
  }

  @Override
  public Future<?> start() {
    MillraceClient millrace = MillraceClient.create(vertx, settings);
    Producer producer = millrace.producer();
    AsyncSchemaRegistry registry = millrace.schemaRegistry();
    return registry
        .register("prices-value", SchemaDefinition.avro(schema.toString()))
        .compose(id -> registry.values("prices", GenericRecord.class))
        .onSuccess(serde -> vertx.setPeriodic(INTERVAL_MS, timer -> send(producer, serde)));
  }

  private void send(Producer producer, Serde<GenericRecord> serde) {
    int product = sent % PRODUCTS;
    String id = release + "-" + product + "-" + sent++ / PRODUCTS;
    GenericRecord price = new GenericRecordBuilder(schema).set("id", id).build();
    System.out.println("sent " + id);
    producer
        .send(ProducerRecord.of("prices", "product" + product + "/", price, serde))
        .onFailure(BillingService::noteFailure);
  }
}
