import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse.BodyHandlers;
import java.net.http.WebSocket;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.Stream;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.serialization.ByteArrayDeserializer;
import org.apache.kafka.common.serialization.ByteArraySerializer;

/**
 * Clients of all kinds at once, none of them fast: MixedUse KAFKA HTTP PID MINUTES. Producers and group members that stay and that come
 * and go, posts, WebSocket readers, topics that live for seconds, a compacted topic. Prints a line a minute: the broker's heap after a
 * collection, its resident memory, threads and open files. Exits with 1 if a group missed an acknowledged record or one of them grew.
 */
final class MixedUse {
  private static final String ORDERS = "orders";
  private static final int KEYS = 10_000;

  private final String kafka;
  private final String http;
  private final long pid;
  private final AtomicLong nextId = new AtomicLong();
  private final BitSet acknowledged = new BitSet();
  private final Map<String, BitSet> seen = new HashMap<>();
  private final List<String> failures = Collections.synchronizedList(new ArrayList<>());
  private final AtomicInteger posts = new AtomicInteger();
  private final AtomicInteger topics = new AtomicInteger();
  private final AtomicLong events = new AtomicLong();
  private final HttpClient client = HttpClient.newHttpClient();
  private volatile boolean isSending = true;
  private volatile boolean isReading = true;

  private MixedUse(String kafka, String http, long pid) {
    this.kafka = kafka;
    this.http = http;
    this.pid = pid;
  }

  public static void main(String[] arguments) throws Exception {
    MixedUse use = new MixedUse(arguments[0], arguments[1], Long.parseLong(arguments[2]));
    System.exit(use.run(Integer.parseInt(arguments[3])) ? 0 : 1);
  }

  private boolean run(int minutes) throws Exception {
    try (Admin admin = Admin.create(Map.of("bootstrap.servers", kafka))) {
      admin.createTopics(List.of(
          new NewTopic(ORDERS, 6, (short) 1).configs(Map.of("retention.bytes", "67108864", "segment.bytes", "16777216")),
          new NewTopic("posts", 2, (short) 1).configs(Map.of("retention.bytes", "67108864", "segment.bytes", "16777216")),
          new NewTopic("state", 2, (short) 1).configs(Map.of("cleanup.policy", "compact", "segment.bytes", "4194304")))).all().get();
      List<Thread> senders = new ArrayList<>();
      List<Thread> readers = new ArrayList<>();
      for (String protocol : List.of("classic", "consumer")) {
        seen.put(protocol, new BitSet());
        readers.add(start(protocol + " member that stays", () -> readAs(protocol, Duration.ofDays(1))));
        readers.add(start(protocol + " members that come and go", () -> readAs(protocol, Duration.ofSeconds(15))));
      }
      readers.add(start("WebSocket readers", this::watch));
      senders.add(start("producer that stays", () -> produce(400, Integer.MAX_VALUE)));
      senders.add(start("producers that come and go", () -> produce(50, 100)));
      senders.add(start("posts", this::post));
      senders.add(start("topics that come and go", () -> useTopics(admin)));
      senders.add(start("compacted topic", this::keepState));
      List<long[]> sizes = new ArrayList<>();
      for (int minute = 1; minute <= minutes && failures.isEmpty(); minute++) {
        LockSupport.parkNanos(Duration.ofMinutes(1).toNanos());
        sizes.add(measure(minute));
      }
      isSending = false;
      for (Thread sender : senders) {
        sender.join();
      }
      boolean isComplete = awaitReaders();
      isReading = false;
      for (Thread reader : readers) {
        reader.join();
      }
      System.out.printf("%d records acknowledged, %d posts, %d topics made and deleted, %d events by WebSocket%n",
          acknowledged.cardinality(), posts.get(), topics.get(), events.get());
      failures.forEach(failure -> System.out.println("FAILED " + failure));
      return isComplete && failures.isEmpty() && isFlat(sizes);
    }
  }

