package io.millrace.cli.bench;

import io.millrace.model.ErrorCode;
import io.millrace.model.StreamException;
import java.io.BufferedInputStream;
import java.io.ByteArrayOutputStream;
import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.AtomicReference;
import java.util.concurrent.locks.LockSupport;
import org.jspecify.annotations.Nullable;

/**
 * A client of a NATS server, for comparison in {@code bench fanout}: publishes to a subject, or to
 * one below it for each key. It implements only what it needs of the protocol.
 *
 * <p>Threading: the command's; answers are read on a thread of its own.
 */
final class FanoutNats implements FanoutSink {
  private static final String STREAM = "FANOUT";
  private static final String INBOX = "_INBOX.fanout";
  private static final String CONNECT =
      "CONNECT {\"verbose\":false,\"pedantic\":false,\"lang\":\"java\",\"version\":\"0\"}\r\n";
  private static final int TIMEOUT_MS = 10_000;
  private static final long LOOK_NANOS = 100_000;

  private final Socket socket;
  private final String subject;
  private final Mode mode;
  private final AtomicReference<@Nullable Throwable> failure = new AtomicReference<>();
  private final AtomicLong answered = new AtomicLong();
  private volatile boolean closed;
  private long asked;

  /** The way of a message through the server. */
  enum Mode {
    /** To the subscribers of its subject, and nowhere else. */
    UNSTORED,
    /** To those subscribers, and to a JetStream stream in files, which acknowledges it. */
    STORED,
    /** To that stream, and from there to its push consumers. */
    FROM_STREAM
  }

  private FanoutNats(Socket socket, String subject, Mode mode) {
    this.mode = mode;
    this.socket = socket;
    this.subject = subject;
  }

  /**
   * Connects, and makes the stream if the mode has one.
   *
   * @throws StreamException CONNECTION_LOST if nobody listens
   */
  static FanoutNats open(InetSocketAddress address, String subject, Mode mode, boolean keyed) {
    FanoutNats nats = new FanoutNats(new Socket(), subject, mode);
    try {
      nats.start(address, below(subject, keyed ? "*" : null));
      return nats;
    } catch (IOException e) {
      nats.close();
      throw new StreamException(
          ErrorCode.CONNECTION_LOST,
          "no NATS server answers at " + address + " (" + e.getMessage() + ")",
          e);
    } catch (RuntimeException e) {
      nats.close();
      throw e;
    }
  }

  private void start(InetSocketAddress address, String storedSubjects) throws IOException {
    socket.connect(address, TIMEOUT_MS);
    socket.setTcpNoDelay(true);
    write(CONNECT + "SUB " + INBOX + " 1\r\n");
    Thread reader = new Thread(this::readAnswers, "fanout-nats");
    reader.setDaemon(true);
    reader.start();
    if (mode != Mode.UNSTORED) {
      String stream =
          "{\"name\":\"%s\",\"subjects\":[\"%s\"],\"storage\":\"file\",\"retention\":\"limits\"}"
              .formatted(STREAM, storedSubjects);
      publish("$JS.API.STREAM.CREATE." + STREAM, ascii(stream));
    }
    flush();
  }

  private static String below(String subject, @Nullable String key) {
    return key == null ? subject : subject + "." + key;
  }

  /** The consumers' side: how they connect to the server's WebSocket, and subscribe. */
  static FanoutTarget target(
      InetSocketAddress address, String subject, Mode mode, FanoutLanes lanes) {
    return new FanoutTarget(
        address,
        number -> FanoutTarget.upgrade(address, "/", ""),
        false,
        lanes,
        number -> {
          String own = below(subject, lanes.key(number));
          String filter = lanes.isKeyed() ? ",\"filter_subject\":\"" + own + "\"" : "";
          return frame(
              mode == Mode.FROM_STREAM ? consumer(number, filter) : "SUB " + own + " 1\r\n");
        },
        null);
  }

