package io.millrace.client;

import io.millrace.model.ErrorCode;
import io.millrace.model.OutputState;
import io.millrace.model.StreamException;
import io.millrace.protocol.stream.message.OutputPiece;
import io.millrace.protocol.stream.message.WriteOutput;
import io.millrace.record.RecordText;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * One attempt to write an output. Calls need not wait for each other: one request is in flight, and
 * the pieces that come meanwhile share the next. After any failure all later calls fail too, so an
 * output never lacks a piece. Dropping a writer ends nothing.
 *
 * <p>Futures complete when their piece is committed. They fail with OUTPUT_ENDED after a
 * cancellation, and with OUTPUT_FENCED once a later attempt has begun.
 *
 * <p>Threading: any.
 */
public final class OutputWriter {
  /** The most bytes of pieces that may wait, beyond which a call fails with BUFFER_EXHAUSTED. */
  static final int MAX_WAITING_BYTES = 8 << 20;

  private static final int MAX_REQUEST_BYTES = 256 << 10;

  /** The memory of a piece beside its content. */
  private static final int PIECE_BYTES = 128;

  private final OutputRequests requests;
  private final String topic;
  private final String key;
  private final long epoch;

  // Guarded by this. The first of them may be in flight.
  private final ArrayDeque<Batch> batches = new ArrayDeque<>();
  private long sequence;
  private long waitingBytes;
  private @Nullable Throwable refusal;

  private static final class Batch {
    private final long sequence;
    private final List<OutputPiece> pieces = new ArrayList<>();
    private final Promise<Void> written = Promise.promise();
    private OutputState state = OutputState.OPEN;
    private @Nullable ByteBuffer value;
    private long sizeBytes;
    private boolean isSent;

    Batch(long sequence) {
      this.sequence = sequence;
    }
  }

  OutputWriter(OutputRequests requests, String topic, String key, long epoch) {
    this.requests = requests;
    this.topic = topic;
    this.key = key;
    this.epoch = epoch;
  }

  /** The offset at which this attempt began. */
  public long epoch() {
    return epoch;
  }

  /** Appends a piece of text. */
  public Future<Void> append(String piece) {
    return forCaller(add(OutputState.OPEN, RecordText.bytes("a piece", piece)));
  }

  /** Appends a piece. */
  public Future<Void> append(byte[] piece) {
    return forCaller(add(OutputState.OPEN, piece.clone()));
  }

  /** Ends the output as finished, after all its pieces. The result may be empty. */
  public Future<Void> finish(String result) {
    return forCaller(add(OutputState.FINISHED, RecordText.bytes("a result", result)));
  }

  /** As {@link #finish(String)}. */
  public Future<Void> finish(byte[] result) {
    return forCaller(add(OutputState.FINISHED, result.clone()));
  }

  /** Ends the output as failed. Readers get the reason. The output can be opened again. */
  public Future<Void> fail(String reason) {
    return forCaller(add(OutputState.FAILED, RecordText.bytes("a reason", reason)));
  }

  private Future<Void> forCaller(Future<Void> result) {
    return requests.loop.callbacks().forCaller(result);
  }

  /** Queues a piece, or with another state than OPEN the end. */
  synchronized Future<Void> add(OutputState state, byte[] content) {
    long sizeBytes = (long) PIECE_BYTES + content.length;
    if (refusal == null && waitingBytes + sizeBytes > MAX_WAITING_BYTES) {
      refusal =
          new StreamException(
              ErrorCode.BUFFER_EXHAUSTED,
              "more than %s bytes of the output would wait; await its appends, and keep pieces small"
                  .formatted(MAX_WAITING_BYTES));
    }
    if (refusal != null) {
      return Future.failedFuture(refusal);
    }
    Batch batch = batches.peekLast();
    if (batch == null) {
      requests.loop.execute(this::sendFirst);
    }
    if (batch == null || batch.isSent || batch.sizeBytes + sizeBytes > MAX_REQUEST_BYTES) {
      batch = new Batch(sequence);
      batches.add(batch);
    }
    batch.sizeBytes += sizeBytes;
    waitingBytes += sizeBytes;
    if (state == OutputState.OPEN) {
      batch.pieces.add(new OutputPiece(ByteBuffer.wrap(content)));
      sequence++;
    } else {
      batch.state = state;
      batch.value = ByteBuffer.wrap(content);
      refusal = new StreamException(ErrorCode.INVALID_REQUEST, "this writer has ended its output");
    }
    return batch.written.future();
  }

  /** Whether so much waits that a caller who can should pause. */
  synchronized boolean isFull() {
    return waitingBytes >= 2 * MAX_REQUEST_BYTES;
  }

  private synchronized void sendFirst() {
    Batch batch = batches.getFirst();
    batch.isSent = true;
    requests
        .ask(
            key,
            id ->
                new WriteOutput(
                    id,
                    topic,
                    key,
                    epoch,
                    batch.sequence,
                    batch.pieces,
                    batch.state.text(),
                    batch.value))
        .onComplete(
            _ -> onWritten().written.complete(),
            cause -> onFailed(cause).forEach(each -> each.written.fail(cause)));
  }

  private synchronized Batch onWritten() {
    Batch batch = batches.removeFirst();
    waitingBytes -= batch.sizeBytes;
    if (!batches.isEmpty()) {
      sendFirst();
    }
    return batch;
  }

  private synchronized List<Batch> onFailed(Throwable cause) {
    List<Batch> failed = List.copyOf(batches);
    batches.clear();
    waitingBytes = 0;
    refusal = cause;
    return failed;
  }
}
