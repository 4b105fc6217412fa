package io.millrace.bus;

import io.millrace.bus.request.BusMessage;
import io.millrace.bus.request.ReplyBatch;
import io.vertx.core.eventbus.MessageProducer;
import org.jspecify.annotations.Nullable;

/**
 * A sender to an address in this process; it passes messages by reference.
 *
 * @param <M> the type of the messages
 */
final class LocalSender<M extends BusMessage> implements Sender<M> {
  private final MessageProducer<Object> producer;
  private final @Nullable HeldReplies held;

  /**
   * @param held those of the loop that has the address; null for other addresses
   */
  LocalSender(MessageProducer<Object> producer, @Nullable HeldReplies held) {
    this.held = held;
    this.producer = producer;
  }

  @Override
  public boolean send(M message) {
    if (held != null && message instanceof ReplyBatch mail && held.hold(mail)) {
      return true;
    }
    return !producer.write(message).failed();
  }

  @Override
  public boolean send(M message, Lost whenLost) {
    return send(message);
  }
}
