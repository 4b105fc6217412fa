package io.millrace.server;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.endpoint.Listener;
import io.millrace.model.config.BrokerSettings;
import io.millrace.protocol.stream.message.Assigned;
import io.millrace.protocol.stream.message.CommitPosition;
import io.millrace.protocol.stream.message.FetchOffsets;
import io.millrace.protocol.stream.message.OffsetsFetched;
import io.millrace.protocol.stream.message.PlainRecord;
import io.millrace.protocol.stream.message.ProduceTransaction;
import io.millrace.protocol.stream.message.Subscribe;
import io.millrace.protocol.stream.message.TopicRecords;
import io.millrace.protocol.stream.message.TransactionProduced;
import io.millrace.testing.Http;
import io.millrace.testing.LongRun;
import io.millrace.testing.SettingPairs;
import io.vertx.core.json.JsonObject;
import java.io.BufferedReader;
import java.net.http.HttpResponse;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;
import org.apache.avro.specific.SpecificRecord;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.common.TopicPartition;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Transactions that the server writes for clients without a transactional producer. */
@Timeout(120)
final class ProduceTransactionIT {
  private static final Pattern PORT = Pattern.compile("\\d+");

  @TempDir Path data;
  private Server server;

  @BeforeEach
  void start() throws Exception {
    server = open(data);
    createTopic("orders", "{}");
    createTopic("audit", "{\"max.message.bytes\":\"1000\"}");
  }

  private static Server open(Path data) {
    return Server.open(
        // A transaction that is left open ends by itself after this time.
        BrokerSettings.of(SettingPairs.ofBroker(data, "request.timeout.ms", "60000")));
  }

  @AfterEach
  void stop() {
    server.close();
  }

  private void createTopic(String name, String settings) throws Exception {
    String body = "{\"partitions\":2,\"settings\":%s}".formatted(settings);
    assertThat(send("POST", "/v1/topics/" + name, body).statusCode()).isEqualTo(201);
  }

  private HttpResponse<String> send(String method, String path, String body) throws Exception {
    return Http.at(server.port(Listener.HTTP)).send(method, path, body);
  }

  /** Writes one record to each topic. */
  private HttpResponse<String> write(String order, String audit, String more) throws Exception {
    return send(
        "POST",
        "/v1/transactions",
        """
        {"topics":[
          {"topic":"orders","records":[{"value":"%s","partition":0},{"value":"%s","partition":1}]},
          {"topic":"audit","records":[{"value":"%s","partition":0}]}]%s}\
        """
            .formatted(order, order, audit, more));
  }

  private List<String> read(String topic, int partition) throws Exception {
    return values(
        send("GET", "/v1/topics/%s/records?partition=%d".formatted(topic, partition), "").body());
  }

  private static List<String> values(String response) {
    return new JsonObject(response)
        .getJsonArray("records").stream()
            .map(record -> ((JsonObject) record).getString("value"))
            .toList();
  }

  private static String error(HttpResponse<String> response) {
    return new JsonObject(response.body()).getJsonObject("error").getString("name");
  }

  @Test
  void shouldShowAllRecordsOnceItAnswers() throws Exception {
    // when
    HttpResponse<String> first = write("1", "one", "");
    HttpResponse<String> second = write("2", "two", "");

    // then
    assertThat(first.statusCode()).as(first.body()).isEqualTo(200);
    assertThat(new JsonObject(second.body()))
        .isEqualTo(
            new JsonObject(
                """
                {"topics":[
                  {"topic":"orders","results":[
                    {"partition":0,"baseOffset":"2","count":1,"logAppendTimeMs":"-1","indexes":[0]},
                    {"partition":1,"baseOffset":"2","count":1,"logAppendTimeMs":"-1","indexes":[1]}]},
                  {"topic":"audit","results":[
                    {"partition":0,"baseOffset":"2","count":1,"logAppendTimeMs":"-1","indexes":[]}]}],
                 "duplicate":false,"lastCommitId":""}\
                """));
    assertThat(read("orders", 0)).containsExactly("1", "2");
    assertThat(read("orders", 1)).containsExactly("1", "2");
    assertThat(read("audit", 0)).containsExactly("one", "two");
  }

