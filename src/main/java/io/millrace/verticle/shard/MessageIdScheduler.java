package io.millrace.verticle.shard;

import io.millrace.model.TimeSource;
import io.millrace.model.config.TopicSettings;
import io.millrace.model.image.PartitionImage;
import io.millrace.partition.MessageIdMemory;
import io.millrace.partition.MessageIds;
import io.millrace.partition.Partition;
import io.millrace.partition.PartitionLogs;
import java.security.SecureRandom;
import java.util.LinkedHashSet;
import java.util.Set;

/**
 * The scheduler of a shard's message ids: opens and closes them as their topics' settings say,
 * expires them, and runs the reads of new leaders, one at a time and by turns.
 *
 * <p>Threading: the shard's thread.
 */
final class MessageIdScheduler implements ShardListener {
  private final MessageIdMemory memory;
  private final PartitionLogs logs;
  private final Tasks tasks;
  private final TimeSource time;
  private final Set<MessageIds> open = new LinkedHashSet<>();
  private final Set<MessageIds> due = new LinkedHashSet<>();
  private boolean isReading;

  MessageIdScheduler(ShardEnvironment environment, Tasks tasks) {
    this.memory = environment.limits().messageIds();
    this.logs = environment.logs();
    this.tasks = tasks;
    this.time = environment.time();
  }

  @Override
  public void onFollowed(HostedPartition followed, PartitionImage image) {
    Partition partition = followed.partition();
    MessageIds ids = partition.messageIds();
    if (partition.settings().get(TopicSettings.MESSAGE_ID_WINDOW_MS) == 0) {
      onClosing(followed);
      return;
    } else if (ids == null) {
      ids =
          MessageIds.open(
              partition, memory, time, new SecureRandom().nextLong(), logs::isNearlyFull);
      open.add(ids);
    }
    ids.maintain();
    due.add(ids);
    proceed();
  }

  @Override
  public void onClosing(HostedPartition closing) {
    MessageIds ids = closing.partition().messageIds();
    if (ids != null) {
      ids.close();
      open.remove(ids);
      due.remove(ids);
    }
  }

  /** This also repeats failed reads, and notices the roles that begin without an image. */
  @Override
  public void onUpkeepTick() {
    open.forEach(MessageIds::maintain);
    due.addAll(open);
    proceed();
  }

  private void proceed() {
    while (!isReading && !due.isEmpty()) {
      MessageIds ids = due.iterator().next();
      due.remove(ids);
      ids.maintain();
      ids.nextRead()
          .ifPresent(
              task -> {
                isReading = true;
                tasks.run(
                    Tasks.Pool.READ,
                    task,
                    block -> {
                      isReading = false;
                      ids.onRead(block);
                      if (open.contains(ids)) {
                        due.add(ids);
                      }
                      proceed();
                    },
                    failure -> {
                      isReading = false;
                      ids.onReadFailed(failure);
                      proceed();
                    });
              });
    }
  }
}
