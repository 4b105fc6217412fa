package io.millrace.stories;

import io.millrace.testing.Await;
import io.vertx.core.json.JsonArray;
import io.vertx.core.json.JsonObject;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.Writer;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Collectors;

/**
 * Applications with the JavaScript client, all in one process of Node. Calls, their results and
 * events are lines of JSON.
 *
 * <p>Threading: any.
 */
final class NodeApplications implements AutoCloseable {
  private static final String SCRIPT = "src/test/resources/javascript/stories.mjs";

  private final Process process;
  private final Writer input;
  private final AtomicInteger lastId = new AtomicInteger();
  private final Map<Integer, CompletableFuture<Object>> calls = new ConcurrentHashMap<>();
  private final Map<Integer, Application.Listener> listeners = new ConcurrentHashMap<>();
  private final Map<Integer, TableApplication.Listener> tables = new ConcurrentHashMap<>();
  private final Map<Integer, TeamOracle> teams = new ConcurrentHashMap<>();

  NodeApplications() throws IOException {
    process = new ProcessBuilder("node", "--no-warnings", SCRIPT).redirectErrorStream(true).start();
    input = process.outputWriter(StandardCharsets.UTF_8);
    new Thread(this::readOutput, "node-applications").start();
  }

  private void readOutput() {
    BufferedReader output = process.inputReader(StandardCharsets.UTF_8);
    StringBuilder other = new StringBuilder("Node has ended: ");
    output
        .lines()
        .forEach(
            line -> {
              if (line.startsWith("[\"")) {
                receive(new JsonArray(line));
              } else {
                other.append(line).append('\n');
              }
            });
    calls.values().forEach(call -> call.completeExceptionally(new IOException(other.toString())));
  }

  private void receive(JsonArray line) {
    int id = line.getInteger(1);
    Application.Listener listener = listeners.get(id);
    switch (line.getString(0)) {
      case "result" -> calls.remove(id).complete(line.getValue(2));
      case "error" -> calls.remove(id).completeExceptionally(new IOException(line.getString(2)));
      case "record" ->
          listener.onRecord(
              line.getString(2),
              line.getInteger(3),
              line.getInteger(4),
              line.getString(5),
              line.getString(6));
      case "gap" ->
          listener.onGap(
              line.getString(2),
              line.getInteger(3),
              line.getLong(4),
              line.getLong(5),
              line.getString(6));
      case "unhandled" ->
          listener.onUnhandled(line.getString(2), line.getInteger(3), line.getInteger(4));
      case "handled" ->
          teams.get(id).onHandled(line.getString(2), line.getInteger(3), line.getInteger(4));
      case "broken" -> teams.get(id).onEnd(line.getString(2));
      case "reset" -> listener.onReset();
      case "rows" -> tables.get(id).onRows(() -> toTexts(line.getJsonObject(2)));
      case "failed" -> tables.get(id).onEnd(line.getString(2));
      default -> listener.onEnd(line.getString(2));
    }
  }

  private static Map<String, String> toTexts(JsonObject members) {
    return members.fieldNames().stream()
        .collect(Collectors.toMap(name -> name, members::getString));
  }

  TableApplication openTable(String address, TableApplication.Listener listener) throws Exception {
    Remote application = new Remote();
    tables.put(application.id, listener);
    application.call("open", "http://" + address);
    return application;
  }

  Application open(String address, Application.Settings settings, Application.Listener listener)
      throws Exception {
    Remote application = new Remote();
    listeners.put(application.id, listener);
    application.call("open", "http://" + address, JsonObject.mapFrom(settings));
    return application;
  }

  Instance openInstance(List<String> addresses, Instance.Role role, TeamOracle oracle)
      throws Exception {
    Remote instance = new Remote();
    teams.put(instance.id, oracle);
    instance.call("join", addresses, JsonObject.mapFrom(role));
    return instance;
  }

  /** The process ends with its input, unless a client has left a socket or a timer behind. */
  @Override
  public void close() throws IOException {
    try {
      input.close();
      Await.until("Node ends once all its clients are closed", () -> !process.isAlive());
    } finally {
      process.destroyForcibly();
    }
  }

  private final class Remote implements Application, TableApplication, Instance {
    private final int id = lastId.incrementAndGet();

    private Object call(String method, Object... arguments) throws Exception {
      int callId = lastId.incrementAndGet();
      CompletableFuture<Object> result = new CompletableFuture<>();
      calls.put(callId, result);
      String line = JsonArray.of(callId, id, method, Arrays.asList(arguments)).encode();
      synchronized (input) {
        input.append(line).append('\n').flush();
      }
      return result.get(Await.LIMIT.toMillis(), TimeUnit.MILLISECONDS);
    }

    @Override
    public void subscribe(Application.Wish wish) throws Exception {
      call("subscribe", JsonObject.mapFrom(wish));
    }

    @Override
    public String awaitReady() throws Exception {
      return (String) call("awaitReady");
    }

    @Override
    public int partitions() throws Exception {
      return (Integer) call("partitions");
    }

    @Override
    public void allow(int records) throws Exception {
      call("allow", records);
    }

    @Override
    public void failOnce() {
      // A loop that throws calls its iterator's return, which is one of the ways to stop.
    }

    @Override
    public void send(List<Written> records) throws Exception {
      call("send", records.stream().map(JsonObject::mapFrom).toList());
    }

    @Override
    public boolean commit(String topic, int partition, int offset) throws Exception {
      return (Boolean) call("commit", topic, partition, offset);
    }

    @Override
    public void stop(Stop way) throws Exception {
      call("stop", way.name());
    }

    @Override
    public void awaitJoined() throws Exception {
      call("awaitJoined");
    }

    @Override
    public void leave() throws Exception {
      call("leave");
    }

    @Override
    public void show(TableApplication.Wish wish) throws Exception {
      call("show", JsonObject.mapFrom(wish));
    }

    @Override
    public void setKeys(List<String> keys) throws Exception {
      call("setKeys", keys);
    }

    @Override
    public void awaitRows() throws Exception {
      call("awaitRows");
    }

    @Override
    public void close() throws Exception {
      call("close");
    }
  }
}
