package io.millrace.verticle.shard;

import io.millrace.link.MirrorPartition;
import io.millrace.link.Mirrors;
import io.millrace.link.SourceReply;
import io.millrace.link.SourceRequest;
import io.millrace.model.PartitionId;
import io.millrace.model.TimeSource;
import io.millrace.model.image.PartitionImage;
import io.millrace.model.link.MirrorImage;
import io.millrace.partition.Partition;
import java.io.IOException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The fetcher for the mirrors that a shard leads: keeps one request to the source under way for
 * each partition, and tells the node how they stand.
 *
 * <p>Threading: the shard's thread.
 */
final class MirrorFetcher implements ShardListener {
  private static final Logger LOGGER = LoggerFactory.getLogger(MirrorFetcher.class);
  private static final long RETRY_NANOS = TimeUnit.MILLISECONDS.toNanos(250);
  private static final long IDLE_NANOS = TimeUnit.SECONDS.toNanos(1);

  private final Mirrors mirrors;
  private final TimeSource time;
  private final Tasks tasks;
  private final FlushScheduler flushes;
  private final LogChanges deletions;
  private final Consumer<Runnable> handBack;
  private final Map<PartitionId, Copy> copies = new HashMap<>();
  private final Set<Copy> waiting = new LinkedHashSet<>();
  private final List<Arrived> arrived = new ArrayList<>(); // Guarded by itself.

  /** A reply of the source that the shard has not taken yet. */
  private record Arrived(Copy copy, SourceReply reply, Runnable release) {}

  /** One partition for as long as it is a mirror and led here. */
  private static final class Copy {
    final HostedPartition hosted;
    final MirrorPartition mirror;
    boolean isAsking;
    long dueNanos;

    Copy(HostedPartition hosted, MirrorPartition mirror) {
      this.hosted = hosted;
      this.mirror = mirror;
    }
  }

  /**
   * @param handBack runs a task on the shard's thread, in a later event
   */
  MirrorFetcher(
      ShardEnvironment environment,
      Tasks tasks,
      FlushScheduler flushes,
      LogChanges deletions,
      Consumer<Runnable> handBack) {
    this.mirrors = environment.mirrors();
    this.time = environment.time();
    this.tasks = tasks;
    this.flushes = flushes;
    this.deletions = deletions;
    this.handBack = handBack;
  }

  @Override
  public void onFollowed(HostedPartition hosted, PartitionImage partition) {
    MirrorImage image = hosted.partition().mirror().led().orElse(null);
    if (image == null) {
      onClosing(hosted);
      return;
    }
    Copy copy = copies.get(hosted.partition().id());
    if (copy == null) {
      begin(new Copy(hosted, new MirrorPartition(hosted.partition(), image, time)));
    } else {
      copy.mirror.follow(image);
      proceed(copy);
    }
  }

  private void begin(Copy copy) {
    Partition partition = copy.hosted.partition();
    copies.put(partition.id(), copy);
    copy.isAsking = true;
    report(copy);
    tasks.run(
        Tasks.Pool.READ,
        copy.mirror.readLastBatch(),
        header -> {
          header.ifPresent(copy.mirror::onLastBatch);
          copy.isAsking = false;
          proceed(copy);
        },
        failure -> {
          LOGGER.warn(
              "cannot compare the end of a mirror with its source: {}", partition.name(), failure);
          copy.isAsking = false;
          proceed(copy);
        });
  }

  @Override
  public void onClosing(HostedPartition hosted) {
    Copy copy = copies.remove(hosted.partition().id());
    if (copy != null) {
      waiting.remove(copy);
      mirrors.forget(hosted.partition().id());
    }
  }

  @Override
  public void onTick() {
    if (!waiting.isEmpty()) {
      long nowNanos = time.monotonicNanos();
      waiting.stream()
          .filter(copy -> nowNanos - copy.dueNanos >= 0)
          .toList()
          .forEach(this::proceed);
    }
  }

