package io.millrace.client;

import io.millrace.model.OutputState;
import io.millrace.model.StreamException;
import io.millrace.model.collection.Buffers;
import io.millrace.protocol.stream.message.Credit;
import io.millrace.protocol.stream.message.OutputEvents;
import io.millrace.protocol.stream.message.SubscribeOutput;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * The read of one output, until its end. It resumes after a lost connection, and fails if it
 * reaches no broker for {@code request.timeout.ms}.
 *
 * <p>Threading: {@link #ended} and {@link #close} from any thread; the rest on the loop.
 */
public final class OutputReader implements AutoCloseable {
  private static final long CREDIT_PIECES = 4_096;
  private static final long CREDIT_BYTES = 1 << 20;
  private static final long RETRY_MS = 200;

  private final OutputRequests requests;
  private final EventLoop loop;
  private final String topic;
  private final String key;
  private final long waitEndNanos;
  private final @Nullable OutputListener listener;
  private final Executor calls;
  private final Promise<OutputEnd> end = Promise.promise();
  private int streamId;
  private long epoch = -1;
  private long sequence;
  private long owedPieces;
  private long owedBytes;

  /**
   * @param listener null to get only the end
   * @param calls runs the calls of the listener, in order
   */
  OutputReader(
      OutputRequests requests,
      String topic,
      String key,
      Duration wait,
      @Nullable OutputListener listener,
      Executor calls) {
    if (wait.isNegative() || wait.compareTo(Duration.ofDays(1)) > 0) {
      throw new IllegalArgumentException("a wait of " + wait + ", expected 0 to one day");
    }
    this.requests = requests;
    this.loop = requests.loop;
    this.topic = Objects.requireNonNull(topic, "topic");
    this.key = Objects.requireNonNull(key, "key");
    this.waitEndNanos = loop.nanoTime() + wait.toNanos();
    this.listener = listener;
    this.calls = calls;
  }

  /** Completes after the last piece; fails if the output cannot be read, or with CLOSED. */
  public Future<OutputEnd> ended() {
    return loop.callbacks().forCaller(end.future());
  }

  /** Stops reading. The output itself continues. */
  @Override
  public void close() {
    fail(ClientExceptions.closed("reader"));
  }

  void fail(Throwable cause) {
    if (end.tryFail(cause)) {
      loop.execute(() -> requests.unsubscribe(streamId));
    }
  }

  /** The message that opens its stream, or opens it again. */
  SubscribeOutput subscribe(int id) {
    streamId = id;
    owedPieces = 0;
    owedBytes = 0;
    int waitMs = (int) Math.max(0, TimeUnit.NANOSECONDS.toMillis(waitEndNanos - loop.nanoTime()));
    return new SubscribeOutput(
        id, topic, key, epoch, sequence, listener == null, waitMs, CREDIT_PIECES, CREDIT_BYTES);
  }

  boolean isEnded() {
    return end.future().isComplete();
  }

  void onEvents(OutputEvents events) {
    boolean isRestart = epoch >= 0 && events.getEpoch() != epoch;
    List<byte[]> pieces =
        events.getPieces().stream().map(piece -> Buffers.toArray(piece.getValue())).toList();
    sequence = (isRestart ? 0 : sequence) + pieces.size();
    epoch = events.getEpoch();
    OutputEnd state =
        new OutputEnd(OutputState.of(events.getState()), Buffers.copy(events.getValue()));
    int id = streamId;
    if (state.state() != OutputState.OPEN) {
      requests.forget(id);
    }
    calls.execute(
        () -> {
          deliver(isRestart, pieces);
          if (state.state() == OutputState.OPEN) {
            loop.execute(() -> grant(id, pieces));
          } else {
            end.tryComplete(state);
          }
        });
  }

  private void deliver(boolean isRestart, List<byte[]> pieces) {
    try {
      if (listener != null && isRestart && !isEnded()) {
        listener.onRestart();
      }
      for (int i = 0; listener != null && i < pieces.size() && !isEnded(); i++) {
        listener.onPiece(pieces.get(i));
      }
    } catch (RuntimeException e) {
      fail(e);
    }
  }

  private void grant(int id, List<byte[]> pieces) {
    if (id != streamId || !requests.isOpen(id)) {
      return;
    }
    owedPieces += pieces.size();
    owedBytes += pieces.stream().mapToLong(piece -> piece.length).sum();
    if (owedPieces >= CREDIT_PIECES / 2 || owedBytes >= CREDIT_BYTES / 2) {
      requests.connection.send(new Credit(id, owedPieces, owedBytes));
      owedPieces = 0;
      owedBytes = 0;
    }
  }

  /** Its stream has ended with this error. */
  void onFailure(StreamException failure) {
    if (OutputRequests.isRetried(failure.code())) {
      loop.schedule(RETRY_MS, () -> requests.subscribe(this));
    } else {
      end.tryFail(failure);
    }
  }
}