  private Thread start(String name, Work work) {
    Thread thread = new Thread(() -> {
      try {
        work.run();
      } catch (Exception e) {
        failures.add(name + ": " + e);
      }
    }, name);
    thread.start();
    return thread;
  }

  private void produce(int perSecond, int each) throws Exception {
    Random random = new Random(1);
    while (isSending) {
      try (KafkaProducer<byte[], byte[]> producer = producer()) {
        for (int sent = 0; sent < each && isSending; sent++) {
          int id = (int) nextId.getAndIncrement();
          ByteBuffer value = ByteBuffer.allocate(200 + random.nextInt(1600)).putInt(id);
          producer.send(new ProducerRecord<>(ORDERS, ByteBuffer.allocate(4).putInt(id).array(), value.array()), (stored, failure) -> {
            if (failure == null) {
              synchronized (acknowledged) {
                acknowledged.set(id);
              }
            } else {
              failures.add("a record was not stored: " + failure);
            }
          });
          pause(1_000_000 / perSecond);
        }
      }
    }
  }

  private void readAs(String protocol, Duration stay) {
    while (isReading) {
      Map<String, Object> settings = new HashMap<>(Map.of("bootstrap.servers", kafka, "group.id", protocol, "group.protocol", protocol,
          "auto.offset.reset", "earliest", "enable.metrics.push", "false"));
      long until = System.nanoTime() + stay.toNanos();
      try (KafkaConsumer<byte[], byte[]> consumer =
          new KafkaConsumer<>(settings, new ByteArrayDeserializer(), new ByteArrayDeserializer())) {
        consumer.subscribe(List.of(ORDERS));
        while (isReading && System.nanoTime() < until) {
          consumer.poll(Duration.ofMillis(200)).forEach(record -> {
            BitSet ids = seen.get(protocol);
            synchronized (ids) {
              ids.set(ByteBuffer.wrap(record.value()).getInt());
            }
          });
        }
      }
      pause(5_000_000);
    }
  }

  private void post() throws Exception {
    Random random = new Random(2);
    while (isSending) {
      String body = "{\"value\":\"" + "x".repeat(1 + random.nextInt(60_000)) + "\"}";
      HttpRequest request = HttpRequest.newBuilder(URI.create("http://" + http + "/v1/topics/posts/records"))
          .header("Content-Type", "application/json").POST(HttpRequest.BodyPublishers.ofString(body)).build();
      int status = client.send(request, BodyHandlers.ofString()).statusCode();
      if (status / 100 != 2) {
        throw new IllegalStateException("a post was answered with " + status);
      }
      posts.incrementAndGet();
      pause(50_000);
    }
  }

  private void watch() {
    while (isReading) {
      WebSocket socket = client.newWebSocketBuilder()
          .buildAsync(URI.create("ws://" + http + "/v1/topics/" + ORDERS + "?from=latest"), new WebSocket.Listener() {
            @Override
            public CompletionStage<?> onText(WebSocket from, CharSequence data, boolean last) {
              events.incrementAndGet();
              from.request(1);
              return null;
            }
          }).join();
      pause(20_000_000);
      socket.abort();
    }
  }

  private void useTopics(Admin admin) throws Exception {
    for (int i = 0; isSending; i++) {
      String topic = "passing-" + i;
      admin.createTopics(List.of(new NewTopic(topic, 3, (short) 1))).all().get();
      try (KafkaProducer<byte[], byte[]> producer = producer()) {
        producer.send(new ProducerRecord<>(topic, new byte[1000])).get();
      }
      admin.deleteTopics(List.of(topic)).all().get();
      topics.incrementAndGet();
      pause(3_000_000);
    }
  }

  private void keepState() throws Exception {
    Random random = new Random(3);
    try (KafkaProducer<byte[], byte[]> producer = producer()) {
      while (isSending) {
        byte[] key = ByteBuffer.allocate(4).putInt(random.nextInt(KEYS)).array();
        producer.send(new ProducerRecord<>("state", key, random.nextInt(20) == 0 ? null : new byte[300]));
        pause(3_000);
      }
    }
  }

