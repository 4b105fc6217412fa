package io.millrace.log.keys;

import io.millrace.model.Metrics;
import io.millrace.model.StateMemory;
import io.millrace.model.config.BrokerSettings;
import io.millrace.model.config.SettingValues;
import java.util.Map;

/** The resources of a node's key indexes, for tests. */
public final class TestKeyIndexes {
  private TestKeyIndexes() {}

  /** With the default limits. */
  public static NodeKeyIndexes roomy() {
    return of(0, new StateMemory(0));
  }

  /**
   * @param limitBytes {@code key.index.memory.bytes}
   */
  public static NodeKeyIndexes of(long limitBytes, StateMemory memory) {
    SettingValues settings =
        BrokerSettings.of(Map.of("key.index.memory.bytes", Long.toString(limitBytes)));
    return new NodeKeyIndexes(settings, memory, Metrics.NONE, () -> 1);
  }
}
