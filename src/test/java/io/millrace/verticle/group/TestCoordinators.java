package io.millrace.verticle.group;

import io.millrace.bus.request.CoordinatorRequest;
import io.millrace.group.GroupCoordinator;
import io.millrace.group.GroupDependencies;
import io.millrace.group.GroupRecord;
import io.millrace.group.assignor.RangeAssignor;
import io.millrace.group.assignor.StickyTaskAssignor;
import io.millrace.group.assignor.UniformAssignor;
import io.millrace.model.Metrics;
import io.millrace.model.TopicName;
import io.millrace.model.TopicPartition;
import io.millrace.model.config.ServerSettings;
import io.millrace.model.config.SettingValues;
import io.millrace.model.group.GroupReply;
import io.millrace.model.group.GroupRequest;
import io.millrace.model.group.OpaqueBytes;
import io.millrace.model.group.SubscriptionCodec;
import io.millrace.model.limit.StateMemory;
import io.millrace.verticle.coordinator.CoordinatorRuntime;
import io.millrace.verticle.coordinator.CoordinatorType;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import java.util.function.Consumer;
import java.util.function.Supplier;

/** Real coordinators, and requests to them. */
public final class TestCoordinators {
  private TestCoordinators() {}

  public static Supplier<GroupCoordinator> of(SettingValues settings) {
    return () ->
        new GroupCoordinator(
            new GroupDependencies(
                settings,
                new NoSubscriptions(),
                List.of(new UniformAssignor(), new RangeAssignor()),
                new StickyTaskAssignor(),
                UUID::randomUUID,
                (access, reader, topic) -> true,
                (groupId, epoch, cause, repeatable) -> {},
                new StateMemory(settings.get(ServerSettings.STATE_MEMORY_BYTES))));
  }

  /** What their runtime needs to know of them. */
  public static CoordinatorType<GroupCoordinator, GroupRecord, GroupReply> type(
      SettingValues settings) {
    return GroupVerticle.type(
        of(settings),
        (effect, origin) -> {
          throw new AssertionError("there are no transactions to ask about: " + effect);
        },
        settings,
        Metrics.NONE);
  }

  /** What handles the requests to them. */
  public static Consumer<CoordinatorRequest> handler(
      CoordinatorRuntime<GroupCoordinator, GroupRecord, GroupReply> runtime) {
    return new GroupRequestHandler(runtime)::onRequest;
  }

  /** A commit by a client that is in no group. */
  public static GroupRequest.CommitOffsets commit(
      String group, String topic, int partition, long offset) {
    return new GroupRequest.CommitOffsets(
        group,
        new GroupRequest.Member("", Optional.empty()),
        GroupRequest.NO_GENERATION,
        List.of(
            new GroupRequest.OffsetCommit(
                new TopicPartition(new TopicName(topic), partition), offset, -1, "")));
  }

  /** Asks for all positions of a group. */
  public static GroupRequest.FetchOffsets positions(String group) {
    return new GroupRequest.FetchOffsets(group, null, GroupRequest.NO_GENERATION, null, false);
  }

  /** Members whose subscriptions nobody can read. */
  private static final class NoSubscriptions implements SubscriptionCodec {
    @Override
    public Optional<Subscription> subscription(OpaqueBytes metadata) {
      return Optional.empty();
    }

    @Override
    public OpaqueBytes assignment(List<TopicPartition> partitions, int version) {
      return OpaqueBytes.EMPTY;
    }

    @Override
    public OpaqueBytes assignedUserData(OpaqueBytes assignment) {
      return OpaqueBytes.EMPTY;
    }

    @Override
    public Optional<List<TopicPartition>> assignedPartitions(OpaqueBytes assignment) {
      return Optional.empty();
    }
  }
}
