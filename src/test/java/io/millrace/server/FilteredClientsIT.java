package io.millrace.server;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;

import io.millrace.cli.CommandResult;
import io.millrace.cli.TerminalRun;
import io.millrace.client.BlockingConsumer;
import io.millrace.client.BlockingProducer;
import io.millrace.client.CommittedOffset;
import io.millrace.client.ConsumerRecord;
import io.millrace.client.LatestQuery;
import io.millrace.client.ProducerRecord;
import io.millrace.client.SendCondition;
import io.millrace.client.SendOutcome;
import io.millrace.client.StartPosition;
import io.millrace.client.Subscription;
import io.millrace.client.TableListener;
import io.millrace.endpoint.Listener;
import io.millrace.model.TopicPartition;
import io.millrace.testing.Await;
import io.millrace.testing.BrowserPage;
import io.millrace.testing.LongRun;
import io.millrace.testing.SettingPairs;
import io.millrace.testing.Tools;
import io.vertx.core.json.JsonObject;
import java.io.RandomAccessFile;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.function.Executable;
import org.junit.jupiter.api.io.TempDir;

/** Filters, tables, latest values and conditional writes in the clients and on the command line. */
@Timeout(60)
class FilteredClientsIT {
  private static final Duration PATIENCE = Duration.ofMillis(100);

  @TempDir private static Path folder;
  private static GuardedBroker broker;
  private static BlockingProducer producer;

  @BeforeAll
  static void start() {
    use(
        new GuardedBroker(
            folder.resolve("data"),
            "security.mode",
            "open",
            "offsets.topic.num.partitions",
            "1",
            "log.checkpoint.interval.ms",
            "100",
            "log.cleaner.dedupe.buffer.size",
            "65536",
            "log.tail.bytes",
            "0",
            "group.initial.rebalance.delay.ms",
            "0"));
  }

  private static void use(GuardedBroker started) {
    broker = started;
    producer = BlockingProducer.open(settings("compression.type", "none"));
  }

  @AfterAll
  static void stop() {
    producer.close();
    broker.close();
  }

  private static Map<String, String> settings(String... more) {
    return SettingPairs.over(Map.of("bootstrap.servers", broker.address(Listener.TCP)), more);
  }

  private static void create(String topic, int partitions) {
    command(
            "",
            "topic  create  %s  --partitions  %s  --config  key.index.enable=true"
                .formatted(topic, partitions))
        .succeeded();
  }

  /** Writes keys and values. */
  private static void write(String topic, String... pairs) throws Exception {
    List<CompletableFuture<?>> sent = new ArrayList<>();
    for (int i = 0; i < pairs.length; i += 2) {
      sent.add(producer.send(ProducerRecord.ofText(topic, pairs[i], pairs[i + 1])));
    }
    sent.forEach(CompletableFuture::join);
  }

  /** Runs a command whose words are separated by two spaces. */
  private static CommandResult command(String input, String words) {
    return TerminalRun.result(
        input.getBytes(StandardCharsets.UTF_8),
        (words + "  -b  " + broker.address(Listener.TCP)).split("  "));
  }

  @Test
  void shouldGiveANewConditionItsRecordsBesideTheOldMemberAndNameBoth() throws Exception {
    // given
    create("deployed", 2);
    try (BlockingConsumer next = BlockingConsumer.open(memberOfDeployed("next"))) {
      try (BlockingConsumer old = BlockingConsumer.open(memberOfDeployed("old"))) {
        old.subscribe(Subscription.topics("deployed").where("key = 'a'"));
        write("deployed", "a", "1");
        Await.until("the old member reads", () -> !old.poll(PATIENCE).isEmpty());

        // when
        next.subscribe(Subscription.topics("deployed").where("key IN ('a', 'b')"));

        // then
        assertThat(broker.http().get("/v1/why?about=group%20deployed").encode())
            .contains("different conditions", "old at ", "next at ");
        Await.until(
            "the old member gives up its partitions",
            () -> old.poll(Duration.ofMillis(10)).isEmpty() && old.positions().isEmpty());
        write("deployed", "b", "2");
        Await.until(
            "the next member reads",
            () -> next.poll(PATIENCE).stream().anyMatch(each -> "2".equals(each.valueText())));
      }
    }
  }

  private static Map<String, String> memberOfDeployed(String name) {
    return settings("group.id", "deployed", "client.id", name, "auto.offset.reset", "earliest");
  }

