package io.millrace.log.keys;

import io.millrace.record.KeyHash;
import java.nio.ByteBuffer;

/**
 * A summary of a partition's keys, which tells whether {@link KeyHash} assigns all of them to it.
 * It assigns a key there if the number of partitions divides the distance from its hash to the
 * partition, so the greatest common divisor of the distances is enough.
 *
 * <p>Threading: one thread at a time.
 */
public final class KeyHashes {
  private int divisor;

  void add(ByteBuffer key, int partition) {
    addDistance(Math.abs((KeyHash.murmur2(key) & Integer.MAX_VALUE) - partition));
  }

  public void addAll(KeyHashes others) {
    addDistance(others.divisor);
  }

  /** The whole summary; {@link #addDistance} adds it to another. */
  int divisor() {
    return divisor;
  }

  void addDistance(int distance) {
    int larger = distance;
    while (divisor != 0) {
      int rest = larger % divisor;
      larger = divisor;
      divisor = rest;
    }
    divisor = larger;
  }

  /** Whether some key's hash is that of another of so many partitions. */
  public boolean hasMisplaced(int partitions) {
    return divisor % partitions != 0;
  }
}
