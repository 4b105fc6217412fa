package io.millrace.verticle.replication;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.bus.TypedBus;
import io.millrace.bus.request.Address;
import io.millrace.bus.request.Addresses;
import io.millrace.bus.request.ReplicaFetchRequest;
import io.millrace.bus.request.ReplicaFetchRequest.Entry;
import io.millrace.bus.request.ReplyBatch;
import io.millrace.bus.request.Scope;
import io.millrace.bus.wire.BusCodec;
import io.millrace.model.NodeId;
import io.millrace.model.PartitionId;
import io.millrace.model.TimeSource;
import io.millrace.model.TopicId;
import io.millrace.verticle.shard.TestNode;
import io.vertx.core.Vertx;
import io.vertx.core.buffer.Buffer;
import io.vertx.junit5.Checkpoint;
import io.vertx.junit5.VertxExtension;
import io.vertx.junit5.VertxTestContext;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;

/** A leader's replication verticle. The test takes the place of its shards, and of a follower. */
@ExtendWith(VertxExtension.class)
final class ReplicationVerticleExampleIT {
  private static final NodeId LEADER = new NodeId(1);
  private static final NodeId FOLLOWER = new NodeId(2);
  private static final int SHARDS = 2;
  private static final List<Entry> PARTITIONS =
      IntStream.range(0, 8)
          .mapToObj(number -> new Entry(new PartitionId(new TopicId(7, 1), number), 1, 0, 0, -1, 0))
          .toList();

  @Test
  void shouldPassEachShardItsPartOfAFetch(Vertx vertx, VertxTestContext test) {
    // given
    TypedBus bus = new TypedBus(vertx);
    for (int shard = 0; shard < SHARDS; shard++) {
      expectItsPart(shard, bus, test);
    }

    // when
    vertx
        .deployVerticle(new ReplicationVerticle(bus, LEADER, SHARDS))
        .onComplete(
            test.succeeding(id -> bus.deliver(Addresses.replicas(LEADER).value(), encodedFetch())));

    // then the test ends when each shard has flagged its checkpoint
  }

  private static void expectItsPart(int shard, TypedBus bus, VertxTestContext test) {
    Checkpoint asked = test.checkpoint();
    List<Entry> own =
        PARTITIONS.stream().filter(entry -> entry.partition().shard(SHARDS) == shard).toList();
    bus.consume(
        Addresses.shardReplicas(shard),
        part -> {
          test.verify(() -> assertThat(part.entries()).isEqualTo(own));
          asked.flag();
        });
  }

  /** A fetch as it arrives from another node. */
  private static Buffer encodedFetch() {
    var replyTo = new Address<>("node.2.loop.1.mail", Scope.CLUSTER, ReplyBatch.class);
    long deadlineNanos = TestNode.inMs(TestNode.FAR_MS);
    var fetch =
        new ReplicaFetchRequest(
            1, replyTo, FOLLOWER, 1, 1, 1 << 20, deadlineNanos, deadlineNanos, PARTITIONS);
    Buffer encoded = Buffer.buffer();
    new BusCodec(TimeSource.SYSTEM).encodeToWire(encoded, fetch);
    return encoded;
  }
}
