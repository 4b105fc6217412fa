package io.millrace.cli.bench;

import org.jspecify.annotations.Nullable;

/**
 * The destination of the messages of {@code bench fanout}: a topic, or a subject of NATS.
 * Threading: the command's.
 */
interface FanoutSink extends AutoCloseable {
  /**
   * Sends one at once; does not wait for its acknowledgement.
   *
   * @throws IllegalStateException if an earlier one was refused
   */
  void send(int partition, @Nullable String key, byte[] value) throws InterruptedException;

  /**
   * Waits for the acknowledgements of all.
   *
   * @throws IllegalStateException if one was refused
   */
  void flush() throws InterruptedException;

  @Override
  void close();
}
