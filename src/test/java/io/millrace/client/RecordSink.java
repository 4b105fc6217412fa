package io.millrace.client;

import io.vertx.core.Future;
import io.vertx.core.Handler;
import io.vertx.core.streams.WriteStream;
import java.util.function.Function;

/** The target of a pipe, which is never full. */
record RecordSink(Function<ConsumerRecord, Future<Void>> writer)
    implements WriteStream<ConsumerRecord> {
  @Override
  public Future<Void> write(ConsumerRecord record) {
    return writer.apply(record);
  }

  @Override
  public Future<Void> end() {
    return Future.succeededFuture();
  }

  @Override
  public boolean writeQueueFull() {
    return false;
  }

  @Override
  public RecordSink exceptionHandler(Handler<Throwable> handler) {
    return this;
  }

  @Override
  public RecordSink drainHandler(Handler<Void> handler) {
    return this;
  }

  @Override
  public RecordSink setWriteQueueMaxSize(int maxSize) {
    return this;
  }
}
