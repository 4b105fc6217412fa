package links;

import java.io.DataInputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.ConcurrentHashMap;
import java.util.zip.CRC32C;

/**
 * A relay in front of brokers on the loopback address. While a file names a kind of nonsense, it spoils the replies to fetches in that
 * way. SIGSTOP makes it a cut network.
 *
 * <p>Arguments: that file, then pairs of a port to listen at and a broker's port.
 */
public final class Relay {
  private static final short FETCH = 1;
  private static final int MAGIC = 16;
  private static final int BATCH_HEADER_BYTES = 61;

  private Relay() {}

  private interface Work {
    void run() throws IOException;
  }

  public static void main(String[] arguments) throws IOException {
    Path nonsense = Path.of(arguments[0]);
    for (int i = 1; i < arguments.length; i += 2) {
      ServerSocket listener = new ServerSocket(Integer.parseInt(arguments[i]), 50, InetAddress.getLoopbackAddress());
      int brokerPort = Integer.parseInt(arguments[i + 1]);
      start(() -> {
        while (true) {
          Socket client = listener.accept();
          start(() -> relay(client, brokerPort, nonsense));
        }
      });
    }
  }

  private static void start(Work work) {
    new Thread(() -> {
      try {
        work.run();
      } catch (IOException e) {
        System.out.println("a connection has ended: " + e);
      }
    }).start();
  }

  private static void relay(Socket client, int brokerPort, Path nonsense) throws IOException {
    Map<Integer, Short> apiKeys = new ConcurrentHashMap<>();
    try (client; Socket broker = new Socket(InetAddress.getLoopbackAddress(), brokerPort)) {
      client.setTcpNoDelay(true);
      broker.setTcpNoDelay(true);
      start(() -> {
        try (broker) {
          while (true) {
            ByteBuffer request = read(client);
            apiKeys.put(request.getInt(8), request.getShort(4));
            broker.getOutputStream().write(request.array());
          }
        }
      });
      OutputStream out = client.getOutputStream();
      while (true) {
        ByteBuffer reply = read(broker);
        out.write(apiKeys.remove(reply.getInt(4)) == FETCH ? spoil(reply, Files.readString(nonsense).strip()) : reply.array());
      }
    }
  }

  /** A message with its length. */
  private static ByteBuffer read(Socket socket) throws IOException {
    DataInputStream in = new DataInputStream(socket.getInputStream());
    int length = in.readInt();
    ByteBuffer message = ByteBuffer.allocate(Integer.BYTES + length).putInt(length);
    in.readFully(message.array(), Integer.BYTES, length);
    return message;
  }

  private static byte[] spoil(ByteBuffer reply, String kind) {
    byte[] bytes = reply.array();
    switch (kind) {
      case "" -> {}
      case "noise" -> {
        byte[] noise = new byte[bytes.length - 8];
        new Random(bytes.length).nextBytes(noise);
        reply.put(8, noise);
      }
      case "cut-short" -> {
        return ByteBuffer.wrap(Arrays.copyOf(bytes, bytes.length - 3)).putInt(0, bytes.length - 7).array();
      }
      case "huge-length" -> reply.putInt(0, Integer.MAX_VALUE);
      case "other-request" -> reply.putInt(4, reply.getInt(4) + 1_000);
      default -> spoilBatches(reply, kind);
    }
    return bytes;
  }

  /** Finds the batches by their magic and checksum, so that it need not know the reply's version. */
  private static void spoilBatches(ByteBuffer reply, String kind) {
    for (int at = 0; at + BATCH_HEADER_BYTES <= reply.limit(); at++) {
      if (isBatch(reply, at)) {
        switch (kind) {
          case "flipped-bit" -> reply.put(at + BATCH_HEADER_BYTES - 10, (byte) (reply.get(at + BATCH_HEADER_BYTES - 10) ^ 1));
          case "far-offset" -> reply.putLong(at, reply.getLong(at) + 1_000_000);
          case "future-epoch" -> reply.putInt(at + 12, 1_000_000);
          case "unknown-magic" -> reply.put(at + MAGIC, (byte) 9);
          default -> throw new IllegalArgumentException("no nonsense of the kind " + kind);
        }
      }
    }
  }

  private static boolean isBatch(ByteBuffer reply, int at) {
    long size = 12L + reply.getInt(at + 8);
    if (reply.get(at + MAGIC) != 2 || size < BATCH_HEADER_BYTES || size > reply.limit() - at) {
      return false;
    }
    CRC32C crc = new CRC32C();
    crc.update(reply.array(), at + 21, (int) size - 21);
    return (int) crc.getValue() == reply.getInt(at + MAGIC + 1);
  }
}
