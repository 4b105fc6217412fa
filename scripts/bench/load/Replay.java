import java.io.IOException;
import java.io.InputStream;
import java.net.HttpURLConnection;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.Stream;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.common.TopicPartition;

/**
 * Phases in turn, printed for {@link Tail}: nothing; plain ranged GETs from the store, past the
 * broker; one consumer that replays a {@link History} as fast as it can; the same at a rate; and
 * as fast as it can over the local log alone, which is the most that this consumer can do.
 */
final class Replay {
  // As the broker downloads.
  private static final int PARALLEL_GETS = 8;
  private static final int BLOCK_BYTES = 4 << 20;

  private static final int PACED_MB_S = 100;

  /** What was downloaded ahead in an earlier phase is used up by then. */
  private static final int UNCOUNTED_SECONDS = 1;

  private static final int TIMEOUT_MS = 30_000;

  private final String bootstrap;
  private final TopicPartition partition;
  private final long localStart;
  private final Server broker;
  private final Server store;
  private final List<Block> blocks = new ArrayList<>();
  private final AtomicInteger nextBlock = new AtomicInteger();
  private final AtomicLong bytes = new AtomicLong();
  private volatile boolean isOver;
  private long position;
  private double storeRate;

  private record Server(String url, String pid) {
    static Server of(String text) {
      return new Server(text.split("=")[0], text.split("=")[1]);
    }
  }

  private record Block(URI object, long position) {}

  private record Sample(long ms, long bytes, double downloaded, long brokerNanos, long storeNanos) {}

  /**
   * @param broker as URL=PID, the URL of its metrics
   * @param store as URL=PID
   * @param buckets the directory in which the store has its files
   */
  Replay(String bootstrap, String topic, String broker, String store, Path buckets)
      throws Exception {
    this.bootstrap = bootstrap;
    this.partition = new TopicPartition(topic, 0);
    this.localStart = History.localStart(bootstrap, topic);
    this.broker = Server.of(broker);
    this.store = Server.of(store);
    try (Stream<Path> files = Files.walk(buckets)) {
      for (Path file : files.filter(Files::isRegularFile).sorted().toList()) {
        for (long at = 0; at + BLOCK_BYTES <= Files.size(file); at += BLOCK_BYTES) {
          blocks.add(new Block(URI.create(this.store.url() + "/" + buckets.relativize(file)), at));
        }
      }
    }
  }

  void run(String name, int warmUpSeconds, int seconds, int rounds) throws Exception {
    System.setProperty("http.maxConnections", Integer.toString(PARALLEL_GETS));
    List<Callable<Void>> gets = Collections.nCopies(PARALLEL_GETS, this::get);
    List<Callable<Void>> replay = List.of(() -> replay(Double.POSITIVE_INFINITY));
    phase(gets, warmUpSeconds / 3);
    phase(replay, warmUpSeconds - warmUpSeconds / 3);
    for (int round = 1; round <= rounds; round++) {
      String label = "\t" + round + "\t" + name + "\t";
      System.out.println("no replay" + label + phase(List.of(), seconds));
      storeRate = 0;
      System.out.println("plain GETs" + label + phase(gets, seconds));
      System.out.println("replay" + label + phase(replay, seconds));
      System.out.println("paced replay" + label + phase(List.of(() -> replay(PACED_MB_S)), seconds));
      System.out.println("local replay" + label + phase(List.of(this::replayLocalLog), seconds));
    }
  }

