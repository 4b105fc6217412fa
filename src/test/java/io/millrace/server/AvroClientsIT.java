package io.millrace.server;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.millrace.client.AsyncSchemaRegistry;
import io.millrace.client.Consumer;
import io.millrace.client.ConsumerRecord;
import io.millrace.client.HistoryQuery;
import io.millrace.client.LiveTable;
import io.millrace.client.MillraceClient;
import io.millrace.client.ProcessOptions;
import io.millrace.client.Producer;
import io.millrace.client.ProducerRecord;
import io.millrace.client.SchemaDefinition;
import io.millrace.client.SchemaRegistry;
import io.millrace.client.SendCondition;
import io.millrace.client.SendOutcome;
import io.millrace.client.Serde;
import io.millrace.client.Subscription;
import io.millrace.client.TableQuery;
import io.millrace.endpoint.Listener;
import io.millrace.model.ErrorCode;
import io.millrace.model.TopicName;
import io.millrace.testing.Await;
import io.millrace.testing.LogLines;
import io.millrace.testing.LossyProxy;
import io.vertx.core.Future;
import io.vertx.core.Vertx;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.BiFunction;
import java.util.function.Function;
import java.util.stream.IntStream;
import org.apache.avro.Schema;
import org.apache.avro.generic.GenericRecord;
import org.apache.avro.generic.GenericRecordBuilder;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The Java client's registries, on a broker that requires a log-in. */
final class AvroClientsIT {
  private static final String OLD = payment("int", "fax", "none");
  private static final String NEW = payment("int", "email", "unknown");

  private static GuardedBroker broker;
  private static Vertx vertx;

  record Old(int cents, String fax) {}

  @BeforeAll
  static void start(@TempDir Path data) {
    broker =
        new GuardedBroker(
            data,
            "offsets.topic.num.partitions",
            "1",
            "share.coordinator.state.topic.num.partitions",
            "1");
    vertx = Vertx.vertx();
  }

  @AfterAll
  static void stop() throws Exception {
    await(vertx.close());
    broker.close();
  }

  private static String payment(String number, String field, String otherwise) {
    return "{'type':'record','name':'Payment','fields':[{'name':'cents','type':'%s'},{'name':'%s','type':'string','default':'%s'}]}"
        .formatted(number, field, otherwise)
        .replace('\'', '"');
  }

  private static GenericRecord newer(int cents) {
    return new GenericRecordBuilder(new Schema.Parser().parse(NEW))
        .set("cents", cents)
        .set("email", "e")
        .build();
  }

  private static <T> T await(Future<T> future) throws Exception {
    return future.await(Await.LIMIT.toMillis(), TimeUnit.MILLISECONDS);
  }

  private static MillraceClient client(String address) throws IOException {
    return MillraceClient.create(
        vertx,
        Map.of(
            "bootstrap.servers",
            address,
            "node.discovery.enable",
            "false",
            "auto.offset.reset",
            "earliest",
            "sasl.jaas.config",
            broker.kafkaSettings().getProperty("sasl.jaas.config")));
  }

  private static SchemaRegistry overHttp(String before) throws IOException {
    return SchemaRegistry.at(before + broker.uri("/registry"))
        .withPassword("admin", broker.password());
  }

  /** An application that produces, and that consumes in a group. */
  private static final class Service<T> {
    private final List<String> seen = new CopyOnWriteArrayList<>();
    private final String group;
    private final Function<AsyncSchemaRegistry, Future<Serde<T>>> serdes;
    private MillraceClient millrace;
    private Producer producer;
    private Serde<T> serde;

    Service(String group, Function<AsyncSchemaRegistry, Future<Serde<T>>> serdes) throws Exception {
      this.group = group;
      this.serdes = serdes;
      start();
    }

    void start() throws Exception {
      millrace = client(broker.address(Listener.TCP));
      producer = millrace.producer();
      serde = await(serdes.apply(millrace.schemaRegistry()));
      // A plain handler is not retried, so a missing schema would lose its record.
      await(
          millrace
              .consumer(Map.of("group.id", group))
              .handler(record -> seen.add(record.value(serde).toString()))
              .subscribe(Subscription.topics("payments")));
    }

