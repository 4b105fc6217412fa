package io.millrace.verticle.shard;

import io.millrace.bus.client.NodeClients;
import io.millrace.bus.client.OutputWrite;
import io.millrace.bus.request.OwnedBuffer;
import io.millrace.bus.request.ProduceRequest;
import io.millrace.model.AppendOrigin;
import io.millrace.model.BatchResult;
import io.millrace.model.ErrorCode;
import io.millrace.model.PartitionId;
import io.millrace.model.StreamException;
import io.millrace.model.TopicName;
import io.millrace.model.config.OwnShareSettings;
import io.millrace.model.config.ServerSettings;
import io.millrace.model.config.SettingValues;
import io.millrace.model.config.TopicSettings;
import io.millrace.model.control.ControllerCommand;
import io.millrace.model.group.GroupError;
import io.millrace.model.group.GroupReply;
import io.millrace.model.group.GroupRequest;
import io.millrace.model.image.NodeSettings;
import io.millrace.model.image.TopicImage;
import io.millrace.model.share.ShareStateReply;
import io.millrace.model.share.ShareStateRequest;
import io.millrace.record.OutputChange;
import io.millrace.share.SharePeers;
import io.netty.buffer.Unpooled;
import io.vertx.core.Future;
import io.vertx.core.Vertx;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.function.BiFunction;
import java.util.function.Consumer;
import java.util.function.Function;

/**
 * The implementation of {@link SharePeers} on the event bus. It asks on the event loop, which the
 * clients belong to, while the shard may run on another thread.
 *
 * <p>Threading: the shard's thread.
 */
final class BusSharePeers implements SharePeers {
  /**
   * Short, since requests are repeated: one to a node that has died is otherwise never answered.
   */
  private static final long TIMEOUT_NANOS = TimeUnit.SECONDS.toNanos(5);

  private final ShardEnvironment environment;
  private final Executor onLoop;
  private final Executor onShard;

  BusSharePeers(ShardEnvironment environment, Executor onLoop, Executor onShard) {
    this.environment = environment;
    this.onLoop = onLoop;
    this.onShard = onShard;
  }

  private <T> void call(
      Function<NodeClients, Future<T>> request,
      BiFunction<ErrorCode, String, T> failed,
      Consumer<T> whenAnswered) {
    onLoop.execute(
        () ->
            Future.succeededFuture(environment.shares().clients())
                .compose(clients -> request.apply(clients.get()))
                .otherwise(
                    failure ->
                        failed.apply(
                            failure instanceof StreamException known
                                ? known.code()
                                : ErrorCode.COORDINATOR_NOT_AVAILABLE,
                            String.valueOf(failure.getMessage())))
                .onSuccess(answer -> onShard.execute(() -> whenAnswered.accept(answer))));
  }

  private long deadlineNanos() {
    return environment.time().monotonicNanos() + TIMEOUT_NANOS;
  }

  @Override
  public <R extends ShareStateReply> void ask(
      ShareStateRequest<R> request, Consumer<R> whenAnswered) {
    call(
        clients -> clients.shareStates().ask(request, deadlineNanos()),
        request::failed,
        whenAnswered);
  }

  @Override
  public void openGroup(String groupId, Consumer<GroupError> whenAnswered) {
    call(
        clients ->
            clients
                .askGroup(new GroupRequest.OpenShareGroup(groupId), this::deadlineNanos)
                .map(GroupReply::error),
        GroupError::new,
        whenAnswered);
  }

  @Override
  public void findOrigins(
      GroupRequest.FindOrigins request, Consumer<GroupReply.Origins> whenAnswered) {
    call(
        clients ->
            awaitSettings(clients, request.groupId())
                .compose(known -> clients.askGroup(request, this::deadlineNanos)),
        (code, reason) -> GroupReply.Origins.refused(new GroupError(code, reason)),
        whenAnswered);
  }

  /**
   * The wait for defaults that another node may just have stored for a new queue. A command that
   * changes nothing completes when this node has the controller's image.
   */
  private Future<?> awaitSettings(NodeClients clients, String groupId) {
    SettingValues inForce =
        new NodeSettings(environment.settings(), clients::image)
            .ofGroup(clients.image().group(groupId));
    return OwnShareSettings.missingOfNewQueues(inForce).isEmpty()
        ? Future.succeededFuture()
        : clients.metadata().execute(new ControllerCommand.AlterGroup(groupId, Map.of()));
  }

  @Override
  public void append(PartitionId partition, ByteBuffer batch, Consumer<BatchResult> whenAnswered) {
    call(
        clients -> {
          ProduceRequest.Entry entry =
              new ProduceRequest.Entry(
                  partition,
                  new OwnedBuffer(Unpooled.wrappedBuffer(batch)),
                  Optional.empty(),
                  AppendOrigin.DEAD_LETTERS);
          // Longer than for coordinators: an append that is repeated is written twice.
          long timeoutNanos =
              TimeUnit.MILLISECONDS.toNanos(
                  environment.settings().get(ServerSettings.REQUEST_TIMEOUT_MS));
          return clients.append(entry, environment.time().monotonicNanos() + timeoutNanos);
        },
        BatchResult::failed,
        whenAnswered);
  }

  @Override
  public void failOutputs(
      List<TopicImage> topics, Map<ByteBuffer, String> reasons, Consumer<GroupError> whenAnswered) {
    call(
        clients -> {
          List<Future<?>> writes = new ArrayList<>();
          for (TopicImage topic : topics) {
            reasons.forEach((key, reason) -> writes.add(failOutput(clients, topic, key, reason)));
          }
          return Future.join(writes).map(GroupError.NONE);
        },
        GroupError::new,
        whenAnswered);
  }

  private Future<?> failOutput(
      NodeClients clients, TopicImage topic, ByteBuffer key, String reason) {
    return new OutputWrite(
            clients,
            environment.time(),
            Objects.requireNonNull(Vertx.currentContext()).owner()::timer,
            new OutputWrite.Target(topic, key, Integer.MAX_VALUE, deadlineNanos()),
            new OutputChange.Abandon(StandardCharsets.UTF_8.encode(reason)))
        .run(null);
  }

  @Override
  public void createTopic(TopicName name, Consumer<GroupError> whenAnswered) {
    ControllerCommand<?> creation =
        new ControllerCommand.CreateTopic(
            name,
            ControllerCommand.CreateTopic.DEFAULT,
            ControllerCommand.CreateTopic.DEFAULT,
            Map.of(TopicSettings.DEAD_LETTERS.name(), "true"),
            false);
    execute(creation, whenAnswered);
  }

  @Override
  public void alterTopic(
      TopicName name, Map<String, String> changes, Consumer<GroupError> whenAnswered) {
    execute(new ControllerCommand.AlterTopic(name, changes), whenAnswered);
  }

  private void execute(ControllerCommand<?> command, Consumer<GroupError> whenAnswered) {
    call(
        clients -> clients.metadata().execute(command).map(GroupError.NONE),
        GroupError::new,
        whenAnswered);
  }
}