  @Test
  void shouldWriteNothingIfAnyRecordIsRefused() throws Exception {
    // when
    HttpResponse<String> tooLarge = write("1", "x".repeat(1_000), "");
    HttpResponse<String> unknown =
        send(
            "POST",
            "/v1/transactions",
            """
            {"topics":[{"topic":"orders","records":[{"value":"2","partition":0}]},
                       {"topic":"missing","records":[{"value":"2"}]}]}\
            """);
    write("3", "three", "");

    // then
    assertThat(tooLarge.statusCode()).as(tooLarge.body()).isEqualTo(413);
    assertThat(error(tooLarge)).isEqualTo("MESSAGE_TOO_LARGE");
    assertThat(error(unknown)).isEqualTo("UNKNOWN_TOPIC_OR_PARTITION");
    assertThat(read("orders", 0)).containsExactly("3");
    assertThat(read("audit", 0)).containsExactly("three");
  }

  @Test
  void shouldWriteAResendOnlyOnce() throws Exception {
    // given
    String id = ",\"transactionalId\":\"shop-1\",\"commitId\":\"%s\"";
    HttpResponse<String> first = write("1", "one", id.formatted("a"));

    // when
    HttpResponse<String> resend = write("1", "one", id.formatted("a"));
    HttpResponse<String> next = write("2", "two", id.formatted("b"));

    // then
    assertThat(first.statusCode()).as(first.body()).isEqualTo(200);
    assertThat(resend.body())
        .isEqualTo("{\"topics\":[],\"duplicate\":true,\"lastCommitId\":\"a\"}");
    assertThat(new JsonObject(next.body()).getBoolean("duplicate")).isFalse();
    assertThat(read("orders", 0)).containsExactly("1", "2");
    assertThat(read("audit", 0)).containsExactly("one", "two");
  }

  @Test
  void shouldRefuseATransactionThatArrivesAfterTheNextOne() throws Exception {
    // given
    String id = ",\"transactionalId\":\"shop-1\",\"commitId\":\"%s\",\"previousCommitId\":\"%s\"";
    write("1", "one", id.formatted("a", ""));
    write("2", "two", id.formatted("b", "a"));

    // when
    HttpResponse<String> late = write("1", "one", id.formatted("a", ""));
    HttpResponse<String> restarted =
        send("POST", "/v1/transactions", "{\"transactionalId\":\"shop-1\"}");

    // then
    assertThat(late.statusCode()).as(late.body()).isEqualTo(409);
    assertThat(error(late)).isEqualTo("PRODUCER_FENCED");
    assertThat(new JsonObject(restarted.body()).getString("lastCommitId")).isEqualTo("b");
    assertThat(read("orders", 0)).containsExactly("1", "2");
  }

  @Test
  void shouldCommitPositionsWithTheRecordsOrNotAtAll() throws Exception {
    // given
    String offsets =
        ",\"group\":\"g\",\"offsets\":[{\"topic\":\"audit\",\"partition\":1,\"offset\":\"%s\"}]";
    HttpResponse<String> first = write("1", "one", offsets.formatted("7"));

    // when
    HttpResponse<String> tooLarge = write("2", "x".repeat(1_000), offsets.formatted("8"));
    HttpResponse<String> stranger =
        write("3", "three", offsets.formatted("9") + ",\"memberId\":\"m\",\"memberEpoch\":1");

    // then
    assertThat(first.statusCode()).as(first.body()).isEqualTo(200);
    assertThat(error(tooLarge)).isEqualTo("MESSAGE_TOO_LARGE");
    assertThat(stranger.statusCode()).as(stranger.body()).isEqualTo(409);
    assertThat(read("orders", 0)).containsExactly("1");
    String kafka = "localhost:" + server.port(Listener.KAFKA);
    try (Admin admin = Admin.create(Map.of("bootstrap.servers", kafka))) {
      Map<TopicPartition, OffsetAndMetadata> committed =
          admin.listConsumerGroupOffsets("g").partitionsToOffsetAndMetadata().get();
      assertThat(committed.get(new TopicPartition("audit", 1)).offset()).isEqualTo(7);
    }
  }

