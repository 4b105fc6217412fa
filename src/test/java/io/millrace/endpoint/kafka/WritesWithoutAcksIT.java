package io.millrace.endpoint.kafka;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.millrace.client.BlockingProducer;
import io.millrace.client.ProducerRecord;
import io.millrace.diagnosis.Refusals;
import io.millrace.endpoint.Listener;
import io.millrace.testing.Await;
import io.millrace.testing.Http;
import io.millrace.testing.LogLines;
import io.millrace.testing.ScrapedMetrics;
import io.millrace.testing.TestNodes;
import io.vertx.core.json.JsonObject;
import java.io.ByteArrayOutputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.net.URI;
import java.net.http.WebSocket;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import org.apache.kafka.common.compress.Compression;
import org.apache.kafka.common.message.ApiMessageType;
import org.apache.kafka.common.message.ProduceRequestData;
import org.apache.kafka.common.message.ProduceRequestData.PartitionProduceData;
import org.apache.kafka.common.message.ProduceRequestData.TopicProduceData;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.SimpleRecord;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/**
 * Producers with acks=0 on every endpoint, which send faster than a node with tiny queues writes,
 * and then close at once. Of the two nodes, one leads a topic and the other forwards to it.
 */
class WritesWithoutAcksIT {
  private static final int RECORDS = 400;
  private static final int MAX_BATCH_BYTES = 20_000;

  @TempDir static Path folder;
  private static TestNodes nodes;

  enum Way {
    KAFKA,
    JAVA,
    JAVA_FORWARDED,
    WEBSOCKET,
    HTTP
  }

  @BeforeAll
  static void start() {
    nodes =
        TestNodes.start(
            folder,
            2,
            Map.of(
                "log.threading",
                "worker",
                "shard.queue.messages",
                "16",
                "stream.batch.buffer.bytes",
                "65536",
                "bus.peer.inflight.bytes",
                "65536"));
  }

  @AfterAll
  static void stop() {
    nodes.close();
  }

  @ParameterizedTest
  @EnumSource
  void shouldStoreAWholeBurstInOrder(Way way) throws Exception {
    // given
    String topic = create("burst-" + way);
    List<String> values = IntStream.range(0, RECORDS).mapToObj("%01000d"::formatted).toList();

    // when
    send(way, topic, values);

    // then
    assertThat(stored(topic, RECORDS)).isEqualTo(values);
  }

  @ParameterizedTest
  @EnumSource
  void shouldReportARefusedBatchAndStoreTheNext(Way way) throws Exception {
    // given
    String topic = create("refusal-" + way);
    int node = entry(way, topic);
    double errors = errors(node);
    try (LogLines log = new LogLines(Refusals.class)) {
      // when
      send(way, topic, List.of("x".repeat(MAX_BATCH_BYTES), "next"));

      // then
      assertThat(stored(topic, 1)).containsExactly("next");
      Await.until(
          () -> {
            String why = nodes.http(node).why("topic " + topic).encode();
            Await.require(why.contains("Topic " + topic + " drops records"), why);
            return why;
          });
      assertThat(log.all())
          .anySatisfy(line -> assertThat(line).contains("acks=0", topic, "max.message.bytes"));
      assertThat(errors(node)).isEqualTo(errors + 1);
    }
  }

  private static double errors(int node) throws Exception {
    return ScrapedMetrics.values(nodes.port(node, Listener.HTTP)).entrySet().stream()
        .filter(each -> each.getKey().matches("millrace_request_errors.*MESSAGE_TOO_LARGE.*"))
        .mapToDouble(Map.Entry::getValue)
        .sum();
  }

  private static String create(String topic) throws Exception {
    Map<String, String> settings =
        Map.of("compression.type", "gzip", "max.message.bytes", "" + MAX_BATCH_BYTES);
    nodes
        .http(1)
        .post(
            "/v1/topics/" + topic,
            JsonObject.of("partitions", 1, "replicationFactor", 1, "settings", settings));
    Await.until(() -> nodes.http(2).partition(topic));
    return topic;
  }

