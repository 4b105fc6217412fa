package example;

import io.millrace.client.Consumer;
import io.millrace.client.ConsumerRecord;
import io.millrace.client.MillraceClient;
import io.millrace.client.ProducerRecord;
import io.millrace.client.Subscription;
import io.vertx.core.Future;
import io.vertx.core.Handler;
import io.vertx.core.VerticleBase;
import io.vertx.core.streams.WriteStream;
import java.util.Map;

/** A pipe that copies the labels to the topic "archive". */
final class Archive extends VerticleBase {
  private final Map<String, String> settings;
  private final Handler<Throwable> onFatal;

  Archive(Map<String, String> settings, Handler<Throwable> onFatal) {
    this.settings = settings;
    this.onFatal = onFatal;
  }

  @Override
  public Future<?> start() {
    MillraceClient millrace = MillraceClient.create(vertx, settings);
    Consumer labels = millrace.consumer(Map.of("group.id", "archive"));
    labels.pipeTo(new Copies(millrace.producer().stream())).onFailure(onFatal);
    return labels.subscribe(Subscription.topics("labels"));
  }

  private record Copies(WriteStream<ProducerRecord> target) implements WriteStream<ConsumerRecord> {
    @Override
    public Future<Void> write(ConsumerRecord label) {
      return target.write(new ProducerRecord("archive", label.keyBytes(), label.valueBytes()));
    }

    @Override
    public Future<Void> end() {
      return target.end();
    }

    @Override
    public boolean writeQueueFull() {
      return target.writeQueueFull();
    }

    @Override
    public Copies drainHandler(Handler<Void> handler) {
      target.drainHandler(handler);
      return this;
    }

    @Override
    public Copies exceptionHandler(Handler<Throwable> handler) {
      target.exceptionHandler(handler);
      return this;
    }

    @Override
    public Copies setWriteQueueMaxSize(int size) {
      target.setWriteQueueMaxSize(size);
      return this;
    }
  }
}
