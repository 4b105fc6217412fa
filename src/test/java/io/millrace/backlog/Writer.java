package io.millrace.backlog;

import java.util.Map;
import java.util.concurrent.Callable;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.LongFunction;
import org.HdrHistogram.Histogram;
import org.HdrHistogram.Recorder;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.serialization.ByteArraySerializer;

/**
 * A producer that records the latency of its writes, and fails if one of them fails. One thread
 * writes, and another may take the latencies.
 */
final class Writer implements AutoCloseable {
  private final KafkaProducer<byte[], byte[]> producer;
  private final Recorder latenciesMicros = new Recorder(2);
  private final AtomicReference<Exception> failure = new AtomicReference<>();

  Writer(String bootstrap, Map<String, Object> settings) {
    this.producer =
        new KafkaProducer<>(
            Brokers.settings(bootstrap, settings),
            new ByteArraySerializer(),
            new ByteArraySerializer());
  }

  /** Writes the records with the numbers below a count, as fast as they are taken. */
  void write(long count, LongFunction<ProducerRecord<byte[], byte[]>> records) {
    for (long number = 0; number < count; number++) {
      producer.send(records.apply(number), (written, error) -> onResult(error));
    }
    flush();
  }

  /**
   * Writes at a rate while a condition holds. A latency counts from when its record was due, so
   * that it includes any time for which the producer was blocked.
   */
  void pace(
      double recordsPerSecond,
      LongFunction<ProducerRecord<byte[], byte[]>> records,
      Callable<Boolean> continues)
      throws Exception {
    Stopwatch watch = new Stopwatch();
    for (long number = 0; continues.call(); number++) {
      double dueSeconds = Math.floor(1e3 * number / recordsPerSecond) / 1e3;
      watch.awaitSeconds(dueSeconds);
      producer.send(
          records.apply(number),
          (written, error) -> {
            onResult(error);
            latenciesMicros.recordValue((long) ((watch.seconds() - dueSeconds) * 1e6));
          });
    }
    flush();
  }

  /** The latencies of the paced writes that have completed since the last call. */
  Histogram takeLatenciesMicros() {
    requireNoFailure();
    return latenciesMicros.getIntervalHistogram();
  }

  private void onResult(Exception error) {
    if (error != null) {
      failure.compareAndSet(null, error);
    }
  }

  private void flush() {
    producer.flush();
    requireNoFailure();
  }

  private void requireNoFailure() {
    if (failure.get() != null) {
      throw new IllegalStateException("a write has failed", failure.get());
    }
  }

  @Override
  public void close() {
    producer.close();
  }
}
