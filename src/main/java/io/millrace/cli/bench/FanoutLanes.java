package io.millrace.cli.bench;

import org.jspecify.annotations.Nullable;

/**
 * The lanes that the messages of {@code bench fanout} take in turn, and within which they must
 * arrive in order. Without keys each partition is a lane, and every consumer reads all. With keys
 * each key is one, and only the consumer of that number reads it.
 *
 * @param keys 0 if messages have none
 */
record FanoutLanes(int partitions, int keys) {
  boolean isKeyed() {
    return keys > 0;
  }

  int count() {
    return isKeyed() ? keys : partitions;
  }

  int laneOf(long sequence) {
    return (int) (sequence % count());
  }

  int partition(int lane) {
    return lane % partitions;
  }

  @Nullable String key(int lane) {
    return isKeyed() ? "k" + lane : null;
  }

  /** The first of the lanes that a consumer reads. */
  int firstOf(int consumer) {
    return isKeyed() ? consumer : 0;
  }

  int perConsumer() {
    return isKeyed() ? 1 : partitions;
  }

  /** The deliveries that so many messages make. */
  long deliveries(long messages, int consumers) {
    return isKeyed() ? messages : messages * consumers;
  }
}