  private KafkaProducer<byte[], byte[]> producer() {
    // The jar leaves out what a client needs to report its metrics.
    return new KafkaProducer<>(Map.of("bootstrap.servers", kafka, "linger.ms", "5", "enable.metrics.push", "false"),
        new ByteArraySerializer(), new ByteArraySerializer());
  }

  private static void pause(long micros) {
    LockSupport.parkNanos(micros * 1000);
  }

  /** Whether both groups have read all that was acknowledged, waiting for them for a while. */
  private boolean awaitReaders() {
    long until = System.nanoTime() + Duration.ofSeconds(60).toNanos();
    boolean isComplete = false;
    while (!isComplete && System.nanoTime() < until) {
      pause(500_000);
      isComplete = seen.keySet().stream().allMatch(group -> missing(group) == 0);
    }
    seen.keySet().forEach(group -> System.out.println("group " + group + ": " + missing(group) + " acknowledged records not read"));
    return isComplete;
  }

  private int missing(String group) {
    BitSet left;
    synchronized (acknowledged) {
      left = (BitSet) acknowledged.clone();
    }
    synchronized (seen.get(group)) {
      left.andNot(seen.get(group));
    }
    return left.cardinality();
  }

  /** Heap after a collection and resident memory in MB, threads, open files. */
  private long[] measure(int minute) throws Exception {
    run("jcmd", Long.toString(pid), "GC.run");
    long heap = run("jcmd", Long.toString(pid), "GC.class_histogram").lines().filter(line -> line.startsWith("Total"))
        .mapToLong(line -> Long.parseLong(line.trim().split("\\s+")[2])).sum() >> 20;
    Map<String, Long> status = new HashMap<>();
    for (String line : Files.readAllLines(Path.of("/proc/" + pid + "/status"))) {
      if (line.startsWith("VmRSS") || line.startsWith("Threads")) {
        status.put(line.substring(0, line.indexOf(':')), Long.parseLong(line.replaceAll("\\D", "")));
      }
    }
    long files;
    try (Stream<Path> open = Files.list(Path.of("/proc/" + pid + "/fd"))) {
      files = open.count();
    }
    long[] sizes = {heap, status.get("VmRSS") >> 10, status.get("Threads"), files};
    System.out.printf("minute %d: heap %d MB, resident %d MB, %d threads, %d files%n", minute, sizes[0], sizes[1], sizes[2], sizes[3]);
    return sizes;
  }

  private static String run(String... command) throws Exception {
    Process process = new ProcessBuilder(command).redirectErrorStream(true).start();
    String printed = new String(process.getInputStream().readAllBytes());
    if (process.waitFor() != 0) {
      throw new IllegalStateException(String.join(" ", command) + ": " + printed);
    }
    return printed;
  }

  /** Whether the last quarter's median is near that of the second quarter; the first one warms up. */
  private static boolean isFlat(List<long[]> sizes) {
    String[] names = {"heap", "resident memory", "threads", "files"};
    long[] slack = {8, 24, 4, 60};
    boolean isFlat = true;
    int quarter = sizes.size() / 4;
    for (int i = 0; i < names.length && quarter > 0; i++) {
      long before = median(sizes.subList(quarter, 2 * quarter), i);
      long after = median(sizes.subList(sizes.size() - quarter, sizes.size()), i);
      boolean isGrown = after > before * 1.1 + slack[i];
      System.out.printf("%s: %d, then %d%s%n", names[i], before, after, isGrown ? ": GROWN" : "");
      isFlat &= !isGrown;
    }
    return isFlat;
  }

  private static long median(List<long[]> sizes, int index) {
    return sizes.stream().mapToLong(each -> each[index]).sorted().skip(sizes.size() / 2).findFirst().orElse(0);
  }

  private interface Work {
    void run() throws Exception;
  }
}
