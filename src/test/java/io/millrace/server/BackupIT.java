package io.millrace.server;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.millrace.log.NioDisk;
import io.millrace.model.TopicName;
import io.millrace.model.image.TierPointer;
import io.millrace.testing.Await;
import io.millrace.testing.LongRun;
import io.millrace.tier.Manifests;
import io.millrace.tier.ObjectStore;
import io.millrace.tier.backup.Catalog;
import io.millrace.tier.backup.Catalogs;
import io.millrace.tier.backup.Owners;
import io.millrace.tier.directory.DirectoryStore;
import io.vertx.core.json.JsonObject;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The backup of a broker, as it appears in its store. */
final class BackupIT {
  private static final String TIERED =
      "{\"partitions\":1,\"settings\":{\"remote.storage.enable\":\"true\"}}";

  @TempDir private static Path folder;
  private static GuardedBroker broker;
  private static ObjectStore store;

  @BeforeAll
  static void start() throws IOException {
    Path bucket = folder.resolve("bucket");
    store = DirectoryStore.open(new NioDisk(), bucket, 1_000, 0);
    broker =
        new GuardedBroker(
            folder.resolve("data"),
            "remote.storage.url",
            bucket.toString(),
            "remote.upload.interval.ms",
            "100",
            "remote.backup.retention.ms",
            "0",
            "offsets.topic.num.partitions",
            "3",
            "share.coordinator.state.topic.num.partitions",
            "1");
  }

  @AfterAll
  static void stop() {
    broker.close();
  }

  private static void fill(String topic) throws Exception {
    broker.post("/v1/topics/" + topic, TIERED);
    broker.post("/v1/topics/" + topic + "/records", "[{\"value\":\"a\"},{\"value\":\"b\"}]");
  }

  private static Catalog awaitCatalog(Predicate<Catalog> condition) {
    return Await.until(
        () ->
            Optional.of(Catalogs.read(store, Catalogs.list(store).get(0)))
                .filter(condition)
                .orElseThrow());
  }

  private static List<Catalog.SchemaEntry> newestSchemas() throws IOException {
    List<Catalog.SchemaEntry> all = new ArrayList<>();
    Catalogs.readSchemas(store, Catalogs.list(store).get(0), all::add);
    return all;
  }

  private static Optional<TierPointer> pointer(Catalog catalog, String topic) {
    return catalog
        .image()
        .topic(new TopicName(topic))
        .flatMap(found -> catalog.image().tier(found.partitionId(0)));
  }

  @Test
  void shouldClaimTheStoreAndKeepPositionsSchemasAndUsers() throws Exception {
    // given
    fill("orders");
    String schema = new JsonObject().put("schema", "\"string\"").encode();
    broker.post("/registry/subjects/orders-value/versions", schema);
    broker.post("/v1/groups/billing/positions", "{\"topic\":\"orders\",\"to\":\"latest\"}");
    Await.until(
        () ->
            broker.post(
                "/v1/queues/workers/take", "{\"topics\":[\"orders\"],\"fromEarliest\":true}"));

    // when
    Catalog catalog = awaitCatalog(newest -> newest.positions().size() == 2);

    // then
    assertThat(catalog.positions())
        .extracting(each -> each.group() + " " + each.isQueue() + " " + each.offset())
        .containsExactlyInAnyOrder("billing false 2", "workers true 0");
    assertThat(Await.until(BackupIT::newestSchemas))
        .anyMatch(each -> UTF_8.decode(each.key().duplicate()).toString().contains("orders-value"));
    assertThat(catalog.image().access().user("admin")).isPresent();
    assertThat(Manifests.reachable(store, pointer(catalog, "orders").orElseThrow())).isNotEmpty();
    assertThat(Owners.newest(store)).contains(new Owners.Owner(1, catalog.image().clusterId()));
  }

  @Test
  @LongRun
  void shouldSweepTheFolderOfADeletedTopic() throws Exception {
    // given
    fill("gone");
    Catalog catalog =
        awaitCatalog(
            newest -> pointer(newest, "gone").filter(at -> at.endOffset() == 2).isPresent());
    String objects = pointer(catalog, "gone").orElseThrow().folder();
    assertThat(store.list(objects, "").names()).isNotEmpty();

    // when
    broker.send("DELETE", "/v1/topics/gone", "");

    // then
    Await.until(
        () -> Optional.of(store.list(objects, "").names()).filter(List::isEmpty).orElseThrow());
  }

  @Test
  @LongRun
  void shouldShowItsFiguresAndTellWhenAnotherClusterTakesTheStore() throws Exception {
    // given
    fill("shown");
    awaitCatalog(newest -> pointer(newest, "shown").filter(at -> at.endOffset() == 2).isPresent());
    assertThat(
            broker
                .get("/v1/cluster")
                .getJsonArray("brokers")
                .getJsonObject(0)
                .getJsonObject("remote")
                .fieldNames())
        .contains("storedBytes", "uploadLagBytes", "uploadLagMs");
    assertThat(broker.send("GET", "/metrics", "").body())
        .contains("\nmillrace_remote_backup_age_seconds ");

    // when
    Owners.claim(store, 2, "other");

    // then
    try {
      Await.until(
          () ->
              Optional.of(broker.get("/v1/problems").encode())
                  .filter(all -> all.contains("The store belongs to cluster other."))
                  .orElseThrow());
    } finally {
      store.delete(List.of("owners/2"));
    }
    long nowMs = System.currentTimeMillis();
    awaitCatalog(newest -> newest.id().timeMs() > nowMs);
  }

  @Test
  @LongRun
  void shouldNotStartACopyOfItsDirectoryWithoutTheStore(@TempDir Path other) throws Exception {
    // given
    Path bucket = other.resolve("bucket");
    Path data = other.resolve("data");
    Path copy = other.resolve("copy");
    String url = "remote.storage.url";
    try (GuardedBroker first =
        new GuardedBroker(data, url, bucket.toString(), "remote.upload.interval.ms", "100")) {
      first.post("/v1/topics/orders", TIERED);
      first.post("/v1/topics/orders/records", "[{\"value\":\"a\"}]");
      ObjectStore own = DirectoryStore.open(new NioDisk(), bucket, 1_000, 0);
      Await.until(
          () -> pointer(Catalogs.read(own, Catalogs.list(own).get(0)), "orders").orElseThrow());
    }
    try (Stream<Path> files = Files.walk(data)) {
      for (Path file : files.toList()) {
        Files.copy(file, copy.resolve(data.relativize(file)));
      }
    }
    String unmounted = other.resolve("unmounted").toString();

    // when // then
    for (int attempt = 0; attempt < 2; attempt++) {
      assertThatThrownBy(() -> new GuardedBroker(copy, url, unmounted).close())
          .hasStackTraceContaining("metadata.raft.trust.copy=true");
    }
    assertThatCode(
            () -> {
              new GuardedBroker(copy, url, bucket.toString()).close();
              new GuardedBroker(copy, url, unmounted).close();
            })
        .doesNotThrowAnyException();
  }
}
