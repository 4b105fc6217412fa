package io.millrace.process;

import static java.util.stream.Collectors.joining;

import io.millrace.endpoint.TestTls;
import io.millrace.testing.Await;
import io.millrace.testing.Programs;
import io.millrace.testing.ScrapedMetrics;
import io.vertx.core.json.JsonArray;
import io.vertx.core.json.JsonObject;
import java.io.IOException;
import java.io.InputStream;
import java.net.URI;
import java.net.URLEncoder;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse.BodyHandlers;
import java.net.http.WebSocket;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Base64;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * A comparison of the budget for sockets with the real heap of a node, for each kind of socket.
 *
 * <pre>SocketHeapRun FOLDER [KIND...]</pre>
 *
 * <p>The first sockets of a kind load classes and create what all share, and are not measured.
 */
final class SocketHeapRun {
  private static final int FIRST_SOCKETS = 20;
  private static final int SOCKETS = 200;

  /** The least estimate. The heap's room beyond the budget covers the rest. */
  private static final double MIN_RATIO = 0.9;

  private static final double MAX_RATIO = 1.5;

  /**
   * The heap of the cursors in the wide topic. A key reader folds them once it has caught up, but
   * needs them all again if its node loses the cluster. The kind "partitions" checks this figure.
   */
  private static final int WIDE_CURSORS_BYTES = 24 * 280;

  private static final Set<String> FOLDING_KINDS =
      Set.of("same-keys", "own-keys", "ticket-filter", "one-of-rooms");

  private static final String WIDE = "'topics':['wide']";
  private static final String CREDIT = "'streamId':1,'creditRecords':1000,'creditBytes':1000000";

  /** A way to open the socket of the user with this number. */
  private interface Kind {
    void open(int user) throws Exception;
  }

  private final BrokerProcess broker;
  private final boolean isTls;
  private final String login;
  private final HttpClient client =
      HttpClient.newBuilder()
          .version(HttpClient.Version.HTTP_1_1)
          .sslContext(TestTls.client(false))
          .build();
  private final List<AutoCloseable> sockets = new ArrayList<>();
  private String ticket = "";

  private SocketHeapRun(BrokerProcess broker, Path data, boolean isTls) throws IOException {
    this.broker = broker;
    this.isTls = isTls;
    String password =
        Files.readString(data.resolve("admin.properties"))
            .replaceFirst("(?s).*password=\"([^\"]+)\".*", "$1");
    this.login =
        "Basic "
            + Base64.getEncoder()
                .encodeToString(("admin:" + password).getBytes(StandardCharsets.UTF_8));
  }

  public static void main(String[] words) throws Exception {
    List<String> chosen = List.of(words).subList(1, words.length);
    List<String> wrong = new ArrayList<>();
    int measured = 0;
    for (boolean isTls : List.of(false, true)) {
      Path data = Path.of(words[0], isTls ? "tls" : "plain");
      try (BrokerProcess broker = start(data, isTls)) {
        SocketHeapRun run = new SocketHeapRun(broker, data, isTls);
        run.prepare();
        for (Map.Entry<String, Kind> kind : run.kinds().entrySet()) {
          if (chosen.isEmpty() || chosen.contains(kind.getKey())) {
            measured++;
            if (!run.holds(kind.getKey(), kind.getValue())) {
              wrong.add(kind.getKey());
            }
          }
        }
      }
    }
    if (!wrong.isEmpty() || measured < chosen.size()) {
      throw new AssertionError("a kind is unknown, or its estimate is wrong: " + wrong);
    }
  }

  private static BrokerProcess start(Path data, boolean isTls) throws Exception {
    // Else a full collection leaves filler, which the histogram counts.
    return BrokerProcess.start(
        Map.of("JDK_JAVA_OPTIONS", "-XX:MarkSweepDeadRatio=0", "MILLRACE_EVENT_LOOPS", "1"),
        data,
        "security.mode=enforce",
        "max.connections.per.ip=10000",
        "http.tls.enable=" + isTls,
        "tls.certificate.file=" + TestTls.pem("server", "cert"),
        "tls.key.file=" + TestTls.pem("server", "key"));
  }

