package io.millrace.verticle.shard;

import io.millrace.model.PartitionId;
import io.millrace.model.config.SettingValues;
import io.millrace.model.image.PartitionImage;
import java.util.function.Consumer;

/** A listener that forwards partition events of a shard to its maintenance, fetchers and queues. */
record PartitionListeners(
    ShardMaintenance upkeep,
    ReplicaFetcher fetcher,
    MirrorFetcher mirrors,
    TierScheduler tiers,
    ReplicaMoves moves,
    Consumer<PartitionId> closeQueues)
    implements ShardListener {
  @Override
  public void onOpened(HostedPartition opened) {
    upkeep.onOpened(opened);
  }

  @Override
  public void onFollowed(HostedPartition followed, PartitionImage image) {
    tiers.onFollowed(followed);
    upkeep.onFollowed(followed, image);
    fetcher.onFollowed(followed, image);
    mirrors.onFollowed(followed);
    moves.onFollowed(followed, image);
  }

  @Override
  public void onPointer(HostedPartition followed) {
    tiers.onFollowed(followed);
  }

  @Override
  public void onClosing(HostedPartition closing) {
    closeQueues.accept(closing.partition().id());
    fetcher.onClosing(closing);
    mirrors.onClosing(closing);
    tiers.onClosing(closing);
    moves.onClosing(closing);
    upkeep.onClosing(closing);
  }

  @Override
  public void onSettings(SettingValues broker) {
    upkeep.onSettings(broker);
    fetcher.onSettings(broker);
    tiers.onSettings(broker);
  }
}
