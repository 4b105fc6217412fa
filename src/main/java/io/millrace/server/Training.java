package io.millrace.server;

import io.millrace.cli.MillraceCommand;
import io.millrace.cli.common.ServerStarter;
import io.millrace.cluster.PortReservation;
import io.millrace.model.system.UserText;
import java.io.IOException;
import java.net.InetAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Properties;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.serialization.ByteArrayDeserializer;
import org.apache.kafka.common.serialization.ByteArraySerializer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The training run of the class archive, which holds the classes that this run loads. Three nodes
 * create a cluster, serve commands and Kafka's clients, and one of them restarts and catches up.
 * They share one process, so each class is loaded once. They listen on loopback and require TLS and
 * passwords, because the run also happens on machines that have other users.
 *
 * <p>Threading: the caller's thread waits for the run, and each node has a thread.
 */
public final class Training {
  private static final Logger LOG = LoggerFactory.getLogger(Training.class);
  private static final String HOST = "127.0.0.1";
  private static final String TOPIC = "training";
  private static final int NODES = 3;

  /** Ends a run that nobody watches. At the lowest priority, a busy machine can take that long. */
  private static final long TIMEOUT_MINUTES = 15;

  /** More than one fetch of a follower returns. */
  private static final int MISSED_RECORDS = 40;

  private static final int RECORD_BYTES = 100_000;

  /** Small files and few partitions load the same classes. */
  private static final List<String> SMALL =
      List.of(
          "--set=event.loops=1",
          "--set=log.write.journal.bytes=4194304",
          "--set=offsets.topic.num.partitions=1",
          "--set=group.initial.rebalance.delay.ms=0");

  private final Path directory;
  private final Path setup;
  private final ExecutorService threads = Executors.newCachedThreadPool();

  /** The ports of a node. */
  private record Ports(int discovery, int bus, int kafka, int tcp, int http) {}

  /**
   * @param directory an empty directory that only this user can read; the caller deletes it
   */
  public Training(Path directory) {
    this.directory = directory;
    this.setup = directory.resolve("cluster");
  }

  /** Returns the exit code for the process, which must end then: the nodes still run. */
  public int run() {
    try {
      threads.submit(this::train).get(TIMEOUT_MINUTES, TimeUnit.MINUTES);
      return 0;
    } catch (ExecutionException | TimeoutException | InterruptedException e) {
      LOG.error("the training run failed: {}", e.toString(), e.getCause());
      return 1;
    } finally {
      ConsoleLogging.flush();
    }
  }

  private int train() throws Exception {
    command(Server::start, List.of("cluster", "setup", "--out=" + setup, HOST, HOST, HOST));
    List<Ports> ports = new ArrayList<>();
    for (int node = 0; node < NODES; node++) {
      ports.add(new Ports(freePort(), freePort(), freePort(), freePort(), freePort()));
    }
    List<Future<Server>> starting = new ArrayList<>();
    for (int node = 0; node < NODES; node++) {
      starting.add(serve(node, ports));
    }
    List<Server> nodes = new ArrayList<>();
    for (Future<Server> node : starting) {
      nodes.add(node.get());
    }
    useCommands(nodes.get(0));
    Properties kafka = kafkaSettings(ports.get(0));
    consume(kafka);
    nodes.get(NODES - 1).close();
    produce(kafka, "1", MISSED_RECORDS);
    serve(NODES - 1, ports).get();
    // The topic acknowledges this only when all replicas are in sync again.
    produce(kafka, "all", 1);
    return 0;
  }

  private static int freePort() throws IOException {
    return PortReservation.reserve(InetAddress.getAllByName(HOST)[0]);
  }

  /** Runs {@code serve}; completes when the node has started. */
  private Future<Server> serve(int node, List<Ports> all) {
    Ports own = all.get(node);
    List<String> seeds = all.stream().map(each -> HOST + ":" + each.discovery()).toList();
    List<String> words =
        new ArrayList<>(
            List.of(
                "serve",
                "--config=" + setup.resolve("node-" + (node + 1)).resolve("server.yaml"),
                "--set=cluster.seeds=" + String.join(",", seeds),
                "--set=cluster.port=" + own.discovery(),
                "--set=cluster.bus.port=" + own.bus(),
                "--set=kafka.port=" + own.kafka(),
                "--set=advertised.listeners=SASL_SSL://" + HOST + ":" + own.kafka(),
                "--set=tcp.port=" + own.tcp(),
                "--set=http.port=" + own.http()));
    words.addAll(SMALL);
    CompletableFuture<Server> started = new CompletableFuture<>();
    ServerStarter starter =
        (file, flags) -> {
          Server server = Server.start(file, flags);
          started.complete(server);
          return server;
        };
    threads.execute(
        () -> {
          try {
            command(starter, words);
          } catch (RuntimeException e) {
            started.completeExceptionally(e);
          }
        });
    return started;
  }

  private void useCommands(Server node) throws IOException {
    Path records = Files.writeString(directory.resolve("records"), "{\"a\":1}\n{\"a\":2}\n");
    for (List<String> words :
        List.of(
            List.of(
                "topic", "create", TOPIC, "-p2", "-r" + NODES, "-cmin.insync.replicas=" + NODES),
            List.of("produce", TOPIC, records.toString(), "--acks=all"),
            List.of("consume", TOPIC, "--from=earliest", "--max=2"),
            List.of("consume", TOPIC, "--from=earliest", "--max=2", "--group=readers"),
            List.of("consume", TOPIC, "--from=earliest", "--max=2", "--via=websocket"),
            List.of("topic", "list"),
            List.of("cluster", "status"))) {
      List<String> line = new ArrayList<>(words);
      int port = words.contains("--via=websocket") ? node.httpPort() : node.tcpPort();
      line.add("--bootstrap-server=" + HOST + ":" + port);
      line.add("--login=" + setup.resolve("admin.properties"));
      command(Server::start, line);
    }
  }

  private static void command(ServerStarter starter, List<String> words) {
    int code = MillraceCommand.run(starter, new StartChecks(), words.toArray(String[]::new));
    if (code != 0) {
      throw new IllegalStateException(words + " exited with " + code);
    }
  }

  private Properties kafkaSettings(Ports node) throws IOException {
    Properties settings = UserText.properties(setup.resolve("admin.properties"));
    settings.putAll(
        Map.of(
            "bootstrap.servers", HOST + ":" + node.kafka(),
            "enable.metrics.push", "false",
            "group.id", TOPIC,
            "auto.offset.reset", "earliest",
            "retry.backoff.max.ms", "200"));
    return settings;
  }

  private static void produce(Properties kafka, String acks, int records) throws Exception {
    kafka.setProperty("acks", acks);
    try (KafkaProducer<byte[], byte[]> producer =
        new KafkaProducer<>(kafka, new ByteArraySerializer(), new ByteArraySerializer())) {
      for (int sent = 0; sent < records; sent++) {
        producer.send(new ProducerRecord<>(TOPIC, new byte[RECORD_BYTES])).get();
      }
    }
  }

  private static void consume(Properties kafka) {
    try (KafkaConsumer<byte[], byte[]> consumer =
        new KafkaConsumer<>(kafka, new ByteArrayDeserializer(), new ByteArrayDeserializer())) {
      consumer.subscribe(List.of(TOPIC));
      if (consumer.poll(Duration.ofMinutes(TIMEOUT_MINUTES)).isEmpty()) {
        throw new IllegalStateException("Kafka's consumer received no record");
      }
    }
  }
}
