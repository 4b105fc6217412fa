package old;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.millrace.test.Millrace;
import io.millrace.test.MillraceBroker;
import io.netty.util.Version;
import io.vertx.core.Vertx;
import io.vertx.core.http.HttpClientResponse;
import io.vertx.core.http.HttpMethod;
import io.vertx.core.http.RequestOptions;
import io.vertx.core.impl.launcher.commands.VersionCommand;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.apache.kafka.common.serialization.StringSerializer;
import org.apache.kafka.common.utils.AppInfoParser;
import org.junit.jupiter.api.Test;

@Millrace(topics = "orders", partitions = 3)
class OldLibrariesTest {
  @Test
  void shouldKeepItsOwnLibraries() {
    assertEquals("2.8.2", AppInfoParser.getVersion());
    assertTrue(VersionCommand.getVersion().startsWith("4."));
    assertTrue(Version.identify().get("netty-common").artifactVersion().startsWith("4.1."));
    assertNull(getClass().getResource("/io/millrace/Main.class"));
  }

  @Test
  void shouldWriteAndReadInAGroup(MillraceBroker broker) throws Exception {
    String servers = broker.bootstrapServers();
    Map<String, Object> writing = Map.of("bootstrap.servers", servers, "compression.type", "zstd");
    Map<String, Object> reading =
        Map.of("bootstrap.servers", servers, "group.id", "old", "auto.offset.reset", "earliest");
    try (var producer =
            new KafkaProducer<>(writing, new StringSerializer(), new StringSerializer());
        var consumer =
            new KafkaConsumer<>(reading, new StringDeserializer(), new StringDeserializer())) {
      producer.send(new ProducerRecord<>("orders", "17", "tea")).get();
      consumer.subscribe(List.of("orders"));
      assertEquals("tea", consumer.poll(Duration.ofSeconds(30)).iterator().next().value());
      assertEquals(3, consumer.assignment().size());
    }
  }

  @Test
  void shouldAskTheRegistryWithVertx(MillraceBroker broker) throws Exception {
    Vertx vertx = Vertx.vertx();
    try {
      RequestOptions subjects =
          new RequestOptions()
              .setMethod(HttpMethod.GET)
              .setAbsoluteURI(broker.registryUrl() + "/subjects");
      var body =
          vertx
              .createHttpClient()
              .request(subjects)
              .compose(request -> request.send().compose(HttpClientResponse::body));
      assertEquals(
          "[]",
          body.toCompletionStage().toCompletableFuture().get(30, TimeUnit.SECONDS).toString());
    } finally {
      vertx.close();
    }
  }
}
