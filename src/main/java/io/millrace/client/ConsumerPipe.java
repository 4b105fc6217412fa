package io.millrace.client;

import io.millrace.model.TopicPartition;
import io.vertx.core.Future;
import io.vertx.core.Handler;
import io.vertx.core.streams.Pipe;
import io.vertx.core.streams.WriteStream;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * The pipe of a consumer. It is Vert.x's pipe, with the writes noted in {@link PipeWrites}. After a
 * failed write a group member moves back, so that its next pipe or handler gets that record again.
 *
 * <p>Threading: any.
 */
final class ConsumerPipe implements Pipe<ConsumerRecord> {
  private final EventLoop loop;
  private final ConsumerStream stream;
  private final Pipe<ConsumerRecord> pipe;
  private final PipeWrites writes;
  private boolean isRewinding; // The loop's.

  ConsumerPipe(EventLoop loop, ConsumerStream stream, Pipe<ConsumerRecord> pipe) {
    this.loop = loop;
    this.stream = stream;
    this.pipe = pipe;
    this.writes = stream.delivery().writes();
  }

  @Override
  public Pipe<ConsumerRecord> endOnFailure(boolean end) {
    pipe.endOnFailure(end);
    return this;
  }

  @Override
  public Pipe<ConsumerRecord> endOnSuccess(boolean end) {
    pipe.endOnSuccess(end);
    return this;
  }

  @Override
  public Pipe<ConsumerRecord> endOnComplete(boolean end) {
    pipe.endOnComplete(end);
    return this;
  }

  @Override
  public Future<Void> to(WriteStream<ConsumerRecord> target) {
    return loop.callbacks().forCaller(pipe.to(new Watched(Objects.requireNonNull(target))));
  }

  @Override
  public void close() {
    pipe.close();
  }

  private void rewind() {
    if (isRewinding) {
      return;
    }
    ConsumerDelivery delivery = stream.delivery();
    Map<TopicPartition, Long> offsets =
        delivery.delivered().asProcessed(delivery.target()).offsets();
    if (offsets.keySet().stream().anyMatch(writes::hasFailed)) {
      isRewinding = true;
      if (!delivery.ancestry().isEmpty()) {
        // A commit before the answer could free a child whose ancestor is about to be repeated.
        offsets.forEach((name, at) -> writes.fail(name.topic().value(), name.partition(), at));
      }
      // After a seek that fails, the partitions are assigned again at their committed offsets.
      stream.seek(StartPosition.offsets(offsets), (done, failure) -> isRewinding = false);
    }
  }

  private final class Watched implements WriteStream<ConsumerRecord> {
    private final WriteStream<ConsumerRecord> target;

    Watched(WriteStream<ConsumerRecord> target) {
      this.target = target;
    }

    @Override
    public Future<Void> write(ConsumerRecord record) {
      PipeWrites.Write write = writes.begin(record.topic(), record.partition(), record.offset());
      Future<Void> written;
      try {
        written =
            Objects.requireNonNull(
                target.write(record), "write has returned null, expected a future");
      } catch (Throwable e) {
        written = Future.failedFuture(e);
      }
      return written.andThen(
          done -> {
            writes.end(write, done.succeeded());
            if (done.failed() && stream.group() != null) {
              stream.delivery().submit(ConsumerPipe.this::rewind);
            }
          });
    }

    @Override
    public Future<Void> end() {
      // Vert.x may have closed the target along with the consumer.
      return loop.isOwnerClosing() ? Future.succeededFuture() : target.end();
    }

    @Override
    public boolean writeQueueFull() {
      return target.writeQueueFull();
    }

    @Override
    public Watched exceptionHandler(@Nullable Handler<Throwable> handler) {
      target.exceptionHandler(handler);
      return this;
    }

    @Override
    public Watched drainHandler(@Nullable Handler<Void> handler) {
      target.drainHandler(handler);
      return this;
    }

    @Override
    public Watched setWriteQueueMaxSize(int maxSize) {
      target.setWriteQueueMaxSize(maxSize);
      return this;
    }
  }
}
