package io.millrace.testing;

import java.util.HashMap;
import java.util.Map;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.apache.kafka.common.serialization.StringSerializer;

/** Kafka's own clients, for keys and values that are text. The caller closes them. */
public final class KafkaClients {
  private final Map<String, Object> settings = new HashMap<>();

  /** Clients with these settings, which may be {@code Properties}. */
  public KafkaClients(Map<?, ?> settings) {
    settings.forEach((name, value) -> this.settings.put(name.toString(), value));
  }

  /** Clients of these bootstrap servers, with more names and values of settings. */
  public static KafkaClients at(String addresses, String... more) {
    return new KafkaClients(SettingPairs.over(Map.of("bootstrap.servers", addresses), more));
  }

  public Admin admin() {
    return Admin.create(settings);
  }

  public KafkaProducer<String, String> producer() {
    return new KafkaProducer<>(settings, new StringSerializer(), new StringSerializer());
  }

  public KafkaConsumer<String, String> consumer() {
    return new KafkaConsumer<>(settings, new StringDeserializer(), new StringDeserializer());
  }
}