  private static int leader(String topic) throws IOException {
    return nodes.http(1).partition(topic).get("leader").asInt();
  }

  private static int entry(Way way, String topic) throws IOException {
    return way == Way.JAVA_FORWARDED ? 3 - leader(topic) : leader(topic);
  }

  private static List<String> stored(String topic, int count) {
    List<String> values = new ArrayList<>();
    return Await.until(
        () -> {
          String path = "/v1/topics/%s/records?max=1000&offset=%s".formatted(topic, values.size());
          JsonNode page = nodes.http(1).tree(path);
          values.addAll(page.findValuesAsText("value"));
          Await.require(values.size() >= count, values.size() + " records are read, then " + page);
          return values;
        });
  }

  private static void send(Way way, String topic, List<String> values) throws Exception {
    int node = entry(way, topic);
    switch (way) {
      case KAFKA -> sendByKafka(topic, values);
      case JAVA, JAVA_FORWARDED -> sendByJava(node, topic, values);
      case WEBSOCKET -> sendByWebSocket(topic, values);
      case HTTP -> {
        for (String value : values) {
          nodes
              .http(node)
              .post("/v1/topics/" + topic + "/records?acks=0", JsonObject.of("value", value));
        }
      }
    }
  }

  private static void sendByKafka(String topic, List<String> values) throws IOException {
    ByteArrayOutputStream burst = new ByteArrayOutputStream();
    for (String value : values) {
      var data =
          new PartitionProduceData()
              .setRecords(
                  MemoryRecords.withRecords(
                      Compression.NONE, new SimpleRecord(value.getBytes(StandardCharsets.UTF_8))));
      var request = new ProduceRequestData().setAcks((short) 0);
      request
          .topicData()
          .add(new TopicProduceData().setName(topic).setPartitionData(List.of(data)));
      byte[] frame = RawKafkaClient.frame(ApiMessageType.PRODUCE, 7, 0, request);
      new DataOutputStream(burst).writeInt(frame.length);
      burst.write(frame);
    }
    try (RawKafkaClient client =
        new RawKafkaClient("127.0.0.1", nodes.port(leader(topic), Listener.KAFKA))) {
      client.sendRaw(burst.toByteArray());
    }
  }

  private static void sendByJava(int node, String topic, List<String> values) throws Exception {
    try (BlockingProducer producer =
        BlockingProducer.open(
            Map.of(
                "bootstrap.servers",
                nodes.address(node, Listener.TCP),
                "acks",
                "0",
                "batch.size",
                "1024"))) {
      for (String value : values) {
        var unused = producer.send(ProducerRecord.ofText(topic, null, value));
      }
    }
  }

  /** Ends without a closing handshake, which would wait for the server. */
  private static void sendByWebSocket(String topic, List<String> values) throws Exception {
    CompletableFuture<Boolean> welcome = new CompletableFuture<>();
    WebSocket.Listener listener =
        new WebSocket.Listener() {
          @Override
          public CompletionStage<?> onText(WebSocket socket, CharSequence text, boolean isLast) {
            welcome.complete(true);
            return WebSocket.Listener.super.onText(socket, text, isLast);
          }
        };
    WebSocket socket =
        Http.CLIENT
            .newWebSocketBuilder()
            .subprotocols("millrace.json.v1")
            .buildAsync(
                URI.create("ws://" + nodes.address(leader(topic), Listener.HTTP) + "/v1/stream"),
                listener)
            .get();
    JsonObject hello =
        JsonObject.of("type", "hello", "minVersion", 1, "maxVersion", 1, "clientId", "page");
    socket.sendText(hello.put("features", List.of()).encode(), true).get();
    welcome.get(Await.LIMIT.toSeconds(), TimeUnit.SECONDS);
    JsonObject write =
        JsonObject.of("type", "produceRecords", "requestId", "1", "topic", topic, "acks", 0);
    for (String value : values) {
      socket.sendText(write.put("records", List.of(Map.of("value", value))).encode(), true).get();
    }
    socket.abort();
  }
}