  /**
   * Returns its two times and its figures: MB/s, the same by that of the round's first readers, MB/s
   * that the broker downloaded, busy processors of the broker and of the store.
   */
  private String phase(List<Callable<Void>> readers, int seconds) throws Exception {
    isOver = false;
    ExecutorService threads = Executors.newCachedThreadPool();
    List<Future<Void>> running = readers.stream().map(threads::submit).toList();
    threads.shutdown();
    Sample first;
    Sample last;
    try {
      first = sampleAfter(UNCOUNTED_SECONDS);
      last = sampleAfter(seconds);
    } finally {
      isOver = true;
    }
    for (Future<Void> reader : running) {
      reader.get();
    }
    double ms = last.ms() - first.ms();
    double rate = (last.bytes() - first.bytes()) / ms / 1e3;
    storeRate = storeRate == 0 ? rate : storeRate;
    return String.format(
        Locale.ROOT,
        "%d\t%d\t%.1f\t%.3f\t%.1f\t%.2f\t%.2f",
        first.ms(),
        last.ms(),
        rate,
        rate == 0 ? 0 : rate / storeRate,
        (last.downloaded() - first.downloaded()) / ms / 1e3,
        (last.brokerNanos() - first.brokerNanos()) / ms / 1e6,
        (last.storeNanos() - first.storeNanos()) / ms / 1e6);
  }

  private Sample sampleAfter(int seconds) throws Exception {
    TimeUnit.SECONDS.sleep(seconds);
    return new Sample(
        System.currentTimeMillis(),
        bytes.get(),
        downloadedBytes(),
        CpuTime.withCompiler(broker.pid()),
        CpuTime.withCompiler(store.pid()));
  }

  private double downloadedBytes() throws IOException {
    try (InputStream metrics = connect(URI.create(broker.url())).getInputStream()) {
      return new String(metrics.readAllBytes(), StandardCharsets.UTF_8)
          .lines()
          .filter(line -> line.startsWith("millrace_remote_transferred") && line.contains("\"get\""))
          .mapToDouble(line -> Double.parseDouble(line.substring(line.lastIndexOf(' '))))
          .sum();
    }
  }

  private Void get() throws IOException {
    byte[] buffer = new byte[256 << 10];
    while (!isOver) {
      Block block = blocks.get(nextBlock.getAndIncrement() % blocks.size());
      HttpURLConnection request = connect(block.object());
      long last = block.position() + BLOCK_BYTES - 1;
      request.setRequestProperty("Range", "bytes=" + block.position() + "-" + last);
      try (InputStream body = request.getInputStream()) {
        if (request.getContentLengthLong() != BLOCK_BYTES) {
          throw new IOException("the store has ignored the range of " + block);
        }
        for (int count = body.read(buffer); count >= 0; count = body.read(buffer)) {
          bytes.addAndGet(count);
        }
      }
    }
    return null;
  }

  private static HttpURLConnection connect(URI uri) throws IOException {
    HttpURLConnection connection = (HttpURLConnection) uri.toURL().openConnection();
    connection.setReadTimeout(TIMEOUT_MS);
    return connection;
  }

  private Void replayLocalLog() {
    try (KafkaConsumer<byte[], byte[]> consumer = History.reader(bootstrap, partition)) {
      // A fetch at the log's end would wait.
      long end = consumer.endOffsets(List.of(partition)).get(partition) - BLOCK_BYTES / History.SIZE;
      while (!isOver) {
        consumer.seek(partition, localStart);
        while (!isOver && consumer.position(partition) < end) {
          bytes.addAndGet(History.poll(consumer, partition) * History.SIZE);
        }
      }
    }
    return null;
  }

  /** Goes on where the last replay ended, and begins again where the local log begins. */
  private Void replay(double megabytesPerSecond) {
    try (KafkaConsumer<byte[], byte[]> consumer = History.reader(bootstrap, partition)) {
      consumer.seek(partition, position);
      long begun = System.nanoTime();
      for (long mine = 0; !isOver; position = consumer.position(partition)) {
        if (position >= localStart) {
          consumer.seek(partition, 0);
        }
        int polled = History.poll(consumer, partition) * History.SIZE;
        bytes.addAndGet(polled);
        mine += polled;
        Flow.awaitDue(begun + (long) (mine * 1e3 / megabytesPerSecond));
      }
    }
    return null;
  }
}
