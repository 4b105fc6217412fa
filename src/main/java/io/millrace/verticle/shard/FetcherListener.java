package io.millrace.verticle.shard;

import io.millrace.model.config.SettingValues;
import io.millrace.model.image.PartitionImage;
import io.millrace.verticle.replication.ReplicaFetcher;

/** The part of a shard that passes its events to its {@link ReplicaFetcher}. */
record FetcherListener(ReplicaFetcher fetcher, LogChanges logChanges) implements ShardListener {
  @Override
  public void onSettings(SettingValues broker) {
    fetcher.onSettings(broker);
  }

  @Override
  public void onFollowed(HostedPartition followed, PartitionImage image) {
    fetcher.onFollowed(logChanges.replicaOf(followed), image);
  }

  @Override
  public void onClosing(HostedPartition closing) {
    fetcher.onClosing(closing.partition().id());
  }
}