    void send(T value) throws Exception {
      await(producer.send(ProducerRecord.of("payments", "k", value, serde)));
    }

    void stopAfter(int records) throws Exception {
      Await.until(group + " has its records", () -> seen.size() >= records);
      await(millrace.close());
    }
  }

  @Test
  void shouldRunOldAndNewServicesThroughAChangeAndARestart() throws Exception {
    // given
    broker.post("/v1/topics/payments", "{}");
    assertThat(
            broker
                .send("PUT", "/registry/config/payments-value", "{\"compatibility\":\"FULL\"}")
                .statusCode())
        .isEqualTo(200);
    overHttp("").register("payments-value", SchemaDefinition.avro(OLD));
    var plain = new Service<Old>("plain", registry -> registry.values("payments", Old.class));
    var pinned =
        new Service<Old>("pinned", registry -> registry.values("payments", Old.class, OLD));
    plain.send(new Old(0, "f"));

    // when
    var changed =
        new Service<GenericRecord>(
            "changed",
            registry ->
                registry
                    .register("payments-value", SchemaDefinition.avro(NEW))
                    .compose(id -> registry.values("payments", GenericRecord.class, NEW)));
    for (int first : List.of(1, 4)) {
      changed.send(newer(first));
      plain.send(new Old(first + 1, "f"));
      pinned.send(new Old(first + 2, "f"));
      for (Service<?> service : List.of(plain, pinned, changed)) {
        service.stopAfter(first + 3);
        if (first == 1) {
          service.start();
        }
      }
    }

    // then
    assertThat(plain.seen)
        .isEqualTo(pinned.seen)
        .isEqualTo(
            IntStream.range(0, 7)
                .mapToObj(n -> new Old(n, n % 3 == 1 ? "none" : "f").toString())
                .toList());
    assertThat(changed.seen)
        .isEqualTo(
            IntStream.range(0, 7)
                .mapToObj(
                    n ->
                        "{\"cents\": %s, \"email\": \"%s\"}"
                            .formatted(n, n % 3 == 1 ? "e" : "unknown"))
                .toList());
  }

  @Test
  void shouldDelayRecordsAndSkipNoneWhileTheRegistryIsDown() throws Exception {
    // given
    broker.post("/v1/topics/delayed", "{}");
    AtomicBoolean isDown = new AtomicBoolean();
    String address = broker.address(Listener.TCP);
    try (LossyProxy proxy = new LossyProxy(Integer.parseInt(address.split(":")[1]), isDown::get);
        LogLines log = new LogLines(AsyncSchemaRegistry.class)) {
      Map<String, String> shared =
          Map.of(
              "bootstrap.servers", proxy.address(),
              "node.discovery.enable", "false",
              "request.timeout.ms", "1000",
              "auto.offset.reset", "earliest",
              "sasl.jaas.config", broker.kafkaSettings().getProperty("sasl.jaas.config"));
      MillraceClient millrace = MillraceClient.create(vertx, shared);
      Function<String, Map<String, String>> direct =
          group ->
              Map.of(
                  "bootstrap.servers", address, "request.timeout.ms", "30000", "group.id", group);
      Serde<Old> serde =
          Await.until(() -> await(millrace.schemaRegistry().values("delayed", Old.class, OLD)));
      List<String> seen = new CopyOnWriteArrayList<>();
      BiFunction<String, ConsumerRecord, Future<Boolean>> note =
          (name, record) -> Future.succeededFuture(seen.add(name + record.value(serde).cents()));
      Consumer processing = millrace.consumer(direct.apply("process"));
      processing.process(
          new ProcessOptions().skipIf((record, failure, attempts) -> Future.succeededFuture(true)),
          record -> note.apply("p", record));
      await(processing.subscribe(Subscription.topics("delayed")));
      await(
          millrace
              .consumer(direct.apply("handler"))
              .handler(record -> note.apply("h", record))
              .subscribe(Subscription.topics("delayed")));
      await(
          millrace
              .queueWorker(direct.apply("queue"))
              .process(
                  List.of("delayed"), job -> note.apply("q" + job.deliveryCount(), job.record())));

      // when
      isDown.set(true);
      overHttp("").register("delayed-value", SchemaDefinition.avro(NEW));
      broker.post(
          "/v1/topics/delayed/records?encode=schema",
          "[{\"valueJson\":{\"cents\":1}},{\"valueJson\":{\"cents\":2}}]");
      Await.until("all three wait", () -> log.all().size() == 3);
      List<String> early = List.copyOf(seen);
      isDown.set(false);

      // then
      Await.until("the records", () -> seen.size() >= 6);
      await(millrace.close());
      assertThat(early).isEmpty();
      assertThat(seen).containsExactlyInAnyOrder("p1", "p2", "h1", "h2", "q11", "q12");
    }
  }

