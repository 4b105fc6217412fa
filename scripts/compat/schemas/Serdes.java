import io.millrace.client.BlockingConsumer;
import io.millrace.client.BlockingProducer;
import io.millrace.client.ConsumerRecord;
import io.millrace.client.ProducerRecord;
import io.millrace.client.SchemaRegistry;
import io.millrace.client.Serde;
import io.millrace.client.StartPosition;
import io.millrace.client.Subscription;
import io.millrace.model.StreamException;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.json.JsonObject;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.Map;
import org.apache.avro.generic.GenericRecord;

/**
 * The side of Millrace's Java client in serializers.py. It reads the records whose keys are on its
 * standard input, writes a copy of each, and prints what it has read. Its argument is a broker.
 */
public final class Serdes {
  public static void main(String[] arguments) throws Exception {
    JsonObject jobs = new JsonObject(Buffer.buffer(System.in.readAllBytes()));
    JsonObject results = new JsonObject();
    Map<String, String> settings = Map.of("bootstrap.servers", arguments[0]);
    String[] topics =
        jobs.fieldNames().stream()
            .map(key -> jobs.getJsonObject(key).getString("topic"))
            .distinct()
            .toArray(String[]::new);
    try (var consumer = BlockingConsumer.open(settings);
        var producer = BlockingProducer.open(settings)) {
      consumer.subscribe(Subscription.topics(topics).from(StartPosition.earliest()));
      while (results.size() < jobs.size()) {
        for (ConsumerRecord record : consumer.poll(Duration.ofSeconds(1))) {
          JsonObject job = jobs.getJsonObject(record.keyText());
          if (job != null) {
            SchemaRegistry registry = SchemaRegistry.at(job.getString("registry"));
            Serde<?> serde =
                job.getString("format").equals("AVRO")
                    ? registry.values(GenericRecord.class)
                    : registry.values(JsonObject.class);
            results.put(record.keyText(), copy(record, serde, job.getString("copy"), producer));
          }
        }
      }
    }
    System.out.writeBytes(results.encode().getBytes(StandardCharsets.UTF_8));
    System.out.flush();
  }

  private static <T> JsonObject copy(
      ConsumerRecord record, Serde<T> serde, String key, BlockingProducer producer)
      throws Exception {
    try {
      T value = record.value(serde);
      producer.send(ProducerRecord.of(record.topic(), key, value, serde)).get();
      return JsonObject.of("value", new JsonObject(value.toString()));
    } catch (StreamException e) {
      return JsonObject.of("error", e.getMessage());
    }
  }
}
