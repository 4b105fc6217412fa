package io.millrace.log.journal;

import java.util.OptionalLong;

/**
 * The order of a data directory's generations. Their numbers begin at random and wrap around. Each
 * process begins a random distance above the one before.
 */
public final class GenerationNumbers {
  /** The most generations of one process. */
  static final long PER_PROCESS = 1L << 32;

  private static final long MAX_RANDOM_STEP = 1L << 40;

  /** Numbers further apart count as unrelated, as they are after a loss of the checkpoints. */
  private static final long MAX_DISTANCE = 1L << 50;

  private GenerationNumbers() {}

  /** The first number of a process, by the last one that the checkpoints have. */
  public static long firstAfter(OptionalLong last, long random) {
    return last.isEmpty()
        ? random
        : last.getAsLong() + 2 * PER_PROCESS + Math.floorMod(random, MAX_RANDOM_STEP);
  }

  static boolean isLater(long number, long other) {
    long distance = number - other;
    return distance > 0 && distance < MAX_DISTANCE;
  }
}
