package io.millrace.endpoint.session;

/**
 * A loop that repeats a step as long as it was requested again in the meantime. A step may cause a
 * callback that requests the next step before it returns; without this class each such callback
 * would recurse one level deeper.
 *
 * <p>Threading: one thread.
 */
public final class Pump {
  private final Runnable step;
  private boolean running;
  private boolean asked;

  public Pump(Runnable step) {
    this.step = step;
  }

  public void run() {
    asked = true;
    if (running) {
      return;
    }
    running = true;
    try {
      while (asked) {
        asked = false;
        step.run();
      }
    } finally {
      running = false;
    }
  }
}
