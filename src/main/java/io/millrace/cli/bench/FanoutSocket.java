package io.millrace.cli.bench;

import io.millrace.model.ErrorCode;
import io.millrace.model.StreamException;
import java.io.EOFException;
import java.io.IOException;
import java.net.ProtocolException;
import java.nio.ByteBuffer;
import java.nio.channels.SocketChannel;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;

/**
 * The WebSocket of one consumer of {@code bench fanout} (RFC 6455): subscribes to new messages,
 * checks the header of every frame, and searches the frame for messages of the run. It implements
 * only what it needs: a server's frames are not masked and not fragmented.
 *
 * <p>Threading: opened on the command's thread, then its reader's.
 */
final class FanoutSocket {
  private static final int HANDSHAKE_TIMEOUT_MS = 10_000;
  private static final int MAX_RESPONSE_BYTES = 32_768;
  private static final int TEXT = 1;
  private static final int BINARY = 2;
  private static final int CLOSE = 8;
  private static final int PING = 9;
  private static final int PONG = 10;
  private static final byte[] END_OF_HEAD = {'\r', '\n', '\r', '\n'};
  private static final long UNKNOWN = -1;

  private final SocketChannel channel;
  private final FanoutWire wire;
  private final FanoutMarker marker;
  private final FanoutCounters counters;
  private final int dataOpcode;
  private final FanoutLanes lanes;
  private final int firstLane;

  /** By lane, from its first: the number of the message that is expected next. */
  private final long[] next;

  private byte[] rest = {};
  private boolean hasRead;

  private FanoutSocket(
      SocketChannel channel,
      FanoutWire wire,
      FanoutTarget target,
      int number,
      FanoutMarker marker,
      FanoutCounters counters) {
    this.channel = channel;
    this.wire = wire;
    this.marker = marker;
    this.counters = counters;
    this.dataOpcode = target.text() ? TEXT : BINARY;
    this.lanes = target.lanes();
    this.firstLane = lanes.firstOf(number);
    this.next = new long[lanes.perConsumer()];
    Arrays.fill(next, UNKNOWN);
  }

  /**
   * Connects and subscribes.
   *
   * @param number of this consumer
   * @throws StreamException CONNECTION_LOST if nobody listens; INVALID_REQUEST if the server does
   *     not upgrade the connection
   */
  static FanoutSocket open(
      FanoutTarget target, int number, FanoutMarker marker, FanoutCounters counters)
      throws IOException {
    SocketChannel channel = SocketChannel.open();
    try {
      connect(channel, target);
      channel.socket().setSoTimeout(HANDSHAKE_TIMEOUT_MS);
      channel.socket().setTcpNoDelay(true);
      FanoutSocket socket =
          new FanoutSocket(channel, target.wireOver(channel), target, number, marker, counters);
      socket.shakeHands(target.request().apply(number));
      socket.wire.write(ByteBuffer.wrap(target.greeting().apply(number)));
      channel.configureBlocking(false);
      return socket;
    } catch (IOException | RuntimeException e) {
      channel.close();
      throw e;
    }
  }

  private static void connect(SocketChannel channel, FanoutTarget target) {
    try {
      channel.socket().connect(target.address(), HANDSHAKE_TIMEOUT_MS);
    } catch (IOException e) {
      throw new StreamException(
          ErrorCode.CONNECTION_LOST,
          "no broker answers HTTP at %s (%s); say where it is with --http"
              .formatted(FanoutTarget.shown(target.address()), e.getMessage()),
          e);
    }
  }

  private void shakeHands(String request) throws IOException {
    wire.write(StandardCharsets.US_ASCII.encode(request));
    byte[] bytes = new byte[MAX_RESPONSE_BYTES];
    int size = 0;
    int end = -1;
    while (end < 0) {
      int count = wire.read(ByteBuffer.wrap(bytes, size, bytes.length - size));
      if (count < 0 || size == bytes.length) {
        throw refused(bytes, size);
      }
      size += count;
      end = endOfHead(bytes, size);
    }
    if (!new String(bytes, 0, 12, StandardCharsets.US_ASCII).equals("HTTP/1.1 101")) {
      throw refused(bytes, size);
    }
    rest = Arrays.copyOfRange(bytes, end, size);
  }

  private static StreamException refused(byte[] bytes, int size) {
    String answer = new String(bytes, 0, size, StandardCharsets.UTF_8).strip();
    return new StreamException(
        ErrorCode.INVALID_REQUEST,
        "the server did not open a WebSocket, it answered: "
            + (answer.isEmpty() ? "nothing" : answer.replaceAll("\\s+", " ")));
  }

