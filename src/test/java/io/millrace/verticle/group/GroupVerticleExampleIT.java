package io.millrace.verticle.group;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.bus.BusLimits;
import io.millrace.bus.LoopBus;
import io.millrace.bus.TypedBus;
import io.millrace.bus.client.BusGroupClient;
import io.millrace.bus.client.BusMetadataClient;
import io.millrace.bus.client.GroupClient;
import io.millrace.model.TimeSource;
import io.millrace.model.config.BrokerSettings;
import io.millrace.model.config.SettingValues;
import io.millrace.model.image.TopicImage;
import io.millrace.verticle.shard.InMemoryLogs;
import io.millrace.verticle.shard.TestNode;
import io.vertx.core.Future;
import io.vertx.core.Vertx;
import io.vertx.junit5.VertxExtension;
import io.vertx.junit5.VertxTestContext;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;

/** A group coordinator that writes through one shard, and its client on the bus. */
@ExtendWith(VertxExtension.class)
final class GroupVerticleExampleIT {
  private static final SettingValues SETTINGS = BrokerSettings.of(Map.of());
  private static final TopicImage OFFSETS = TestNode.topic("__consumer_offsets", 1, 1, Map.of());
  private static final TopicImage FLIGHTS = TestNode.topic("flights", 2, 1, Map.of());

  @Test
  void shouldReturnTheOffsetThatAGroupHasCommitted(Vertx vertx, VertxTestContext test) {
    // given
    TestNode node =
        new TestNode(vertx, new TypedBus(vertx), TestNode.SELF, 1, new InMemoryLogs(), Map.of());
    GroupVerticle verticle =
        new GroupVerticle(node.coordinators(SETTINGS), TestCoordinators.of(SETTINGS));
    node.publish(OFFSETS, FLIGHTS).await();
    Future<String> deployed = vertx.deployVerticle(verticle);

    // when
    Future<Long> offset = deployed.compose(id -> commitAndFetch(connect(vertx, node), 42));

    // then
    offset
        .onSuccess(fetched -> test.verify(() -> assertThat(fetched).isEqualTo(42)))
        .onComplete(test.succeedingThenComplete());
  }

  /** A client belongs to one event loop. Here that is the loop of the deployment's future. */
  private static GroupClient connect(Vertx vertx, TestNode node) {
    LoopBus loop = LoopBus.open(vertx, node.bus, TimeSource.SYSTEM, BusLimits.of(SETTINGS));
    BusMetadataClient metadata = new BusMetadataClient(loop, node.latest, 20_000);
    return new BusGroupClient(loop, metadata, BusGroupClient.newAdmission(SETTINGS), SETTINGS);
  }

  private static Future<Long> commitAndFetch(GroupClient client, long offset) {
    long deadlineNanos = TestNode.inMs(TestNode.FAR_MS);
    var commit = TestCoordinators.commit("gates", "flights", 0, offset);
    return client
        .findCoordinator("gates")
        .compose(loaded -> client.ask(commit, deadlineNanos).answer())
        .compose(stored -> client.ask(TestCoordinators.positions("gates"), deadlineNanos).answer())
        .map(reply -> reply.offsets().get(0).offset());
  }
}
