package io.millrace.testing;

import java.util.Random;
import java.util.SplittableRandom;

/** Random numbers that a seed gives. */
public final class Seeds {
  private static final int FACTOR = Integer.getInteger("millrace.seeds.factor", 1);

  private Seeds() {}

  /** The number of seeds to try: {@code usual}, times {@code -Dmillrace.seeds.factor}. */
  public static int count(int usual) {
    return Math.multiplyExact(usual, FACTOR);
  }

  /**
   * A number of seeds that is {@code few} in CI, and {@code all} with any {@code
   * -Dmillrace.seeds.factor}. The release check sets that for each test class that calls this.
   */
  public static int sample(int few, int all) {
    return System.getProperty("millrace.seeds.factor") == null ? few : all;
  }

  /**
   * Different courses for neighbouring seeds. The first numbers of a {@link Random} are nearly the
   * same for all small seeds: of its first boolean each of 0 to 4,095 says yes.
   */
  public static Random random(long seed) {
    return new Random(new SplittableRandom(seed).nextLong());
  }
}
