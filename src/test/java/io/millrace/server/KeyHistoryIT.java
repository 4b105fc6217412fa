package io.millrace.server;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.cli.TerminalRun;
import io.millrace.client.BlockingConsumer;
import io.millrace.client.Consumer;
import io.millrace.client.HistoryPage;
import io.millrace.client.HistoryQuery;
import io.millrace.client.StartPosition;
import io.millrace.client.Subscription;
import io.millrace.endpoint.Listener;
import io.millrace.log.KeyHistoryFolder;
import io.millrace.protocol.stream.ResumeToken;
import io.millrace.schema.format.SchemaPrefix;
import io.millrace.testing.Await;
import io.millrace.testing.Http;
import io.millrace.testing.LongRun;
import io.millrace.testing.Seeds;
import io.millrace.testing.TestNodes;
import io.millrace.testing.Tools;
import io.vertx.core.Vertx;
import io.vertx.core.json.JsonArray;
import io.vertx.core.json.JsonObject;
import java.io.IOException;
import java.net.URLEncoder;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Every read by key on a real broker, with the key history index and without it. */
final class KeyHistoryIT {
  private static final String INDEXED = "key.history.enable";

  @TempDir private static Path folder;
  private static TestNodes nodes;
  private static Http http;
  private static Vertx vertx;
  private static BlockingConsumer client;

  /** A record of the model; its number is its value, and orders the timestamps. */
  private record Written(int number, int partition, String key, long timeMs) {}

  @BeforeAll
  static void start() throws IOException {
    String store = Files.createDirectory(folder.resolve("store")).toString();
    nodes =
        TestNodes.start(
            folder,
            1,
            Map.of(
                "remote.storage.url",
                store,
                "remote.upload.interval.ms",
                "300",
                "log.retention.check.interval.ms",
                "200",
                "log.checkpoint.interval.ms",
                "200",
                "log.cleaner.backoff.ms",
                "200",
                "problem.delay.ms",
                "100"));
    http = nodes.http(1);
    vertx = Vertx.vertx();
    client = BlockingConsumer.open(settings());
  }

  @AfterAll
  static void stop() {
    client.close();
    vertx.close().await();
    nodes.close();
  }

  private static Map<String, String> settings() {
    return Map.of("bootstrap.servers", nodes.addresses(Listener.TCP));
  }

  private static String command(String words) {
    return TerminalRun.run((words + " -b " + nodes.addresses(Listener.TCP)).split(" "));
  }

  private static Path indexOf(String topic) throws IOException {
    return nodes
        .data(1)
        .resolve(KeyHistoryFolder.NAME)
        .resolve(http.get("/v1/topics/" + topic).getString("topicId") + "-0");
  }

  private static void awaitFile(Path directory, String suffix) {
    Await.until(
        () -> {
          try (Stream<Path> files = Files.list(directory)) {
            return files.filter(file -> file.toString().endsWith(suffix)).findAny().orElseThrow();
          }
        });
  }

  private static void write(Random random, int partitions, List<String> topics, List<Written> model)
      throws IOException {
    long startMs = System.currentTimeMillis();
    for (int batch = 0; batch < 8; batch++) {
      JsonArray records = new JsonArray();
      for (int i = 0; i < 60; i++) {
        Written one =
            new Written(
                model.size(),
                random.nextInt(partitions),
                "r" + random.nextInt(random.nextBoolean() ? 4 : 150),
                startMs + model.size());
        model.add(one);
        records.add(
            JsonObject.of(
                "key",
                one.key(),
                "partition",
                one.partition(),
                "timestampMs",
                one.timeMs(),
                "value",
                one.number() + " ".repeat(200)));
      }
      for (String topic : topics) {
        http.post("/v1/topics/" + topic + "/records", records);
      }
    }
  }

  static IntStream seeds() {
    return IntStream.range(0, Seeds.count(2));
  }

