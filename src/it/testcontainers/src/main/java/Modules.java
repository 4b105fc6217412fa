import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.apache.kafka.common.serialization.StringSerializer;
import org.testcontainers.kafka.ConfluentKafkaContainer;
import org.testcontainers.kafka.KafkaContainer;
import org.testcontainers.utility.DockerImageName;

/** A test of the named image in both Kafka modules of Testcontainers, with their defaults. */
final class Modules {
  public static void main(String[] arguments) throws Exception {
    DockerImageName image = DockerImageName.parse(arguments[0]);
    try (var kafka = new KafkaContainer(image.asCompatibleSubstituteFor("apache/kafka"))) {
      kafka.start();
      check("KafkaContainer", kafka.getBootstrapServers());
    }
    try (var kafka =
        new ConfluentKafkaContainer(image.asCompatibleSubstituteFor("confluentinc/cp-kafka"))) {
      kafka.start();
      check("ConfluentKafkaContainer", kafka.getBootstrapServers());
    }
  }

  private static void check(String module, String servers) throws Exception {
    Map<String, Object> settings =
        Map.of("bootstrap.servers", servers, "group.id", "test", "auto.offset.reset", "earliest");
    List<String> read = new ArrayList<>();
    try (var producer =
            new KafkaProducer<>(settings, new StringSerializer(), new StringSerializer());
        var consumer =
            new KafkaConsumer<>(settings, new StringDeserializer(), new StringDeserializer())) {
      producer.send(new ProducerRecord<>("orders", module)).get();
      consumer.subscribe(List.of("orders"));
      consumer.poll(Duration.ofMinutes(1)).forEach(record -> read.add(record.value()));
    }
    if (!read.equals(List.of(module))) {
      throw new AssertionError(module + " has read " + read);
    }
    System.out.println("ok      " + module + " produces and consumes");
  }
}
