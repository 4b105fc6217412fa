package io.millrace.verticle.shard;

import io.millrace.log.LogTask;
import io.millrace.log.LostRecordsException;
import io.millrace.log.PartitionLog;
import io.millrace.model.PartitionId;
import io.millrace.model.TopicPartition;
import io.millrace.model.config.SettingValues;
import io.millrace.model.image.ClusterImage;
import io.millrace.model.image.PartitionImage;
import io.millrace.model.status.RecordLoss;
import io.millrace.partition.InMemoryLog;
import io.millrace.partition.PartitionLogs;
import io.millrace.workload.Progress;
import java.io.IOException;
import java.util.Collection;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.function.UnaryOperator;

/** Logs without disks, that a test can hold up and break. */
public final class InMemoryLogs implements PartitionLogs {
  final Map<PartitionId, InMemoryLog> logs = new ConcurrentHashMap<>();
  final Map<PartitionId, Progress> checkpoints = new ConcurrentHashMap<>();
  final Set<PartitionId> lacking = ConcurrentHashMap.newKeySet();
  final Set<PartitionId> removed = ConcurrentHashMap.newKeySet();
  final Map<PartitionId, RecordLoss> lost = new ConcurrentHashMap<>();
  volatile CountDownLatch openings = new CountDownLatch(0);
  volatile boolean failsToOpen;
  volatile boolean isNearlyFull;
  volatile UnaryOperator<PartitionLog> wrapper = UnaryOperator.identity();

  @Override
  public LogTask<OpenedLog> open(
      PartitionId id, TopicPartition name, SettingValues settings, ClusterImage image) {
    return () -> {
      if (failsToOpen) {
        throw new IOException("the segment is unreadable");
      }
      RecordLoss loss = lost.get(id);
      if (loss != null) {
        throw new LostRecordsException("a segment is missing", loss);
      }
      await(openings);
      InMemoryLog log = new InMemoryLog();
      logs.put(id, log);
      return new OpenedLog(wrapper.apply(log), 0);
    };
  }

  @Override
  public boolean isNearlyFull() {
    return isNearlyFull;
  }

  private static void await(CountDownLatch latch) throws IOException {
    try {
      if (!latch.await(20, TimeUnit.SECONDS)) {
        throw new IOException("held up for too long");
      }
    } catch (InterruptedException e) {
      throw new IOException(e);
    }
  }

  @Override
  public LogTask<?> remove(Collection<PartitionId> ids, ClusterImage image) {
    return () -> {
      removed.addAll(ids);
      return logs.keySet().removeAll(ids);
    };
  }

  @Override
  public LogTask<?> copyAnew(
      PartitionId id, TopicPartition name, PartitionImage partition, String why) {
    throw new UnsupportedOperationException("these logs are never replaced");
  }

  @Override
  public LogTask<?> acceptLoss(PartitionId id, TopicPartition name, int leaderEpoch) {
    return () -> Optional.ofNullable(lost.remove(id));
  }

  @Override
  public LogTask<?> lacksCommitted(PartitionId id, boolean isSo) {
    return () -> isSo ? lacking.add(id) : lacking.remove(id);
  }

  @Override
  public LogTask<?> checkpoint(Map<PartitionId, Progress> changed) {
    return () -> {
      checkpoints.putAll(changed);
      return true;
    };
  }
}
