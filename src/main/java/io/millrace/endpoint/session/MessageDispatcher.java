package io.millrace.endpoint.session;

import io.millrace.endpoint.access.ClientAccess;
import io.millrace.filter.Query;
import io.millrace.model.image.ClusterImage;
import io.millrace.protocol.stream.message.Subscribe;
import io.netty.buffer.ByteBuf;
import org.apache.avro.specific.SpecificRecord;
import org.jspecify.annotations.Nullable;

/** The way from a session to the handlers of its messages, which the sessions do not know. */
public interface MessageDispatcher {
  /**
   * Handles a message, on the session's event loop.
   *
   * @param frame what the message was read from, released by the caller: retain what is kept
   * @throws io.millrace.model.StreamException what the handler throws, or INVALID_REQUEST if only
   *     servers send this
   */
  void dispatch(StreamSession session, SpecificRecord message, ByteBuf frame);

  /**
   * Opens the stream that a URL names, whose credit the server renews.
   *
   * @throws io.millrace.model.StreamException if it cannot be opened
   */
  void subscribeByUrl(
      StreamSession session, Subscribe subscribe, @Nullable Query query, ClientAccess access);

  /**
   * Reserves space in the node's buffer for writes, and returns the action that releases it.
   *
   * @throws io.millrace.model.StreamException THROTTLED if too much waits already
   */
  Runnable reserveForWrites(long sizeBytes);

  /** Handles the deadlines of what the handlers share. */
  void onTick(long nowNanos);

  /** Follows a new image, before the sessions do. */
  void onImage(ClusterImage image);

  /**
   * Releases what the handlers keep for a session.
   *
   * @param hasLeft whether its client closed it, and does not mean to reconnect
   */
  void onClosed(StreamSession session, boolean hasLeft);

  /** Releases what the handlers share, after the sessions are closed. */
  void close();
}