  @Test
  void shouldUseASchemaWithReferencesAndRefuseAnIncompatibleOne() throws Exception {
    // given
    AsyncSchemaRegistry registry = client(broker.address(Listener.TCP)).schemaRegistry();
    String outer =
        "{\"type\":\"record\",\"name\":\"Refund\",\"fields\":[{\"name\":\"of\",\"type\":%s}]}";
    await(registry.register("types/a payment+", SchemaDefinition.avro(NEW)));
    Serde<GenericRecord> serde = await(registry.keys("refunds", GenericRecord.class));
    GenericRecord refund =
        new GenericRecordBuilder(new Schema.Parser().parse(outer.formatted(NEW)))
            .set("of", newer(5))
            .build();
    assertThatThrownBy(() -> serde.serialize("refunds", refund))
        .hasFieldOrPropertyWithValue("code", ErrorCode.NOT_FOUND);

    // when
    await(
        registry.register(
            "refunds-key",
            SchemaDefinition.avro(outer.formatted("\"Payment\""))
                .withReference("Payment", "types/a payment+", 1)));
    var copied =
        new ConsumerRecord(
            "dead", 0, 0, 0, ByteBuffer.wrap(serde.serialize("refunds", refund)), null, List.of());
    await(registry.prefetch(copied));

    // then
    assertThat(copied.key(serde)).isEqualTo(refund);
    assertThatThrownBy(
            () ->
                await(
                    registry.register(
                        "types/a payment+", SchemaDefinition.avro(payment("string", "fax", "")))))
        .hasFieldOrPropertyWithValue("code", ErrorCode.INVALID_REQUEST)
        .hasMessageContaining("'cents' is string");
  }

  @Test
  void shouldHoldATicketToItsTopics() throws Exception {
    // given
    overHttp("").register("secret-value", SchemaDefinition.avro(payment("int", "fax", "secret")));
    byte[] secret = overHttp("").values(Old.class).serialize("secret", new Old(1, ""));
    overHttp("").register("mine-value", SchemaDefinition.avro(OLD));
    String ticket =
        broker
            .post("/v1/tickets", "{\"topics\":[\"mine\"],\"operations\":[\"read\",\"write\"]}")
            .getString("ticket");
    AsyncSchemaRegistry registry =
        MillraceClient.create(
                vertx,
                Map.of(
                    "bootstrap.servers",
                    broker.address(Listener.TCP),
                    "sasl.oauthbearer.token",
                    ticket))
            .schemaRegistry();

    // when
    await(registry.values("secret", Old.class));
    Serde<Old> serde = await(registry.values("mine", Old.class));
    var record = new ConsumerRecord("mine", 0, 0, 0, null, ByteBuffer.wrap(secret), List.of());
    await(registry.prefetch(record));

    // then
    assertThat(serde.serialize("mine", new Old(1, ""))).hasSize(7);
    assertThatThrownBy(() -> serde.serialize("secret", new Old(1, "")))
        .hasFieldOrPropertyWithValue("code", ErrorCode.NOT_FOUND);
    assertThatThrownBy(() -> record.value(serde))
        .hasFieldOrPropertyWithValue("code", ErrorCode.NOT_FOUND);
    assertThatThrownBy(() -> await(registry.register("mine-value", SchemaDefinition.avro(NEW))))
        .hasFieldOrPropertyWithValue("code", ErrorCode.TOPIC_AUTHORIZATION_FAILED);
  }

