package io.millrace.endpoint;

import io.millrace.endpoint.access.ClientAccess;
import io.millrace.endpoint.session.MessageDispatcher;
import io.millrace.endpoint.session.StreamSession;
import io.millrace.filter.Query;
import io.millrace.model.image.ClusterImage;
import io.millrace.protocol.stream.message.Subscribe;
import io.netty.buffer.ByteBuf;
import java.util.Map;
import org.apache.avro.specific.SpecificRecord;

/** A dispatcher that counts messages by type, before their handlers answer them. */
record CountingDispatcher(Map<Class<?>, Long> counts, MessageDispatcher handlers)
    implements MessageDispatcher {
  @Override
  public void dispatch(StreamSession session, SpecificRecord message, ByteBuf frame) {
    counts.merge(message.getClass(), 1L, Long::sum);
    handlers.dispatch(session, message, frame);
  }

  @Override
  public void subscribeByUrl(
      StreamSession session, Subscribe subscribe, Query query, ClientAccess access) {
    handlers.subscribeByUrl(session, subscribe, query, access);
  }

  @Override
  public Runnable reserveForWrites(long sizeBytes) {
    return handlers.reserveForWrites(sizeBytes);
  }

  @Override
  public void onTick(long nowNanos) {
    handlers.onTick(nowNanos);
  }

  @Override
  public void onImage(ClusterImage image) {
    handlers.onImage(image);
  }

  @Override
  public void onClosed(StreamSession session, boolean hasLeft) {
    handlers.onClosed(session, hasLeft);
  }

  @Override
  public void close() {
    handlers.close();
  }
}