  @Test
  void shouldLoseNoStepOfCompetingWriters() throws Exception {
    // given
    create("counters", 3);
    Callable<Integer> writer =
        () -> {
          try (BlockingProducer own = BlockingProducer.open(settings())) {
            int steps = 0;
            while (steps < 10) {
              Optional<ConsumerRecord> last = own.latest("counters", "n");
              int next = last.map(record -> Integer.parseInt(record.valueText())).orElse(0) + 1;
              SendOutcome outcome =
                  own.sendIf(
                      SendCondition.keyOffset(
                          last.map(ConsumerRecord::offset).orElse(SendCondition.ABSENT)),
                      List.of(ProducerRecord.ofText("counters", "n", Integer.toString(next))));
              steps += outcome.isWritten() ? 1 : 0;
            }
            return steps;
          }
        };

    // when
    ExecutorService threads = Executors.newFixedThreadPool(3);
    try {
      for (var done : threads.invokeAll(List.of(writer, writer, writer))) {
        assertThat(done.get()).isEqualTo(10);
      }
    } finally {
      threads.shutdownNow();
    }

    // then
    ConsumerRecord last = producer.latest("counters", "n").orElseThrow();
    assertThat(last.valueText()).isEqualTo("30");
    assertThat(last.offset()).isEqualTo(29);
    assertThat(
            producer.sendIf(
                SendCondition.keyOffset(3), List.of(ProducerRecord.ofText("counters", "n", "0"))))
        .extracting("partition", "actualOffset")
        .containsExactly(last.partition(), 29L);
  }

  @Test
  void shouldCountLookupsForTheQuota() throws Exception {
    // given
    create("metered", 1);
    write("metered", "k", "v".repeat(10_000));
    command("", "quota  set  --client-id  thrifty  consumer_byte_rate=10").succeeded();
    try (BlockingConsumer consumer = BlockingConsumer.open(settings("client.id", "thrifty"))) {
      // when
      Optional<ConsumerRecord> first = consumer.latest("metered", "k");

      // then
      assertThat(first).isPresent();
      assertThatThrownBy(() -> consumer.latest("metered", "k"))
          .hasMessageContaining("consumer_byte_rate");
    }
  }

  @Test
  void shouldCommitSkippedRecordsOnceThoseBeforeThemArePolled() throws Exception {
    // given
    create("delays", 1);
    write(
        "delays",
        "a",
        "{\"delay\":1}",
        "b",
        "{\"delay\":20,\"gate\":7}",
        "c",
        "{\"delay\":30}",
        "d",
        "{",
        "e",
        "{}");
    TopicPartition partition = TopicPartition.of("delays", 0);
    try (BlockingConsumer consumer = BlockingConsumer.open(settings("group.id", "late"))) {
      consumer.subscribe(
          Subscription.topics("delays")
              .from(StartPosition.earliest())
              .where("value.delay > 15")
              .select("gate"));

      // when
      Await.until(
          () -> {
            Await.require(consumer.undecodableRecords() == 1, "no progress yet");
            return true;
          });
      String first = consumer.poll(PATIENCE, 1).get(0).valueText();
      CommittedOffset behindFirst = consumer.commit().get(partition);
      String second = consumer.poll(PATIENCE, 1).get(0).valueText();

      // then
      assertThat(List.of(first, second)).containsExactly("{\"gate\":7}", "{}");
      assertThat(behindFirst.offset()).isEqualTo(2);
      assertThat(consumer.commit().get(partition).offset()).isEqualTo(5);
      assertThat(consumer.latest(LatestQuery.of("delays", "b").select("gate")))
          .map(ConsumerRecord::valueText)
          .hasValue(first);
      assertThatThrownBy(() -> consumer.subscribe(Subscription.topics("delays").where("key ==")))
          .hasMessageContaining("column");
    }
  }

  /** The rows of a table whose keys begin with A, as an application keeps them. */
  private static final class Table implements TableListener, AutoCloseable {
    final Map<String, String> rows = new HashMap<>();
    final List<String> events = new ArrayList<>();
    private final BlockingConsumer consumer =
        BlockingConsumer.open(
            settings(
                "via", "websocket",
                "bootstrap.servers", broker.address(Listener.HTTP),
                "reconnect.backoff.max.ms", "100"));

    Table(String topic) throws InterruptedException {
      consumer.tableListener(this);
      consumer.subscribe(
          Subscription.topics(topic).from(StartPosition.table()).where("key STARTS WITH 'A'"));
    }