  @Test
  void shouldNotWaitForTheTimeoutOfASilentAddress() throws Exception {
    // given
    int id = overHttp("").register("silent-value", SchemaDefinition.avro(OLD));
    try (ServerSocket silent = new ServerSocket(0, 50, InetAddress.getByName("127.0.0.1"))) {
      Serde<Old> serde =
          overHttp("http://127.0.0.1:" + silent.getLocalPort() + ",").values(Old.class, OLD);
      long begunNanos = System.nanoTime();

      // when
      byte[] bytes = serde.serialize("silent", new Old(1, ""));

      // then
      assertThat(Duration.ofNanos(System.nanoTime() - begunNanos))
          .isLessThan(Duration.ofSeconds(10));
      assertThat(ByteBuffer.wrap(bytes).getInt(1)).isEqualTo(id);
    }
  }

  @Test
  void shouldFindAndReplaceAKeyWithASchemaByItsText() throws Exception {
    // given
    MillraceClient millrace = client(broker.address(Listener.TCP));
    await(
        millrace
            .admin()
            .createTopic(new TopicName("people"), 6, Map.of("key.index.enable", "true"), false));
    SchemaRegistry registry = overHttp("");
    registry.register("people-key", SchemaDefinition.avro("\"string\""));
    Producer producer = millrace.producer();
    long offset =
        await(
                producer.send(
                    ProducerRecord.of(
                        "people", "ann", registry.keys(String.class), "old", Serde.text())))
            .offset();
    List<ProducerRecord> update = List.of(ProducerRecord.ofText("people", "ann", "new"));
    List<ProducerRecord> withSchema =
        List.of(
            ProducerRecord.of("people", "ann", registry.keys(String.class), "late", Serde.text()));

    // when
    SendOutcome asNew =
        await(producer.sendIf(SendCondition.keyOffset(SendCondition.ABSENT), update));
    var asRead = producer.sendIf(SendCondition.keyOffset(offset), update);
    var later = producer.sendIf(SendCondition.keyOffset(offset), withSchema);

    // then
    assertThat(asNew).isInstanceOf(SendOutcome.Conflict.class);
    assertThat(await(asRead)).isInstanceOf(SendOutcome.Written.class);
    assertThat(await(later)).isInstanceOf(SendOutcome.Conflict.class);
    assertThat(await(producer.latest("people", "ann")))
        .map(ConsumerRecord::valueText)
        .contains("new");
    assertThat(await(producer.latest("people", "bob"))).isEmpty();
    assertThat(await(millrace.consumer().history(HistoryQuery.of("people", "ann"))).records())
        .map(ConsumerRecord::valueText)
        .containsExactly("new", "old");
    LiveTable table = millrace.table(TableQuery.of("people").keys(List.of("ann")));
    await(table.ready());
    assertThat(table.rows()).hasSize(1);
    assertThat(table.get("ann")).map(ConsumerRecord::valueText).contains("new");

    // when a new key is given as a text, and then with its schema
    SendCondition absent = SendCondition.keyOffset(SendCondition.ABSENT);
    ProducerRecord encoded =
        ProducerRecord.of("people", "bob", registry.keys(String.class), "second", Serde.text());
    await(producer.sendIf(absent, List.of(ProducerRecord.ofText("people", "bob", "first"))));

    // then
    assertThat(await(producer.sendIf(absent, List.of(encoded))))
        .isInstanceOf(SendOutcome.Conflict.class);
    await(millrace.close());
  }
}
