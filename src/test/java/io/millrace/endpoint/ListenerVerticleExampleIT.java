package io.millrace.endpoint;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.client.Producer;
import io.millrace.client.ProducerRecord;
import io.millrace.client.RecordMetadata;
import io.millrace.endpoint.tcp.TcpEndpoint;
import io.millrace.model.Metrics;
import io.millrace.model.TopicName;
import io.vertx.core.Future;
import io.vertx.core.Vertx;
import io.vertx.junit5.VertxExtension;
import io.vertx.junit5.VertxTestContext;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;

/** A listener on a free port, in front of partitions in memory. */
@ExtendWith(VertxExtension.class)
final class ListenerVerticleExampleIT {
  @Test
  void shouldAcknowledgeRecordsThatArriveOverTcp(Vertx vertx, VertxTestContext test) {
    // given
    EndpointFixture node = new EndpointFixture(vertx, Metrics.NONE, Map.of("tcp.port", "0")) {};
    TcpEndpoint verticle = new TcpEndpoint(node.listener, node::sessions);
    Future<String> deployed =
        node.metadata
            .createTopic(new TopicName("flights"), 1, Map.of(), false)
            .compose(created -> vertx.deployVerticle(verticle));

    // when
    Future<RecordMetadata> second = deployed.compose(id -> sendTwo(vertx, verticle.port()));

    // then
    second
        .onSuccess(stored -> test.verify(() -> assertThat(stored.offset()).isEqualTo(1)))
        .onComplete(test.succeedingThenComplete());
  }

  private static Future<RecordMetadata> sendTwo(Vertx vertx, int port) {
    Producer producer = Producer.create(vertx, Map.of("bootstrap.servers", "127.0.0.1:" + port));
    return producer
        .send(ProducerRecord.ofText("flights", "JFK", "boarding"))
        .compose(first -> producer.send(ProducerRecord.ofText("flights", "JFK", "departed")))
        .eventually(producer::close);
  }
}
