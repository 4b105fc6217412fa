package io.millrace.bus.client;

import io.millrace.bus.request.ProduceReply;
import io.millrace.bus.request.ProduceRequest;
import io.millrace.model.BatchResult;
import io.millrace.model.ErrorCode;
import io.millrace.model.StreamException;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.LongFunction;
import java.util.function.LongSupplier;
import java.util.stream.IntStream;

/**
 * A produce request whose throttled batches the node resends itself. A producer without idempotence
 * has several batches in flight. If it had to resend one, the later ones would be stored first. The
 * caller therefore starts no other write of the connection until this one has its reply.
 *
 * <p>Threading: the event loop of its client.
 */
public final class OrderedProduce {
  private static final long RESEND_MS = 20;

  /** Clients give up after 30 s and resend, so a later append could be a duplicate. */
  private static final long MAX_WAIT_NANOS = TimeUnit.SECONDS.toNanos(20);

  private final PartitionClient partitions;
  private final ProduceRequest request;
  private final List<BatchResult> results;

  /** Takes ownership of the request's buffers. */
  public OrderedProduce(PartitionClient partitions, ProduceRequest request) {
    this.partitions = partitions;
    this.request = request;
    this.results =
        new ArrayList<>(
            Collections.nCopies(
                request.entries().size(),
                BatchResult.failed(ErrorCode.THROTTLED, ErrorCode.THROTTLED.sentence())));
  }

  /**
   * Appends the batches, and replies with the last result of each.
   *
   * @param later returns a future that completes after this many milliseconds
   */
  public void send(
      LongSupplier nowNanos,
      LongFunction<? extends Future<?>> later,
      Consumer<ProduceReply> whenDone) {
    long now = nowNanos.getAsLong();
    new Retry(RESEND_MS, nowNanos, later)
        .until(
            now + Math.min(MAX_WAIT_NANOS, request.deadlineNanos() - now),
            ErrorCode.THROTTLED::equals,
            this::attempt)
        .onComplete(
            last -> {
              request.entries().forEach(entry -> entry.batch().cancel());
              whenDone.accept(new ProduceReply(results));
            });
  }

  private Future<Void> attempt() {
    List<Integer> open = throttled();
    List<ProduceRequest.Entry> copies =
        open.stream().map(request.entries()::get).map(OrderedProduce::copy).toList();
    Promise<Void> done = Promise.promise();
    partitions.produce(
        new ProduceRequest(copies, request.acks(), request.imageVersion(), request.deadlineNanos()),
        reply -> {
          for (int i = 0; i < open.size(); i++) {
            results.set(open.get(i), reply.results().get(i));
            long expansionBytes = copies.get(i).batch().expansionBytes();
            request.entries().get(open.get(i)).batch().setExpansionBytes(expansionBytes);
          }
          if (throttled().isEmpty()) {
            done.complete();
          } else {
            done.fail(new StreamException(ErrorCode.THROTTLED));
          }
        });
    return done.future();
  }

  private List<Integer> throttled() {
    return IntStream.range(0, results.size())
        .filter(index -> results.get(index).error() == ErrorCode.THROTTLED)
        .boxed()
        .toList();
  }

  private static ProduceRequest.Entry copy(ProduceRequest.Entry entry) {
    return new ProduceRequest.Entry(
        entry.partition(),
        entry.batch().duplicate(),
        entry.condition(),
        entry.origin(),
        entry.transaction(),
        entry.clientCondition(),
        entry.partitionCount());
  }
}
