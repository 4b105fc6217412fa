package io.millrace.client;

import io.millrace.protocol.stream.message.Error;
import io.millrace.protocol.stream.message.Hello;
import io.millrace.protocol.stream.message.Identified;
import io.millrace.protocol.stream.message.Identify;
import io.millrace.protocol.stream.message.NodeStatus;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import org.apache.avro.specific.SpecificRecord;
import org.jspecify.annotations.Nullable;

/**
 * A wire on which only {@code identify} was sent, so that its peer has learned nothing about the
 * client, or {@code hello} without credentials. Its owner closes it, or hands it to a {@link
 * BrokerChannel}.
 *
 * <p>Threading: the loop.
 */
final class NodeProbe implements Wire.Events {
  private final BrokerAddress address;
  private final Promise<Identified> identity = Promise.promise();
  private @Nullable Wire wire;
  private Wire.@Nullable Events heir;
  private final Promise<NodeProbe> greeted = Promise.promise();
  private @Nullable Hello hello;

  /** The replies to hello, for the heir. */
  private final List<SpecificRecord> replies = new ArrayList<>();

  NodeProbe(BrokerAddress address) {
    this.address = address;
  }

  /** Connects, and completes with the peer's answer. After a failure the probe is closed. */
  Future<Identified> start(EventLoop loop, Wire.Opener opener, long timeoutMs) {
    EventLoop.Timer limit = loop.schedule(timeoutMs, () -> onClosed("no answer in time"));
    opener.open(address, this);
    return identity.future().onComplete(done -> limit.cancel());
  }

  /**
   * Sends hello, after connecting if the probe is new. Completes within the call that brings the
   * challenge, welcome or refusal, and the owner has to hand the probe on or close it right then.
   */
  Future<NodeProbe> greet(Hello message, EventLoop loop, Wire.Opener opener, long timeoutMs) {
    EventLoop.Timer limit = loop.schedule(timeoutMs, () -> onClosed("no answer in time"));
    hello = message;
    if (wire == null) {
      opener.open(address, this);
    } else {
      wire.send(message);
    }
    return greeted.future().onComplete(done -> limit.cancel());
  }

  boolean hasGreeted() {
    return hello != null;
  }

  /** False if the peer has answered hello by saying that it cannot reach its cluster. */
  boolean isServing() {
    return !replies.contains(new NodeStatus(false));
  }

  boolean isRefused() {
    return replies.stream().anyMatch(Error.class::isInstance);
  }

  boolean isIdentified() {
    return identity.future().succeeded();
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
    replies.forEach(events::onMessage);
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
      opened.send(hello == null ? new Identify(0L) : hello);
    }
  }

  @Override
  public void onMessage(SpecificRecord message) {
    if (heir != null) {
      heir.onMessage(message);
    } else if (message instanceof Identified answer) {
      identity.tryComplete(answer);
    } else if (message instanceof Error error && (hello == null || error.getRetriable())) {
      onClosed(error.getMessage());
    } else if (message instanceof NodeStatus) {
      replies.clear();
      replies.add(message);
    } else if (hello != null && !greeted.future().isComplete()) {
      replies.add(message);
      greeted.complete(this);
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
      greeted.tryFail(address + ": " + reason);
    }
  }
}
