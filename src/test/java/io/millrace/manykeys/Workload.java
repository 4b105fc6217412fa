package io.millrace.manykeys;

/** The keys and the load that both systems get. */
final class Workload {
  static final int WRITERS = 32;
  static final String VALUE = "0123456789".repeat(10);

  /** The key of a number in SQL; see {@link #key}. */
  static final String KEY_IN_SQL = "'order-' || (%s::bigint * 2654435761 %% 1099511627776)";

  private Workload() {}

  /** Different numbers have different keys, which are spread evenly in the order of keys. */
  static String key(long number) {
    return "order-" + number * 2_654_435_761L % (1L << 40);
  }
}
