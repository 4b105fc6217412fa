package io.millrace.endpoint.session;

import io.millrace.bus.client.CoordinatorLocation;
import io.millrace.bus.client.GroupClient;
import io.millrace.bus.client.MetadataClient;
import io.millrace.coordinator.CoordinatorResult;
import io.millrace.coordinator.Reply;
import io.millrace.group.GroupCoordinator;
import io.millrace.group.GroupDependencies;
import io.millrace.group.GroupRecord;
import io.millrace.group.assignor.RangeAssignor;
import io.millrace.group.assignor.StickyTaskAssignor;
import io.millrace.group.assignor.UniformAssignor;
import io.millrace.model.ErrorCode;
import io.millrace.model.NodeId;
import io.millrace.model.PartitionId;
import io.millrace.model.StreamException;
import io.millrace.model.TimeSource;
import io.millrace.model.TopicId;
import io.millrace.model.config.ServerSettings;
import io.millrace.model.config.SettingValues;
import io.millrace.model.group.GroupReply;
import io.millrace.model.group.GroupRequest;
import io.millrace.model.group.GroupState;
import io.millrace.model.group.GroupType;
import io.millrace.model.limit.StateMemory;
import io.millrace.protocol.kafka.ConsumerProtocolCodec;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.UUID;
import java.util.function.Predicate;

/**
 * One real coordinator without a log, on the test's thread, that answers at once unless it is told
 * to fail.
 */
public final class FakeGroups implements GroupClient {
  private final GroupCoordinator coordinator;
  private final TimeSource time;
  private final Map<Long, Promise<GroupReply>> waiting = new HashMap<>();
  private long nextId;

  /** Every question that reached the coordinator. */
  public final List<GroupRequest<?>> asked = new ArrayList<>();

  /** How the next questions fail. */
  public final ArrayDeque<ErrorCode> failures = new ArrayDeque<>();

  /** The requests that end in an exception without a code. */
  public Predicate<GroupRequest<?>> isBroken = request -> false;

  FakeGroups(SettingValues settings, MetadataClient metadata, TimeSource time) {
    this.time = time;
    this.coordinator =
        new GroupCoordinator(
            new GroupDependencies(
                settings,
                new ConsumerProtocolCodec(),
                List.of(new UniformAssignor(), new RangeAssignor()),
                new StickyTaskAssignor(),
                UUID::randomUUID,
                (access, reader, topic) -> true,
                (groupId, epoch, cause, repeatable) -> {},
                new StateMemory(settings.get(ServerSettings.STATE_MEMORY_BYTES))));
    coordinator.loaded(time.monotonicNanos());
    metadata.onImage(
        image -> carryOut(coordinator.onImage(image, time.monotonicNanos(), time.wallClockMs())));
  }

  public void tick() {
    carryOut(coordinator.tick(time.monotonicNanos(), time.wallClockMs()));
  }

  private void carryOut(CoordinatorResult<GroupRecord, GroupReply> coordinatorResult) {
    coordinatorResult.records().forEach(coordinator::replay);
    for (Reply<GroupReply> reply : coordinatorResult.replies()) {
      Promise<GroupReply> promise = waiting.remove(reply.requestId());
      if (promise != null) {
        promise.complete(reply.response());
      }
    }
  }

  @Override
  public <R extends GroupReply> Asked<R> ask(GroupRequest<R> request, long deadlineNanos) {
    ErrorCode failure = failures.poll();
    Promise<GroupReply> promise = Promise.promise();
    long id = nextId++;
    if (isBroken.test(request)) {
      promise.fail(new IllegalStateException("broken"));
    } else if (failure == null) {
      waiting.put(id, promise);
      asked.add(request);
      carryOut(coordinator.handle(id, request, time.monotonicNanos(), time.wallClockMs()));
    } else {
      promise.fail(new StreamException(failure, "as the test wants"));
    }
    @SuppressWarnings("unchecked") // the coordinator answers each request by its response
    Future<R> answer = (Future<R>) promise.future();
    return new Asked<>() {
      @Override
      public Future<R> answer() {
        return answer;
      }

      @Override
      public void forget() {
        coordinator.forget(id);
        waiting.remove(id);
      }
    };
  }

  /** The requests of one kind that were asked. */
  public <R> List<R> asked(Class<R> kind) {
    return asked.stream().filter(kind::isInstance).map(kind::cast).toList();
  }

  @Override
  public Future<GroupReply.Done> writeMarker(
      int partition, GroupRequest.WriteMarker marker, long deadlineNanos) {
    throw new UnsupportedOperationException();
  }

  @Override
  public Future<CoordinatorLocation> findCoordinator(String groupId) {
    return Future.succeededFuture(
        new CoordinatorLocation(new NodeId(0), new PartitionId(new TopicId(0, 1), 0)));
  }

  @Override
  public Future<List<GroupReply.Listed>> list(
      Set<GroupState> states, Set<GroupType> types, long deadlineNanos) {
    return Future.succeededFuture(coordinator.list(states, types));
  }
}
