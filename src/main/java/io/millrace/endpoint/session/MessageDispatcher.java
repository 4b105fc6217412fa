package io.millrace.endpoint.session;

import io.netty.buffer.ByteBuf;
import org.apache.avro.specific.SpecificRecord;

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
}
