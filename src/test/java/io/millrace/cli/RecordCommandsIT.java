package io.millrace.cli;

import static io.millrace.cli.CommandBroker.numbers;
import static io.millrace.cli.CommandBroker.utf8;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.millrace.cli.common.ExitCode;
import java.io.ByteArrayOutputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The commands for topics, their records and their files, with a broker. */
@Timeout(180)
class RecordCommandsIT {
  private static final ObjectMapper JSON = new ObjectMapper();
  private static final String NOBODY = "127.0.0.1:1";

  @TempDir private static Path data;
  private static CommandBroker broker;

  @TempDir private Path temp;

  @BeforeAll
  static void startBroker() {
    broker = new CommandBroker(data.resolve("data"));
  }

  @AfterAll
  static void stopBroker() {
    broker.close();
  }

  @Test
  void shouldCreateListDescribeAlterAndDeleteTopics() throws Exception {
    // when
    String created = broker.done("topic", "create", "orders", "--partitions", "3");
    String list = broker.done("topic", "list");
    JsonNode listed = JSON.readTree(broker.done("topic", "list", "--output", "json"));
    String altered =
        broker.done(
            "topic", "alter", "orders", "--config", "retention.ms=3600000", "--partitions", "4");
    String described = broker.done("topic", "describe", "orders");
    JsonNode details =
        JSON.readTree(broker.done("topic", "describe", "orders", "--output", "json"));
    String deleted = broker.done("topic", "delete", "orders");
    CommandResult gone = broker.talk("topic", "describe", "orders");

    // then
    assertThat(created).isEqualTo("created: orders with 3 partitions\n");
    assertThat(list).startsWith("TOPIC").containsPattern("orders +3 +0 +defaults");
    assertThat(listed.findValuesAsText("name")).contains("orders");
    assertThat(altered).contains("retention.ms=3600000").contains("orders has 4 partitions");
    assertThat(described).contains("4 partitions", "retention.ms=3600000", "PARTITION");
    assertThat(described).contains("replication factor: 1\n");
    assertThat(details.get("replicationFactor").asInt()).isOne();
    assertThat(details.get("partitions")).hasSize(4);
    assertThat(details.get("settings").get("retention.ms").asText()).isEqualTo("3600000");
    assertThat(deleted).isEqualTo("deleted: orders\n");
    gone.assertFailed(1, "UNKNOWN_TOPIC_OR_PARTITION");
  }

  @Test
  void shouldGiveBackEveryByteWhateverTheCompressionAndAcks() throws Exception {
    // given
    broker.done("topic", "create", "bytes", "--partitions", "1");
    ByteArrayOutputStream lines = new ByteArrayOutputStream();
    lines.writeBytes(new byte[] {(byte) 0xff, (byte) 0xfe, 0, 1, (byte) 0xc3, '\n', '\n', '\n'});
    lines.writeBytes("with a carriage return\r\n\r\nünïcödé\n".getBytes(StandardCharsets.UTF_8));
    lines.writeBytes(("x".repeat(100_000) + "\n").getBytes(StandardCharsets.UTF_8));
    byte[] input = lines.toByteArray();
    Path file = Files.write(temp.resolve("lines"), input);

    // when
    String summary = broker.done("produce", "bytes", file.toString(), "--raw-lines");
    broker.pass(input, "produce", "bytes", "--raw-lines", "--compression", "gzip", "--acks", "1");
    broker.pass(
        input, "produce", "bytes", "--raw-lines", "--compression", "snappy", "--acks", "all");
    broker.pass(input, "produce", "bytes", "--raw-lines", "--compression", "lz4");
    String last =
        broker.done(
            "produce",
            "bytes",
            file.toString(),
            "--raw-lines",
            "--compression",
            "zstd",
            "--acks",
            "0");
    byte[] output =
        broker.talk("consume", "bytes", "--format", "raw", "--follow", "--max", "35").succeeded();

    // then
    assertThat(summary)
        .contains("7 records", "%,d bytes".formatted(input.length - 7), "all acknowledged");
    assertThat(last).contains("not acknowledged: acks=0");
    ByteArrayOutputStream expected = new ByteArrayOutputStream();
    IntStream.range(0, 5).forEach(i -> expected.writeBytes(input));
    assertThat(output).isEqualTo(expected.toByteArray());
  }

