package io.millrace.process;

import static io.millrace.testing.Await.require;
import static java.nio.charset.StandardCharsets.UTF_8;

import io.millrace.testing.Await;
import java.io.IOException;
import java.io.InputStream;
import java.net.Socket;
import java.net.URI;
import java.net.URLEncoder;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.IntFunction;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.AlterConsumerGroupOffsetsOptions;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.serialization.StringSerializer;

/** The clients of a {@link MemoryRun}. Each kind repeats one action, and pauses if refused. */
final class MemoryLoad {
  static final int DOCUMENT_PARTITIONS = 8;

  private static final int PARTITIONS = 50;
  private static final int ROWS = 4_000;
  private static final int VIEWS_PER_NODE = 10;
  private static final String DOCUMENT = "{\"text\":\"" + "x".repeat(15_000_000) + "\"}";

  private final String bootstrap;
  private final List<String> nodes;
  private final HttpClient http =
      HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();
  private final ScheduledExecutorService clients = Executors.newScheduledThreadPool(40);
  private final ExecutorService readers = Executors.newCachedThreadPool();
  private final Set<Socket> sockets = ConcurrentHashMap.newKeySet();
  private final Set<String> groups = ConcurrentHashMap.newKeySet();
  private final Set<String> documents = ConcurrentHashMap.newKeySet();
  private final Map<String, Integer> counts = new ConcurrentSkipListMap<>();
  private final Admin admin;
  private final KafkaProducer<String, String> producer;

  private interface Action {
    /** Returns false, or throws, if the node has refused it. */
    boolean run(int number) throws Exception;
  }

  MemoryLoad(String bootstrap, List<String> nodes) {
    this.bootstrap = bootstrap;
    this.nodes = nodes;
    this.admin = Admin.create(Map.of("enable.metrics.push", false, "bootstrap.servers", bootstrap));
    this.producer = newProducer("zstd");
  }

  String bootstrap() {
    return bootstrap;
  }

  Set<String> acknowledgedDocuments() {
    return documents;
  }

  Map<String, Integer> counts() {
    return counts;
  }

  void prepare() throws Exception {
    create("quiet", 1, "");
    create("documents", DOCUMENT_PARTITIONS, "");
    create("bulk", 3, "");
    create("rooms", 3, "");
    create("orders", PARTITIONS, "\"message.id.window.ms\":\"3600000\"");
    create("prices", 1, "\"key.index.enable\":\"true\"");
    for (int row = 0; row < ROWS; row++) {
      var unused =
          producer.send(new ProducerRecord<>("prices", row + "k".repeat(200), "{\"n\":1}"));
    }
    for (int number = 0; number < DOCUMENT_PARTITIONS; number++) {
      writeDocument(number);
    }
    require(writeJson(0) && writeWithId(0), "an empty node refuses writes");
    Await.until("a group commits", () -> commit(0));
  }

  private void create(String topic, int partitions, String settings) throws Exception {
    String body = "{\"partitions\":%s,\"settings\":{%s}}".formatted(partitions, settings);
    HttpResponse<String> response = post(0, "/v1/topics/" + topic, body);
    require(response.statusCode() < 300, response.body());
  }

  /** Starts the clients that fill the lasting budgets. */
  void startGrowing() throws IOException {
    for (int view = 0; view < VIEWS_PER_NODE * nodes.size(); view++) {
      follow(view, "prices", "table", "value.n > -" + view);
    }

    // A full node would refuse these readers later.
    for (int reader = 0; reader < 8; reader++) {
      follow(reader, "documents", "latest", "key != 'none-" + reader + "'");
    }
    repeat("groups", 4, 1, this::commit);
    repeat("pages", 2, 1, this::openPage);
    repeat("message ids", 2, 1, this::writeWithId);
    repeat("producers", 2, 1, this::useProducer);
    repeat("schemas", 1, 200, this::register);
  }

  /** Starts the readers and writers of large records. */
  void startLarge() {
    repeat("documents", 1, 3_000, number -> writeDocument(DOCUMENT_PARTITIONS + number));
    repeat("large JSON", 2, 500, this::writeJson);
    repeat("reads of documents", 2, 1_000, number -> read(number, "documents"));
    repeat("reads of large JSON", 4, 500, number -> read(number, "bulk"));
  }

