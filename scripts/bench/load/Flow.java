import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.LockSupport;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.consumer.ConsumerRecords;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;

/**
 * Records at a rate, read by groups of one member each. A record carries the time at which it was
 * due, so that a producer that is held up counts ("coordinated omission").
 */
final class Flow {
  private static final long READY_SECONDS = 90;
  private static final long DRAIN_NANOS = 20_000_000_000L;

  private final String bootstrap;
  private final List<String> topics;
  private final int groups;
  private final Records load;
  private final List<Latencies> latencies = new ArrayList<>();
  private final List<Thread> readers = new ArrayList<>();
  private final String run = Long.toHexString(System.nanoTime());
  private final CountDownLatch ready;
  private final AtomicLong complete = new AtomicLong();
  private final AtomicLong received = new AtomicLong();
  private final AtomicLong errors = new AtomicLong();
  private final AtomicLong lastReceipt = new AtomicLong(Long.MIN_VALUE);
  private final Semaphore resumed = new Semaphore(0);
  private volatile boolean paused;
  private volatile int pausedAt = -1;
  private volatile long firstDueNanos;
  private volatile boolean stopped;
  private volatile boolean writingStopped;
  private volatile int total;

  /**
   * The records to send.
   *
   * @param rate in a second
   * @param uncounted the number of first records whose latency does not count
   * @param keys the number of keys, which take turns; 0 for records without one
   */
  record Records(int rate, int total, int uncounted, int size, int keys) {}

  /**
   * @param topics all are read, and the first is written
   */
  Flow(String bootstrap, List<String> topics, int groups, Records load) {
    this.bootstrap = bootstrap;
    this.topics = topics;
    this.groups = groups;
    this.load = load;
    this.total = load.total();
    this.ready = new CountDownLatch(groups);
  }

  /** Prints "RESULT in MB/s, out MB/s, p50 p99 p99.9 ms, complete/groups, errors". */
  void run() throws InterruptedException {
    startReaders();
    awaitReaders();
    long begun = System.nanoTime();
    write(begun);
    long written = System.nanoTime();
    Latencies all = drain();
    double megabytes = load.size() / 1e6;
    System.out.printf(
        Locale.ROOT,
        "RESULT %.2f %.2f %s %d/%d %d%n",
        load.total() * megabytes / ((written - begun) / 1e9),
        received.get() * megabytes / ((Math.max(lastReceipt.get(), written) - begun) / 1e9),
        all.percentiles(),
        complete.get(),
        groups,
        errors.get());
  }

  void startReaders() {
    for (int i = 0; i < groups; i++) {
      Latencies mine = new Latencies();
      String group = "flow-" + run + "-" + i;
      latencies.add(mine);
      readers.add(new Thread(() -> read(group, mine), group));
    }
    readers.forEach(Thread::start);
  }

  void awaitReaders() throws InterruptedException {
    if (!ready.await(READY_SECONDS, TimeUnit.SECONDS)) {
      System.err.println(ready.getCount() + " groups got no partition");
    }
  }

  /** The number of records that all groups together have got so far. */
  long received() {
    return received.get();
  }

  /** The number of records that each group has to get. */
  int total() {
    return total;
  }

  /** Returns the latencies of what was received since the last call. */
  Latencies takeLatencies() {
    Latencies all = new Latencies();
    latencies.forEach(ofGroup -> ofGroup.moveTo(all));
    return all;
  }

  /** The age of the oldest record that is due and not received. */
  double secondsBehind() {
    return (System.nanoTime() - firstDueNanos) / 1e9 - (double) received() / groups / load.rate();
  }

  /** Holds the writer, and waits until all that it has sent is received. */
  void pause() {
    long begun = System.nanoTime();
    paused = true;
    while (received() != (long) pausedAt * groups) {
      if (System.nanoTime() - begun > 3 * DRAIN_NANOS) {
        throw new IllegalStateException(
            bootstrap + " delivered " + received() + " records of " + pausedAt);
      }
      LockSupport.parkNanos(5_000_000);
    }
  }

  /** Lets a held writer go on, with its next record due now. */
  void resume() {
    firstDueNanos = System.nanoTime() - (long) (pausedAt * (1e9 / load.rate()));
    paused = false;
    pausedAt = -1;
    resumed.release();
  }

  /** Leaves out the records that a writer which has fallen behind has not sent yet. */
  void stopWriting() {
    writingStopped = true;
    resumed.release();
  }

  /** Stops the readers once they have everything, or after 20 s; returns their latencies. */
  Latencies drain() throws InterruptedException {
    long begun = System.nanoTime();
    while (complete.get() < groups && System.nanoTime() - begun < DRAIN_NANOS) {
      LockSupport.parkNanos(5_000_000);
    }
    stopped = true;
    for (Thread reader : readers) {
      reader.join();
    }
    return takeLatencies();
  }

  private void read(String group, Latencies latencies) {
    boolean counted = false;
    long mine = 0;
    try (KafkaConsumer<byte[], byte[]> consumer = Load.consumer(bootstrap, group)) {
      consumer.subscribe(topics);
      while (!stopped && mine < total) {
        ConsumerRecords<byte[], byte[]> records = consumer.poll(Duration.ofMillis(200));
        if (!counted && !consumer.assignment().isEmpty()) {
          consumer.assignment().forEach(consumer::position);
          counted = true;
          ready.countDown();
        }
        long now = System.nanoTime();
        for (ConsumerRecord<byte[], byte[]> record : records) {
          ByteBuffer value = ByteBuffer.wrap(record.value());
          long due = value.getLong();
          mine++;
          if (value.getInt() >= load.uncounted()) {
            latencies.add(now - due);
          }
        }
        received.addAndGet(records.count());
      }
    }
    if (mine >= total) {
      complete.incrementAndGet();
      lastReceipt.accumulateAndGet(System.nanoTime(), Math::max);
    }
  }

  /** Sleeps rather than spins: the broker needs that processor. */
  static void awaitDue(long due) {
    for (long left = due - System.nanoTime(); left > 0; left = due - System.nanoTime()) {
      LockSupport.parkNanos(Math.max(left, 500_000));
    }
  }

  /** The bytes that values are cut from: those of the file {@code -Dvalues}, or zeros. */
  private byte[] content() {
    String file = System.getProperty("values", "");
    try {
      return file.isEmpty() ? new byte[load.size()] : Files.readAllBytes(Path.of(file));
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /** Sends all records; the first is due at this {@link System#nanoTime}. */
  void write(long begun) {
    firstDueNanos = begun;
    byte[] content = content();
    try (KafkaProducer<byte[], byte[]> producer = Load.producer(bootstrap, 5)) {
      for (int i = 0; i < load.total(); i++) {
        if (paused) {
          pausedAt = i;
          resumed.acquireUninterruptibly();
        }
        if (writingStopped) {
          total = i;
          break;
        }
        long due = firstDueNanos + (long) (i * (1e9 / load.rate()));
        awaitDue(due);
        int from = i % (content.length / load.size()) * load.size();
        byte[] value = Arrays.copyOfRange(content, from, from + load.size());
        ByteBuffer.wrap(value).putLong(due).putInt(i);
        byte[] key =
            load.keys() == 0 ? null : ByteBuffer.allocate(4).putInt(i % load.keys()).array();
        producer.send(
            new ProducerRecord<>(topics.get(0), key, value),
            (metadata, failure) -> {
              if (failure != null) {
                errors.incrementAndGet();
              }
            });
      }
    }
  }
}
