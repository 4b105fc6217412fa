package io.millrace.endpoint.kafka;

import io.millrace.endpoint.access.Needs;
import java.util.Map;
import java.util.TreeMap;

/** The Kafka APIs that the server supports, with the rights that each needs. */
public final class KafkaRequests {
  private KafkaRequests() {}

  public static Map<String, Needs> needs() {
    try (KafkaFixture server = new KafkaFixture()) {
      Map<String, Needs> needs = new TreeMap<>();
      server.apis().forEach(handler -> needs.put(handler.api().name, handler.needs()));
      return needs;
    }
  }
}
