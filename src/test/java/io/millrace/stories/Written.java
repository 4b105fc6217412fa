package io.millrace.stories;

/**
 * A record that a story has written.
 *
 * @param key null outside tables
 * @param value a letter and a number, {@link #VALUE_BYTES} in all; null for a tombstone
 * @param number its place among all records of its story
 */
record Written(
    String topic, int partition, String key, String value, long timestampMs, int number) {
  static final int VALUE_BYTES = 5;
}