  @Test
  void shouldTakeKeysFromAFieldAndFromBeforeASeparator() throws Exception {
    // given
    broker.done("topic", "create", "keyed", "--partitions", "1");

    // when
    broker.pass(utf8("{\"id\":7,\"n\":1}\n"), "produce", "keyed", "--key-field", "id");
    broker.pass(utf8("ATL::late::very\n"), "produce", "keyed", "--key-separator", "::");
    CommandResult missing =
        broker.talk(utf8("a:b\nnone\n"), "produce", "keyed", "--key-separator", "=");
    List<String> json = broker.done("consume", "keyed", "--format", "json").lines().toList();
    String text = broker.done("consume", "keyed");
    byte[] saved = utf8(String.join("\n", json));
    broker.pass(saved, "produce", "keyed", "--input", "records", "-H", "copy=1");
    List<String> copies =
        broker.done("consume", "--pattern", "keye.", "--max", "4").lines().toList();

    // then
    assertThat(copies.get(3)).isEqualTo("keyed/0@3\tATL\tlate::very");
    assertThat(JSON.readTree(json.get(0)).get("key").asText()).isEqualTo("7");
    assertThat(JSON.readTree(json.get(0)).get("value").asText()).isEqualTo("{\"id\":7,\"n\":1}");
    assertThat(JSON.readTree(json.get(1)).get("key").asText()).isEqualTo("ATL");
    assertThat(text).isEqualTo("0@0\t7\t{\"id\":7,\"n\":1}\n0@1\tATL\tlate::very\n");
    missing.assertFailed(1, "line 1 has no '='");
  }

  @Test
  void shouldSendWhatFilesHoldAndSayWhereToGoOn() throws Exception {
    // given
    broker.done("topic", "create", "filed", "--partitions", "1");
    Path csv = Files.writeString(temp.resolve("ä.csv"), "\ufeffid;name\r\n007;Ann\r\n\r\n");
    Path cut = Files.writeString(temp.resolve("cut.txt"), "a:1\nb:2\nnone\nc:3\n");

    // when
    broker.done(
        "produce",
        "filed",
        "--input",
        "csv",
        "--key-field",
        "id",
        "-H",
        "from=crm",
        csv.toString());
    CommandResult failed = broker.talk("produce", "filed", "--key-separator", ":", cut.toString());
    CommandResult unknown = broker.talk("produce", "fild", cut.toString());
    List<String> json = broker.done("consume", "filed", "--format", "json").lines().toList();
    String text = broker.done("consume", "filed", "--headers", "--max", "1");

    // then
    assertThat(JSON.readTree(json.get(0)).get("value").asText())
        .isEqualTo("{\"id\":\"007\",\"name\":\"Ann\"}");
    assertThat(JSON.readTree(json.get(0)).get("headers").get(0).get("value").asText())
        .isEqualTo("crm");
    assertThat(text).startsWith("0@0\tfrom=crm\t007\t");
    assertThat(json).hasSize(3);
    failed.assertFailed(1, "2 records are stored: continue with --from-line 3");
    unknown.assertFailed(1, "there is no topic 'fild' (did you mean 'filed'?)");
  }

  @Test
  void shouldReadFromWhereItIsTold() throws Exception {
    // given
    broker.done("topic", "create", "places", "--partitions", "1");
    broker.pass(utf8(numbers(0, 10)), "produce", "places");

    // then
    assertThat(broker.values("places")).isEqualTo(numbers(0, 10));
    assertThat(broker.values("places", "--max", "4")).isEqualTo(numbers(0, 4));
    assertThat(broker.values("places", "--from", "7", "--partition", "0"))
        .isEqualTo(numbers(7, 10));
    assertThat(broker.values("places", "--from", "last:2")).isEqualTo(numbers(8, 10));
    assertThat(broker.values("places", "--from", "timestamp:2001-01-01T00:00:00Z"))
        .isEqualTo(numbers(0, 10));
    assertThat(broker.values("places", "--from", "latest")).isEmpty();
    CommandResult webSocket =
        TerminalRun.result(
            "consume", "places", "--via", "websocket", "--format", "raw", "-b", broker.http());
    assertThat(webSocket.err()).isEmpty();
    assertThat(webSocket.out()).isEqualTo(numbers(0, 10));
    broker
        .talk("consume", "places", "--from", "somewhere")
        .assertFailed(1, "--from is 'somewhere'");
  }

  @Test
  void shouldMeasureProducingAndConsuming() throws Exception {
    // given
    broker.done("topic", "create", "measured", "--partitions", "2");

    // when
    String produced =
        broker.done(
            "bench",
            "produce",
            "measured",
            "--records",
            "300",
            "--warm-up",
            "100",
            "--record-size",
            "50",
            "--output",
            "json");
    String consumed =
        broker.done(
            "bench",
            "consume",
            "measured",
            "--records",
            "300",
            "--warm-up",
            "100",
            "--output",
            "json");

    // then
    assertThat(JSON.readTree(produced).get("records").asLong()).isEqualTo(300);
    assertThat(JSON.readTree(consumed).get("records").asLong()).isPositive();
  }

