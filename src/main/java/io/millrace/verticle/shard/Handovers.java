package io.millrace.verticle.shard;

import io.millrace.model.PartitionId;
import io.millrace.model.TimeSource;
import io.millrace.model.image.PartitionImage;
import io.millrace.partition.Handover;
import io.millrace.partition.Partition;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.LongSupplier;

/**
 * The {@link Handover}s of a shard's partitions, and the writes that wait for them. Such a write is
 * refused only once the endpoints see the new leader, so that the reply can name it.
 *
 * <p>Threading: the shard's thread.
 */
final class Handovers implements ShardListener {
  /** The partitions that hold writes at once. More would wait longer for the controller. */
  static final int MAX_HOLDING = 100;

  /** The longest wait for the endpoints, which see an image only after the slowest shard. */
  private static final long PUBLICATION_NANOS = 200_000_000;

  private final int shard;
  private final ReplicationEnvironment cluster;
  private final TimeSource time;
  private final LongSupplier imageVersion;
  private final Runnable onReleased;
  private final Set<Partition> open = new LinkedHashSet<>();
  private final Set<Partition> underWay = new LinkedHashSet<>();
  private final Set<PartitionId> holding = new HashSet<>();
  private final Map<PartitionId, Decided> decided = new HashMap<>();
  private boolean isLeaving;

  /** A handover that the image of this version has ended. */
  private record Decided(long imageVersion, long untilNanos) {}

  /**
   * @param imageVersion of the image that the shard is applying
   * @param onReleased called when the writes of a partition may have stopped waiting
   */
  Handovers(
      int shard,
      ReplicationEnvironment cluster,
      TimeSource time,
      LongSupplier imageVersion,
      Runnable onReleased) {
    this.shard = shard;
    this.cluster = cluster;
    this.time = time;
    this.imageVersion = imageVersion;
    this.onReleased = onReleased;
  }

  /** Whether new writes of a partition wait. Without a lease, no decision may ever come. */
  boolean holds(PartitionId id) {
    return !(holding.isEmpty() && decided.isEmpty())
        && (holding.contains(id) || decided.containsKey(id))
        && cluster.lease().isValid();
  }

  @Override
  public void onOpened(HostedPartition opened) {
    open.add(opened.partition());
  }

  @Override
  public void onFollowed(HostedPartition followed, PartitionImage image) {
    Partition partition = followed.partition();
    if (partition.handover().isUnderWay()) {
      underWay.add(partition);
    }
    if (!partition.handover().holdsWrites()) {
      onDecided(partition.id());
    }
  }

  @Override
  public void onClosing(HostedPartition closing) {
    open.remove(closing.partition());
    underWay.remove(closing.partition());
    onDecided(closing.partition().id());
  }

  private void onDecided(PartitionId id) {
    if (holding.remove(id)) {
      long untilNanos = time.monotonicNanos() + PUBLICATION_NANOS;
      decided.put(id, new Decided(imageVersion.getAsLong(), untilNanos));
    }
  }

  @Override
  public void onImage() {
    advance();
  }

  @Override
  public void onTick() {
    WriteDrain drain = cluster.drain();
    if (drain.isLeaving() && !isLeaving) {
      isLeaving = true;
      open.forEach(partition -> partition.handover().leave());
      underWay.addAll(open);
    }
    advance();
    if (isLeaving && underWay.isEmpty() && decided.isEmpty()) {
      drain.onHandedOver(shard);
    }
  }

  private void advance() {
    if (underWay.isEmpty() && decided.isEmpty()) {
      return;
    }
    for (Partition partition : List.copyOf(underWay)) {
      Handover handover = partition.handover();
      handover
          .advance(holding.size() < MAX_HOLDING)
          .ifPresent(request -> cluster.controller().propose(request, refused -> {}));
      if (handover.holdsWrites()) {
        holding.add(partition.id());
      } else {
        holding.remove(partition.id());
      }
      if (!handover.isUnderWay()) {
        underWay.remove(partition);
      }
    }
    long publishedVersion = cluster.drain().publishedVersion();
    long nowNanos = time.monotonicNanos();
    decided
        .values()
        .removeIf(
            one -> one.imageVersion() <= publishedVersion || nowNanos - one.untilNanos() >= 0);
    onReleased.run();
  }
}
