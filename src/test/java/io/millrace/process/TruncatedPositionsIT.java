package io.millrace.process;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.client.BlockingConsumer;
import io.millrace.client.StartPosition;
import io.millrace.client.Subscription;
import io.millrace.protocol.stream.ResumeToken;
import io.millrace.testing.FreePorts;
import io.millrace.testing.Http;
import io.millrace.testing.LongRun;
import io.millrace.testing.Tools;
import io.vertx.core.json.JsonArray;
import io.vertx.core.json.JsonObject;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/**
 * Positions that were saved before a broker lost the records b and c, and wrote x, y and z in their
 * place.
 */
class TruncatedPositionsIT {
  private static final String HISTORY = "/v1/topics/events/history/ann?";
  private static final String SEARCH = "/v1/topics/events/find?from=earliest";

  @TempDir private Path data;
  private final int port = FreePorts.next(1).get(0);
  private final Http http = Http.at(port);
  @AutoClose private BrokerProcess broker;
  private Path segment;
  private long keptBytes;
  private String beforeLoss;

  @BeforeEach
  void writeRecords() throws Exception {
    start();
    http.post(
        "/v1/topics/events",
        JsonObject.of("partitions", 1, "settings", JsonObject.of("flush.ms", "600000")));
    write("a");
    beforeLoss = http.get(HISTORY + "direction=forward").getString("next");
    segment = data.resolve("events-0/00000000000000000000.log");
    keptBytes = Files.size(segment);
    write("b", "c");
  }

  @Test
  void shouldTakeCursorsBackToWhereTheLogIsUnchanged() throws Exception {
    // given
    String ofHistory = http.get(HISTORY + "direction=forward").getString("next");
    String ofSearch = http.get(SEARCH).getString("next");
    List<String> cursors =
        List.of(
            ofHistory, startCursor(StartPosition.latest()), startCursor(new StartPosition.Last(1)));

    // when
    loseAndWrite();

    // then
    for (String cursor : cursors) {
      JsonObject page = assertPage("after=" + cursor, "xyz", 1L);
      assertPage("after=" + page.getString("next"), "");
      assertPage("before=" + cursor, "a", 1L);
    }
    assertPage("after=" + beforeLoss, "xyz");
    assertPage("after=" + asReleased(beforeLoss), "xyz");
    JsonObject search = http.get(SEARCH + "&next=" + ofSearch);
    assertThat(values(search)).isEqualTo("xyz");
    assertThat(search.getJsonArray("missing").encode()).contains("from offset 3 to 1");
  }

  @Test
  @Timeout(value = 60, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
  @LongRun
  void shouldTakeJavaScriptSubscriptionsBack() throws Exception {
    Tools.requireNode();
    // given
    String module =
        Path.of("src/main/resources/io/millrace/javascript/millrace.js").toUri().toString();
    Process node =
        new ProcessBuilder(
                "node",
                "--no-warnings",
                "src/test/resources/javascript/truncation.mjs",
                module,
                "http://127.0.0.1:" + port)
            .redirectErrorStream(true)
            .start();
    try {
      assertThat(node.inputReader().readLine()).isEqualTo("read");

      // when
      loseAndWrite();
      node.getOutputStream().close();

      // then
      int exitCode = node.waitFor();
      assertThat(exitCode)
          .as(node.inputReader().lines().collect(Collectors.joining("\n")))
          .isZero();
    } finally {
      node.destroyForcibly();
    }
  }

  private void start() throws Exception {
    broker = BrokerProcess.start(data, "http.port=" + port, "offsets.topic.num.partitions=1");
  }

  private void loseAndWrite() throws Exception {
    broker.kill();
    try (FileChannel file = FileChannel.open(segment, StandardOpenOption.WRITE)) {
      file.truncate(keptBytes);
    }
    PoweredNodes.markRebooted(data);
    start();
    write("x", "y", "z");
  }

  private void write(String... values) throws IOException {
    http.post(
        "/v1/topics/events/records",
        new JsonArray(
            Stream.of(values).map(value -> JsonObject.of("key", "ann", "value", value)).toList()));
  }

  private String startCursor(StartPosition start) throws InterruptedException {
    try (var consumer =
        BlockingConsumer.open(Map.of("bootstrap.servers", "127.0.0.1:" + broker.tcpPort()))) {
      consumer.subscribe(Subscription.topics("events").from(start));
      return consumer.startCursor();
    }
  }

  /** The cursor as 0.5.0 wrote it. */
  private static String asReleased(String cursor) {
    ResumeToken token = ResumeToken.parse(cursor);
    return new ResumeToken(
            token.clusterId(),
            token.positions().stream()
                .map(each -> new ResumeToken.Position(each.partition(), each.nextOffset(), -1))
                .toList())
        .toText();
  }

  private JsonObject assertPage(String query, String values, Long... gapEnds) throws IOException {
    JsonObject page = http.get(HISTORY + query);
    assertThat(values(page)).isEqualTo(values);
    assertThat(Http.objects(page, "gaps"))
        .allMatch(gap -> gap.getString("cause").equals("truncation"))
        .map(gap -> Http.number(gap, "toOffset"))
        .containsExactly(gapEnds);
    return page;
  }

  private static String values(JsonObject page) {
    return Http.objects(page, "records").stream()
        .map(record -> record.getString("value"))
        .collect(Collectors.joining());
  }
}
