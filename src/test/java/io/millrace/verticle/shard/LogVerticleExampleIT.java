package io.millrace.verticle.shard;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.bus.BusLimits;
import io.millrace.bus.LatestImage;
import io.millrace.bus.LoopBus;
import io.millrace.bus.TypedBus;
import io.millrace.bus.client.BusPartitionClient;
import io.millrace.bus.client.ImagePublisher;
import io.millrace.bus.request.OwnedBuffer;
import io.millrace.bus.request.ProduceReply;
import io.millrace.bus.request.ProduceRequest;
import io.millrace.model.Acks;
import io.millrace.model.BatchResult;
import io.millrace.model.TimeSource;
import io.millrace.model.config.BrokerSettings;
import io.millrace.model.config.SettingValues;
import io.millrace.model.image.ClusterImage;
import io.millrace.model.image.TopicImage;
import io.millrace.partition.TestBatches;
import io.millrace.testing.TestImage;
import io.netty.buffer.Unpooled;
import io.vertx.core.Future;
import io.vertx.core.Vertx;
import io.vertx.junit5.VertxExtension;
import io.vertx.junit5.VertxTestContext;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;

/** One shard with logs in memory, and its client on the bus. */
@ExtendWith(VertxExtension.class)
final class LogVerticleExampleIT {
  private static final SettingValues SETTINGS = BrokerSettings.of(Map.of());
  private static final TopicImage FLIGHTS = TestNode.topic("flights", 1, 1, Map.of());
  private static final ClusterImage IMAGE = TestImage.of(1, "c", List.of(), List.of(FLIGHTS));

  private BusPartitionClient client;

  /** A client belongs to one event loop. Here that is the loop of the deployment's future. */
  private Future<Void> connect(Vertx vertx, TypedBus bus) {
    BusLimits limits = BusLimits.of(SETTINGS);
    LoopBus loop = LoopBus.open(vertx, bus, TimeSource.SYSTEM, limits);
    client = new BusPartitionClient(loop, List.of(limits.newAdmission()), IMAGE::version);
    return new ImagePublisher(loop, new LatestImage(), 1).publish(IMAGE);
  }

  @Test
  void shouldAppendABatchBehindTheLastOne(Vertx vertx, VertxTestContext test) {
    // given
    TypedBus bus = new TypedBus(vertx);
    LogVerticle verticle = new LogVerticle(TestNode.shard(bus, new InMemoryLogs(), SETTINGS));
    Future<Void> deployed = vertx.deployVerticle(verticle).compose(id -> connect(vertx, bus));

    // when
    Future<BatchResult> second = deployed.compose(ready -> append(3)).compose(first -> append(2));

    // then
    second
        .onSuccess(result -> test.verify(() -> assertThat(result.baseOffset()).isEqualTo(3)))
        .onComplete(test.succeedingThenComplete());
  }

  private Future<BatchResult> append(int records) {
    OwnedBuffer batch = new OwnedBuffer(Unpooled.wrappedBuffer(TestBatches.of(records)));
    ProduceRequest request =
        new ProduceRequest(
            List.of(new ProduceRequest.Entry(FLIGHTS.partitionId(0), batch)),
            Acks.ALL,
            IMAGE.version(),
            TestNode.inMs(TestNode.FAR_MS));
    return Future.<ProduceReply>future(reply -> client.produce(request, reply::complete))
        .map(reply -> reply.results().get(0));
  }
}
