package io.millrace.process;

import static java.nio.charset.StandardCharsets.US_ASCII;

import io.millrace.testing.Http;
import io.millrace.testing.TestNodes;
import io.vertx.core.json.JsonObject;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.Socket;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.UUID;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * The load of scripts/bench/message-ids.sh: 1,000 writes a second of one 200-byte record each, on
 * eight connections that wait for each reply. It prints the servers' CPU time for a write.
 */
public final class MessageIdBenchmark {
  private static final int RATE = 1_000;
  private static final int CONNECTIONS = 8;
  private static final int WINDOW_SECONDS = Integer.getInteger("window", 300);
  private static final String VALUE = "v".repeat(200);

  private static long nextNumber;

  private record Case(long pid, Supplier<Wire> connect, boolean hasIds) {}

  private MessageIdBenchmark() {}

  /** The arguments are cpu or window, Millrace's pid and HTTP port, and NATS's pid and port. */
  public static void main(String[] arguments) throws IOException {
    long pid = Long.parseLong(arguments[1]);
    int port = Integer.parseInt(arguments[2]);
    JsonObject window = JsonObject.of("message.id.window.ms", WINDOW_SECONDS + "s");
    Http.at(port).post("/v1/topics/plain", JsonObject.of("partitions", 1));
    Http.at(port).post("/v1/topics/ids", JsonObject.of("partitions", 1, "settings", window));
    Case withIds = new Case(pid, () -> new OverHttp(port), true);
    if (arguments[0].equals("window")) {
      holdWindow(withIds, Http.at(port));
      return;
    }
    long natsPid = Long.parseLong(arguments[3]);
    int natsPort = Integer.parseInt(arguments[4]);
    try (OverNats nats = new OverNats(natsPort)) {
      nats.createStream("plain");
      nats.createStream("ids");
    }
    Map<String, Case> cases = new LinkedHashMap<>();
    cases.put("Millrace without ids", new Case(pid, () -> new OverHttp(port), false));
    cases.put("Millrace with ids", withIds);
    cases.put("NATS without ids", new Case(natsPid, () -> new OverNats(natsPort), false));
    cases.put("NATS with ids", new Case(natsPid, () -> new OverNats(natsPort), true));
    compare(cases, Integer.getInteger("seconds", 7));
  }

  private static void compare(Map<String, Case> cases, int seconds) {
    Map<String, List<Double>> results = new LinkedHashMap<>();
    for (int round = -2; round < 5; round++) {
      for (Map.Entry<String, Case> each : cases.entrySet()) {
        double micros = run(each.getValue(), new long[seconds * RATE]);
        if (round >= 0) { // The others warm up.
          results.computeIfAbsent(each.getKey(), name -> new ArrayList<>()).add(micros);
        }
      }
    }
    results.forEach(
        (name, rounds) -> {
          List<Double> sorted = rounds.stream().sorted().toList();
          System.out.printf(
              Locale.ROOT,
              "%s: median %.0f microseconds of CPU time a write (%.0f to %.0f)%n",
              name,
              sorted.get(sorted.size() / 2),
              sorted.get(0),
              sorted.get(sorted.size() - 1));
        });
  }

  /** Writes for longer than the window, and then retries an id at either side of its edge. */
  private static void holdWindow(Case withIds, Http http) throws IOException {
    long begunNanos = System.nanoTime();
    long[] writtenNanos = new long[(WINDOW_SECONDS + 30) * RATE];
    run(withIds, writtenNanos);
    double seconds = (System.nanoTime() - begunNanos) / 1e9;
    try (Wire wire = withIds.connect().get()) {
      boolean isKept = wire.write(idAged(WINDOW_SECONDS - 5, writtenNanos));
      boolean isForgotten = !wire.write(idAged(WINDOW_SECONDS + 5, writtenNanos));
      System.out.printf(Locale.ROOT, "%d ids in %.1f s%n", nextNumber, seconds);
      http.text("GET", "/metrics")
          .lines()
          .filter(line -> line.startsWith("millrace_message_id"))
          .forEach(System.out::println);
      if (!isKept || !isForgotten) {
        throw new AssertionError("kept: " + isKept + ", forgotten: " + isForgotten);
      }
      System.out.println(
          "an id 5 s within the window is a duplicate, and one 5 s beyond it is not");
    }
  }

  /** A write can be later than its schedule, as while the broker warms up. */
  private static String idAged(int seconds, long[] writtenNanos) {
    long thenNanos = System.nanoTime() - TimeUnit.SECONDS.toNanos(seconds);
    return idOf(
        IntStream.range(0, writtenNanos.length)
            .boxed()
            .min(Comparator.comparingLong(at -> Math.abs(writtenNanos[at] - thenNanos)))
            .orElseThrow());
  }

