package io.millrace.testing;

import java.io.IOException;
import java.io.InputStream;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.BooleanSupplier;

/** A TCP proxy on the loopback address that closes the connection in place of some replies. */
public final class LossyProxy implements AutoCloseable {
  private final ServerSocket listener;
  private final ExecutorService threads = Executors.newCachedThreadPool();
  private final Set<Socket> sockets = ConcurrentHashMap.newKeySet();
  private final AtomicInteger dropped = new AtomicInteger();

  /**
   * @param drops asked for each read from the server
   */
  public LossyProxy(int serverPort, BooleanSupplier drops) throws IOException {
    listener = new ServerSocket(0, 0, InetAddress.getLoopbackAddress());
    var unused = threads.submit(() -> accept(serverPort, drops));
  }

  public String address() {
    return "127.0.0.1:" + listener.getLocalPort();
  }

  public int dropped() {
    return dropped.get();
  }

  /** Ends with an exception when the listener is closed. */
  private Void accept(int serverPort, BooleanSupplier drops) throws IOException {
    while (true) {
      Socket client = listener.accept();
      sockets.add(client);
      var unused = threads.submit(() -> serve(client, serverPort, drops));
    }
  }

  /** A failure on either side closes both, which is how the client learns of it. */
  private Void serve(Socket client, int serverPort, BooleanSupplier drops) throws IOException {
    try (client;
        Socket server = new Socket(InetAddress.getLoopbackAddress(), serverPort)) {
      var unused = threads.submit(() -> copy(client, server, () -> false));
      return copy(server, client, drops);
    } finally {
      sockets.remove(client);
    }
  }

  private Void copy(Socket from, Socket to, BooleanSupplier drops) throws IOException {
    try (from;
        to) {
      to.setTcpNoDelay(true);
      InputStream input = from.getInputStream();
      byte[] bytes = new byte[16_384];
      for (int size = input.read(bytes); size >= 0; size = input.read(bytes)) {
        if (drops.getAsBoolean()) {
          dropped.incrementAndGet();
          break;
        }
        to.getOutputStream().write(bytes, 0, size);
      }
    }
    return null;
  }

  @Override
  public void close() throws IOException {
    listener.close();
    for (Socket socket : sockets) {
      socket.close();
    }
    threads.shutdown();
  }
}
