import io.millrace.client.Admin;
import io.millrace.client.BlockingConsumer;
import io.millrace.client.BlockingProducer;
import io.millrace.client.Consumer;
import io.millrace.client.HistoryPage;
import io.millrace.client.HistoryQuery;
import io.millrace.client.KeyHistoryStatus;
import io.millrace.client.ProducerRecord;
import io.millrace.client.StartPosition;
import io.millrace.client.Subscription;
import io.millrace.model.TopicName;
import io.vertx.core.Vertx;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;

/** The cases of key-history.sh for Millrace, through its Java client. */
record MillraceKeys(KeyBench bench, Vertx vertx, Map<String, String> settings, Admin admin) {
  private static final int PARTITIONS = 6;
  private static final int BATCH_BYTES = 16_384;

  public static void main(String[] arguments) throws Exception {
    KeyBench bench = KeyBench.of(arguments);
    Map<String, String> settings = Map.of("bootstrap.servers", "127.0.0.1:" + bench.port());
    Vertx vertx = Vertx.vertx();
    try {
      MillraceKeys cases = new MillraceKeys(bench, vertx, settings, Admin.create(vertx, settings));
      for (String name : List.of(arguments).subList(5, arguments.length)) {
        cases.run(name);
      }
      cases.admin.close().await();
    } finally {
      vertx.close().await();
    }
  }

  private void run(String name) throws Exception {
    int records = bench.records();
    int keys = bench.keys();
    switch (name) {
      case "read" -> {
        load("tenth", records / 10, keys / 10, BATCH_BYTES, true);
        load("scanned", records, keys, BATCH_BYTES, false);
        load("indexed", records, keys, BATCH_BYTES, true);
        read("indexed", records, keys, 4 * bench.seconds());
        read("tenth", records / 10, keys / 10, 1);
        read("scanned", records, keys, 1);
      }
      case "tables" -> {
        load("indexed", records, keys, BATCH_BYTES, true);
        openTables("indexed", 1_000);
      }
      case "old" -> {
        load("old", records, keys, BATCH_BYTES, false);
        openTables("old", 3);
      }
      case "large" -> {
        load("large", records, keys, 1_000_000, true);
        read("large", records, keys, 2);
      }
      case "distinct" -> {
        load("distinct", records, records, BATCH_BYTES, true);
        read("distinct", records, records, bench.seconds());
      }
      default -> throw new IllegalArgumentException(name);
    }
  }

  private void load(String topic, int records, int keys, int batchBytes, boolean isIndexed)
      throws Exception {
    bench.load(
        topic,
        () -> {
          admin
              .createTopic(
                  new TopicName(topic),
                  PARTITIONS,
                  isIndexed ? Map.of("key.history.enable", "true") : Map.of(),
                  false)
              .await();
          write(topic, records, keys, batchBytes);
          if (isIndexed) {
            awaitIndex(topic);
          }
        });
    if (isIndexed) {
      KeyHistoryStatus index = awaitIndex(topic);
      System.out.printf(
          "%-10s index   %10.1f MB     %10.1f %% of the log%n",
          topic, index.sizeBytes() / 1e6, 100.0 * index.sizeBytes() / index.indexedBytes());
    }
  }

  private void write(String topic, int records, int keys, int batchBytes) throws Exception {
    byte[] value = KeyBench.VALUE.getBytes(StandardCharsets.UTF_8);
    AtomicInteger stored = new AtomicInteger();
    try (BlockingProducer producer =
        BlockingProducer.open(
            Map.of(
                "bootstrap.servers",
                settings.get("bootstrap.servers"),
                "batch.size",
                "" + batchBytes,
                "linger.ms",
                "1000"))) {
      KeyBench.forEachRecord(
          records,
          keys,
          key ->
              producer.send(
                  new ProducerRecord(
                      topic, KeyBench.key(key).getBytes(StandardCharsets.UTF_8), value),
                  (done, failure) -> stored.addAndGet(failure == null ? 1 : 0)));
    }
    KeyBench.require(stored.get(), records);
  }

  /** Waits until the index covers the log and has stopped merging. */
  private KeyHistoryStatus awaitIndex(String topic) throws InterruptedException {
    KeyHistoryStatus before = null;
    for (int looks = 0; looks < 200; looks++) {
      KeyHistoryStatus now = admin.keyHistoryStatus(topic).await();
      if (now.equals(before)
          && now.indexedBytes() > 0
          && now.unindexedBytes() < PARTITIONS * BATCH_BYTES) {
        return now;
      }
      before = now;
      Thread.sleep(2_000);
    }
    throw new IllegalStateException("the index is not complete: " + before);
  }

  private void read(String topic, int records, int keys, int warmUpSeconds) throws Exception {
    try (BlockingConsumer consumer = BlockingConsumer.open(settings)) {
      bench.measure(
          topic,
          keys,
          warmUpSeconds,
          0,
          key -> {
            int found = 0;
            for (HistoryQuery query = HistoryQuery.of(topic, KeyBench.key(key)); query != null; ) {
              HistoryPage page = consumer.history(query);
              found += page.records().size();
              query = page.hasMore() ? query.following(page) : null;
            }
            KeyBench.require(found, records / keys);
          });
    }
  }

  /** Tables need the index of latest values, which is built while the first one opens. */
  private void openTables(String topic, int pages) throws Exception {
    admin.alterTopic(new TopicName(topic), Map.of("key.index.enable", "true")).await();
    openTable(topic, 0);
    bench.measure(
        topic.equals("old") ? "old table" : "table",
        bench.keys() / 10,
        0,
        pages,
        user -> openTable(topic, user));
    admin.alterTopic(new TopicName(topic), Map.of("key.index.enable", "false")).await();
  }

  private void openTable(String topic, int user) throws Exception {
    AtomicInteger rows = new AtomicInteger();
    CompletableFuture<Integer> complete = new CompletableFuture<>();
    Consumer page =
        Consumer.create(vertx, settings)
            .handler(row -> rows.incrementAndGet())
            .exceptionHandler(System.err::println)
            .endHandler(ended -> complete.complete(-1))
            .caughtUpHandler(end -> complete.complete(rows.get()));
    page.subscribe(
            Subscription.topics(topic)
                .where("key STARTS WITH 'user-" + user + "/'")
                .from(StartPosition.table()))
        .await();
    KeyBench.require(complete.get(5, TimeUnit.MINUTES), 10);
    page.close().await();
  }
}