    @Override
    public void onComplete() {
      events.add("complete " + new TreeMap<>(rows));
    }

    @Override
    public void onReset() {
      events.add("reset");
      rows.clear();
    }

    /** Polls until there are so many events, and returns them. */
    List<String> await(int count) {
      return Await.until(
          () -> {
            for (ConsumerRecord row : consumer.poll(PATIENCE)) {
              if (rows.compute(row.keyText(), (key, old) -> row.valueText()) == null) {
                events.add("deleted " + row.keyText());
              }
            }
            Await.require(events.size() >= count, events + ", and the rows " + rows);
            return events;
          });
    }

    @Override
    public void close() {
      consumer.close();
    }
  }

  @Test
  @LongRun
  void shouldLoseNoDeletionWhileATableIsDisconnected() throws Exception {
    // given
    for (String topic : List.of("kept", "cleaned", "replaced")) {
      create(topic, 1);
      write(topic, "A1", "old", "A1", "new", "A2", "open", "A3", "x", "A3", null, "B1", "other");
    }
    String first = "complete {A1=new, A2=open}";
    try (Table kept = new Table("kept");
        Table cleaned = new Table("cleaned");
        Table replaced = new Table("replaced")) {
      for (Table table : List.of(kept, cleaned, replaced)) {
        assertThat(table.await(1)).containsExactly(first);
      }

      // when
      outOfReach(
          () -> {
            write("kept", "A2", null);
            write("cleaned", "A2", null);
            compactAway("cleaned", "A2");
            command("", "topic  delete  replaced").succeeded();
            create("replaced", 1);
            write("replaced", "A4", "other");
          });

      // then
      assertThat(kept.await(2)).containsExactly(first, "deleted A2");
      assertThat(cleaned.await(3)).containsExactly(first, "reset", "complete {A1=new}");
      assertThat(replaced.await(3)).containsExactly(first, "reset", "complete {A4=other}");
    }
  }

  /** Runs a step while the broker listens on other ports. */
  private static void outOfReach(Executable step) {
    GuardedBroker usual = broker;
    stop();
    start();
    try {
      assertDoesNotThrow(step);
    } finally {
      stop();
      usual.start();
      use(usual);
    }
  }

  /** Waits until compaction has removed every record of a deleted key. */
  private static void compactAway(String topic, String key) {
    command(
            "",
            "topic  alter  %s  --config  cleanup.policy=compact  --config  delete.retention.ms=0  --config  segment.ms=1  --config  min.cleanable.dirty.ratio=0"
                .formatted(topic))
        .deleted();
    Await.until(
        () -> {
          write(topic, "B1", "begins another segment");
          String left = command("", "consume  " + topic).out();
          Await.require(!left.contains(key), left);
          return left;
        });
  }

  @Test
  void shouldReadATablePastADamagedBatch() throws Exception {
    // given
    create("worn", 1);
    for (String key : List.of("A1", "A2", "A3")) {
      write("worn", key, "value of " + key);
    }
    assertThat(producer.latest("worn", "A3")).isPresent();
    Path segment = folder.resolve("data/worn-0/00000000000000000000.log");
    try (RandomAccessFile file = new RandomAccessFile(segment.toFile(), "rw")) {
      file.seek(Files.readString(segment, StandardCharsets.ISO_8859_1).indexOf("value of A2"));
      file.write('x');
    }

    try (Table table = new Table("worn")) {
      // when
      List<String> events = table.await(1);

      // then
      assertThat(events).containsExactly("complete {A1=value of A1, A3=value of A3}");
      assertThat(command("", "consume  worn  --from  table").err())
          .isEqualTo("millrace: worn-0 has no records from offset 1 to 2 any more (damaged)\n");
    } finally {
      command("", "topic  delete  worn").succeeded();
    }
  }

  @Test
  void shouldFilterOnTheCommandLine() throws Exception {
    // given
    create("flights", 1);
    write(
        "flights",
        "ATL",
        "{\"delay\":20,\"to\":\"JFK\"}",
        "SFO",
        "{\"delay\":30}",
        "ATL",
        "{\"delay\":1}",
        "SFO",
        "text");

    // when
    CommandResult late = command("", "consume  flights  --where  value.delay > 15  --select  to");
    CommandResult table = command("", "consume  flights  --from  table");
    String member = "consume  flights  --group  atl  --where  key = 'ATL'  --max  1";
    List<String> inTurn = List.of(command("", member).out(), command("", member).out());

    // then
    assertThat(late.out()).isEqualTo("0@0\tATL\t{\"to\":\"JFK\"}\n0@1\tSFO\t{}\n");
    assertThat(late.err()).endsWith("have no fields: 1\n");
    assertThat(table.out()).isEqualTo("0@2\tATL\t{\"delay\":1}\n0@3\tSFO\ttext\n");
    assertThat(inTurn).map(line -> line.substring(0, 3)).containsExactly("0@0", "0@2");
    command("", "consume  flights  --where  key =").assertFailed(1, "column 6");
    assertThat(command("", "consume  flights  --queue  q  --select  a").exitCode()).isEqualTo(2);
  }

