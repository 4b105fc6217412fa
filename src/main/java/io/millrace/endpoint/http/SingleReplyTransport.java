package io.millrace.endpoint.http;

import io.millrace.endpoint.session.CloseCode;
import io.millrace.endpoint.session.SessionTransport;
import io.millrace.endpoint.session.StreamSession;
import io.millrace.model.ErrorCode;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.vertx.core.json.JsonObject;
import java.nio.charset.StandardCharsets;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * A transport for a session that serves one HTTP request: the first message that the session sends
 * is the response, and the session ends.
 *
 * <p>Threading: one event loop.
 */
final class SingleReplyTransport implements SessionTransport {
  private final Consumer<JsonObject> whenDone;
  private @Nullable StreamSession session;
  private boolean done;
  private boolean isPaused;
  private Runnable whenResumed = () -> {};

  SingleReplyTransport(Consumer<JsonObject> whenDone) {
    this.whenDone = whenDone;
  }

  void begin(StreamSession carried) {
    session = carried;
  }

  boolean isDone() {
    return done;
  }

  /** Runs the action once the session would read a further request, which may be now. */
  void whenReading(Runnable action) {
    if (isPaused) {
      whenResumed = action;
    } else {
      action.run();
    }
  }

  @Override
  public void setReading(boolean reading) {
    isPaused = !reading;
    if (reading) {
      whenResumed.run();
    }
  }

  /** Closes the session; requests that are in progress continue. */
  void end() {
    done = true;
    if (session != null) {
      session.onClosed();
    }
  }

  @Override
  public ByteBuf newFrame(int sizeHintBytes) {
    return Unpooled.buffer(sizeHintBytes);
  }

  @Override
  public void write(ByteBuf frame) {
    String json = frame.toString(StandardCharsets.UTF_8);
    frame.release();
    finish(new JsonObject(json));
  }

  private void finish(JsonObject message) {
    if (!done) {
      end();
      whenDone.accept(message);
    }
  }

  @Override
  public boolean isWritable() {
    return !done;
  }

  /** Not needed: the request has its own deadline. */
  @Override
  public void ping() {}

  @Override
  public boolean isLasting() {
    return false;
  }

  @Override
  public void close(CloseCode code, String reason) {
    ErrorCode error =
        code == CloseCode.GOING_AWAY ? ErrorCode.SHUTTING_DOWN : ErrorCode.UNKNOWN_SERVER_ERROR;
    finish(
        new JsonObject()
            .put("type", "error")
            .put("code", error.id())
            .put("message", error.sentence()));
  }
}