  @Test
  void shouldCommitPositionsOfAMemberOnlyWithItsEpoch() throws Exception {
    // given
    try (AvroConnection member = new AvroConnection(server.port(Listener.TCP), "member");
        AvroConnection writer = new AvroConnection(server.port(Listener.TCP), "writer")) {
      member.send(
          Subscribe.newBuilder()
              .setStreamId(1)
              .setTopics(List.of("audit"))
              .setStart("earliest")
              .setOffsets(List.of())
              .setCreditRecords(10)
              .setCreditBytes(1_000)
              .setGroup("g")
              .setAutoCommitIntervalMs(0)
              .build());
      SpecificRecord next = member.read();
      while (!(next instanceof Assigned some) || some.getPositions().isEmpty()) {
        next = member.read();
      }
      Assigned assigned = (Assigned) next;

      // when
      writer.ask(transaction(assigned, assigned.getMemberEpoch(), 5), TransactionProduced.class);
      writer.send(transaction(assigned, assigned.getMemberEpoch() - 1, 6));
      SpecificRecord refusal = writer.read();

      // then
      assertThat(((io.millrace.protocol.stream.message.Error) refusal).getName())
          .isEqualTo("ILLEGAL_GENERATION");
      assertThat(
              writer.ask(new FetchOffsets(3L, "g", List.of()), OffsetsFetched.class).getOffsets())
          .singleElement()
          .satisfies(committed -> assertThat(committed.getOffset()).isEqualTo(5));
      assertThat(read("orders", 0)).containsExactly("5");
    }
  }

  private static ProduceTransaction transaction(Assigned member, int epoch, long offset) {
    ByteBuffer value = ByteBuffer.wrap(Long.toString(offset).getBytes(StandardCharsets.UTF_8));
    return ProduceTransaction.newBuilder()
        .setRequestId(offset)
        .setTopics(
            List.of(
                new TopicRecords(
                    "orders", List.of(new PlainRecord(null, value, List.of(), null, 0)))))
        .setGroup("g")
        .setMemberId(member.getMemberId())
        .setMemberEpoch(epoch)
        .setOffsets(List.of(new CommitPosition("audit", 0, offset, -1, "")))
        .build();
  }

  @Test
  @LongRun
  void shouldShowNothingOfATransactionDuringWhichTheBrokerWasKilled() throws Exception {
    // given: a transaction that takes a while, since one partition gets several batches
    createTopic("images", "{}");
    String image = "{\"partition\":0,\"value\":\"%s\"}".formatted("x".repeat(900_000));
    server.close();
    Process broker =
        new ProcessBuilder(
                Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                "-XX:TieredStopAtLevel=1",
                "-cp",
                System.getProperty("java.class.path"),
                Broker.class.getName(),
                data.toString())
            .redirectError(ProcessBuilder.Redirect.DISCARD)
            .start();
    try (BufferedReader output = broker.inputReader(StandardCharsets.UTF_8)) {
      int port = Integer.parseInt(output.lines().filter(PORT.asMatchPredicate()).findFirst().get());
      String body =
          """
          {"topics":[{"topic":"orders","records":[{"value":"lost","partition":0}]},
                     {"topic":"images","records":[%s]}]}\
          """
              .formatted(String.join(",", Collections.nCopies(8, image)));
      Http.CLIENT.sendAsync(
          Http.at(port).request("POST", "/v1/transactions", body).build(),
          HttpResponse.BodyHandlers.ofString());
      String written = "/v1/topics/orders/records?isolation=uncommitted&waitMs=30000";
      HttpResponse<String> open = Http.at(port).send("GET", written);
      assertThat(values(open.body())).containsExactly("lost");
    } finally {
      // when
      broker.destroyForcibly().waitFor();
    }

    // then
    server = open(data);
    String kept = "{\"value\":\"kept\",\"partition\":0}";
    assertThat(send("POST", "/v1/topics/orders/records", kept).statusCode()).isEqualTo(200);
    List<String> orders = values(send("GET", "/v1/topics/orders/records?waitMs=30000", "").body());
    // All of it if the broker was faster than the kill.
    assertThat(orders)
        .containsExactlyElementsOf(
            read("images", 0).isEmpty() ? List.of("kept") : List.of("lost", "kept"));
  }

  /** A broker that can be killed; prints its port. */
  static final class Broker {
    private Broker() {}

    public static void main(String[] arguments) {
      System.out.println(open(Path.of(arguments[0])).port(Listener.HTTP));
    }
  }
}