  private void proceed(Copy copy) {
    isolated(copy, () -> askAgain(copy));
  }

  /**
   * Runs a step of one partition. If it fails, that partition tries again later, and the others go
   * on.
   */
  private void isolated(Copy copy, Runnable step) {
    try {
      step.run();
    } catch (RuntimeException e) {
      LOGGER.error(
          "a mirror will try again after an unexpected error: {}",
          copy.hosted.partition().name(),
          e);
      if (copies.get(copy.hosted.partition().id()) == copy) {
        await(copy, IDLE_NANOS);
      }
    }
  }

  private void askAgain(Copy copy) {
    if (!isLed(copy)) {
      return;
    }
    copy.mirror
        .newStartOffset()
        .ifPresent(
            start ->
                deletions.delete(
                    copy.hosted, copy.hosted.partition().mirror().deleteBefore(start)));
    SourceRequest request = copy.isAsking ? null : copy.mirror.nextRequest().orElse(null);
    if (request != null) {
      waiting.remove(copy);
      mirrors
          .source(copy.mirror.link())
          .fetch(request, (reply, release) -> onArrived(new Arrived(copy, reply, release)));
      copy.isAsking = true;
    } else if (!copy.isAsking) {
      await(copy, copy.mirror.isCopying() ? 0 : IDLE_NANOS);
    }
    report(copy);
  }

  /** A replica that goes offline stops leading without a new image. */
  private boolean isLed(Copy copy) {
    if (copies.get(copy.hosted.partition().id()) != copy) {
      return false;
    }
    boolean isLed = copy.hosted.partition().mirror().led().isPresent();
    if (!isLed) {
      onClosing(copy.hosted);
    }
    return isLed;
  }

  /** Called on the link's thread. */
  private void onArrived(Arrived reply) {
    boolean isFirst;
    synchronized (arrived) {
      isFirst = arrived.isEmpty();
      arrived.add(reply);
    }
    if (isFirst) {
      handBack.accept(this::takeArrived);
    }
  }

  /**
   * Applies all replies in one event, and only then asks again, so that readers and the link's
   * thread are each woken once for all partitions of a fetch.
   */
  private void takeArrived() {
    List<Arrived> replies;
    synchronized (arrived) {
      replies = List.copyOf(arrived);
      arrived.clear();
    }
    List<Copy> goingOn = new ArrayList<>(replies.size());
    try {
      for (Arrived each : replies) {
        Copy copy = each.copy();
        copy.isAsking = false;
        isolated(
            copy,
            () -> {
              if (isLed(copy) && apply(copy, each.reply())) {
                goingOn.add(copy);
              } else if (isLed(copy)) {
                await(copy, RETRY_NANOS);
                report(copy);
              }
            });
      }
      goingOn.forEach(this::proceed);
    } finally {
      replies.forEach(each -> each.release().run());
    }
  }

  private boolean apply(Copy copy, SourceReply reply) {
    Partition partition = copy.hosted.partition();
    long endBefore = partition.log().endOffset();
    long sizeBefore = partition.log().sizeBytes();
    boolean goesOn = false;
    try {
      goesOn = copy.mirror.onReply(reply);
    } catch (RuntimeException e) {
      LOGGER.error("taking partition offline after an unexpected error: {}", partition.name(), e);
      partition.onFailed(new IOException("an invariant of the log is broken: " + e, e));
    }
    if (partition.log().endOffset() > endBefore) {
      copy.hosted
          .meters()
          .appended(partition.log().sizeBytes() - sizeBefore, copy.mirror.takeRecordCount());
      flushes.touched(copy.hosted);
    }
    return goesOn;
  }

  private void await(Copy copy, long delayNanos) {
    copy.dueNanos = time.monotonicNanos() + delayNanos;
    waiting.add(copy);
  }

  private void report(Copy copy) {
    mirrors.report(copy.hosted.partition().id(), copy.mirror.status());
  }
}
