package io.millrace.stories;

import io.millrace.client.BlockingAdmin;
import io.millrace.client.BlockingProducer;
import io.millrace.client.TicketRequest;
import io.millrace.endpoint.Listener;
import io.millrace.testing.Await;
import io.millrace.testing.Http;
import io.millrace.testing.KafkaClients;
import io.millrace.testing.SettingPairs;
import io.millrace.testing.TestNodes;
import io.vertx.core.Context;
import io.vertx.core.Vertx;
import io.vertx.core.VertxOptions;
import io.vertx.core.json.JsonObject;
import io.vertx.core.net.NetClient;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Future;
import java.util.concurrent.Phaser;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;

/**
 * The node, or the two nodes, that many stories share. Their chapters end together, and then one of
 * the {@link #events} happens to all. So a story has the same events when it runs alone.
 *
 * <p>Threading: any.
 */
final class World implements AutoCloseable {
  enum Event {
    MINUTE,
    RESTART,
    /** The first of two nodes, to which all clients have connected, asks some of them to move. */
    MOVES
  }

  /** A connection may have one stream, so the next subscription shows if the last was not freed. */
  private static final Map<String, String> SETTINGS =
      SettingPairs.of(
          "stream.max.per.connection",
          "1",
          "stream.ping.timeout.ms",
          "60000",
          "event.loops",
          "1",
          "log.checkpoint.interval.ms",
          "1000",
          "log.cleaner.backoff.ms",
          "500",
          "topic.defaults.flush.mode",
          "async",
          "auto.create.topics.enable",
          "false");

  final Vertx vertx = Vertx.vertx(new VertxOptions().setEventLoopPoolSize(1));
  final BlockingAdmin admin;
  final BlockingProducer producer;
  private final TestNodes nodes;
  private final Context links = vertx.getOrCreateContext();
  private final NetClient linkClient = vertx.createNetClient();
  private final Phaser chapters;
  private BlockingAdmin issuer;
  private KafkaProducer<String, String> aborting;

  World(Path folder, int stories, int nodeCount) {
    nodes = TestNodes.start(folder, nodeCount, SETTINGS);
    Map<String, String> direct = clientSettings(nodes.addresses(Listener.TCP));
    admin = BlockingAdmin.open(direct);
    producer = BlockingProducer.open(direct);
    chapters = new Phaser(stories + 1);
  }

  /** The settings of a Java client. Only a story ends its connections, however busy the machine. */
  static Map<String, String> clientSettings(String address) {
    return SettingPairs.of(
        "bootstrap.servers",
        address,
        "connection.ping.ms",
        "30000",
        "connection.ping.timeout.ms",
        "60000");
  }

  List<Event> events() {
    return nodes.isCluster()
        ? List.of(Event.MOVES)
        : List.of(Event.MINUTE, Event.RESTART, Event.MINUTE);
  }

  String firstAddress(Listener listener) {
    return nodes.address(1, listener);
  }

  /** Links to the HTTP ports of the other nodes. */
  List<Link> linksToOthers() {
    return nodes.ids().stream()
        .skip(1)
        .map(node -> new Link(links, linkClient, nodes.port(node, Listener.HTTP)))
        .toList();
  }

  /** The number of connections with a subscription on the second node. */
  private long readersOfSecondNode() throws Exception {
    return nodes.http(1).get("/v1/connections").getJsonArray("connections").stream()
        .map(JsonObject.class::cast)
        .filter(
            each -> each.getInteger("node") == 2 && !each.getJsonArray("subscriptions").isEmpty())
        .count();
  }

  Link link(Listener listener) {
    return new Link(links, linkClient, nodes.port(1, listener));
  }

  Http http() {
    return nodes.http(1);
  }

  synchronized String issueTicket(TicketRequest request) throws InterruptedException {
    if (issuer == null) {
      admin.storeUser("shop", "secret", true);
      Map<String, String> direct = clientSettings(nodes.addresses(Listener.TCP));
      issuer =
          BlockingAdmin.open(
              SettingPairs.over(direct, "sasl.username", "shop", "sasl.password", "secret"));
    }
    return issuer.issueTicket(request);
  }

  /** Stores records in a transaction, and aborts it. */
  synchronized void writeAndAbort(List<Written> records) throws Exception {
    if (aborting == null) {
      aborting =
          KafkaClients.at(
                  nodes.addresses(Listener.KAFKA),
                  "transactional.id",
                  "aborting",
                  "retry.backoff.ms",
                  "5")
              .producer();
      aborting.initTransactions();
    }
    aborting.beginTransaction();
    List<Future<?>> sent = new ArrayList<>();
    for (Written each : records) {
      sent.add(
          aborting.send(
              new ProducerRecord<>(each.topic(), each.partition(), each.key(), each.value())));
    }
    aborting.flush();
    for (Future<?> each : sent) {
      each.get();
    }
    aborting.abortTransaction();
  }

  long clockMs() {
    return nodes.clockMs();
  }

  /** Waits until all stories have ended their chapter, and the next event has happened. */
  void endChapter() {
    chapters.arriveAndAwaitAdvance();
    chapters.arriveAndAwaitAdvance();
  }

  void endStory() {
    chapters.arriveAndDeregister();
  }

  /** Lets each event happen when the stories are ready for it. */
  void runEvents() throws Exception {
    try {
      for (Event event : events()) {
        chapters.arriveAndAwaitAdvance();
        // The coordinators answer this after all that the node has told them.
        admin.listGroups();
        if (event == Event.MINUTE) {
          nodes.advanceClock(Duration.ofSeconds(61));
        } else if (event == Event.MOVES) {
          Await.until("readers have moved", () -> readersOfSecondNode() > 0);
        } else {
          nodes.stop(List.of(1));
          nodes.start(List.of(1));
        }
        chapters.arriveAndAwaitAdvance();
      }
    } finally {
      chapters.arriveAndDeregister();
    }
  }

  @Override
  public synchronized void close() {
    if (aborting != null) {
      aborting.close();
    }
    if (issuer != null) {
      issuer.close();
    }
    producer.close();
    admin.close();
    vertx.close().await();
    nodes.close();
  }
}
