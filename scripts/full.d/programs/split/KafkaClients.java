package split;

import io.vertx.core.Context;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.apache.kafka.common.serialization.StringSerializer;

/**
 * A Kafka producer, and a group of each protocol. The groups start at the latest offset, and learn of new partitions later than the
 * writers. So they would miss the first records there, if the broker did not start them at 0.
 */
record KafkaClients(Folder folder, String address) {
  /** Completes when the groups know where they start. */
  Future<?> start() {
    Context loop = folder.vertx().getOrCreateContext();
    var producer =
        new KafkaProducer<>(
            settings(Map.of("client.id", "kafka", "metadata.max.age.ms", "1000")), new StringSerializer(), new StringSerializer());
    new Writer(folder, "kafka")
        .stream(
            entry -> {
              CompletableFuture<Void> stored = new CompletableFuture<>();
              producer.send(
                  new ProducerRecord<>(JavaClients.TOPIC, entry.key(), entry.value()),
                  (metadata, cause) -> {
                    if (cause == null) {
                      stored.complete(null);
                    } else {
                      stored.completeExceptionally(cause);
                    }
                  });
              return Future.fromCompletionStage(stored, loop);
            });
    return Future.all(join("classic"), join("consumer"));
  }

  private Future<Void> join(String protocol) {
    String name = "kafka-group-" + protocol;
    folder.note(name + ".reader");
    Map<String, Object> settings =
        settings(Map.of("group.id", name, "group.protocol", protocol, "auto.commit.interval.ms", "500", "metadata.max.age.ms", "5000"));
    Promise<Void> positioned = Promise.promise();
    new Thread(() -> poll(name, settings, positioned), name).start();
    return positioned.future();
  }

  private void poll(String name, Map<String, Object> settings, Promise<Void> positioned) {
    try (var consumer = new KafkaConsumer<>(settings, new StringDeserializer(), new StringDeserializer())) {
      consumer.subscribe(List.of(JavaClients.TOPIC));
      while (true) {
        consumer.poll(Duration.ofMillis(200)).forEach(each -> folder.noteRead(name, 0, each.partition(), each.offset(), each.key(), each.value()));
        if (!positioned.future().isComplete() && !consumer.assignment().isEmpty()) {
          consumer.assignment().forEach(consumer::position);
          positioned.complete();
        }
      }
    }
  }

  private Map<String, Object> settings(Map<String, String> own) {
    Map<String, Object> all = new HashMap<>(own);
    all.put("bootstrap.servers", address);
    all.put("enable.metrics.push", "false"); // Millrace's jar lacks the classes for it.
    return all;
  }
}