  private void repeat(String kind, int copies, long pauseMs, Action action) {
    AtomicInteger numbers = new AtomicInteger();
    for (int copy = 0; copy < copies; copy++) {
      clients.execute(() -> attempt(kind, numbers, pauseMs, action));
    }
  }

  private void attempt(String kind, AtomicInteger numbers, long pauseMs, Action action) {
    String outcome;
    try {
      outcome = action.run(numbers.incrementAndGet()) ? "" : " refused";
    } catch (Exception e) {
      outcome = " " + (e.getCause() == null ? e : e.getCause()).getClass().getSimpleName();
    }
    counts.merge(kind + outcome, 1, Integer::sum);
    long delayMs = outcome.isEmpty() ? pauseMs : Math.max(pauseMs, 500);
    var unused =
        clients.schedule(
            () -> attempt(kind, numbers, pauseMs, action), delayMs, TimeUnit.MILLISECONDS);
  }

  void stop() throws Exception {
    clients.shutdownNow();
    require(clients.awaitTermination(1, TimeUnit.MINUTES), "a client hangs");
    for (Socket socket : sockets) {
      socket.close();
    }
  }

  /** Deletes the groups, and waits until each kind of client is served. */
  void requireServedAgain() {
    var unused = admin.deleteConsumerGroups(groups);
    Map<String, Action> kinds =
        Map.of(
            "a new group", this::commit,
            "a new page", this::openPage,
            "a new message id", this::writeWithId,
            "a new producer", this::useProducer,
            "a new schema", this::register,
            "a large JSON write", this::writeJson,
            "a read of a document", number -> read(number, "documents"));
    AtomicInteger numbers = new AtomicInteger(1_000_000);
    kinds.forEach(
        (kind, action) ->
            Await.until(kind + " is served", () -> action.run(numbers.incrementAndGet())));
    System.out.println("every kind of client is served again");
  }

  private boolean commit(int number) throws Exception {
    Map<TopicPartition, OffsetAndMetadata> offsets = new HashMap<>();
    for (int partition = 0; partition < PARTITIONS; partition++) {
      offsets.put(
          new TopicPartition("orders", partition), new OffsetAndMetadata(0, "m".repeat(4_000)));
    }
    groups.add("g" + number);
    var options = new AlterConsumerGroupOffsetsOptions().timeoutMs(20_000);
    admin.alterConsumerGroupOffsets("g" + number, offsets, options).all().get();
    return true;
  }

  /** Opens an event stream of 200 keys, and keeps it unless it is refused. */
  private boolean openPage(int number) throws IOException {
    String keys = join(200, key -> "'" + number % 10_000 + "-" + key + "'");
    Socket socket = subscribe(number, "rooms", "latest", "key in (" + keys + ")");
    socket.setSoTimeout(20_000);
    StringBuilder text = new StringBuilder();
    byte[] bytes = new byte[4_096];
    for (int count; (count = socket.getInputStream().read(bytes)) > 0; ) {
      text.append(new String(bytes, 0, count, UTF_8));
      if (text.indexOf("subscribed") >= 0) {
        return true;
      } else if (text.indexOf("THROTTLED") >= 0) {
        break;
      }
    }
    socket.close();
    return false;
  }

  private void follow(int node, String topic, String from, String where) throws IOException {
    Socket socket = subscribe(node, topic, from, where);
    readers.execute(
        () -> {
          byte[] bytes = new byte[1 << 20];
          try (InputStream in = socket.getInputStream()) {
            for (int count; (count = in.read(bytes)) > 0; ) {
              counts.merge("kB streamed of " + topic, count / 1_000, Integer::sum);
            }
          } catch (IOException e) {
            counts.merge("closed streams of " + topic, 1, Integer::sum);
          }
        });
  }