  /**
   * The commands that create a push consumer of new messages; the server's reply goes to the same
   * subject as its messages.
   */
  private static String consumer(int number, String moreSettings) {
    String to = "fanout.deliver." + number;
    String config =
        "{\"stream_name\":\"%s\",\"config\":{\"deliver_subject\":\"%s\",\"deliver_policy\":\"new\",\"ack_policy\":\"none\"%s}}"
            .formatted(STREAM, to, moreSettings);
    return "SUB %s 1\r\nPUB $JS.API.CONSUMER.CREATE.%s %s %d\r\n%s\r\n"
        .formatted(to, STREAM, to, config.length(), config);
  }

  /** The commands as a binary WebSocket frame. Its mask is all zeros, which is a valid mask. */
  private static byte[] frame(String commands) {
    byte[] payload = ascii(CONNECT + commands);
    ByteBuffer frame = ByteBuffer.allocate(8 + payload.length);
    frame.put((byte) 0x82).put((byte) (0x80 | 126)).putShort((short) payload.length).putInt(0);
    return frame.put(payload).array();
  }

  @Override
  public void send(int partition, @Nullable String key, byte[] value) {
    try {
      publish(below(subject, key), value);
    } catch (IOException e) {
      throw new IllegalStateException("a message was not sent: " + e.getMessage(), e);
    }
  }

  private void publish(String to, byte[] payload) throws IOException {
    requireHealthy();
    ByteArrayOutputStream command = new ByteArrayOutputStream();
    String replyTo = mode == Mode.UNSTORED ? " " : " " + INBOX + " ";
    command.writeBytes(ascii("PUB " + to + replyTo + payload.length + "\r\n"));
    command.writeBytes(payload);
    command.writeBytes(ascii("\r\n"));
    asked += mode == Mode.UNSTORED ? 0 : 1;
    write(command.toByteArray());
  }

  private void write(String commands) throws IOException {
    write(ascii(commands));
  }

  private synchronized void write(byte[] commands) throws IOException {
    socket.getOutputStream().write(commands);
  }

  @Override
  public void flush() {
    long begun = System.nanoTime();
    while (answered.get() < asked) {
      requireHealthy();
      if (System.nanoTime() - begun > TimeUnit.MILLISECONDS.toNanos(TIMEOUT_MS)) {
        throw new IllegalStateException(
            "%d messages were not acknowledged".formatted(asked - answered.get()));
      }
      LockSupport.parkNanos(LOOK_NANOS);
    }
    requireHealthy();
  }

  private void requireHealthy() {
    Throwable cause = failure.get();
    if (cause != null) {
      throw new IllegalStateException("NATS: " + cause.getMessage(), cause);
    }
  }

  private void readAnswers() {
    try {
      InputStream in = new BufferedInputStream(socket.getInputStream());
      while (true) {
        onLine(line(in), in);
      }
    } catch (IOException | RuntimeException e) {
      if (!closed) {
        failure.compareAndSet(null, e);
      }
    }
  }

  private void onLine(String line, InputStream in) throws IOException {
    if (line.startsWith("MSG ")) {
      int size = Integer.parseInt(line.substring(line.lastIndexOf(' ') + 1));
      String answer = new String(in.readNBytes(size + 2), StandardCharsets.UTF_8);
      if (answer.contains("\"error\"")) {
        throw new IOException("it answered " + answer.strip());
      }
      answered.incrementAndGet();
    } else if (line.equals("PING")) {
      write("PONG\r\n");
    } else if (line.startsWith("-ERR")) {
      throw new IOException("it says " + line);
    }
  }

  /** Reads a line, without its line end. */
  private static String line(InputStream in) throws IOException {
    ByteArrayOutputStream line = new ByteArrayOutputStream();
    for (int next = in.read(); next != '\n'; next = in.read()) {
      if (next < 0) {
        throw new EOFException("the server closed the connection");
      }
      line.write(next);
    }
    return line.toString(StandardCharsets.UTF_8).strip();
  }

  private static byte[] ascii(String text) {
    return text.getBytes(StandardCharsets.US_ASCII);
  }

  @Override
  public void close() {
    closed = true;
    try {
      socket.close();
    } catch (IOException e) {
      throw new UncheckedIOException("closing a socket", e);
    }
  }
}