  private Map<String, Kind> kinds() {
    Map<String, Kind> kinds = new LinkedHashMap<>();
    if (isTls) {
      kinds.put("tls", user -> byUrl("one", "key='" + user + "'"));
      return kinds;
    }
    kinds.put("one-key", user -> byUrl("one", "key='" + user + "'"));
    kinds.put("partitions", user -> subscribe(ticket, WIDE));
    kinds.put("same-keys", user -> byUrl("wide", keys(0, 50)));
    kinds.put("own-keys", user -> byUrl("wide", keys(user, 20)));
    kinds.put(
        "fields",
        user ->
            byUrl("one", "value.a.b=%s AND value.c LIKE '%%x%%y' AND value.d>1".formatted(user)));
    kinds.put("events", this::openEvents);
    kinds.put("ticket", user -> subscribe(rooms(user, 500), "'topics':['one']"));
    kinds.put("ticket-filter", user -> subscribe(rooms(user, 20), WIDE));
    kinds.put("one-of-rooms", user -> filter(rooms(user, 100), WIDE, "key='%s'".formatted(user)));
    kinds.put("pattern", user -> subscribe(ticket, "'pattern':'one|tenant-" + user + "-[a-z]+'"));
    kinds.put("offsets", user -> subscribe(ticket, WIDE + ",'start':'offsets'," + offsets()));
    kinds.put("schema", this::openWithSchemaVersion);
    kinds.put("table", user -> filter(ticket, "'topics':['rows'],'start':'table'", keys(0, 50)));
    kinds.put(
        "live-view",
        user -> filter(ticket, "'topics':['rows'],'start':'table'", "value.n=" + user % 50));
    kinds.put(
        "queue",
        user -> session(message("subscribeQueue", WIDE + ",'group':'q" + user / 20 + "'")));
    // Last, since its members outlive their sockets, and would expire during the next kind.
    kinds.put("group", user -> session(message("subscribe", WIDE + ",'group':'g" + user + "'")));
    return kinds;
  }

  private void prepare() throws Exception {
    post("/v1/topics/one", json("{}"));
    post("/v1/topics/wide", json("{'partitions':24}"));
    post("/v1/topics/rows", json("{'partitions':4,'settings':{'key.index.enable':'true'}}"));
    for (int row = 0; row < 50; row++) {
      post(
          "/v1/topics/rows/records",
          json("{'key':'0-%s','valueJson':{'n':%s}}".formatted(row, row)));
    }
    JsonObject schema = json("{'type':'record','name':'R','fields':[{'name':'n','type':'int'}]}");
    post("/registry/subjects/one-value/versions", new JsonObject().put("schema", schema.encode()));
    ticket = issue(json("{'topics':['*'],'operations':['all']}"));
  }

  private boolean holds(String name, Kind kind) throws Exception {
    long idleBytes = usedBytes("socket");
    for (int user = 0; user < FIRST_SOCKETS; user++) {
      kind.open(user);
    }
    long[] before = measure();
    for (int user = FIRST_SOCKETS; user < FIRST_SOCKETS + SOCKETS; user++) {
      kind.open(user);
    }
    long[] after = measure();
    long real = (after[0] - before[0]) / SOCKETS;
    long estimate = (after[1] - before[1]) / SOCKETS;
    long folded = FOLDING_KINDS.contains(name) ? WIDE_CURSORS_BYTES : 0;
    double ratio = (double) estimate / (real + folded);
    System.out.printf(
        "%-14s estimate %7d  real %7d  folded %4d  ratio %.2f%n",
        name, estimate, real, folded, ratio);
    for (AutoCloseable socket : sockets) {
      socket.close();
    }
    sockets.clear();
    Await.until("the budget is released", () -> usedBytes("socket") <= idleBytes + 20_000);
    return ratio >= MIN_RATIO && ratio <= MAX_RATIO;
  }

  /** The real heap and the estimate, once each session has been counted again. */
  private long[] measure() throws Exception {
    long settledNanos = System.nanoTime() + TimeUnit.MILLISECONDS.toNanos(1_500);
    Await.until("a round of counting has passed", () -> System.nanoTime() - settledNanos > 0);
    String histogram =
        Programs.output(
            Duration.ofMinutes(1),
            Programs.ofJdk("jcmd"),
            "-J-XX:TieredStopAtLevel=1",
            Long.toString(broker.pid()),
            "GC.class_histogram");
    long real = Long.parseLong(histogram.substring(histogram.lastIndexOf(' ') + 1).trim());
    // Other budgets count the keys of tables, and the coordinator's part of groups.
    return new long[] {real, usedBytes("socket", "table", "state")};
  }

  private long usedBytes(String... budgets) throws Exception {
    Map<String, Double> values = ScrapedMetrics.values(send(request("/metrics", login)));
    return Stream.of(budgets)
        .mapToLong(budget -> values.get("millrace_" + budget + "_memory_used_bytes").longValue())
        .sum();
  }

  private static String keys(int user, int count) {
    return IntStream.range(0, count)
        .mapToObj(key -> "'" + user + "-" + key + "'")
        .collect(joining(",", "key IN (", ")"));
  }

  private static String offsets() {
    return IntStream.range(0, 24)
        .mapToObj("{'topic':'wide','partition':%s,'offset':0}"::formatted)
        .collect(joining(",", "'offsets':[", "]"));
  }

