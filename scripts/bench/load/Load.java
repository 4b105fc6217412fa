import java.io.IOException;
import java.io.Reader;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Properties;
import java.util.concurrent.ExecutionException;
import java.util.stream.Stream;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.common.errors.TopicExistsException;
import org.apache.kafka.common.serialization.ByteArrayDeserializer;
import org.apache.kafka.common.serialization.ByteArraySerializer;

/** Load on any broker of the Kafka protocol, with Kafka's own client: one command, one result. */
final class Load {
  private static final String USAGE =
      """
      create BOOTSTRAP TOPIC PARTITIONS REPLICAS [NAME=VALUE]   a topic, if it is not there
      spread BOOTSTRAP TOPIC PARTITIONS NODES          one with three replicas, once so many nodes are there; each leads a part
      delete BOOTSTRAP TOPIC                           one that is there
      acls BOOTSTRAP COUNT USER PASSWORD               a user who may use topics that begin with p or w, among so many ACLs
      ping-pong BOOTSTRAP TOPIC RECORDS SIZE           one record at a time: sent (acks=all) until it is received
      flow BOOTSTRAP TOPIC GROUPS RATE SECONDS SIZE    records at a rate, read by each of the groups
      paced TOPIC,... RATE WARM_UP SECONDS BOOTSTRAP=PID,... ...  keyed 1 KiB records to the first topic of each cluster at once
      quiet BOOTSTRAP TOPIC RATE WARM_UP SECONDS ROUNDS PID...  few records to all partitions in turn; network bytes and CPU time
      copied SOURCE=PID TEXT RATE,... WARM_UP SECONDS ROUNDS NAME,TOPIC,BOOTSTRAP,COPY,PID... ...  the same through each copier in turn
      write|read BOOTSTRAP TOPIC PID UNCOUNTED SECONDS  1 KiB records as fast as possible; CPU time of the broker with this pid
      connections BOOTSTRAP COUNT                      opens them, asks one question each, holds them until stdin ends
      ready HOST PORT                                  reads when a broker was started (ms since 1970), waits for it
      transactions BOOTSTRAP TOPIC PARTITIONS SECONDS SIZE  records in transactions of 100 ms
      failover BOOTSTRAP TOPIC SECONDS                 one record at a time; the longest times between two answers
      history BOOTSTRAP TOPIC fill MB LOCAL_MB | move NODE | uploaded | verify   a tiered topic of one partition
      replay BOOTSTRAP TOPIC METRICS=PID STORE=PID BUCKETS CASE WARM_UP SECONDS ROUNDS   phases with and without a replay of it
      tail BOOTSTRAP TOPIC RATE MAX_SECONDS            records at a rate; their latencies in the phases that stdin names
      profile FILE...                                  where the time of collapsed stacks went, as Markdown
      table FILE...                                    medians, ranges and ratios of results, as Markdown
      """;

  private static final int FLOW_WARM_UP_SECONDS = 3;

  private Load() {}

