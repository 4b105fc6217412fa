package io.millrace.client;

import io.millrace.protocol.stream.message.Identified;
import io.millrace.protocol.stream.message.Identify;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import java.util.Objects;
import org.apache.avro.specific.SpecificRecord;
import org.jspecify.annotations.Nullable;

/**
 * A wire on which only {@code identify} was sent, so that its peer has learned nothing about the
 * client. Its owner closes it, or hands it to a {@link BrokerChannel}.
 *
 * <p>Threading: the loop.
 */
final class NodeProbe implements Wire.Events {
  private final BrokerAddress address;
  private final Promise<Identified> identity = Promise.promise();
  private @Nullable Wire wire;
  private Wire.@Nullable Events heir;

  NodeProbe(BrokerAddress address) {
    this.address = address;
  }

  /** Connects, and completes with the peer's answer. After a failure the probe is closed. */
  Future<Identified> start(EventLoop loop, Wire.Opener opener, long timeoutMs) {
    EventLoop.Timer limit = loop.schedule(timeoutMs, () -> onClosed("no answer in time"));
    opener.open(address, this);
    return identity.future().onComplete(done -> limit.cancel());
  }

  BrokerAddress address() {
    return address;
  }

  Identified identity() {
    return identity.future().result();
  }

  boolean isOpen() {
    return wire != null;
  }

  /** Passes the open wire and all its further events on. */
  void handTo(Wire.Events events) {
    heir = events;
    events.onOpen(Objects.requireNonNull(wire));
  }

  void close() {
    Wire open = wire;
    wire = null;
    if (open != null) {
      open.close();
    }
  }

  @Override
  public void onOpen(Wire opened) {
    if (identity.future().isComplete()) {
      opened.close();
    } else {
      wire = opened;
      opened.send(new Identify(0L));
    }
  }

  @Override
  public void onMessage(SpecificRecord message) {
    if (heir != null) {
      heir.onMessage(message);
    } else if (message instanceof Identified answer) {
      identity.tryComplete(answer);
    } else if (message instanceof io.millrace.protocol.stream.message.Error error) {
      onClosed(error.getMessage());
    }
  }

  @Override
  public void onWritable() {
    if (heir != null) {
      heir.onWritable();
    }
  }

  @Override
  public void onClosed(String reason) {
    if (heir != null) {
      heir.onClosed(reason);
    } else {
      close();
      identity.tryFail(reason);
    }
  }
}