  /** A ticket for all of one topic, and for so many rooms of another. */
  private String rooms(int user, int count) throws Exception {
    List<String> prefixes =
        IntStream.range(0, count).mapToObj(room -> "%018d-%017d/".formatted(user, room)).toList();
    JsonObject ofRooms =
        json("{'operations':['read']}").put("keyPrefixes", new JsonArray(prefixes));
    return issue(
        new JsonObject()
            .put("subject", "user" + user)
            .put("permissions", json("{'one':{'operations':['read']}}").put("wide", ofRooms)));
  }

  private String issue(JsonObject limits) throws Exception {
    return new JsonObject(post("/v1/tickets", limits.put("seconds", 3_000))).getString("ticket");
  }

  private void byUrl(String topic, String where) throws Exception {
    connect(
            path(topic, where),
            client.newWebSocketBuilder().header("Authorization", "Bearer " + ticket))
        .await("caughtUp");
  }

  private static String path(String topic, String where) {
    return "/v1/topics/" + topic + "?where=" + URLEncoder.encode(where, StandardCharsets.UTF_8);
  }

  private void openEvents(int user) throws Exception {
    HttpRequest request =
        request(path("one", "key='" + user + "'"), "Bearer " + ticket)
            .header("Accept", "text/event-stream")
            .build();
    InputStream events = client.send(request, BodyHandlers.ofInputStream()).body();
    sockets.add(events);
    StringBuilder text = new StringBuilder();
    while (text.indexOf("caughtUp") < 0) {
      int next = events.read();
      Await.require(next >= 0, "the events have ended: " + text);
      text.append((char) next);
    }
  }

  private void openWithSchemaVersion(int user) throws Exception {
    Page page = logIn(ticket);
    page.send(json("{'type':'useSchemaVersion','streamId':1,'version':1}"));
    page.send(message("subscribeFiltered", "'topics':['one'],'where':'value.n=" + user + "'"));
    page.await("caughtUp");
  }

  private void subscribe(String own, String members) throws Exception {
    logIn(own).send(message("subscribe", members)).await("caughtUp");
  }

  private void filter(String own, String members, String where) throws Exception {
    logIn(own).send(message("subscribeFiltered", members).put("where", where)).await("caughtUp");
  }

  private void session(JsonObject subscribe) throws Exception {
    logIn(ticket).send(subscribe).await("subscribed");
  }

  private static JsonObject message(String type, String members) {
    return json("{'type':'%s',%s,%s}".formatted(type, CREDIT, members));
  }

  private Page logIn(String own) throws Exception {
    Page page = connect("/v1/stream", client.newWebSocketBuilder());
    page.send(
        json(
            "{'type':'hello','minVersion':1,'maxVersion':1,'clientId':'page','features':['auth']}"));
    page.await("authentication");
    page.send(
        json("{'type':'authenticate','mechanism':'OAUTHBEARER'}")
            .put("data", "n,,\1auth=Bearer " + own + "\1\1"));
    page.await("welcome");
    return page;
  }

  private Page connect(String path, WebSocket.Builder builder) {
    Page page = new Page();
    WebSocket socket = builder.buildAsync(uri("ws", path), page).join();
    page.socket = socket;
    sockets.add(socket::abort);
    return page;
  }

  private static JsonObject json(String text) {
    return new JsonObject(text.replace('\'', '"'));
  }

  private URI uri(String scheme, String path) {
    return URI.create(scheme + (isTls ? "s" : "") + "://localhost:" + broker.httpPort() + path);
  }

  private HttpRequest.Builder request(String path, String authorization) {
    return HttpRequest.newBuilder(uri("http", path)).header("Authorization", authorization);
  }

  private String post(String path, JsonObject body) throws Exception {
    return send(
        request(path, login)
            .header("Content-Type", "application/json")
            .POST(HttpRequest.BodyPublishers.ofString(body.encode())));
  }

  private String send(HttpRequest.Builder request) throws Exception {
    var answer = client.send(request.timeout(Await.LIMIT).build(), BodyHandlers.ofString());
    Await.require(answer.statusCode() / 100 == 2, answer + " " + answer.body());
    return answer.body();
  }

  /** A WebSocket with messages in JSON. */
  private static final class Page implements WebSocket.Listener {
    private final BlockingQueue<JsonObject> messages = new LinkedBlockingQueue<>();
    private final StringBuilder partial = new StringBuilder();
    private WebSocket socket;

    Page send(JsonObject message) {
      socket.sendText(message.encode(), true).join();
      return this;
    }

    void await(String type) throws InterruptedException {
      JsonObject next;
      do {
        next = messages.poll(Await.LIMIT.toMillis(), TimeUnit.MILLISECONDS);
        Await.require(
            next != null && !next.getString("type").equals("error"), next + " in place of " + type);
      } while (!next.getString("type").equals(type));
    }

    @Override
    public CompletionStage<?> onText(WebSocket from, CharSequence data, boolean isLast) {
      partial.append(data);
      if (isLast) {
        messages.add(new JsonObject(partial.toString()));
        partial.setLength(0);
      }
      from.request(1);
      return null;
    }
  }
}
