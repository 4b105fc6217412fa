package io.millrace.verticle.shard;

import io.millrace.model.config.SettingValues;
import io.millrace.model.image.PartitionImage;

/** The receiver of the events of a shard's partitions. */
interface ShardListener {
  void onOpened(HostedPartition opened);

  /** Called when the partition has applied an image, which may have changed its role. */
  void onFollowed(HostedPartition followed, PartitionImage image);

  /** Called when the partition has taken another pointer into the object store. */
  default void onPointer(HostedPartition followed) {}

  /** Called when an image has changed the settings of the broker. */
  default void onSettings(SettingValues broker) {}

  /** Called before the partition's waiting requests are answered. */
  void onClosing(HostedPartition closing);
}
