package io.millrace.client;

import io.millrace.testing.SimulatedTime;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import io.netty.buffer.Unpooled;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Map;
import java.util.Random;
import org.apache.avro.specific.SpecificRecord;

/** The real producers and consumers in virtual time, on the sockets of a simulation. */
public final class DialingClients {
  private final SimulatedLoop loop;
  private final Random random;
  private final MessageFrames frames = new MessageFrames();

  /** The client's end of a connection, which carries whole frames in order. */
  public interface Socket {
    void write(byte[] frame);

    void close();
  }

  /** The listener to a socket. {@link #onClosed} also follows a refused attempt. */
  public interface Peer {
    void onOpen(Socket socket);

    void onFrame(byte[] frame);

    void onClosed();
  }

  /** The network of a client. */
  public interface Dialer {
    void dial(String host, Peer peer);
  }

  public DialingClients(SimulatedTime time) {
    this.loop = new SimulatedLoop(time);
    this.random = time.random();
  }

  public Producer producer(Map<String, String> settings, Dialer dialer) {
    return new Producer(
        ProducerSettings.of(settings), Partitioners.BY_KEY, loop, new Opener(dialer), random);
  }

  public Consumer consumer(Map<String, String> settings, Dialer dialer) {
    return new Consumer(ConsumerSettings.of(settings), loop, new Opener(dialer), random);
  }

  /** The failures that no handler has taken. */
  public List<Throwable> reported() {
    return loop.reported();
  }

  private final class Opener implements Wire.Opener {
    private final Dialer dialer;

    Opener(Dialer dialer) {
      this.dialer = dialer;
    }

    @Override
    public void open(BrokerAddress address, Wire.Events events) {
      dialer.dial(address.host(), new SocketWire(events));
    }

    @Override
    public void close() {}
  }

  private final class SocketWire implements Wire, Peer {
    private final Wire.Events events;
    private Socket socket;

    SocketWire(Wire.Events events) {
      this.events = events;
    }

    @Override
    public void onOpen(Socket opened) {
      socket = opened;
      loop.execute(() -> events.onOpen(this));
    }

    @Override
    public void onFrame(byte[] frame) {
      loop.execute(() -> frames.receive(ByteBuffer.wrap(frame), this, events));
    }

    @Override
    public void onClosed() {
      loop.execute(() -> events.onClosed("the connection was closed"));
    }

    @Override
    public void send(SpecificRecord message) {
      ByteBuf frame = Unpooled.buffer();
      frames.encode(message, frame);
      socket.write(ByteBufUtil.getBytes(frame));
    }

    @Override
    public void writeProduce(
        long requestId,
        String topic,
        int partition,
        int partitionCount,
        int acks,
        int timeoutMs,
        ByteBuffer batch) {
      ByteBuf frame = Unpooled.buffer();
      frames.encodeProduce(
          requestId, topic, partition, partitionCount, acks, timeoutMs, batch, frame);
      socket.write(ByteBufUtil.getBytes(frame));
    }

    @Override
    public void flush() {}

    @Override
    public boolean isWritable() {
      return true;
    }

    @Override
    public void close() {
      socket.close();
    }
  }
}