  /** Even seeds have tiered data and an added partition; odd ones are also read as tables. */
  @ParameterizedTest
  @MethodSource("seeds")
  void shouldAnswerAsTheModelDoesWithAndWithoutTheIndex(int seed) throws Exception {
    // given
    Random random = Seeds.random(seed);
    boolean isTiered = seed % 2 == 0;
    List<String> topics = List.of("indexed" + seed, "scanned" + seed);
    List<Written> model = new ArrayList<>();
    for (String topic : topics) {
      http.post(
          "/v1/topics/" + topic,
          JsonObject.of(
              "partitions",
              2,
              "settings",
              Map.of(
                  "segment.bytes",
                  "30000",
                  isTiered ? "remote.storage.enable" : "key.index.enable",
                  "true")));
    }
    write(random, 2, topics, model);

    // when
    command("topic alter %s --config %s=true".formatted(topics.get(0), INDEXED));
    awaitFile(indexOf(topics.get(0)), ".keys");
    for (String topic : isTiered ? topics : List.<String>of()) {
      command("topic alter " + topic + " --partitions 3 --config local.retention.bytes=1");
    }
    write(random, isTiered ? 3 : 2, topics, model);
    awaitFile(indexOf(topics.get(0)), isTiered ? ".remote" : ".keys");

    // then
    for (String key :
        List.of("r1", model.get(random.nextInt(99)).key(), "r" + random.nextInt(150), "absent")
            .subList(0, Seeds.sample(2, 4))) {
      int limit = random.nextInt(3, 40);
      long fromMs = model.get(random.nextInt(model.size() / 2)).timeMs();
      long toMs = model.get(random.nextInt(model.size() / 2, model.size())).timeMs();
      for (String topic : topics) {
        List<Written> ofKey = model.stream().filter(one -> one.key().equals(key)).toList();
        assertHistory(HistoryQuery.of(topic, key).limit(limit), numbers(ofKey.stream()));
        assertHistory(
            HistoryQuery.of(topic, key)
                .limit(limit)
                .from(Instant.ofEpochMilli(fromMs))
                .to(Instant.ofEpochMilli(toMs)),
            numbers(ofKey.stream().filter(one -> one.timeMs() >= fromMs && one.timeMs() < toMs)));
        assertReads(topic, "key = '" + key + "'", ofKey, limit, !isTiered);
        assertReads(
            topic,
            "key LIKE '" + key + "%'",
            model.stream().filter(one -> one.key().startsWith(key)).toList(),
            limit,
            !isTiered);
      }
    }
  }

  private static List<Integer> numbers(Stream<Written> records) {
    return records.map(Written::number).toList();
  }

  private static int number(String value) {
    return Integer.parseInt(value.strip());
  }

  private static void assertHistory(HistoryQuery query, List<Integer> expected) throws Exception {
    for (HistoryQuery first : List.of(query, query.fromEarliest())) {
      List<Integer> found = new ArrayList<>();
      for (HistoryQuery next = first; next != null; ) {
        HistoryPage page = client.history(next);
        page.records()
            .forEach(
                one -> found.add(first.isForward() ? found.size() : 0, number(one.valueText())));
        next = page.hasMore() ? next.following(page) : null;
      }
      assertThat(found).as("%s", first).isEqualTo(expected);
    }
  }

  private static void assertReads(
      String topic, String where, List<Written> matches, int limit, boolean isTable)
      throws Exception {
    String what = topic + " where " + where;
    Subscription subscription = Subscription.topics(topic).where(where);
    Function<Written, Stream<Written>> later =
        one ->
            matches.stream()
                .filter(
                    other -> other.partition() == one.partition() && other.number() > one.number());
    assertThat(stream(subscription.from(StartPosition.earliest())))
        .as(what)
        .isEqualTo(numbers(matches.stream()));
    assertThat(stream(subscription.from(StartPosition.last(limit))))
        .as(what)
        .isEqualTo(numbers(matches.stream().filter(one -> later.apply(one).count() < limit)));
    if (isTable) {
      assertThat(stream(subscription.from(StartPosition.table())))
          .as(what)
          .isEqualTo(
              numbers(
                  matches.stream()
                      .filter(
                          one ->
                              later.apply(one).noneMatch(other -> other.key().equals(one.key())))));
    }
    String path = "/v1/topics/" + topic;
    String query = "?where=" + URLEncoder.encode(where, StandardCharsets.UTF_8);
    assertThat(pages(path + "/records" + query + "&max=" + limit + "&offset=", "0", "nextOffset"))
        .as(what)
        .isEqualTo(numbers(matches.stream().filter(one -> one.partition() == 0)));
    for (String from : List.of("newest", "earliest")) {
      assertThat(pages(path + "/find" + query + "&from=" + from + "&next=", "", "next"))
          .as(what)
          .isEqualTo(numbers(matches.stream()));
    }
  }

  /** The sorted numbers of all answers, until the position stays. */
  private static List<Integer> pages(String path, String start, String member) throws IOException {
    List<Integer> found = new ArrayList<>();
    for (String position = start, before = null; !position.equals(before); ) {
      JsonObject page = http.get(path + position);
      Http.objects(page, "records").forEach(one -> found.add(number(one.getString("value"))));
      before = position;
      position = page.getString(member);
    }
    return found.stream().sorted().toList();
  }

