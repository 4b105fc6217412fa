package io.millrace.model.system;

import java.io.IOException;
import java.util.function.Predicate;

/** Disk space that is given up as soon as a write needs it. Safe from any thread; blocking. */
@FunctionalInterface
public interface SpareSpace {
  SpareSpace NONE = () -> false;

  /** Frees some of the space; false if none was left. */
  boolean release();

  /** A write that can be repeated after it has found the disk full. */
  @FunctionalInterface
  interface Write {
    void run() throws IOException;
  }

  /**
   * Repeats a write that has found the disk full, until it succeeds or no space is left to free. It
   * is repeated at least once, since another thread may just have freed the last of it.
   *
   * @param isFull whether a failure says that the disk is full
   */
  default void retry(Write write, Predicate<IOException> isFull) throws IOException {
    while (true) {
      boolean hasFreed = release();
      try {
        write.run();
        return;
      } catch (IOException e) {
        if (!hasFreed || !isFull.test(e)) {
          throw e;
        }
      }
    }
  }
}
