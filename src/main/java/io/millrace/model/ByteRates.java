package io.millrace.model;

/** The traffic of a partition or a node: what producers write to it, and what consumers read. */
public record ByteRates(long bytesInPerSecond, long bytesOutPerSecond) {
  public static final ByteRates NONE = new ByteRates(0, 0);

  public ByteRates plus(ByteRates other) {
    return new ByteRates(
        bytesInPerSecond + other.bytesInPerSecond, bytesOutPerSecond + other.bytesOutPerSecond);
  }

  /** Both directions together. */
  public long bytesPerSecond() {
    return bytesInPerSecond + bytesOutPerSecond;
  }
}