  /** The sorted numbers that a subscription gets until it has caught up. */
  private static List<Integer> stream(Subscription subscription) throws Exception {
    List<Integer> found = new ArrayList<>();
    CompletableFuture<List<Integer>> done = new CompletableFuture<>();
    Consumer consumer =
        Consumer.create(vertx, settings())
            .handler(one -> found.add(number(one.valueText())))
            .exceptionHandler(done::completeExceptionally)
            .caughtUpHandler(end -> done.complete(found.stream().sorted().toList()));
    try {
      consumer.subscribe(subscription).await();
      return done.get(Await.LIMIT.toSeconds(), TimeUnit.SECONDS);
    } finally {
      consumer.close().await();
    }
  }

  @Test
  void shouldBoundTheHistoryByTimestampsThatAreOutOfOrder() throws Exception {
    // given
    command("topic create times --partitions 1 --config retention.ms=-1");
    for (int day : List.of(1, 4, 2, 9, 3, 1, 5)) {
      long timeMs = Instant.parse("2026-01-0%sT00:00:00Z".formatted(day)).toEpochMilli();
      http.post(
          "/v1/topics/times/records",
          JsonObject.of("key", "k", "value", "" + day, "timestampMs", timeMs));
    }
    String path = "/v1/topics/times/history/k?";

    // when
    JsonObject bounded = http.get(path + "fromMs=1767312000000&toMs=1767571200000");
    JsonObject future = http.get(path + "direction=forward&fromMs=1800000000000");

    // then
    assertThat(Http.objects(bounded, "records"))
        .map(one -> one.getString("value"))
        .containsExactly("3", "2", "4");
    assertThat(future.getJsonArray("records")).isEmpty();
    assertThat(ResumeToken.parse(future.getString("previous")).positions())
        .as("the older records are skipped, not scanned")
        .map(ResumeToken.Position::nextOffset)
        .containsExactly(7L);
    assertThat(command("history times k --forward --from 2026-01-04T00:00Z --until 1767916800"))
        .isEqualTo("0@1\tk\t4\n0@6\tk\t5\n");
    assertHistory(
        HistoryQuery.of("times", "k")
            .from(Instant.parse("2026-01-04T00:00:00.000001Z"))
            .to(Instant.MAX),
        List.of(9, 5));
    assertThat(http.send("GET", path + "fromMs=2&toMs=1").body()).contains("the earlier time");
    assertThat(http.send("GET", path + "toMs=2026-01-01").body()).contains("milliseconds since");
  }

  @Test
  @LongRun
  void shouldFindAKeyInEachOfItsEncodings() throws Exception {
    // given
    command("topic create encoded --config %s=true".formatted(INDEXED));
    http.post("/v1/topics/encoded/records", JsonObject.of("key", "ann", "value", "1"));
    int id =
        http.post("/registry/subjects/encoded-key/versions", JsonObject.of("schema", "\"string\""))
            .getInteger("id");
    for (String name : List.of("bob", "ann")) {
      byte[] key = SchemaPrefix.write(id, ("\6" + name).getBytes(StandardCharsets.UTF_8));
      http.post(
          "/v1/topics/encoded/records",
          JsonObject.of(
              "keyBase64",
              Base64.getEncoder().encodeToString(key),
              "value",
              "2" + " ".repeat(9_000)));
    }

    // when
    awaitFile(indexOf("encoded"), ".keys");

    // then
    assertThat(
            stream(Subscription.topics("encoded").where("key = 'ann'").from(StartPosition.last(2))))
        .containsExactly(1, 2);
    assertThat(Http.objects(http.get("/v1/topics/encoded/history/ann?decode=schema"), "records"))
        .map(one -> one.getString("offset"))
        .containsExactly("2", "0");
    assertThat(command("history encoded ann").lines().map(String::strip))
        .containsExactly("0@2\tann\t2", "0@0\tann\t1");
  }

