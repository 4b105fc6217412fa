package io.millrace.testing;

import java.nio.file.Path;
import java.util.HashMap;
import java.util.Map;

/** Settings that a test names in one line. */
public final class SettingPairs {
  /** The event loops of a broker in tests; by default a small machine would have only one. */
  public static final String LOOPS = "4";

  private static final String INTERNAL_PARTITIONS = "6";

  private SettingPairs() {}

  /** A map of names and values, given in turn. */
  public static Map<String, String> of(String... namesAndValues) {
    return over(Map.of(), namesAndValues);
  }

  /** The same, over settings that all tests of a class have. */
  public static Map<String, String> over(Map<String, String> usual, String... namesAndValues) {
    Map<String, String> settings = new HashMap<>(usual);
    for (int i = 0; i < namesAndValues.length; i += 2) {
      settings.put(namesAndValues[i], namesAndValues[i + 1]);
    }
    return settings;
  }

  /**
   * The settings of a broker that listens on free ports. Its internal topics have few partitions,
   * since each is a log to create, sync and close. The tests of processes keep the defaults.
   */
  public static Map<String, String> ofBroker(Path data, String... more) {
    return over(
        Map.of(
            "data.dir",
            data.toString(),
            "tcp.port",
            "0",
            "http.port",
            "0",
            "kafka.port",
            "0",
            "event.loops",
            LOOPS,
            "log.write.journal.bytes",
            "4194304",
            "offsets.topic.num.partitions",
            INTERNAL_PARTITIONS,
            "transaction.state.log.num.partitions",
            INTERNAL_PARTITIONS,
            "share.coordinator.state.topic.num.partitions",
            INTERNAL_PARTITIONS),
        more);
  }
}