  /** Makes a write for each element; returns the server's microseconds of CPU time for one. */
  private static double run(Case which, long[] writtenNanos) {
    long first = nextNumber;
    int writes = writtenNanos.length;
    nextNumber += writes;
    long cpuBefore = cpuNanos(which.pid());
    long begunNanos = System.nanoTime();
    TestNodes.sideBySide(
        IntStream.range(0, CONNECTIONS).boxed().toList(),
        connection -> {
          try (Wire wire = which.connect().get()) {
            for (int at = connection; at < writes; at += CONNECTIONS) {
              LockSupport.parkNanos(begunNanos + at * 1_000_000_000L / RATE - System.nanoTime());
              if (wire.write(which.hasIds() ? idOf(first + at) : null)) {
                throw new AssertionError("a new id was taken for a duplicate");
              }
              writtenNanos[at] = System.nanoTime();
            }
            return true;
          } catch (IOException e) {
            throw new UncheckedIOException(e);
          }
        });
    return (cpuNanos(which.pid()) - cpuBefore) / 1e3 / writes;
  }

  /** As long as a UUID. */
  private static String idOf(long number) {
    return "00000000-0000-4000-8000-" + (100_000_000_000L + number);
  }

  private static long cpuNanos(long pid) {
    return ProcessHandle.of(pid).orElseThrow().info().totalCpuDuration().orElseThrow().toNanos();
  }

  /** A connection of a protocol whose messages are lines, followed by a body of a stated length. */
  private abstract static class Wire implements AutoCloseable {
    private final Socket socket;
    final BufferedReader input;

    Wire(int port) {
      try {
        socket = new Socket(InetAddress.getLoopbackAddress(), port);
        socket.setTcpNoDelay(true);
        socket.setSoTimeout(60_000);
        input = new BufferedReader(new InputStreamReader(socket.getInputStream(), US_ASCII));
      } catch (IOException e) {
        throw new UncheckedIOException(e);
      }
    }

    /** Writes a record, and returns whether it was a duplicate. */
    abstract boolean write(@Nullable String id) throws IOException;

    void send(String text) throws IOException {
      socket.getOutputStream().write(text.getBytes(US_ASCII));
    }

    String body(int size) throws IOException {
      char[] body = new char[size];
      for (int at = 0; at < size; at++) {
        body[at] = (char) input.read();
      }
      String text = new String(body);
      if (text.contains("\"error\"")) {
        throw new IOException(text);
      }
      return text;
    }

    @Override
    public void close() throws IOException {
      socket.close();
    }
  }

  private static final class OverHttp extends Wire {
    OverHttp(int port) {
      super(port);
    }

    @Override
    boolean write(@Nullable String id) throws IOException {
      send(
          "POST /v1/topics/"
              + (id == null ? "plain" : "ids")
              + "/records HTTP/1.1\r\nHost: localhost\r\n"
              + (id == null ? "" : "Idempotency-Key: " + id + "\r\n")
              + "Content-Type: application/octet-stream\r\nContent-Length: 200\r\n\r\n"
              + VALUE);
      int size = 0;
      for (String line = input.readLine(); !line.isEmpty(); line = input.readLine()) {
        if (line.regionMatches(true, 0, "content-length:", 0, 15)) {
          size = Integer.parseInt(line.substring(15).strip());
        }
      }
      return body(size).contains("\"duplicate\":true");
    }
  }

  private static final class OverNats extends Wire {
    private final String inbox = "_INBOX." + UUID.randomUUID();
    private boolean isConnected;

    OverNats(int port) {
      super(port);
    }

    void createStream(String name) throws IOException {
      long windowNanos = TimeUnit.SECONDS.toNanos(WINDOW_SECONDS);
      JsonObject stream = JsonObject.of("name", name, "storage", "file");
      stream.put("duplicate_window", windowNanos);
      request("$JS.API.STREAM.CREATE." + name, "", stream.encode());
    }

    @Override
    boolean write(@Nullable String id) throws IOException {
      String headers = id == null ? "" : "NATS/1.0\r\nNats-Msg-Id: " + id + "\r\n\r\n";
      return request(id == null ? "plain" : "ids", headers, VALUE).contains("\"duplicate\"");
    }

    private String request(String subject, String headers, String body) throws IOException {
      if (!isConnected) {
        send("CONNECT {\"verbose\":false,\"headers\":true}\r\nSUB " + inbox + " 1\r\n");
        isConnected = true;
      }
      String command = headers.isEmpty() ? "PUB " : "HPUB ";
      String sizes = (headers.isEmpty() ? "" : headers.length() + " ") + (headers + body).length();
      send(command + subject + " " + inbox + " " + sizes + "\r\n" + headers + body + "\r\n");
      String line = input.readLine();
      for (; !line.startsWith("MSG "); line = input.readLine()) {
        if (line.equals("PING")) {
          send("PONG\r\n");
        }
      }
      return body(Integer.parseInt(line.substring(line.lastIndexOf(' ') + 1)));
    }
  }
}
