package io.millrace.process;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.client.BlockingProducer;
import io.millrace.client.ProducerRecord;
import io.millrace.testing.LongRun;
import io.millrace.testing.TestNodes;
import java.io.File;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/**
 * WebSocket libraries with their default options, as readers by URL. Alone it runs Vert.x's client,
 * and {@code scripts/full.d/49-websocket-libraries.sh} adds seven others.
 */
@LongRun
final class WebSocketLibrariesIT {
  private static final int BACKLOG = ReaderProcess.LIBRARIES == null ? 20_000 : 100_000;
  private static final int BEFORE_KILL = BACKLOG / 10;
  private static final int LIVE = 5_000;
  private static final int KEYS = 200;

  @TempDir private Path folder;
  private final Map<ReaderProcess, List<String>> received = new LinkedHashMap<>();

  @AfterEach
  void stopReaders() {
    received.keySet().forEach(ReaderProcess::close);
  }

  @Test
  @Timeout(value = 6, unit = TimeUnit.MINUTES)
  void shouldGetEachRecordOnceWhenTheirNodeIsKilled() throws Exception {
    try (LocalCluster cluster = LocalCluster.start(folder, 3)) {
      // given
      cluster.createTopic(1, "gates", 12);
      write(cluster, 0, BACKLOG);
      String urls =
          "ws://127.0.0.1:%s,ws://127.0.0.1:%s".formatted(cluster.httpPort(3), cluster.httpPort(2));
      for (List<String> program : programs()) {
        received.put(new ReaderProcess(folder, program, Map.of(), urls), new ArrayList<>());
      }
      read(BEFORE_KILL);

      // when
      cluster.kill(3);
      read(BACKLOG - BEFORE_KILL);
      write(cluster, BACKLOG, BACKLOG + LIVE);
      read(LIVE);

      // then
      received.forEach(WebSocketLibrariesIT::assertEachOnceInOrder);
    }
  }

  private static List<List<String>> programs() {
    List<String> vertx =
        ReaderProcess.java(
            BrokerProcess.JAR + File.pathSeparator + "target/test-classes",
            VertxUrlReader.class.getName());
    String installed = ReaderProcess.LIBRARIES;
    if (installed == null) {
      return List.of(vertx);
    }
    String classPath = installed + File.pathSeparator + installed + "/lib/*";
    return List.of(
        vertx,
        ReaderProcess.java(classPath, "LibraryReader", "jetty"),
        ReaderProcess.java(classPath, "LibraryReader", "tomcat"),
        ReaderProcess.java(classPath, "LibraryReader", "okhttp"),
        ReaderProcess.JDK_EXAMPLE,
        List.of("node", installed + "/ws-reader.mjs"),
        ReaderProcess.PYTHON_EXAMPLE,
        ReaderProcess.python(installed + "/aiohttp_reader.py"));
  }

  private static void write(LocalCluster cluster, int from, int toExclusive) throws Exception {
    try (var producer =
        BlockingProducer.open(Map.of("bootstrap.servers", cluster.tcpAddresses()))) {
      var sends = new ArrayList<CompletableFuture<?>>();
      for (int i = from; i < toExclusive; i++) {
        sends.add(
            producer.send(
                ProducerRecord.ofText("gates", "" + i % KEYS, "%090d".formatted(i / KEYS))));
      }
      for (var send : sends) {
        send.get();
      }
    }
  }

  private void read(int count) {
    TestNodes.sideBySide(
        List.copyOf(received.keySet()), reader -> received.get(reader).addAll(reader.next(count)));
  }

  private static void assertEachOnceInOrder(ReaderProcess reader, List<String> lines) {
    int[] next = new int[KEYS];
    for (String line : lines) {
      String[] record = line.split(" ");
      assertThat(Integer.parseInt(record[1]))
          .as("key %s of %s", record[0], reader)
          .isEqualTo(next[Integer.parseInt(record[0])]++);
    }
    assertThat(next).containsOnly((BACKLOG + LIVE) / KEYS);
    assertThat(reader.errors())
        .as("%s", reader)
        .contains("reconnecting")
        .doesNotContainPattern("\\b1009\\b|Max frame length");
  }
}
