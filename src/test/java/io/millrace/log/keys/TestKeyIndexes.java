package io.millrace.log.keys;

import io.millrace.log.Disk;
import io.millrace.log.KeyIndexFolder;
import io.millrace.log.simulation.SimulatedDisk;
import io.millrace.model.Metrics;
import io.millrace.model.PartitionId;
import io.millrace.model.TopicId;
import io.millrace.model.config.BrokerSettings;
import io.millrace.model.config.SettingValues;
import io.millrace.model.limit.StateMemory;
import io.millrace.model.memory.MemoryPlan;
import java.nio.file.Path;
import java.util.Map;
import java.util.Optional;

/** The resources of a node's key indexes, for tests. */
public final class TestKeyIndexes {
  public static final Path DATA = Path.of("/data");

  /** The partition whose files a disk may have. */
  public static final PartitionId PARTITION = new PartitionId(new TopicId(1, 2), 0);

  private TestKeyIndexes() {}

  /** With the default limits. */
  public static NodeKeyIndexes roomy() {
    return of(0, new StateMemory(0));
  }

  /**
   * @param limitBytes {@code key.index.memory.bytes}
   */
  public static NodeKeyIndexes of(long limitBytes, StateMemory memory) {
    return of(limitBytes, memory, new SimulatedDisk());
  }

  /** With the files that are on this disk. */
  public static NodeKeyIndexes of(long limitBytes, StateMemory memory, Disk disk) {
    SettingValues settings =
        BrokerSettings.of(Map.of("key.index.memory.bytes", Long.toString(limitBytes)));
    return of(settings, memory, disk);
  }

  public static NodeKeyIndexes of(SettingValues broker, StateMemory memory, Disk disk) {
    KeyIndexFolder folder = new KeyIndexFolder(disk, DATA, name -> Optional.of(PARTITION));
    return new NodeKeyIndexes(
        broker, MemoryPlan.ofProcess(broker), memory, folder, Metrics.NONE, () -> 1);
  }
}
