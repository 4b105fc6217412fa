package io.millrace.server;

import io.millrace.model.Metrics;
import java.io.OutputStream;
import java.io.PrintStream;
import java.util.ArrayDeque;
import java.util.Arrays;
import java.util.concurrent.TimeUnit;
import java.util.function.LongConsumer;

/**
 * An output that never blocks its writers: a thread of its own passes their lines on. A log driver
 * or a terminal that stops reading would otherwise stop the event loops. A line that finds no room
 * is dropped and counted.
 *
 * <p>Threading: thread-safe. Each write is one whole line.
 */
final class QueuedOutput extends OutputStream {
  private final PrintStream target;
  private final long maxBytes;
  private final LongConsumer whenReadAgain;
  private final ArrayDeque<byte[]> lines = new ArrayDeque<>();

  /** The bytes that wait, with those that are being written. */
  private long pendingBytes;

  private long untoldLines;
  private Metrics.Counter dropped = amount -> {};

  /**
   * @param whenReadAgain gets the number of dropped lines, once those before them are written
   */
  QueuedOutput(PrintStream target, long maxBytes, LongConsumer whenReadAgain) {
    this.target = target;
    this.maxBytes = maxBytes;
    this.whenReadAgain = whenReadAgain;
  }

  void start() {
    Thread writer = new Thread(this::passOn, "log-output");
    writer.setDaemon(true);
    writer.start();
  }

  synchronized void countIn(Metrics.Counter counter) {
    dropped = counter;
    counter.add(untoldLines);
  }

  @Override
  public void write(int oneByte) {
    write(new byte[] {(byte) oneByte}, 0, 1);
  }

  @Override
  public synchronized void write(byte[] bytes, int offset, int length) {
    if (pendingBytes > 0 && pendingBytes + length > maxBytes) {
      untoldLines++;
      dropped.add(1);
    } else if (length > 0) {
      lines.add(Arrays.copyOfRange(bytes, offset, offset + length));
      pendingBytes += length;
      notifyAll();
    }
  }

  /** Waits until all lines are written, or for this time. */
  synchronized void awaitWritten(long timeoutMs) {
    long deadlineNanos = System.nanoTime() + TimeUnit.MILLISECONDS.toNanos(timeoutMs);
    try {
      while (pendingBytes > 0 && deadlineNanos - System.nanoTime() > 0) {
        TimeUnit.NANOSECONDS.timedWait(this, deadlineNanos - System.nanoTime());
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }

  private void passOn() {
    while (true) {
      byte[] line = take();
      target.write(line, 0, line.length);
      target.flush();
      long untold = takeUntold();
      if (untold > 0) {
        whenReadAgain.accept(untold);
      }
      onWritten(line.length);
    }
  }

  private synchronized byte[] take() {
    try {
      while (lines.isEmpty()) {
        wait();
      }
      return lines.remove();
    } catch (InterruptedException e) {
      throw new IllegalStateException("nobody interrupts this thread", e);
    }
  }

  private synchronized long takeUntold() {
    long untold = lines.isEmpty() ? untoldLines : 0;
    untoldLines -= untold;
    return untold;
  }

  private synchronized void onWritten(int sizeBytes) {
    pendingBytes -= sizeBytes;
    notifyAll();
  }
}
