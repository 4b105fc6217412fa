package io.millrace.server;

import io.millrace.client.DialingClients;
import io.millrace.endpoint.session.CloseCode;
import io.millrace.endpoint.session.SessionTransport;
import io.millrace.endpoint.session.StreamSession;
import io.millrace.protocol.stream.message.Ping;
import io.millrace.record.RecordSlice;
import io.millrace.testing.SimulatedTime;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import io.netty.buffer.Unpooled;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/** The machine of one client of an {@link OperatorWorld}, with its connections to the nodes. */
final class ClientMachine implements DialingClients.Dialer {
  private final OperatorWorld world;
  private final List<Connection> open = new ArrayList<>();
  private boolean isDead;

  ClientMachine(OperatorWorld world) {
    this.world = world;
  }

  static String hostOf(OperatedNode node) {
    return SimulatedEndpoint.addressOf(node.id()).host();
  }

  /** A client's settings. It begins with any node, and its timeouts fit a short course. */
  Map<String, String> settings(Map<String, String> own) {
    List<String> hosts =
        new ArrayList<>(world.nodes().stream().map(ClientMachine::hostOf).toList());
    Collections.shuffle(hosts, world.random());
    Map<String, String> settings = new TreeMap<>(own);
    settings.put("bootstrap.servers", String.join(",", hosts));
    settings.put("request.timeout.ms", "3000");
    settings.put("reconnect.backoff.max.ms", "200");
    return settings;
  }

  @Override
  public void dial(String host, DialingClients.Peer peer) {
    NodeProcess process =
        world.nodes().stream()
            .filter(node -> hostOf(node).equals(host))
            .flatMap(node -> node.serving().stream())
            .findFirst()
            .orElse(null);
    if (process == null || isDead) {
      world.after(1, peer::onClosed);
    } else {
      open.add(new Connection(process, peer));
    }
  }

  /** Drops all answers on the present connections; returns the task that breaks those. */
  Runnable loseAnswers() {
    List<Connection> deaf = List.copyOf(open);
    deaf.forEach(connection -> connection.losesAnswers = true);
    return () -> deaf.forEach(Connection::close);
  }

  /** Holds requests up for so long. The client's end breaks first, so its retries overtake them. */
  void delayRequests(long ms) {
    for (Connection connection : open) {
      connection.up.holdUp(ms);
      world.after(ms / 4, connection::close);
    }
  }

  /** Breaks the connections, and opens no further one. */
  void die() {
    isDead = true;
    List.copyOf(open).forEach(Connection::close);
  }

  boolean isDead() {
    return isDead;
  }

  /** One direction of a connection, which delays and never reorders. */
  private final class Lane {
    private long freeNanos;

    void holdUp(long ms) {
      freeNanos = Math.max(freeNanos, world.time().monotonicNanos() + ms * SimulatedTime.MS);
    }

    void carry(Runnable arrival) {
      long nowNanos = world.time().monotonicNanos();
      freeNanos = Math.max(freeNanos, nowNanos + world.time().between(0, 3));
      world.time().after(freeNanos - nowNanos, arrival);
    }
  }

  private final class Connection implements DialingClients.Socket, SessionTransport {
    private final NodeProcess process;
    private final DialingClients.Peer peer;
    private final StreamSession session;
    private final Lane up = new Lane();
    private final Lane down = new Lane();
    private final ArrayDeque<byte[]> unread = new ArrayDeque<>();
    private boolean isReading = true;
    private boolean losesAnswers;

    Connection(NodeProcess process, DialingClients.Peer peer) {
      this.process = process;
      this.peer = peer;
      this.session = process.endpoint().accept(this);
      down.carry(() -> peer.onOpen(this));
    }

    @Override
    public void write(byte[] frame) {
      if (open.contains(this)) {
        toNode(
            () -> {
              unread.add(frame);
              read();
            });
      }
    }

    private void toNode(Runnable event) {
      up.carry(() -> process.loop().run(event));
    }

    private void read() {
      while (isReading && !unread.isEmpty()) {
        session.onFrame(Unpooled.wrappedBuffer(unread.remove()));
      }
    }

    @Override
    public void close() {
      if (open.remove(this)) {
        down.carry(peer::onClosed);
        toNode(session::onDisconnected);
      }
    }

    @Override
    public ByteBuf newFrame(int sizeHintBytes) {
      return Unpooled.buffer(sizeHintBytes);
    }

    @Override
    public void write(ByteBuf frame) {
      byte[] bytes = ByteBufUtil.getBytes(frame);
      frame.release();
      if (!process.loop().hasEnded()) {
        down.carry(
            () -> {
              if (open.contains(this) && !losesAnswers) {
                peer.onFrame(bytes);
              }
            });
      }
    }

    @Override
    public void write(ByteBuf head, RecordSlice slice, int position, int sizeBytes) {
      ByteBuffer bytes = ByteBuffer.allocate(sizeBytes);
      try {
        slice.readFully(bytes, position);
      } catch (IOException e) {
        throw new UncheckedIOException(e);
      } finally {
        slice.release();
      }
      write(head.writeBytes(bytes.flip()));
    }

    @Override
    public boolean isWritable() {
      return true;
    }

    @Override
    public void setReading(boolean reading) {
      isReading = reading;
      process.execute(this::read);
    }

    @Override
    public void ping() {
      session.send(new Ping(0L));
    }

    @Override
    public void close(CloseCode code, String reason) {
      down.carry(this::close);
    }
  }
}
