package io.millrace.share;

import io.millrace.model.TimeSource;
import io.millrace.model.share.ShareObstacle;
import java.util.EnumMap;
import java.util.Map;
import java.util.concurrent.TimeUnit;

/** The obstacles that a queue's partition has met, each for five minutes or until it is over. */
final class Obstacles {
  private static final long KEPT_NANOS = TimeUnit.MINUTES.toNanos(5);

  private final TimeSource time;
  private final Map<ShareObstacle, Noted> noted = new EnumMap<>(ShareObstacle.class);

  private record Noted(String sentence, long atNanos) {}

  Obstacles(TimeSource time) {
    this.time = time;
  }

  /** Notes an obstacle; returns whether it is new. */
  boolean note(ShareObstacle obstacle, String sentence) {
    return noted.put(obstacle, new Noted(sentence, time.monotonicNanos())) == null;
  }

  void clear(ShareObstacle obstacle) {
    noted.remove(obstacle);
  }

  /** Those that last, in a map of the caller's. */
  Map<ShareObstacle, String> present() {
    long nowNanos = time.monotonicNanos();
    noted.values().removeIf(each -> nowNanos - each.atNanos() > KEPT_NANOS);
    Map<ShareObstacle, String> present = new EnumMap<>(ShareObstacle.class);
    noted.forEach((obstacle, each) -> present.put(obstacle, each.sentence()));
    return present;
  }
}