  private Socket subscribe(int node, String topic, String from, String where) throws IOException {
    URI address = uri(node, "");
    Socket socket = new Socket(address.getHost(), address.getPort());
    sockets.add(socket);
    String request =
        "GET /v1/topics/%s?from=%s&where=%s HTTP/1.1\r\nHost: %s\r\nAccept: text/event-stream\r\n\r\n"
            .formatted(topic, from, URLEncoder.encode(where, UTF_8), address.getAuthority());
    socket.getOutputStream().write(request.getBytes(UTF_8));
    return socket;
  }

  private boolean writeWithId(int number) throws Exception {
    String records = join(PARTITIONS, one -> "{\"partition\":" + one + ",\"value\":\"v\"}");
    HttpRequest.Builder request =
        request(number, "/v1/topics/orders/records?timeoutMs=5000", "[" + records + "]");
    HttpResponse<String> response = send(request.header("Idempotency-Key", "id-" + number));
    return response.statusCode() == 200 && !response.body().contains("THROTTLED");
  }

  private boolean useProducer(int number) throws Exception {
    KafkaProducer<String, String> own = newProducer("none");
    try {
      IntFunction<ProducerRecord<String, String>> record =
          partition -> new ProducerRecord<>("orders", partition, "p" + number, "v");
      for (var sent : IntStream.range(0, PARTITIONS).mapToObj(record).map(own::send).toList()) {
        sent.get(20, TimeUnit.SECONDS);
      }
      return true;
    } finally {
      own.close(Duration.ZERO);
    }
  }

  private boolean register(int number) throws Exception {
    String fields = join(500, field -> "{'name':'f" + field + "','type':'int'}");
    String schema = "{'type':'record','name':'R%s','fields':[%s]}".formatted(number, fields);
    String body = "{\"schema\":\"" + schema.replace("'", "\\\"") + "\"}";
    return post(number, "/registry/subjects/s" + number + "/versions", body).statusCode() == 200;
  }

  private boolean writeDocument(int number) throws Exception {
    String key = "d" + number;
    producer
        .send(new ProducerRecord<>("documents", number % DOCUMENT_PARTITIONS, key, DOCUMENT))
        .get();
    return documents.add(key);
  }

  private boolean writeJson(int number) throws Exception {
    String records =
        join(4, key -> "{\"key\":\"%s\",\"value\":\"%s\"}".formatted(key, "j".repeat(500_000)));
    return post(number, "/v1/topics/bulk/records", "[" + records + "]").statusCode() == 200;
  }

  private boolean read(int number, String topic) throws Exception {
    String path = "/v1/topics/%s/records?partition=%s&offset=0&where=key!%%3D'x'";
    HttpRequest request =
        HttpRequest.newBuilder(uri(number, path.formatted(topic, number / nodes.size() % 3)))
            .build();
    return http.send(request, HttpResponse.BodyHandlers.discarding()).statusCode() == 200;
  }

  HttpResponse<String> get(int node, String path) throws IOException, InterruptedException {
    return send(HttpRequest.newBuilder(uri(node, path)));
  }

  HttpResponse<String> post(int node, String path, String json)
      throws IOException, InterruptedException {
    return send(request(node, path, json));
  }

  private HttpRequest.Builder request(int node, String path, String json) {
    return HttpRequest.newBuilder(uri(node, path))
        .header("Content-Type", "application/json")
        .POST(HttpRequest.BodyPublishers.ofString(json));
  }

  private HttpResponse<String> send(HttpRequest.Builder request)
      throws IOException, InterruptedException {
    return http.send(
        request.timeout(Duration.ofSeconds(40)).build(), HttpResponse.BodyHandlers.ofString());
  }

  private URI uri(int node, String path) {
    return URI.create("http://" + nodes.get(node % nodes.size()) + path);
  }

  private KafkaProducer<String, String> newProducer(String compression) {
    Map<String, Object> config =
        Map.of(
            "enable.metrics.push",
            false,
            "bootstrap.servers",
            bootstrap,
            "compression.type",
            compression,
            "max.request.size",
            16_000_000);
    return new KafkaProducer<>(config, new StringSerializer(), new StringSerializer());
  }

  private static String join(int count, IntFunction<String> part) {
    return IntStream.range(0, count).mapToObj(part).collect(Collectors.joining(","));
  }
}
