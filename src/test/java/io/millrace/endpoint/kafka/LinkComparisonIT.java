package io.millrace.endpoint.kafka;

import static io.millrace.endpoint.kafka.KafkaBroker.await;
import static io.millrace.endpoint.kafka.KafkaCluster.until;
import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.cli.CommandResult;
import io.millrace.testing.Http;
import io.millrace.testing.LongRun;
import io.vertx.core.json.JsonObject;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.TreeSet;
import org.apache.kafka.clients.admin.AlterConfigOp;
import org.apache.kafka.clients.admin.ConfigEntry;
import org.apache.kafka.clients.admin.NewPartitions;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.config.ConfigResource;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The comparison of two real nodes, and the promotion that the server bases on it. */
class LinkComparisonIT {
  private static final long SEED = Long.getLong("seed", 1);

  @TempDir private Path folder;
  private final Random random = new Random(SEED);
  private final Set<String> expected = new TreeSet<>();
  private final List<Runnable> whileLinked = new ArrayList<>();
  private final List<Runnable> whilePaused = new ArrayList<>();
  private KafkaBroker eastBroker;
  private KafkaBroker westBroker;
  private LinkSite east;
  private LinkSite west;

  @BeforeEach
  void start() {
    eastBroker = broker("east");
    westBroker = broker("west");
    east = new LinkSite(eastBroker.client(), eastBroker.tcpPort());
    west = new LinkSite(westBroker.client(), westBroker.tcpPort());
  }

  private KafkaBroker broker(String name) {
    return new KafkaBroker(
        folder.resolve(name),
        "tcp.port",
        "0",
        "http.port",
        "0",
        "group.initial.rebalance.delay.ms",
        "0",
        "offsets.topic.num.partitions",
        "1",
        "share.coordinator.state.topic.num.partitions",
        "1");
  }

  @AfterEach
  void stop() {
    east.close();
    west.close();
    westBroker.close();
    eastBroker.close();
  }

  @Test
  void shouldNameEveryPlantedDifferenceAndNothingElse() throws Exception {
    // given
    System.out.println("seed " + SEED);
    String prefix = random.nextBoolean() ? "east." : "";
    plantInTopics(prefix);
    plantInReaders(prefix);
    plantInSchemas();
    west.link("old", east, "--topics-exclude tmp.* --groups-exclude tmp.* --set prefix=" + prefix);
    until(
        "nothing is behind",
        () -> findings(compare("")).stream().noneMatch(each -> each.startsWith("behind")));
    whileLinked.forEach(Runnable::run);
    west.command("link pause old");
    // A change of its settings closes the link's connections, so no round is left that copies.
    west.command("link alter old --set sync.interval.ms=101");
    Collections.shuffle(whilePaused, random);
    whilePaused.forEach(Runnable::run);

    // when
    CommandResult compared = compare(" --records");

    // then
    assertThat(findings(compared)).as(compared.out()).containsExactlyInAnyOrderElementsOf(expected);
    assertThat(compared.exitCode()).isEqualTo(5);
    assertThat(compared.out()).contains("dead letters");
    assertThat(new JsonObject(compared.out()).getLong("comparedOffsets")).isGreaterThan(10);
  }

  private void plantInTopics(String prefix) {
    expected.add("left out topic __consumer_offsets");
    expected.add("left out topic __share_group_state");
    topic("tmp", "left out topic %s");
    topic("__audit", "left out topic %s");
    west.create(prefix + topic("taken", "different topic %s"), 1, Map.of());
    String written = topic("written", "behind partition %s-0");
    String grown = topic("grown", "behind topic %s");
    expected.add("behind partition " + grown + "-3");
    String altered = topic("altered", "behind topic %s");
    String gone = topic("gone", "different topic %s");
    String again = topic("again", "different topic %s");
    whilePaused.add(() -> east.write(written, "late"));
    whilePaused.add(
        () ->
            await(east.admin().createPartitions(Map.of(grown, NewPartitions.increaseTo(4))).all()));
    whilePaused.add(() -> set(ConfigResource.Type.TOPIC, altered, "retention.ms", "99999999"));
    whilePaused.add(() -> await(east.admin().deleteTopics(List.of(gone)).all()));
    whilePaused.add(() -> topic("new", "behind topic %s"));
    whilePaused.add(
        () -> {
          await(east.admin().deleteTopics(List.of(again)).all());
          east.create(again, 1, Map.of());
        });
  }

  private void plantInReaders(String prefix) {
    for (String topic : List.of("read", "unread")) {
      east.create(topic, 1, Map.of());
      east.write(topic, "a", "b", "c", "d", "e", "f");
    }
    int at = 1 + random.nextInt(4);
    String moved = plant("moved", "behind group %s");
    String rewound = plant("rewound", "behind group %s");
    String tried = plant("tried", "different group %s");
    String wider = plant("wider", "different group %s");
    for (String group :
        List.of("equal", moved, rewound, tried, wider, plant("tmp", "left out group %s"))) {
      east.commit(group, "read", at);
    }
    String worked = plant("worked", "behind queue %s");
    String tuned = plant("tuned", "behind queue %s");
    String purged = plant("purged", "different queue %s");
    for (String queue :
        List.of("jobs", worked, tuned, purged, plant("tmp-jobs", "left out queue %s"))) {
      startQueue(east, queue, "read", at);
    }
    whileLinked.add(() -> west.command("consume %sread --group %s".formatted(prefix, tried)));
    whilePaused.add(() -> east.commit(moved, "read", at + 1));
    whilePaused.add(() -> east.commit(rewound, "read", at - 1));
    whilePaused.add(() -> east.commit(plant("new", "behind group %s"), "read", 0));
    whilePaused.add(() -> west.commit(wider, prefix + "unread", at));
    whilePaused.add(() -> startQueue(east, worked, "read", at + 1));
    whilePaused.add(() -> startQueue(west, purged, prefix + "unread", at));
    whilePaused.add(
        () -> set(ConfigResource.Type.GROUP, tuned, "share.auto.offset.reset", "earliest"));
  }

