package io.millrace.log.simulation;

import io.millrace.log.Flush;
import io.millrace.log.PartitionLog;
import io.millrace.log.WriteAheadLog;
import io.millrace.log.directory.DataDirectory;
import io.millrace.model.PartitionId;
import java.io.IOException;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Set;

/** A shard's group of flushes, for a data directory that runs on the caller's thread. */
public final class SharedFlushes {
  private SharedFlushes() {}

  /** Makes the logs durable, and returns those whose tails the write-ahead log has taken. */
  public static Set<PartitionId> run(
      DataDirectory directory, Map<PartitionId, ? extends PartitionLog> logs) throws IOException {
    WriteAheadLog wal = directory.writeAheadLog().orElseThrow();
    Map<PartitionId, Flush> flushes = new LinkedHashMap<>();
    logs.forEach(
        (id, log) -> {
          wal.admits(id, log.smallTailBytes());
          flushes.put(id, log.beginAwaitedFlush());
        });
    Map<PartitionId, Long> durableEnds = new HashMap<>();
    wal.submit(flushes, durableEnds::putAll);
    for (PartitionId id : flushes.keySet()) {
      logs.get(id)
          .flushed(durableEnds.containsKey(id) ? durableEnds.get(id) : flushes.get(id).run());
    }
    return durableEnds.keySet();
  }
}
