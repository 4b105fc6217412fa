package io.millrace.group;

import io.millrace.model.config.Setting;
import io.millrace.model.group.SubscriptionCodec;
import io.millrace.model.image.ClusterImage;
import io.millrace.model.image.NodeSettings;
import java.util.ArrayList;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.Supplier;

/** The dependencies, settings and timers that all groups of a coordinator share. */
final class GroupContext {
  private final GroupDependencies parts;
  private final GroupConfig config;
  private final Offsets offsets;
  private final ConsumerGroupConfig consumerConfig;
  private final NodeSettings settings;
  private final Assignors assignors;
  private final Timers timers = new Timers();
  private final List<Consumer<GroupBatch>> inNextBatch = new ArrayList<>();
  private ClusterImage image = ClusterImage.empty();

  GroupContext(GroupDependencies parts, Offsets offsets) {
    this.offsets = offsets;
    this.parts = parts;
    this.config = GroupConfig.of(parts.settings());
    this.consumerConfig = ConsumerGroupConfig.of(parts.settings());
    this.settings = new NodeSettings(parts.settings(), this::image);
    this.assignors = new Assignors(parts.assignors(), consumerConfig.assignorNames());
  }

  Offsets offsets() {
    return offsets;
  }

  GroupConfig config() {
    return config;
  }

  ConsumerGroupConfig consumerConfig() {
    return consumerConfig;
  }

  void onImage(ClusterImage newImage) {
    image = newImage;
  }

  /** The newest image, for what is not decided in a batch. */
  ClusterImage image() {
    return image;
  }

  /** The value of a setting for this group: its own, else the broker's. */
  <T> T setting(String groupId, Setting<T> setting) {
    return settings.ofGroup(image.group(groupId)).get(setting);
  }

  Assignors assignors() {
    return assignors;
  }

  TaskAssignor taskAssignor() {
    return parts.taskAssignor();
  }

  Timers timers() {
    return timers;
  }

  SubscriptionCodec subscriptions() {
    return parts.subscriptions();
  }

  RebalanceListener rebalances() {
    return parts.rebalances();
  }

  ReadRights rights() {
    return parts.rights();
  }

  Supplier<UUID> ids() {
    return parts.ids();
  }

  /**
   * Runs an action at the beginning of the next batch, which becomes due at once: for actions that
   * need the time and come up in a replay, which has none.
   */
  void inNextBatch(Consumer<GroupBatch> action) {
    inNextBatch.add(action);
  }

  boolean isBatchDue() {
    return !inNextBatch.isEmpty();
  }

  void beginBatch(GroupBatch batch) {
    List<Consumer<GroupBatch>> actions = List.copyOf(inNextBatch);
    inNextBatch.clear();
    actions.forEach(action -> action.accept(batch));
  }

  /** The monotonic time that many milliseconds from now. */
  static long after(GroupBatch batch, long delayMs) {
    return batch.nowNanos() + TimeUnit.MILLISECONDS.toNanos(delayMs);
  }
}
