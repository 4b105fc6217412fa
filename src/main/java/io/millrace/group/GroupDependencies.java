package io.millrace.group;

import io.millrace.model.config.SettingValues;
import io.millrace.model.group.SubscriptionCodec;
import io.millrace.model.limit.StateMemory;
import java.util.List;
import java.util.UUID;
import java.util.function.Supplier;

/**
 * The dependencies of a group coordinator.
 *
 * @param settings the broker's
 * @param subscriptions reads the subscriptions in the metadata of classic consumers
 * @param assignors the available ones, which {@code group.consumer.assignors} may name
 * @param taskAssignor assigns the tasks of Streams groups
 * @param ids makes the random part of member ids
 * @param rights of members that ACLs bind
 * @param rebalances is told of them before they are committed
 * @param memory the node's
 * @param idleGroups shared by the node's coordinators
 */
public record GroupDependencies(
    SettingValues settings,
    SubscriptionCodec subscriptions,
    List<PartitionAssignor> assignors,
    TaskAssignor taskAssignor,
    Supplier<UUID> ids,
    ReadRights rights,
    RebalanceListener rebalances,
    StateMemory memory,
    IdleGroups idleGroups) {
  public GroupDependencies {
    assignors = List.copyOf(assignors);
  }

  /** The dependencies that all coordinators of one node share. */
  public GroupDependencies(
      SettingValues settings,
      SubscriptionCodec subscriptions,
      List<PartitionAssignor> assignors,
      TaskAssignor taskAssignor,
      Supplier<UUID> ids,
      ReadRights rights,
      RebalanceListener rebalances,
      StateMemory memory) {
    this(
        settings,
        subscriptions,
        assignors,
        taskAssignor,
        ids,
        rights,
        rebalances,
        memory,
        new IdleGroups());
  }
}
