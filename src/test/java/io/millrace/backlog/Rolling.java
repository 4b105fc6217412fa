package io.millrace.backlog;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.concurrent.Callable;

/**
 * The writes during a rolling restart, at half of the cluster's highest sustained rate. Each node's
 * turn has a topic of its own, which is then deleted to free the disk.
 */
final class Rolling {
  private static final double WARM_UP_SECONDS = 60;
  private static final double PEAK_SECONDS = 30;
  private static final double SETTLE_SECONDS = 5;
  private static final double DOWN_SECONDS = 120;
  private static final long MIN_FREE_BYTES = 5_000_000_000L;

  private final Brokers brokers;
  private final Path volume;
  private final double scale;
  private final double recordsPerSecond;
  private int topics;
  private Writes writes;

  private record Writes(String topic, Writer writer, SteadyWriter steady) {}

  /** Measures the rate of an unthrottled writer, once the brokers are warm. */
  Rolling(Brokers brokers, Path volume, double scale, Report report) throws Exception {
    this.brokers = brokers;
    this.volume = volume;
    this.scale = scale;
    begin(Double.POSITIVE_INFINITY);
    writeFor(WARM_UP_SECONDS);
    double peak = writeFor(PEAK_SECONDS).get(Figure.RATE);
    end();
    if (peak == 0) {
      throw new IllegalStateException("nothing was written during the measurement; raise SCALE");
    }
    report.add("rolling-peak", Map.of(Figure.RATE, peak));
    this.recordsPerSecond = peak * 1e6 / Backlog.VALUE_BYTES / 2;
  }

  void beginWrites() throws Exception {
    begin(recordsPerSecond);
    writeFor(SETTLE_SECONDS);
  }

  /**
   * Measures the writes from the signal that stopped a node until it has been down for two minutes.
   */
  Map<Figure, Double> stayDown() throws Exception {
    Map<Figure, Double> figures = brokers.quietClient.beside(() -> writeFor(DOWN_SECONDS));
    if (brokers.isInSync(writes.topic())) {
      throw new IllegalStateException("the stopped node still counts as in sync");
    }
    return figures;
  }

  /** Measures from the start of the node's process until all its replicas are in sync. */
  Map<Figure, Double> rejoin() throws Exception {
    Map<Figure, Double> figures =
        brokers.quietClient.beside(
            () -> writeUntil("in-sync replicas", () -> brokers.isInSync(writes.topic())));
    end();
    return figures;
  }

  private void begin(double rate) throws Exception {
    Backlog backlog = Backlog.MISSED.inTopic("rolling" + ++topics);
    backlog.create(brokers);
    Writer writer = new Writer(brokers.bootstrap, backlog.producerSettings());
    writes = new Writes(backlog.topic(), writer, new SteadyWriter(writer, rate, backlog::record));
  }

  private void end() throws Exception {
    writes.steady().stop();
    writes.writer().close();
    brokers.delete(writes.topic());
  }

  private Map<Figure, Double> writeFor(double seconds) throws Exception {
    Stopwatch watch = new Stopwatch();
    return writeUntil("the end of an interval", () -> watch.seconds() >= seconds * scale);
  }

  private Map<Figure, Double> writeUntil(String what, Callable<Boolean> condition)
      throws Exception {
    Stopwatch.await(
        what,
        500,
        () -> {
          if (Files.getFileStore(volume).getUsableSpace() < MIN_FREE_BYTES) {
            throw new IOException(
                "less than 5 GB are free in " + volume + " while waiting for " + what);
          }
          return condition.call();
        });
    return writes.steady().takeFigures();
  }
}
