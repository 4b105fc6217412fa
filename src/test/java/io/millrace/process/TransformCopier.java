package io.millrace.process;

import io.millrace.client.Consumer;
import io.millrace.client.ConsumerRecord;
import io.millrace.client.MillraceClient;
import io.millrace.client.ProcessOptions;
import io.millrace.client.ProducerRecord;
import io.millrace.client.Subscription;
import io.vertx.core.Future;
import io.vertx.core.Vertx;
import java.io.IOException;
import java.util.List;
import java.util.Map;

/** The application of {@link TransformFaultsIT}. It undeploys its verticle when its input ends. */
final class TransformCopier {
  private TransformCopier() {}

  public static void main(String[] arguments) throws IOException {
    Vertx vertx = Vertx.vertx();
    Map<String, String> settings =
        Map.of(
            "bootstrap.servers",
            arguments[0],
            "group.id",
            "copiers",
            "auto.offset.reset",
            "earliest");
    String id =
        vertx
            .deployVerticle(
                context -> {
                  Consumer consumer = MillraceClient.create(vertx, settings).consumer();
                  consumer
                      .transform(
                          new ProcessOptions().concurrency(2),
                          record -> copy(vertx, record, arguments[1]))
                      .onFailure(failure -> Runtime.getRuntime().halt(1));
                  return consumer.subscribe(Subscription.topics("in"));
                })
            .await();
    System.in.readAllBytes();
    vertx.undeploy(id).await();
    vertx.close().await();
  }

  /** Some records take time, so that each fault meets running work. */
  private static Future<List<ProducerRecord>> copy(
      Vertx vertx, ConsumerRecord record, String name) {
    Future<?> work = record.offset() % 10 == 0 ? vertx.timer(10) : Future.succeededFuture();
    return work.map(
        List.of(new ProducerRecord("out", record.key(), record.value()).withHeader("by", name)));
  }
}