  private static int endOfHead(byte[] bytes, int size) {
    for (int i = 0; i + END_OF_HEAD.length <= size; i++) {
      if (Arrays.equals(bytes, i, i + END_OF_HEAD.length, END_OF_HEAD, 0, END_OF_HEAD.length)) {
        return i + END_OF_HEAD.length;
      }
    }
    return -1;
  }

  SocketChannel channel() {
    return channel;
  }

  /**
   * Reads the bytes that have arrived, and handles every complete frame.
   *
   * @param bytes scratch memory, shared with other sockets between calls; must hold the largest
   *     frame
   * @throws IOException if the connection ended, or a frame is invalid
   */
  void read(byte[] bytes) throws IOException {
    if (!hasRead) {
      // Frames that came with the upgrade's response count even if the next read fails.
      hasRead = true;
      handleFrames(bytes, ByteBuffer.wrap(bytes).put(rest).position());
    }
    ByteBuffer buffer = ByteBuffer.wrap(bytes).put(rest);
    int count = wire.read(buffer);
    if (count < 0) {
      throw new EOFException("the server closed a consumer's connection");
    }
    handleFrames(bytes, buffer.position());
  }

  private void handleFrames(byte[] bytes, int size) throws IOException {
    long nowNanos = System.nanoTime();
    int at = 0;
    for (int end = frame(bytes, at, size, nowNanos);
        end > 0;
        end = frame(bytes, at, size, nowNanos)) {
      at = end;
    }
    if (at == 0 && size == bytes.length) {
      throw new ProtocolException("a frame is larger than " + bytes.length + " bytes");
    }
    rest = at == size && rest.length == 0 ? rest : Arrays.copyOfRange(bytes, at, size);
  }

  /** Handles the frame at an index and returns its end; -1 if it has not arrived completely. */
  private int frame(byte[] bytes, int at, int size, long nowNanos) throws IOException {
    if (size - at < 2) {
      return -1;
    }
    int length = bytes[at + 1];
    int headBytes = length < 126 ? 2 : length == 126 ? 4 : 10;
    if (length < 0) {
      throw new ProtocolException("a frame of the server is masked");
    }
    if (size - at < headBytes) {
      return -1;
    }
    long payloadBytes = length;
    if (headBytes > 2) {
      payloadBytes = 0;
      for (int i = 2; i < headBytes; i++) {
        payloadBytes = (payloadBytes << 8) | (bytes[at + i] & 0xFF);
      }
    }
    if (payloadBytes < 0 || payloadBytes > bytes.length - headBytes) {
      throw new ProtocolException("a frame has " + payloadBytes + " bytes");
    }
    int from = at + headBytes;
    if (size - from < payloadBytes) {
      return -1;
    }
    int end = from + (int) payloadBytes;
    onFrame(bytes[at] & 0xFF, bytes, from, end, nowNanos);
    return end;
  }

  private void onFrame(int first, byte[] bytes, int from, int end, long nowNanos)
      throws IOException {
    int opcode = first & 0x0F;
    if ((first & 0xF0) != 0x80) {
      throw new ProtocolException("a frame begins with byte " + first + ", expected a final one");
    }
    if (opcode == dataOpcode) {
      for (int at = marker.find(bytes, from, end);
          at >= 0;
          at = marker.find(bytes, at + FanoutMarker.SIZE_BYTES, end)) {
        onMessage(FanoutMarker.sequence(bytes, at), FanoutMarker.dueNanos(bytes, at), nowNanos);
      }
    } else if (opcode == PING) {
      answerPing(bytes, from, end);
    } else if (opcode == CLOSE) {
      int text = Math.min(end, from + 2);
      throw new EOFException(
          "the server ended a consumer's connection: "
              + new String(bytes, text, end - text, StandardCharsets.UTF_8));
    } else if (opcode != PONG) {
      throw new ProtocolException("a frame with opcode " + opcode + " came");
    }
  }

  private void onMessage(long sequence, long dueNanos, long nowNanos) {
    int lane = lanes.laneOf(sequence) - firstLane;
    if (lane < 0 || lane >= next.length) {
      counters.onStray();
      return;
    }
    long number = sequence / lanes.count();
    long expected = next[lane];
    if (expected == UNKNOWN) {
      counters.onJoined();
      expected = number;
    }
    if (number < expected) {
      counters.onRepeated();
      return;
    }
    next[lane] = number + 1;
    counters.onNext(sequence, dueNanos, nowNanos, number - expected);
  }

  /** Answers a ping. The frame's mask is all zeros, which is a valid mask. */
  private void answerPing(byte[] bytes, int from, int end) throws IOException {
    ByteBuffer pong = ByteBuffer.allocate(6 + end - from);
    pong.put((byte) (0x80 | PONG)).put((byte) (0x80 | end - from)).putInt(0);
    pong.put(bytes, from, end - from).flip();
    wire.write(pong);
  }
}