  public static void main(String[] args) throws Exception {
    String command = args.length == 0 ? "" : args[0];
    switch (command) {
      case "create" ->
          create(
              args[1],
              args[2],
              number(args[3]),
              number(args[4]),
              List.of(args).subList(5, args.length));
      case "spread" -> Spread.create(args[1], args[2], number(args[3]), number(args[4]));
      case "delete" -> delete(args[1], args[2]);
      case "acls" -> Acls.create(args[1], number(args[2]), args[3], args[4]);
      case "ping-pong" -> PingPong.run(args[1], args[2], number(args[3]), number(args[4]));
      case "flow" -> flow(args).run();
      case "paced" ->
          Paced.run(
              List.of(args[1].split(",")),
              number(args[2]),
              number(args[3]),
              number(args[4]),
              List.of(args).subList(5, args.length));
      case "quiet" ->
          new Quiet(args[1], args[2], number(args[3]))
              .run(
                  number(args[4]),
                  number(args[5]),
                  number(args[6]),
                  List.of(args).subList(7, args.length));
      case "copied" ->
          new Copied(args[1], Files.readAllBytes(Path.of(args[2])))
              .run(
                  Stream.of(args[3].split(",")).mapToInt(Load::number).toArray(),
                  number(args[4]),
                  number(args[5]),
                  number(args[6]),
                  List.of(args).subList(7, args.length));
      case "write" -> steady(args).write(args[1], args[2]);
      case "read" -> steady(args).read(args[1], args[2]);
      case "transactions" ->
          Transactions.run(args[1], args[2], number(args[3]), number(args[4]), number(args[5]));
      case "connections" -> Connections.hold(args[1], number(args[2]));
      case "ready" -> Ready.await(args[1], number(args[2]));
      case "failover" -> Failover.run(args[1], args[2], number(args[3]));
      case "history" -> History.run(args[1], args[2], List.of(args).subList(3, args.length));
      case "replay" ->
          new Replay(args[1], args[2], args[3], args[4], Path.of(args[5]))
              .run(args[6], number(args[7]), number(args[8]), number(args[9]));
      case "tail" -> Tail.run(args[1], args[2], number(args[3]), number(args[4]));
      case "profile" -> Profile.print(List.of(args).subList(1, args.length));
      case "table" -> Table.print(List.of(args).subList(1, args.length));
      default -> {
        System.err.print(USAGE);
        System.exit(2);
      }
    }
  }

  private static Flow flow(String[] args) {
    int rate = number(args[4]);
    int total = rate * number(args[5]);
    int uncounted = Math.min(rate * FLOW_WARM_UP_SECONDS, total / 3);
    return new Flow(
        args[1],
        List.of(args[2]),
        number(args[3]),
        new Flow.Records(rate, total, uncounted, number(args[6]), 0));
  }

  private static Steady steady(String[] args) {
    return new Steady(number(args[3]), number(args[4]), number(args[5]));
  }

  private static int number(String text) {
    return Integer.parseInt(text);
  }

  /** Also what is in the file that CLIENT_CONFIG names, such as a log-in. */
  static Properties to(String bootstrap) {
    Properties properties = new Properties();
    String file = System.getenv().getOrDefault("CLIENT_CONFIG", "");
    if (!file.isEmpty()) {
      try (Reader config = Files.newBufferedReader(Path.of(file))) {
        properties.load(config);
      } catch (IOException e) {
        throw new UncheckedIOException(e);
      }
    }
    properties.put("bootstrap.servers", bootstrap);
    return properties;
  }

  static void create(
      String bootstrap, String topic, int partitions, int replicas, List<String> settings)
      throws Exception {
    Map<String, String> configs = new HashMap<>();
    if (replicas > 1) {
      configs.put("min.insync.replicas", "2");
    }
    for (String setting : settings) {
      String[] pair = setting.split("=", 2);
      configs.put(pair[0], pair[1]);
    }
    try (Admin admin = Admin.create(to(bootstrap))) {
      NewTopic created = new NewTopic(topic, partitions, (short) replicas).configs(configs);
      try {
        admin.createTopics(List.of(created)).all().get();
      } catch (ExecutionException e) {
        if (!(e.getCause() instanceof TopicExistsException)) {
          throw e;
        }
      }
    }
  }

  private static void delete(String bootstrap, String topic) throws Exception {
    try (Admin admin = Admin.create(to(bootstrap))) {
      admin.deleteTopics(List.of(topic)).all().get();
    }
  }

  static KafkaProducer<byte[], byte[]> producer(String bootstrap, int lingerMs) {
    Properties properties = to(bootstrap);
    properties.put("acks", "all");
    properties.putIfAbsent("linger.ms", lingerMs);
    return new KafkaProducer<>(properties, new ByteArraySerializer(), new ByteArraySerializer());
  }

  /**
   * @param group its group, which commits by itself; "" for none
   */
  static KafkaConsumer<byte[], byte[]> consumer(String bootstrap, String group) {
    Properties properties = to(bootstrap);
    properties.put("auto.offset.reset", "latest");
    properties.put("enable.auto.commit", !group.isEmpty());
    if (!group.isEmpty()) {
      properties.put("group.id", group);
    }
    return new KafkaConsumer<>(
        properties, new ByteArrayDeserializer(), new ByteArrayDeserializer());
  }
}