  @Test
  void shouldMeasureFromSendToReceipt() throws Exception {
    // given
    broker.done("topic", "create", "timed", "--partitions", "2");
    broker.pass(utf8(numbers(0, 3)), "produce", "timed");
    String usual = "bench end-to-end timed --warm-up 100 --output json --records ";

    // when
    JsonNode result = JSON.readTree(broker.done((usual + "300").split(" ")));
    CommandResult tooSmall = broker.talk((usual + "300 --record-size 7").split(" "));
    CommandResult tooMany = broker.talk((usual + Long.MAX_VALUE).split(" "));
    CommandResult late =
        broker.talk((usual + "20000 --rate 1000000000 --max-latency 1").split(" "));

    // then
    assertThat(result.get("records").asLong()).isEqualTo(300);
    assertThat(result.get("latencyMs").get("p50").asDouble()).isPositive();
    assertThat(tooSmall.err()).contains("--record-size at least 8");
    assertThat(tooMany.err()).contains("--records must be from 1");
    assertThat(late.exitCode()).isEqualTo(ExitCode.FAILED);
    assertThat(late.err()).contains("more than --max-latency 1");
    assertThat(late.out()).contains("latencyMs");
  }

  @ParameterizedTest
  @ValueSource(strings = {"json", "avro"})
  void shouldMeasureHowMuchReachesManyConsumers(String format) throws Exception {
    // given
    broker.done("topic", "create", "fanned-" + format, "--partitions", "2");

    // when
    JsonNode result =
        JSON.readTree(
            broker.done(fanout("fanned-" + format, "--http", broker.http(), "--format", format)));
    CommandResult wrong = broker.talk(fanout("fanned-" + format, "--format", "xml"));
    CommandResult nobody = broker.talk(fanout("fanned-" + format, "--http", NOBODY));

    // then
    assertThat(result.get("deliveries").asLong()).isEqualTo(20 * 50);
    assertThat(result.get("lost").asLong() + result.get("repeated").asLong()).isZero();
    assertThat(result.get("latencyMs").get("p50").asDouble()).isPositive();
    assertThat(wrong.exitCode()).isEqualTo(2);
    assertThat(wrong.err()).contains("'--format': expected json or avro");
    nobody.assertFailed(4, "no broker answers HTTP at " + NOBODY);
  }

  @Test
  void shouldBringEachKeyToItsWebSocketOnly() throws Exception {
    // when
    JsonNode result =
        JSON.readTree(
            broker.done(fanout("lanes", "--http", broker.http(), "--keyed", "--partitions", "3")));

    // then
    assertThat(result.get("deliveries").asLong()).isEqualTo(50);
    assertThat(result.get("lost").asLong() + result.get("stray").asLong()).isZero();
  }

  private static String[] fanout(String topic, String... more) {
    String[] usual = {"bench", "fanout", "--topic", topic, "--output", "json"};
    String[] small = {"--consumers", "20", "--rate", "50", "--seconds", "1", "--warm-up", "0"};
    return Stream.of(usual, small, more).flatMap(Stream::of).toArray(String[]::new);
  }

  @Test
  void shouldShowAndCheckTheFilesOfALog() throws Exception {
    // given
    Path stopped = temp.resolve("stopped");
    try (CommandBroker other = new CommandBroker(stopped)) {
      other.done("topic", "create", "files", "--partitions", "1");
      other.pass(utf8(numbers(0, 10)), "produce", "files");
    }

    // when
    CommandResult dump = TerminalRun.result("log", "dump", "--records", stopped.toString());
    CommandResult good = TerminalRun.result("log", "verify", stopped.toString());
    flipLastByte(stopped.resolve("files-0"));
    CommandResult bad = TerminalRun.result("log", "verify", stopped.toString());
    CommandResult nothing = TerminalRun.result("log", "verify", temp.resolve("nothing").toString());

    // then
    assertThat(dump.exitCode()).as(dump.err()).isZero();
    assertThat(dump.out()).contains(".log");
    assertThat(good.out()).contains("10 records").contains("all good");
    assertThat(good.exitCode()).isZero();
    assertThat(bad.exitCode()).as(bad.out()).isEqualTo(3);
    assertThat(bad.out()).contains("1 damaged places");
    nothing.assertFailed(1, "there is nothing at");
  }

  private static void flipLastByte(Path partition) throws Exception {
    try (Stream<Path> files = Files.list(partition)) {
      Path log = files.filter(file -> file.toString().endsWith(".log")).findFirst().orElseThrow();
      byte[] bytes = Files.readAllBytes(log);
      bytes[bytes.length - 1] ^= 1;
      Files.write(log, bytes);
    }
  }
}
