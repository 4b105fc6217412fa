package io.millrace.cli.bench;

import io.millrace.client.ConsumerRecord;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.BitSet;
import java.util.SplittableRandom;
import java.util.concurrent.TimeUnit;
import org.HdrHistogram.Histogram;

/**
 * The records of one run of {@code bench end-to-end}, and which of them have arrived. A value
 * begins with the run's id and the record's number. The number tells when the record was due, so a
 * producer that falls behind adds to the latency.
 *
 * <p>Threading: thread-safe.
 */
final class NumberedRecords {
  static final int LEAST_BYTES = 2 * Integer.BYTES;

  private static final long MAX_LATENCY_US = TimeUnit.MINUTES.toMicros(10);

  private final int run;
  private final byte[] template;
  private final int rate;
  private final int total;
  private final long startNanos;
  private final BitSet seen;
  private final Histogram latencyUs = new Histogram(MAX_LATENCY_US, 3);

  /** The value that the record being checked must have. */
  private final ByteBuffer expected;

  /** The highest number that each partition has delivered. */
  private int[] highest = new int[0];

  private int arrived;
  private long reordered;
  private long corrupt;
  private long repeated;
  private long lastNanos;

  /**
   * @param rate records a second
   * @param startNanos when the first record is due
   */
  NumberedRecords(int run, int sizeBytes, int rate, int total, long startNanos) {
    this.run = run;
    this.template = new byte[sizeBytes];
    this.rate = rate;
    this.total = total;
    this.startNanos = startNanos;
    this.lastNanos = startNanos;
    this.seen = new BitSet(total);
    SplittableRandom random = new SplittableRandom(run);
    for (int i = 0; i < sizeBytes; i++) {
      template[i] = (byte) ('A' + random.nextInt(26));
    }
    this.expected = value(0);
  }

  long dueNanos(int number) {
    return startNanos + number * TimeUnit.SECONDS.toNanos(1) / rate;
  }

  ByteBuffer value(int number) {
    return ByteBuffer.wrap(template.clone()).putInt(0, run).putInt(Integer.BYTES, number);
  }

  /** Counts records that were received together, and skips those of other writers. */
  synchronized void onReceived(Iterable<ConsumerRecord> records, long nowNanos) {
    for (ConsumerRecord record : records) {
      ByteBuffer value = record.value();
      if (value != null
          && value.remaining() == template.length
          && value.getInt(value.position()) == run) {
        onReceived(record.partition(), value, nowNanos);
      }
    }
    if (arrived == total) {
      notifyAll();
    }
  }

  private void onReceived(int partition, ByteBuffer value, long nowNanos) {
    int number = value.getInt(value.position() + Integer.BYTES);
    if (number < 0
        || number >= total
        || expected.putInt(Integer.BYTES, number).mismatch(value) >= 0) {
      corrupt++;
      return;
    }
    if (seen.get(number)) {
      repeated++;
      return;
    }
    if (partition >= highest.length) {
      highest = Arrays.copyOf(highest, 2 * partition + 1);
    }
    if (number < highest[partition]) {
      reordered++;
    } else {
      highest[partition] = number;
    }
    seen.set(number);
    arrived++;
    lastNanos = nowNanos;
    latencyUs.recordValue(Math.min(MAX_LATENCY_US, (nowNanos - dueNanos(number)) / 1_000));
  }

  /** Waits until all records have arrived, or none has for this time. */
  synchronized void awaitAll(long patienceMs) throws InterruptedException {
    int before = -1;
    while (arrived < total && arrived > before) {
      before = arrived;
      wait(patienceMs);
    }
  }

  /** Throws unless each record has arrived once, unchanged, and in its partition's order. */
  synchronized void requireCorrect() {
    if (arrived < total || repeated > 0 || reordered > 0 || corrupt > 0) {
      throw new IllegalStateException(
          "%,d acknowledged records did not arrive, and %,d arrived again; %,d were out of order, and %,d corrupt"
              .formatted(total - arrived, repeated, reordered, corrupt));
    }
  }

  /** The records that have arrived, from when the first was due until the last came. */
  synchronized BenchResult result(BrokerCost broker) {
    long bytes = (long) arrived * template.length;
    return new BenchResult(arrived, bytes, lastNanos - startNanos, latencyUs.copy(), broker);
  }
}