  private void plantInSchemas() throws Exception {
    int other = 1 + random.nextInt(2);
    List<String> types = List.of("long", "string", "bytes");
    for (int id = 1; id <= types.size(); id++) {
      register(eastBroker, types.get(id - 1));
      if (id < types.size()) {
        register(westBroker, id == other ? "double" : types.get(id - 1));
      }
    }
    expected.addAll(
        List.of("left out topic _schemas", "different schema " + other, "different schema 3"));
  }

  @Test
  @LongRun
  void shouldHoldAPromotionUntilEachDifferenceIsAcceptedAndKeepItsTimeLimit() throws Exception {
    // given
    east.create("orders", 1, Map.of());
    String ofSchemaOne = "\0\0\0\0\1\0";
    east.write("orders", ofSchemaOne, "b", "c");
    east.commit("billing", "orders", 1);
    register(eastBroker, "long");
    post(westBroker, "/registry/subjects/orders-value/versions", "{'schema':'\\'string\\''}");
    west.link("old", east, "--topics orders,hidden");
    west.awaitValues("orders", ofSchemaOne, "b", "c");
    west.awaitCommitted("billing", "orders", 1);
    west.command("consume orders --group billing");

    // when // then
    assertThat(
            send(
                request(
                    westBroker, "/v1/topics/orders/records?partition=0&offset=0&decode=schema")))
        .contains("id 1 is of the link's source");
    assertThat(west.tryCommand("consume orders --where value.cents=0").err())
        .contains("id 1 is of the link's source");
    west.tryCommand("link promote old")
        .assertFailed(1, "(--accept topic:hidden); --dry-run shows 2 more");
    west.tryCommand("link promote old --accept billing").assertFailed(1, "names no difference");
    promote("{'accept':['topic:hidden','schema:1']}");
    west.awaitDescription(
        "old",
        "waits: group billing: it would skip records: orders-0 is at 1 at the source, and at 3 here");
    promote("{'accept':['topic:hidden','group:billing']}");
    west.awaitDescription("old", "waits: schema 1: ");
    promote("{'timeoutMs':1}");
    west.awaitDescription("old", "the promotion: cancelled at its time limit");
    assertThat(west.command("link describe old")).contains(": copying");
    assertThat(
            west.command(
                "link promote old --accept topic:hidden --accept group:billing --accept topic:_schemas"))
        .startsWith("promoted orders; of what the source shows, 3 different but accepted, ");
  }

  private String plant(String stem, String finding) {
    String name = stem + random.nextInt(1_000);
    expected.add(finding.formatted(name));
    return name;
  }

  private String topic(String stem, String finding) {
    String name = plant(stem, finding);
    east.create(name, 3, Map.of());
    east.write(name, Collections.nCopies(random.nextInt(3), "a").toArray(String[]::new));
    return name;
  }

  private void set(ConfigResource.Type type, String name, String setting, String value) {
    AlterConfigOp change =
        new AlterConfigOp(new ConfigEntry(setting, value), AlterConfigOp.OpType.SET);
    await(
        east.admin()
            .incrementalAlterConfigs(Map.of(new ConfigResource(type, name), List.of(change)))
            .all());
  }

  private static void startQueue(LinkSite site, String queue, String topic, long offset) {
    await(
        site.admin()
            .alterShareGroupOffsets(queue, Map.of(new TopicPartition(topic, 0), offset))
            .all());
  }

  private CommandResult compare(String options) {
    return west.tryCommand("link promote old --dry-run --output json" + options);
  }

  private static List<String> findings(CommandResult compared) {
    assertThat(compared.out()).as(compared.err()).isNotEmpty();
    return new JsonObject(compared.out())
        .getJsonArray("findings").stream()
            .map(JsonObject.class::cast)
            .map(
                each ->
                    String.join(
                        " ",
                        each.getString("verdict"),
                        each.getString("kind"),
                        each.getString("name")))
            .filter(each -> !each.startsWith("same"))
            .toList();
  }

  private void promote(String body) throws Exception {
    post(westBroker, "/v1/links/old/promote", body);
  }

  private static void register(KafkaBroker broker, String type) throws Exception {
    post(broker, "/registry/subjects/" + type + "/versions", "{'schema':'\\'" + type + "\\''}");
  }

  private static void post(KafkaBroker broker, String path, String body) throws Exception {
    send(
        request(broker, path)
            .header("Content-Type", "application/json")
            .POST(HttpRequest.BodyPublishers.ofString(body.replace('\'', '"'))));
  }

  private static HttpRequest.Builder request(KafkaBroker broker, String path) {
    return Http.at(broker.httpPort()).request(path);
  }

  private static String send(HttpRequest.Builder request) throws Exception {
    HttpResponse<String> reply = Http.send(request);
    assertThat(reply.statusCode()).as(reply.body()).isEqualTo(200);
    return reply.body();
  }
}
