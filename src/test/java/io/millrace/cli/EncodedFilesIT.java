package io.millrace.cli;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Files on their way into topics, by a schema and after a failure. */
class EncodedFilesIT {
  @TempDir private static Path folder;
  private static CommandBroker broker;

  @BeforeAll
  static void start() {
    broker = new CommandBroker(folder.resolve("data"));
  }

  @AfterAll
  static void stop() {
    broker.close();
  }

  private static String file(String name, String content) throws IOException {
    return Files.writeString(folder.resolve(name), content.replace('\'', '"')).toString();
  }

  private static String registry() {
    return "--registry=http://" + broker.http() + "/registry";
  }

  private static CommandResult register(String subject, String file, String type) {
    return type.isEmpty()
        ? TerminalRun.result("schema", "register", subject, file, registry())
        : TerminalRun.result("schema", "register", subject, file, registry(), "--type", type);
  }

  @Test
  void shouldConsumeAsASchemaVersion() throws Exception {
    // given
    String schema = "{'type':'record','name':'R','fields':[%s]}";
    broker.done("topic", "create", "versions");
    register("versions-value", file("1.avsc", schema.formatted("{'name':'a','type':'int'}")), "");
    broker.done("produce", "versions", "--encode", file("1.jsonl", "{'a':1}\n{'a':2}\n"));
    register(
        "versions-value",
        file("2.avsc", schema.formatted("{'name':'b','aliases':['a'],'type':'int'}")),
        "");
    broker.done("produce", "versions", "--encode", file("2.jsonl", "{'b':3}\n"));

    // then
    assertThat(broker.values("versions", "--schema-version=latest", "--where=value.b > 1"))
        .isEqualTo("{\"b\":2}\n{\"b\":3}\n");
    assertThat(broker.values("versions", "--schema-version=2", "--select=b"))
        .startsWith("{\"b\":1}");
    assertThat(broker.talk("consume", "versions", "--schema-version=1").err())
        .contains("versions-0@2", "'a' is not written");
  }

  @Test
  void shouldReadCellsByTheSchema() throws Exception {
    // given
    String avro = "{'type':'record','name':'R','fields':[{'name':'a','type':['null','boolean']}]}";
    register("rows-value", file("row.json", avro), "").succeeded();
    broker.done("topic", "create", "rows", "--partitions", "1");

    // when
    broker.done("produce", "rows", "--input=csv", "--encode", file("rows.csv", "a\nTRUE\n"));

    // then
    assertThat(broker.values("rows", "--decode")).isEqualTo("{\"a\":true}\n");
    assertThat(
            TerminalRun.result(
                    "consume",
                    "rows",
                    "--format=raw",
                    "--decode",
                    "--via=websocket",
                    "-b",
                    broker.http())
                .out())
        .isEqualTo("{\"a\":true}\n");
  }

  @Test
  void shouldRefuseAPlainKeyBesideEncodedOnes() throws Exception {
    // given
    register("seats-value", file("seats.avsc", "'int'"), "").succeeded();
    register("seats-key", file("guest.avsc", "'string'"), "").succeeded();
    broker.done("topic", "create", "seats", "--partitions=1", "--config=cleanup.policy=compact");
    String plain = file("plain.txt", "ann:1\nbob:\n");
    String[] send = {"produce", "seats", "--encode", "--key-separator=:", "--tombstones", plain};
    broker.done(send);
    broker.done(send);
    String encoded = file("encoded.ndjson", "{'keyBase64':'AAAAAAEGYW5u','value':'1'}\n");
    broker.done("produce", "seats", "--encode", "--input=records", encoded);

    // when
    CommandResult refused = broker.talk(send);

    // then
    assertThat(refused.err()).contains("line 1: --encode leaves keys", "nothing is stored");
    broker.done("produce", "seats", "--encode", "--key-separator=:", "--plain-keys", plain);
  }

  @Test
  void shouldRefuseToEncodeWhatIsNoUtf8() throws Exception {
    // given
    register("names-value", file("name.avsc", "'string'"), "").succeeded();
    broker.done("topic", "create", "names", "--partitions", "1");
    Path latin = Files.writeString(folder.resolve("latin.json"), "\n\"Köln\"\n", ISO_8859_1);

    // when
    CommandResult sent = broker.talk("produce", "names", "--encode", registry(), latin.toString());

    // then
    assertThat(sent.err()).contains("line 2: the value is not UTF-8", "nothing is stored");
    register("latin", latin.toString(), "").assertFailed(1, "latin.json: line 2 is not UTF-8");
  }

  @Test
  void shouldCountLinesFromTheTopOfATableBelowATitle() throws Exception {
    // given
    broker.done("topic", "create", "titled", "--partitions", "1");
    String table = file("titled.csv", "Orders, 'all\r\n\r\na;b\r\n1;2\r\n3\r\n");

    // when
    CommandResult sent = broker.talk("produce", "titled", "--input=csv", "--header-line=3", table);

    // then
    sent.assertFailed(1, "1 record is stored: continue with --from-line 5");
    assertThat(broker.values("titled")).isEqualTo("{\"a\":\"1\",\"b\":\"2\"}\n");
  }

  @Test
  void shouldSayAsWhatASchemaWasRead() throws Exception {
    // given
    String schema = file("person.txt", "{'type':'object'}");

    // when // then
    register("people", schema, "").assertFailed(1, "person.txt was read as Avro; --type names");
    register("people", schema, "json").succeeded();
  }

  @Test
  void shouldAdviseWhatSendsEachRecordOnce() throws Exception {
    // given
    broker.done("topic", "create", "ids", "--partitions", "1");
    String first = file("first.json", "{'id':1}");
    String second = file("second.json", "[{'id':2},{'Id':3},{'id':4}]");

    // when
    broker
        .talk("produce", "ids", "--input=json", "--key-field=id", first, second)
        .assertFailed(1, "continue with --from-record 2, without the files before second.json");
    file("second.json", "[{'id':2},{'id':3},{'id':4}]");
    broker.done("produce", "ids", "--input=json", "--from-record=2", second);

    // then
    assertThat(broker.values("ids").replaceAll("\\D", "")).isEqualTo("1234");
  }

  @Test
  void shouldCountWhatIsStoredWhenTheNextFileHasNoHeaderToRead() throws Exception {
    // given
    broker.done("topic", "create", "tables", "--partitions", "1");

    // when // then
    broker
        .talk("produce", "tables", "--input=csv", file("a.csv", "a\n1\n"), file("b.csv", "a,a\n"))
        .assertFailed(
            1, "1 record is stored: continue with --from-line 1, without the files before b.csv");
  }
}
