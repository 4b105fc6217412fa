package io.millrace.cli.bench;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.SocketChannel;

/** The byte stream below a WebSocket of {@code bench fanout}. Threading: that socket's. */
interface FanoutWire {
  /** Returns the number of bytes read, which may be 0, or -1 at the end of the stream. */
  int read(ByteBuffer target) throws IOException;

  /** Writes all bytes, or fails. */
  void write(ByteBuffer bytes) throws IOException;

  /** A connection without TLS. */
  record Plain(SocketChannel channel) implements FanoutWire {
    private static final int BLOCKING_READ_BYTES = 4_096;

    @Override
    public int read(ByteBuffer target) throws IOException {
      if (!channel.isBlocking()) {
        return channel.read(target);
      }
      // Only the socket's stream has a timeout.
      byte[] bytes = new byte[Math.min(target.remaining(), BLOCKING_READ_BYTES)];
      int count = channel.socket().getInputStream().read(bytes);
      target.put(bytes, 0, Math.max(count, 0));
      return count;
    }

    @Override
    public void write(ByteBuffer bytes) throws IOException {
      channel.write(bytes);
      if (bytes.hasRemaining()) {
        throw new IOException("the server does not read from a consumer's connection");
      }
    }
  }
}