  @Test
  void shouldWriteUnderAConditionOnTheCommandLine() throws Exception {
    // given
    create("orders", 1);
    String produce = "produce  orders  --key-separator  :  ";

    // when
    CommandResult first = command("17:new\n17:paid\n", produce + "--if-key-offset  -1");
    CommandResult late = command("17:lost\n", produce + "--if-key-offset  0");
    CommandResult atEnd =
        command("18:{\"a\":1,\"b\":2}\n", produce + "--if-end-offset  2  --output  json");

    // then
    assertThat(first.out()).startsWith("2 records").endsWith(", up to 0@1\n");
    late.assertFailed(1, "APPEND_CONDITION_FAILED");
    assertThat(atEnd.out()).endsWith("\"partition\":0,\"lastOffset\":2}\n");
    assertThat(command("", "latest  orders  17").out()).isEqualTo("0@1\t17\tpaid\n");
    assertThat(command("", "latest  orders  MTg=  --base64  --select  b  --format  raw").out())
        .isEqualTo("{\"b\":2}\n");
    command("", "latest  orders  19").assertFailed(1, "has no key '19'");
  }

  @Test
  void shouldServeTheJavaScriptClient() throws Exception {
    Tools.requireNode();
    // given
    create("prices", 2);

    // when
    Process node =
        JavaScriptClientIT.node(
            "src/test/resources/javascript/filters.mjs", broker.uri("").toString());
    var unused =
        node.onExit().orTimeout(30, TimeUnit.SECONDS).exceptionally(late -> node.destroyForcibly());

    // then
    String said = new String(node.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
    assertThat(node.waitFor()).as(said).isZero();
  }

  @Test
  @LongRun
  void shouldKeepTheDeparturesBoardLive() throws Exception {
    Tools.require(BrowserPage.CHROMIUM);
    // given
    String command =
        Files.readAllLines(Path.of("docs/start/command-line-tour.md")).stream()
            .filter(line -> line.startsWith("java docs/examples/"))
            .collect(Collectors.joining())
            .replaceFirst("http://\\S+", broker.uri("").toString());
    ProcessBuilder shell = new ProcessBuilder("bash", "-c", "exec " + command);
    shell.environment().put("JAVA_TOOL_OPTIONS", "-XX:TieredStopAtLevel=1");
    Process airline = shell.redirectError(ProcessBuilder.Redirect.INHERIT).start();
    try (BrowserPage page = BrowserPage.open(folder.resolve("profile"))) {
      String said = airline.inputReader().readLine();
      assertThat(said).startsWith("Open http://127.0.0.1:");

      // when
      page.navigate(said.split(" ", -1)[1]);
      page.awaitText("Live: ");
      write(
          "example-departures",
          "PHX/XY1",
          flight("XY1"),
          "LAS/XY2",
          flight("XY2"),
          "PHX/XY3",
          flight("<b>XY3"));

      // then
      page.awaitText("<b>XY3");
      assertThat((String) page.eval("document.body.innerText"))
          .contains("XY1", "MR", "boarding")
          .doesNotContain("XY2");
      write("example-departures", "PHX/XY1", null);
      var unused = page.await("!document.body.innerText.includes('XY1')");
      new ConsolePage(page).fill("select", "LAS");
      page.awaitText("XY2");
      assertThat((String) page.eval("document.body.innerText")).doesNotContain("XY3");
      new ConsolePage(page).assertUsable("departures");
      assertThat(Files.readAllLines(Path.of("docs/examples/departures.html"))).hasSizeLessThan(100);
    } finally {
      airline.destroyForcibly().waitFor();
    }
  }

  private static String flight(String number) {
    return JsonObject.of(
            "number",
            number,
            "destination",
            "SFO",
            "time",
            "23:00",
            "expected",
            "",
            "status",
            "scheduled")
        .encode();
  }
}
