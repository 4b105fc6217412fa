package io.millrace.verticle.controller;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.bus.BusLimits;
import io.millrace.bus.LatestImage;
import io.millrace.bus.LoopBus;
import io.millrace.bus.TypedBus;
import io.millrace.bus.client.ImagePublisher;
import io.millrace.bus.request.Address;
import io.millrace.bus.request.MetadataReply;
import io.millrace.bus.request.MetadataRequest;
import io.millrace.bus.request.ReplyBatch;
import io.millrace.bus.request.Scope;
import io.millrace.model.NodeId;
import io.millrace.model.TimeSource;
import io.millrace.model.TopicName;
import io.millrace.model.config.BrokerSettings;
import io.millrace.model.config.SettingValues;
import io.millrace.model.control.ControllerCommand;
import io.millrace.model.control.ControllerResult;
import io.millrace.model.image.TopicImage;
import io.millrace.testing.TestImage;
import io.millrace.testing.TestLoop;
import io.millrace.verticle.shard.TestNode;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import io.vertx.core.Vertx;
import java.util.List;
import java.util.Map;
import java.util.stream.LongStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** What the controller has done is seen on the node that was asked before that node says so. */
class MetadataRequestHandlerIT {
  private static final long DECIDED_IN = 7;
  private static final Address<ReplyBatch> NOBODY =
      new Address<>("loop.0.mail", Scope.LOCAL, ReplyBatch.class);
  private static final SettingValues SETTINGS = BrokerSettings.of(Map.of());
  private static final TopicImage TOPIC = TestNode.topic("t", 1, 1, Map.of());

  private final Vertx vertx = Vertx.vertx();
  private final TestLoop owner = new TestLoop(vertx);
  private final LatestImage latest = new LatestImage();
  private final LoopBus loop =
      owner.call(
          () ->
              LoopBus.open(vertx, new TypedBus(vertx), TimeSource.SYSTEM, BusLimits.of(SETTINGS)));
  private final ImagePublications publications =
      new ImagePublications(new ImagePublisher(loop, latest, 0));

  @AfterEach
  void close() {
    owner.run(loop::close);
    TestNode.get(vertx.close());
  }

  @Test
  void shouldAnswerOnceThisNodeSeesThePartitionsThatAreDone() {
    assertAnsweredOnceSeen(
        new ControllerCommand.Rebalance(),
        new ControllerResult.PartitionsDone(List.of(), DECIDED_IN));
  }

  @Test
  void shouldAnswerOnceThisNodeSeesThePartitionsThatWereAdded() {
    assertAnsweredOnceSeen(
        new ControllerCommand.CreatePartitions(new TopicName("t"), 3),
        new ControllerResult.TopicChanged(TOPIC, DECIDED_IN));
  }

  @Test
  void shouldThrottleNeitherProducerIdsNorChangesWhileManyIdsAreAwaited() {
    // given
    Promise<ControllerResult> block = Promise.promise();
    ControllerChannel controller =
        (sent, timeoutMs) ->
            sent instanceof ControllerCommand.AllocateProducerIds
                ? block.future()
                : Future.succeededFuture(new ControllerResult.TopicChanged(TOPIC, DECIDED_IN));
    MetadataRequestHandler requests =
        new MetadataRequestHandler(controller, publications, new NodeId(1), 10);
    publish(DECIDED_IN);

    // when
    List<Future<MetadataReply>> ids =
        owner.call(
            () ->
                LongStream.range(0, 100)
                    .mapToObj(
                        id -> requests.handle(new MetadataRequest.AllocateProducerId(id, NOBODY)))
                    .toList());
    ControllerCommand<?> command = new ControllerCommand.CreatePartitions(new TopicName("t"), 3);
    Future<MetadataReply> change =
        owner.call(() -> requests.handle(new MetadataRequest.ExecuteCommand(100, NOBODY, command)));
    owner.run(() -> block.complete(new ControllerResult.ProducerIdsAllocated(0, 100)));

    // then
    assertThat(ids.stream().map(TestNode::get))
        .isEqualTo(
            LongStream.range(0, 100)
                .mapToObj(id -> new MetadataReply.ProducerIdAllocated(id, id))
                .toList());
    assertThat(TestNode.get(change)).isInstanceOf(MetadataReply.CommandExecuted.class);
  }

  private void assertAnsweredOnceSeen(ControllerCommand<?> command, ControllerResult decided) {
    // given
    MetadataRequestHandler requests =
        new MetadataRequestHandler(
            (sent, timeoutMs) -> Future.succeededFuture(decided), publications, new NodeId(1), 10);
    publish(DECIDED_IN - 1);

    // when
    Future<MetadataReply> reply =
        owner.call(() -> requests.handle(new MetadataRequest.ExecuteCommand(1, NOBODY, command)));
    boolean early = reply.isComplete();
    publish(DECIDED_IN);
    TestNode.get(reply);

    // then
    assertThat(early).isFalse();
    assertThat(latest.get().version()).isEqualTo(DECIDED_IN);
  }

  private void publish(long version) {
    owner.run(() -> publications.committed(TestImage.of(version, "c", List.of(), List.of(TOPIC))));
  }
}
