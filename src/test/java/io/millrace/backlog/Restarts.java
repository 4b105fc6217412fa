package io.millrace.backlog;

import java.nio.file.Path;
import java.util.EnumMap;
import java.util.Map;

/** The cases that begin when a node's process has just been started again. */
final class Restarts {
  private static final int FIRST_BYTES = 2_000_000;

  private Restarts() {}

  /** The time from the start of the process until every partition answers. */
  static Map<Figure, Double> untilServed(Brokers brokers, long startedMs) throws Exception {
    brokers.awaitServed();
    return Map.of(Figure.SECONDS, (System.currentTimeMillis() - startedMs) / 1e3);
  }

  /**
   * The rate at which a node copies what it has missed, from its first 2 MB until it is in sync,
   * and until its copies are on disk.
   */
  static Map<Figure, Double> catchUp(Brokers brokers, Path data) throws Exception {
    long storedBytes = segmentBytes(data);
    Stopwatch.await("the first copies", 200, () -> segmentBytes(data) > storedBytes + FIRST_BYTES);
    return brokers.quietClient.beside(
        () -> {
          long firstBytes = segmentBytes(data);
          Meter meter = brokers.meter();
          Stopwatch.await("in-sync replicas", 300, () -> brokers.isInSync(Backlog.MISSED.topic()));
          long copiedBytes = segmentBytes(data) - firstBytes;
          Map<Figure, Double> figures = new EnumMap<>(meter.delivered(copiedBytes));
          Backlog.MISSED.fsync(data);
          figures.put(Figure.DISK_RATE, copiedBytes / 1e6 / meter.seconds());
          return figures;
        });
  }

  private static long segmentBytes(Path data) {
    return Backlog.MISSED.segmentBytes(data);
  }
}
