package io.millrace.backlog;

import java.util.Map;
import java.util.concurrent.FutureTask;
import java.util.function.LongFunction;
import org.HdrHistogram.Histogram;
import org.apache.kafka.clients.producer.ProducerRecord;

/** A paced {@link Writer} on a thread of its own. */
final class SteadyWriter {
  private final Writer writer;
  private final int valueBytes;
  private final FutureTask<Void> writes;
  private volatile boolean isStopped;
  private Stopwatch interval = new Stopwatch();

  SteadyWriter(
      Writer writer,
      double recordsPerSecond,
      LongFunction<ProducerRecord<byte[], byte[]>> records) {
    this.writer = writer;
    this.valueBytes = records.apply(0).value().length;
    this.writes =
        new FutureTask<>(
            () -> {
              writer.pace(recordsPerSecond, records, () -> !isStopped);
              return null;
            });
    Thread thread = new Thread(writes, "steady-writer");
    thread.setDaemon(true);
    thread.start();
  }

  /**
   * The time since the last call, and the rate and latency of the values that were acknowledged in
   * it.
   */
  Map<Figure, Double> takeFigures() {
    Histogram micros = writer.takeLatenciesMicros();
    double seconds = interval.seconds();
    interval = new Stopwatch();
    return Map.of(
        Figure.SECONDS,
        seconds,
        Figure.RATE,
        micros.getTotalCount() * valueBytes / 1e6 / seconds,
        Figure.WRITER_P50,
        micros.getValueAtPercentile(50) / 1e3,
        Figure.WRITER_P99,
        micros.getValueAtPercentile(99) / 1e3);
  }

  /** Returns when all writes are acknowledged. The writer stays open. */
  void stop() throws Exception {
    isStopped = true;
    writes.get();
  }
}
