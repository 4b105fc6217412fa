package io.millrace.endpoint.session.handler;

import io.millrace.endpoint.access.ClientAccess;
import io.millrace.endpoint.session.StreamSession;
import io.netty.buffer.ByteBuf;
import org.apache.avro.specific.SpecificRecord;

/**
 * A handler for one type of message. A StreamException that it throws is sent to the client as an
 * {@code error} with the message's request or stream id; the session continues.
 *
 * <p>Threading: the session's event loop; handlers keep no state of a session.
 */
interface MessageHandler<T extends SpecificRecord> {
  /**
   * @param frame what the message was read from, released by the caller: retain what is kept
   * @param access the client's access to what the message names
   */
  void handle(StreamSession session, T message, ByteBuf frame, ClientAccess access);
}
