package io.millrace.backlog;

import java.nio.file.Path;
import java.util.EnumMap;
import java.util.Map;

/**
 * The catch-up of a node whose network has just returned.
 *
 * @param data that node's data directory
 * @param completeData the data directory of a node that has missed nothing
 */
record Reconnection(Brokers brokers, Path data, Path completeData) {
  private static final int INTERVAL_MS = 100;

  /** The rate from the node's first copies until its last, and until it is in sync. */
  Map<Figure, Double> measure(boolean hasLiveWrites) throws Exception {
    long storedBytes = storedBytes();
    Stopwatch.await("the first copies", INTERVAL_MS, () -> storedBytes() > storedBytes);
    return hasLiveWrites ? brokers.quietClient.beside(this::untilInSync) : untilInSync();
  }

  private Map<Figure, Double> untilInSync() throws Exception {
    long completeBytes = Backlog.GAP.segmentBytes(completeData);
    long missingBytes = completeBytes - storedBytes();
    Meter meter = brokers.meter();
    Stopwatch.await("the last copy", INTERVAL_MS, () -> storedBytes() >= completeBytes);
    double copySeconds = meter.seconds();
    Stopwatch.await("in-sync replicas", INTERVAL_MS, () -> brokers.isInSync(Backlog.GAP.topic()));
    Map<Figure, Double> figures = new EnumMap<>(meter.delivered(missingBytes));
    figures.put(Figure.COPY_RATE, missingBytes / 1e6 / copySeconds);
    return figures;
  }

  private long storedBytes() {
    return Backlog.GAP.segmentBytes(data);
  }
}