  @Test
  @LongRun
  void shouldSuggestDescribeAndDeleteTheIndex() throws Exception {
    // given
    command("topic create large");
    for (int i = 0; i < 10; i++) {
      http.post(
          "/v1/topics/large/records",
          JsonObject.of("key", "k" + i, "value", i + " ".repeat(1_000_000)));
    }
    for (int i = 0; i < 28; i++) {
      client.history(HistoryQuery.of("large", "absent").fromEarliest());
    }
    awaitText(() -> http.why("topic large").encode(), INDEXED + "=true");

    // when
    command("topic alter large --config %s=true".formatted(INDEXED));

    // then
    awaitText(
        () -> command("topic describe large"), "key history index: 2,136 bytes; covers 10,000,");
    assertThat(http.text("GET", "/metrics"))
        .containsPattern("millrace_topic_key_history_size_bytes.*large.* 2136");
    assertThat(stream(Subscription.topics("large").where("key = 'k0'").from(StartPosition.last(1))))
        .containsExactly(0);
    Path index = indexOf("large");
    command("topic delete large --yes");
    awaitText(() -> "exists: " + Files.exists(index), "false");
  }

  @Test
  @LongRun
  void shouldResumeATableUntilCompactionMayHaveTakenATombstone() throws Exception {
    // given
    command(
        "topic create rows --config segment.bytes=1024 --config key.index.enable=true --config %s=true"
            .formatted(INDEXED));
    List<String> keys = List.of("mine", "other", "mine", "other", "last", "last");
    for (int i = 0; i < keys.size(); i++) {
      http.post(
          "/v1/topics/rows/records",
          JsonObject.of("key", keys.get(i), "value", i + " ".repeat(600)));
    }
    awaitFile(indexOf("rows"), "1-2.keys");
    assertThat(resumedTable()).contains("\"offset\":\"2\"").doesNotContain("compaction");

    // when
    http.call(
        "PATCH", "/v1/topics/rows", JsonObject.of("settings", Map.of("cleanup.policy", "compact")));

    // then
    awaitText(KeyHistoryIT::resumedTable, "\"cause\":\"compaction\"");
  }

  /** The events of a table that continues at offset 1. */
  private static String resumedTable() throws Exception {
    String cursor = client.history(HistoryQuery.of("rows", "mine")).next();
    ResumeToken any = ResumeToken.parse(cursor);
    ResumeToken token =
        new ResumeToken(
            any.clusterId(),
            List.of(new ResumeToken.Position(any.positions().get(0).partition(), 1, -1)));
    HttpRequest request =
        http.request("/v1/topics/rows?from=table&where=key%3D%27mine%27")
            .header("Accept", "text/event-stream")
            .header("Last-Event-ID", token.toText())
            .build();
    try (Stream<String> lines =
        Http.CLIENT.send(request, HttpResponse.BodyHandlers.ofLines()).body()) {
      return lines.takeWhile(line -> !line.contains("caughtUp")).collect(Collectors.joining());
    }
  }

  private static void awaitText(Callable<String> source, String part) {
    Await.until(
        () -> {
          String text = source.call();
          Await.require(text.contains(part), text);
          return text;
        });
  }

  @Test
  void shouldScrollBackInJavaScript() throws Exception {
    // given
    Tools.requireNode();
    command("topic create chat --partitions 3 --config %s=true".formatted(INDEXED));
    Path module =
        Files.writeString(folder.resolve("millrace.mjs"), http.text("GET", "/millrace.js"));

    // when // then
    run(
        "node",
        "src/test/resources/javascript/history.mjs",
        module.toUri().toString(),
        "http://" + nodes.address(1, Listener.HTTP));
  }

  @Test
  void shouldRunTheGuideToEventSourcing() throws Exception {
    // given
    String guide = Files.readString(Path.of("docs/build/event-sourcing.md"));
    command(guide.replaceFirst("(?s).*?scripts/millrace ([^\n]*).*", "$1"));
    String java = Path.of(System.getProperty("java.home"), "bin", "java").toString();

    // when
    String output =
        run(
            java,
            "-XX:TieredStopAtLevel=1",
            "-cp",
            System.getProperty("millrace.jar", "target/millrace.jar"),
            "docs/examples/Accounts.java",
            nodes.addresses(Listener.TCP));

    // then
    assertThat(output)
        .endsWith(guide.replaceFirst("(?s).*docs/examples/Accounts.java\n(.*?)```.*", "$1"));
  }

  /** The output of a program that must succeed. */
  private static String run(String... words) throws Exception {
    Path output = Files.createTempFile(folder, "output", ".txt");
    Process process =
        new ProcessBuilder(words).redirectErrorStream(true).redirectOutput(output.toFile()).start();
    try {
      boolean succeeded = process.waitFor(90, TimeUnit.SECONDS) && process.exitValue() == 0;
      assertThat(succeeded).as(Files.readString(output)).isTrue();
      return Files.readString(output);
    } finally {
      process.destroyForcibly();
    }
  }
}
