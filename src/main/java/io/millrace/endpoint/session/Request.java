package io.millrace.endpoint.session;

import io.millrace.model.StreamException;
import io.millrace.model.group.GroupRequest;
import io.millrace.protocol.stream.message.ClaimStore;
import io.millrace.protocol.stream.message.ForceRestore;
import io.millrace.protocol.stream.message.Produce;
import io.millrace.protocol.stream.message.ProduceRecords;
import io.millrace.protocol.stream.message.RestoreCluster;
import io.millrace.protocol.stream.message.RestoreRecords;
import io.millrace.protocol.stream.message.RestoreTopic;
import io.netty.buffer.ByteBuf;
import io.vertx.core.Future;
import java.util.function.Function;
import org.apache.avro.specific.SpecificRecord;
import org.jspecify.annotations.Nullable;

/**
 * A request that gets exactly one answer. Until then it counts against its connection's limits.
 *
 * <p>Threading: its session's.
 */
public final class Request {
  private final StreamSession session;
  private final SpecificRecord message;
  private final int sizeBytes;
  private final long beganNanos;
  private boolean ended;

  private Request(StreamSession session, SpecificRecord message, int sizeBytes) {
    this.session = session;
    this.message = message;
    this.sizeBytes = sizeBytes;
    this.beganNanos = session.loop().nowNanos();
  }

  /**
   * @throws StreamException SHUTTING_DOWN if no more requests are taken
   */
  public static Request begin(StreamSession session, SpecificRecord message, int sizeBytes) {
    session.requestBegan(sizeBytes, silentTopic(message) != null);
    if (isRestore(message)) {
      session.loop().onRestoreBegan(session);
    }
    return new Request(session, message, sizeBytes);
  }

  /** Whether its client waits for the result even if the node becomes isolated. */
  private static boolean isRestore(SpecificRecord message) {
    return message instanceof RestoreCluster
        || message instanceof ForceRestore
        || message instanceof ClaimStore
        || message instanceof RestoreTopic
        || message instanceof RestoreRecords;
  }

  /** The topic of a write without acks; null for any other message. */
  static @Nullable String silentTopic(SpecificRecord message) {
    if (message instanceof Produce batch && batch.getAcks() == 0) {
      return batch.getTopic();
    }
    return message instanceof ProduceRecords plain && plain.getAcks() == 0
        ? plain.getTopic()
        : null;
  }

  /** The deadline of a request with this timeout; 0 for the default. */
  public static long deadline(SessionLoop loop, int timeoutMs) {
    return timeoutMs <= 0 ? loop.requestDeadline() : loop.inMs(timeoutMs);
  }

  public void succeed(SpecificRecord answer) {
    session.send(answer);
    end();
  }

  public void fail(Throwable cause) {
    session.loop().meters(message).onError(StreamException.of(cause).code().name());
    session.fail(message, cause);
    end();
  }

  /** Answers that a topic does not take the records. */
  public void refuseRecords(String topic, StreamException error) {
    noteRefusal(topic, error);
    fail(error);
  }

  /** Notes for the cluster's diagnosis that a topic has not taken records. */
  public void noteRefusal(String topic, StreamException error) {
    if (silentTopic(message) == null) {
      GroupRequest.ClientOrigin origin = session.origin();
      session
          .loop()
          .services()
          .journal()
          .refusals()
          .onRecords(
              origin.clientId(), origin.clientHost(), topic, error.code(), error.publicReason());
    }
  }

  /** Answers one batch of a round with an error. The request goes on. */
  public void failBatch(long requestId, StreamException error) {
    session.loop().meters(message).onError(error.code().name());
    session.sendError(requestId, null, error.code(), String.valueOf(error.getMessage()));
  }

  /** Ends the request without a further answer. */
  public void endSilently() {
    end();
  }

  /** Answers with the result of the future, or with its error. */
  public <T> void answer(Future<T> outcome, Function<T, SpecificRecord> toMessage) {
    answer(outcome, toMessage, () -> {});
  }

  /** Answers with the result of the future, or with its error, then runs an action. */
  public <T> void answer(Future<T> outcome, Function<T, SpecificRecord> toMessage, Runnable then) {
    outcome
        .map(toMessage)
        .onComplete(
            answer -> {
              if (answer.succeeded()) {
                succeed(answer.result());
              } else {
                fail(answer.cause());
              }
              then.run();
            });
  }

  private void end() {
    if (ended) {
      throw new IllegalStateException("a request was answered twice: " + message.getClass());
    }
    ended = true;
    if (isRestore(message)) {
      session.loop().onRestoreEnded(session);
    }
    session.loop().meters(message).onEnd(session.loop().nowNanos() - beganNanos);
    session.requestEnded(sizeBytes);
  }

  /**
   * Handles a message again after a step, or answers it with the step's failure. Its session reads
   * no other message until then.
   */
  public static void repeatAfter(
      Future<?> step, StreamSession session, SpecificRecord message, ByteBuf frame) {
    session.requestBegan(0, true);
    frame.retain();
    session.pauseUntil(
        step.andThen(
            done -> {
              try {
                if (done.succeeded()) {
                  session.handle(message, frame);
                } else {
                  session.fail(message, done.cause());
                }
              } finally {
                frame.release();
                session.requestEnded(0);
              }
            }));
  }
}
