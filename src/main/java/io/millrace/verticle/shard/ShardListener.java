package io.millrace.verticle.shard;

import io.millrace.model.config.SettingValues;
import io.millrace.model.image.PartitionImage;

/**
 * A part of a shard, such as its fetcher or its queues. {@link Shard} lists the parts. They get
 * each event in the order of that list, and {@link #onClosing} in reverse.
 *
 * <p>Threading: the shard's thread.
 */
interface ShardListener {
  /** Called before the partition's first {@link #onFollowed}. */
  default void onOpened(HostedPartition opened) {}

  /**
   * Called when the partition has applied an image, which may have changed its role and settings.
   */
  default void onFollowed(HostedPartition followed, PartitionImage image) {}

  /** Called when the partition has taken another pointer into the object store. */
  default void onPointer(HostedPartition followed) {}

  /** Called when an image has changed the settings of the broker. */
  default void onSettings(SettingValues broker) {}

  /** Called when all partitions have applied an image. */
  default void onImage() {}

  /** Called at each tick of the {@link ShardTicker}, until the shard stops. */
  default void onTick() {}

  /** Called about every second, until the shard stops. */
  default void onUpkeepTick() {}

  /** Called before the partition's waiting requests are answered. */
  default void onClosing(HostedPartition closing) {}
}
