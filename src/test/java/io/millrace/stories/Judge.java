package io.millrace.stories;

import io.millrace.testing.Await;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;

/**
 * The transcript of a story, and the first thing that went wrong in it.
 *
 * <p>Threading: any. Each access holds its lock; a story takes that by {@link #change}.
 */
abstract class Judge {
  private final List<String> lines = new ArrayList<>();
  private String violation;

  /** Something that the application should get and has not; null if there is nothing. */
  abstract String missing();

  final synchronized void change(Runnable change) {
    change.run();
  }

  final synchronized void note(String line) {
    lines.add(line);
  }

  final synchronized String transcript() {
    return String.join("\n", lines);
  }

  final void require(boolean holds, String otherwise) {
    if (!holds && violation == null) {
      violation = otherwise;
      lines.add("    WRONG: " + otherwise);
    }
  }

  public final synchronized void onEnd(String reason) {
    require(false, "the subscription has ended: " + reason);
    notifyAll();
  }

  /** Throws if the application has got something wrong. */
  final synchronized void check() {
    if (violation != null) {
      throw new AssertionError(violation);
    }
  }

  /** Waits until nothing is missing, or until that is enough. */
  final synchronized void await(BooleanSupplier isEnough) throws InterruptedException {
    long deadlineNanos = System.nanoTime() + Await.LIMIT.toNanos();
    while (violation == null && missing() != null && !isEnough.getAsBoolean()) {
      long leftNanos = deadlineNanos - System.nanoTime();
      require(leftNanos > 0, "it still lacks " + missing());
      TimeUnit.NANOSECONDS.timedWait(this, leftNanos);
    }
    check();
  }
}
