package io.millrace.cli.input;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.github.luben.zstd.Zstd;
import io.millrace.input.GzipTest;
import io.millrace.model.StreamException;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.Charset;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.zip.GZIPOutputStream;
import org.apache.avro.Schema;
import org.apache.avro.file.CodecFactory;
import org.apache.avro.file.DataFileWriter;
import org.apache.avro.generic.GenericDatumWriter;
import org.apache.avro.generic.GenericRecord;
import org.apache.avro.generic.GenericRecordBuilder;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class InputFormatTest {
  private static final int MAX_BYTES = 1_000;
  private static final String LINES = "Zürich:delayed\nATL:boarding\n";
  private static final List<String> RECORDS = List.of("Zürich=delayed", "ATL=boarding");

  private final List<String> notes = new ArrayList<>();

  private static InputFormat lines(RecordKey key) {
    return format(InputType.LINES, key);
  }

  private static InputFormat format(InputType form, RecordKey key) {
    return new InputFormat(
        form, false, Optional.empty(), key, Optional.empty(), 1, false, false, MAX_BYTES);
  }

  private List<String> read(InputFormat format, byte[] input) throws IOException {
    List<String> records = new ArrayList<>();
    try (RecordReader reader =
        format.open(new ByteArrayInputStream(input), "the file", notes::add)) {
      for (InputRecord next = reader.next(); next != null; next = reader.next()) {
        String key = next.key() == null ? "" : text(next.key()) + "=";
        records.add(key + text(next.value()));
      }
    }
    return records;
  }

  private static String text(@Nullable ByteBuffer bytes) {
    return bytes == null ? "null" : StandardCharsets.UTF_8.decode(bytes.duplicate()).toString();
  }

  private static byte[] utf8(String text) {
    return text.getBytes(StandardCharsets.UTF_8);
  }

  private static byte[] withMark(String mark, Charset charset) {
    return (mark + LINES).getBytes(charset);
  }

  @Test
  void shouldReadLinesHoweverTheyWereSaved() throws Exception {
    // given
    InputFormat format = lines(new RecordKey.Separated(":"));
    ByteArrayOutputStream gzip = new ByteArrayOutputStream();
    try (GZIPOutputStream out = new GZIPOutputStream(gzip)) {
      out.write(utf8(LINES));
    }

    // then
    assertThat(read(format, utf8(LINES))).isEqualTo(RECORDS);
    assertThat(read(format, withMark("\ufeff", StandardCharsets.UTF_8))).isEqualTo(RECORDS);
    assertThat(read(format, utf8(LINES.replace("\n", "\r\n")))).isEqualTo(RECORDS);
    assertThat(read(format, utf8(LINES + "\n\r\n"))).isEqualTo(RECORDS);
    assertThat(notes).isEmpty();
    assertThat(read(format, withMark("\ufeff", StandardCharsets.UTF_16LE))).isEqualTo(RECORDS);
    assertThat(read(format, withMark("\ufeff", StandardCharsets.UTF_16BE))).isEqualTo(RECORDS);
    assertThatThrownBy(() -> read(format, withMark("", StandardCharsets.UTF_16LE)))
        .hasMessage("it is UTF-16 without a byte-order mark; add --encoding utf-16le");
    assertThat(read(format, gzip.toByteArray())).isEqualTo(RECORDS);
    assertThat(read(format, Zstd.compress(utf8(LINES)))).isEqualTo(RECORDS);
    assertThat(notes).hasSize(4).allMatch(note -> note.startsWith("the file is "));
  }

  @ParameterizedTest
  @CsvSource({"windows-1252, ISO-8859-1", "utf-16le, UTF-16LE", "utf-16, x-UTF-16LE-BOM"})
  void shouldConvertTheEncodingThatItIsTold(String name, String actual) throws Exception {
    // given
    byte[] latin = LINES.getBytes(StandardCharsets.ISO_8859_1);
    InputFormat told =
        new InputFormat(
            InputType.LINES,
            false,
            Optional.of(TextEncoding.named(name)),
            new RecordKey.Separated(":"),
            Optional.empty(),
            1,
            false,
            false,
            MAX_BYTES);

    // then
    assertThat(read(told, LINES.getBytes(actual))).isEqualTo(RECORDS);
    assertThat(read(lines(new RecordKey.None()), latin)).hasSize(2);
    assertThat(notes).singleElement().asString().contains("line 1 is not UTF-8", "--encoding");
    assertThatThrownBy(() -> TextEncoding.named("latin-99")).hasMessageContaining("latin-99");
  }

  @Test
  void shouldReadWhatConsumeHasSaved() throws Exception {
    // given
    String saved =
        """
        {"topic":"t","partition":2,"offset":7,"timestampMs":1764000000000,"key":"ATL","value":"a\\nb"}

        {"timestampMs":"0","keyBase64":"/w==","keyJson":{"a":1},"value":null,"headers":[{"name":"h","valueBase64":"AAE="},{"name":"n","value":null}]}
        """;
    InputFormat format = format(InputType.RECORDS, new RecordKey.None());

    // when
    RecordReader reader =
        format.open(new ByteArrayInputStream(utf8(saved)), "the file", notes::add);

    // then
    assertThat(reader.next())
        .isEqualTo(new InputRecord(1, bytes("ATL"), bytes("a\nb"), List.of(), 1_764_000_000_000L));
    assertThat(reader.next())
        .isEqualTo(
            new InputRecord(
                3,
                ByteBuffer.wrap(new byte[] {-1}),
                null,
                List.of(
                    new InputRecord.Header("h", ByteBuffer.wrap(new byte[] {0, 1})),
                    new InputRecord.Header("n", null)),
                0));
    assertThat(reader.next()).isNull();
    assertThatThrownBy(() -> read(format, utf8("{\"keyJson\":1,\"value\":null}")))
        .hasMessageContaining("a decoded key without its stored bytes");
    assertThatThrownBy(() -> read(format, utf8("{\"delay\":5}")))
        .isInstanceOf(StreamException.class)
        .hasMessageContaining("line 1 is no record as 'consume --format json' writes it: no value");
  }

  private static ByteBuffer bytes(String text) {
    return ByteBuffer.wrap(utf8(text));
  }

  @Test
  void shouldKeepEveryByteOfRawLines() throws Exception {
    // given
    byte[] input = {(byte) 0xff, (byte) 0xfe, 'a', '\r', '\n', '\n', '\n'};
    InputFormat raw =
        new InputFormat(
            InputType.LINES,
            true,
            Optional.empty(),
            new RecordKey.None(),
            Optional.empty(),
            1,
            false,
            false,
            MAX_BYTES);

    // when
    List<Integer> sizes = new ArrayList<>();
    try (RecordReader reader = raw.open(new ByteArrayInputStream(input), "f", notes::add)) {
      for (InputRecord next = reader.next(); next != null; next = reader.next()) {
        sizes.add(next.value().remaining());
      }
    }

    // then
    assertThat(sizes).containsExactly(4, 0, 0);
    assertThat(notes).isEmpty();
  }

  @Test
  void shouldKeepEmptyLinesInTheMiddleOnlyWhereALineNeedsNoKey() throws Exception {
    assertThat(read(lines(new RecordKey.None()), utf8("a\n\n\nb\n\n")))
        .containsExactly("a", "", "", "b");
    assertThat(read(lines(new RecordKey.Separated(":")), utf8("\na:1\n\nb:2\n")))
        .containsExactly("a=1", "b=2");
  }

  @Test
  void shouldTakeAFieldAsItIsWritten() throws Exception {
    // given
    String json =
        """
        {"id":12345678901234567.25,"in":{"n":1.10},"a.b":true}
        {"id":12345678901234567.75,"in":{"n":"x"},"a.b":null}
        {"id":{"k" : 1.50},"in":{"n":-0},"a.b":"\\u00fc"}
        """;

    // then
    assertThat(keys("id", json))
        .containsExactly("12345678901234567.25", "12345678901234567.75", "{\"k\":1.50}");
    assertThat(keys("in.n", json)).containsExactly("1.10", "x", "-0");
    assertThat(keys("a.b", json)).containsExactly("true", null, "ü");
  }

  private List<String> keys(String field, String json) throws IOException {
    List<String> keys = new ArrayList<>();
    try (RecordReader reader =
        lines(new RecordKey.Field(field))
            .open(new ByteArrayInputStream(utf8(json)), "f", notes::add)) {
      for (InputRecord next = reader.next(); next != null; next = reader.next()) {
        keys.add(next.key() == null ? null : text(next.key()));
      }
    }
    return keys;
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "[{\"id\":1.10},{\"id\":2}]",
        "[\n {\n  \"id\": 1.10\n },\n {\"id\": 2}\n]\n\n",
        "{\"id\":1.10}\n{\"id\":2}",
        "[{\"id\":1.10}]\n[]\n[{\"id\":2}]",
        "[] {\"id\":1.10} [{\"id\":2}]",
        "{\n\"id\":1.10}{\"id\":2}"
      })
  void shouldReadJsonHoweverItIsLaidOut(String json) throws Exception {
    assertThat(read(format(InputType.JSON, new RecordKey.Field("id")), utf8(json)))
        .containsExactly("1.10={\"id\":1.10}", "2={\"id\":2}");
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "id,name,note\n007,Ann,\"two\nlines\"\n2,Bob,\"a, \"\"b\"\"\"\n",
        "\ufeffid;name;note\r\n007;Ann;\"two\nlines\"\r\n\r\n2;Bob;\"a, \"\"b\"\"\"\r\n;;\r\n",
        "id\tname\tnote\t\n007\tAnn\t\"two\nlines\"\t\n2\tBob\t\"a, \"\"b\"\"\"\t\n"
      })
  void shouldReadCsvHoweverSpreadsheetsWriteIt(String csv) throws Exception {
    assertThat(read(format(InputType.CSV, new RecordKey.Field("id")), utf8(csv)))
        .containsExactly(
            "007={\"id\":\"007\",\"name\":\"Ann\",\"note\":\"two\\nlines\"}",
            "2={\"id\":\"2\",\"name\":\"Bob\",\"note\":\"a, \\\"b\\\"\"}");
  }

  @Test
  void shouldKeepNumbersOfJsonAsTheyAreWritten() throws Exception {
    // given
    String numbers = "[0.00000025,-0.0,-0,1e2]";

    // when // then
    assertThat(
            read(
                format(InputType.JSON, new RecordKey.Field("k")), utf8("{\"k\": " + numbers + "}")))
        .containsExactly(numbers + "={\"k\":" + numbers + "}");
    assertThat(keys("k", "{\"k\": " + numbers + "}")).containsExactly(numbers);
  }

  @ParameterizedTest
  @ValueSource(ints = {1, 20_000})
  void shouldNameTheLineThatIsInAnotherEncoding(int rowsBefore) {
    // given
    String csv = "city\r\n" + "Bern\r\n".repeat(rowsBefore) + "Zürich\r\nChur\r\n";
    String json = "[\n" + "\"Bern\",\n".repeat(rowsBefore) + "\"Zürich\",\n\"Chur\"]";

    // when // then
    Map.of(InputType.CSV, csv, InputType.JSON, json)
        .forEach(
            (form, text) ->
                assertThatThrownBy(
                        () ->
                            read(
                                format(form, new RecordKey.None()),
                                text.getBytes(StandardCharsets.ISO_8859_1)))
                    .hasMessageStartingWith("line " + (rowsBefore + 2) + " is not text in UTF-8")
                    .hasMessageContaining("--encoding"));
  }

  @Test
  void shouldMakeNumbersOfCellsIfAsked() throws Exception {
    // given
    InputFormat format =
        new InputFormat(
            InputType.CSV,
            false,
            Optional.empty(),
            new RecordKey.None(),
            Optional.of(';'),
            1,
            true,
            false,
            MAX_BYTES);

    // then
    assertThat(read(format, utf8("a;b;c;d\n1.10;007;1,5;-2e3\n")))
        .containsExactly("{\"a\":1.10,\"b\":\"007\",\"c\":\"1,5\",\"d\":-2e3}");
  }

  @Test
  void shouldNameTheLineThatCannotBeRead() {
    RecordKey none = new RecordKey.None();
    RecordKey id = new RecordKey.Field("id");
    assertFails(lines(new RecordKey.Separated(":")), "a:b\nc\n", "line 2 has no ':'");
    assertFails(lines(id), "{\"id\":1}\n[]\n", "line 2 is not a JSON object", "--input json");
    assertFails(lines(id), "{\"id\":1}\n{\"x\":1}\n", "line 2 has no field 'id'");
    assertFails(lines(none), "x".repeat(MAX_BYTES + 1), "line 1 is longer than max.request.size");
    assertFails(format(InputType.JSON, none), "[{},\n{]", "line 2 is not JSON");
    assertFails(
        format(InputType.JSON, none), "[\n\"" + "x".repeat(MAX_BYTES) + "\"]", "line 2 is longer");
    assertFails(format(InputType.CSV, none), "a,b\n1,2\n3\n", "line 3 has 1 cell,");
    assertFails(format(InputType.CSV, none), "a,b\n1,2\n3,\"x\" y\n5,6\n", "line 3 is not CSV");
    assertFails(format(InputType.CSV, none), "a,b\r\n\r\n\"x\" y,2\r\n", "line 3 is not CSV");
    assertFails(format(InputType.CSV, none), "a,b\n1,\"x\n3,4\n5,6\n", "line 2 is not CSV");
    assertFails(format(InputType.CSV, none), "\"a\" x,b\n", "line 1 is not CSV");
    assertFails(format(InputType.CSV, none), "a,b\n1,2,3\n", "line 2 has '3' in column 3");
    assertFails(format(InputType.CSV, none), "a,a\n1,2\n", "line 1 names two columns 'a'");
    assertFails(format(InputType.CSV, none), "a,b;c\n1,2\n", "--separator");
    assertFails(format(InputType.FILE, none), "x".repeat(MAX_BYTES + 1), "is longer than");
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "sep=;\r\na;b\r\n1;2\r\n3;4\r\n",
        "\"sep=:\"\na:b\n1:2\n3:4\n",
        "\ufeffa,b\r\n1,2\r\n\ufeff\"a\",b\r\n3,4\r\n\u001a",
        "a,b\n1,2\n3,4\u001a"
      })
  void shouldReadCsvThatExcelHasMarkedOrThatWasJoined(String csv) throws Exception {
    assertThat(read(format(InputType.CSV, new RecordKey.None()), utf8(csv)))
        .containsExactly("{\"a\":\"1\",\"b\":\"2\"}", "{\"a\":\"3\",\"b\":\"4\"}");
  }

  @ParameterizedTest
  @ValueSource(strings = {"UTF-8", "UTF-16LE", "UTF-32LE", "UTF-32BE"})
  void shouldReadJsonLinesThatWindowsHasJoined(String encoding) throws Exception {
    // given
    byte[] joined = "\ufeff{\"id\":1}\r\n \t\r\n\ufeff{\"id\":2}\r\n\u001a".getBytes(encoding);

    // when // then
    for (InputType form : List.of(InputType.LINES, InputType.JSON)) {
      assertThat(read(format(form, new RecordKey.Field("id")), joined))
          .containsExactly("1={\"id\":1}", "2={\"id\":2}");
    }
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "Orders\n\na;b;c\n1;2;3\n",
        "Orders,,\n,,\na,b,c\n1,2,3\n",
        "Exported,today\nBy,ann\na,b,c\n1,2,3\n"
      })
  void shouldGiveNoRecordOfATableBelowATitle(String csv) {
    InputFormat format = format(InputType.CSV, new RecordKey.None());
    assertThatThrownBy(() -> format.open(new ByteArrayInputStream(utf8(csv)), "", notes::add))
        .hasMessageStartingWith("line 3 has 3 cells")
        .hasMessageContaining("--header-line 3");
  }

  @Test
  void shouldReadOneColumnThatLooksLikeATableBelowATitleWithANote() throws Exception {
    assertThat(read(format(InputType.CSV, new RecordKey.None()), utf8("at\n1;2\n3;4\n")))
        .containsExactly("{\"at\":\"1;2\"}", "{\"at\":\"3;4\"}");
    assertThat(notes).singleElement().asString().contains("--header-line 2");
  }

  @Test
  void shouldNameTheCauseInTheWordsOfUsers() {
    InputFormat csv = format(InputType.CSV, new RecordKey.Field("id"));
    assertFails(csv, "PK\3\4\24\0", "Excel", "save it as CSV");
    assertFails(csv, "sep=;\nid;b\n1;2\n3\n", "line 4 has 1 cell,");
    assertFails(csv, "id,b\n1,2\nb,id\n3,4\n", "line 3 is the header again");
    assertFails(csv, "ID,b\n1,2\n", "line 2 has no field 'id'", "did you mean 'ID'?");
    assertThatThrownBy(() -> read(format(InputType.JSON, new RecordKey.None()), utf8("[NaN]")))
        .hasMessage("line 1 is not JSON: Non-standard token 'NaN'");
  }

  private static InputFormat csv(boolean numbers, boolean trims) {
    return new InputFormat(
        InputType.CSV,
        false,
        Optional.empty(),
        new RecordKey.None(),
        Optional.empty(),
        1,
        numbers,
        trims,
        MAX_BYTES);
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          /# saved today, at nine/a,b/x,y | line 2 looks like a comment
          7,Ann/8,Bob                     | is not sent, but '7' looks like data
          Ann,ann@example.org/Bob,none    | looks like data
          a, b/1, "x"/2, "y"              | line 2 has spaces around a cell
          a, "b"/1,2                      | line 1 has spaces around a cell
          a;b/1.5;x/12,5;y/13,5;z         | line 3: column 'a' mixes numbers and texts
          a;b/1.234;x                     | 1.234, whose dot is read as a decimal point
          a;b/1.234,5;x/7,25;y            | 1.234,5, which stays a text
          a,b/12E345,x                    | 12E345, which is read as a number
          """)
  void shouldNoteOnceWhatCsvMayMeanOtherwise(String lines, String note) throws Exception {
    read(csv(true, false), utf8(lines.replace('/', '\n')));
    assertThat(notes).singleElement().asString().contains(note);
  }

  @Test
  void shouldNoteNothingAboutOrdinaryCsv() throws Exception {
    assertThat(read(csv(true, false), utf8(" \n#,2nd,q1\n1,a b,1.234\n  \n2,c,\n"))).hasSize(2);
    assertThat(notes).isEmpty();
  }

  @Test
  void shouldTreatSpacesAlikeInEveryColumn() throws Exception {
    assertThat(read(csv(false, false), utf8("a,b\n  07,  08\n")))
        .containsExactly("{\"a\":\"  07\",\"b\":\"  08\"}");
    assertThat(read(csv(false, true), utf8("a, \"b\"\n \n  07 , \" x, y\" \n1, \n2,3")))
        .containsExactly(
            "{\"a\":\"07\",\"b\":\" x, y\"}",
            "{\"a\":\"1\",\"b\":\"\"}",
            "{\"a\":\"2\",\"b\":\"3\"}");
    assertThat(read(csv(false, true), utf8("a\tb\n\t x\n")))
        .containsExactly("{\"a\":\"\",\"b\":\"x\"}");
  }

  @Test
  void shouldNotAdviseToSkipAHeaderThatLacksAName() {
    assertThatThrownBy(() -> read(csv(false, false), utf8(",name\n0,Ann\n1,Bob\n")))
        .hasMessageContainingAll("column 1, which has no name", "index=False")
        .hasMessageNotContaining("--header-line");
  }

  private void assertFails(InputFormat format, String input, String... texts) {
    assertThatThrownBy(() -> read(format, utf8(input)))
        .isInstanceOf(StreamException.class)
        .hasMessageContainingAll(texts);
  }

  /** A file of Avro's own writer, with a block for each of two records. */
  private static byte[] avroFile(String codec) throws IOException {
    Schema schema =
        new Schema.Parser()
            .parse(
                "{'type':'record','name':'U','fields':[{'name':'id','type':'long'},{'name':'city','type':['null','string']}]}"
                    .replace('\'', '"'));
    ByteArrayOutputStream file = new ByteArrayOutputStream();
    try (DataFileWriter<GenericRecord> writer = new DataFileWriter<>(new GenericDatumWriter<>())) {
      writer.setCodec(CodecFactory.fromString(codec)).create(schema, file);
      writer.append(new GenericRecordBuilder(schema).set("id", 5L).set("city", "Zü\n").build());
      writer.sync();
      writer.append(new GenericRecordBuilder(schema).set("id", 6L).set("city", null).build());
    }
    return file.toByteArray();
  }

  @ParameterizedTest
  @ValueSource(strings = {"null", "deflate", "snappy", "zstandard"})
  void shouldReadTheRecordsOfAnAvroFileAsJson(String codec) throws IOException {
    assertThat(read(lines(new RecordKey.Field("id")), avroFile(codec)))
        .containsExactly("5={\"id\":\"5\",\"city\":\"Zü\\n\"}", "6={\"id\":\"6\",\"city\":null}");
    assertThat(notes).singleElement().asString().contains("Avro data file");
  }

  @Test
  void shouldNotTakeATruncatedAvroFileForAWholeOne() throws IOException {
    // given: the last block has 20 bytes
    byte[] file = avroFile("null");

    // then
    for (int missing = 1; missing < 20; missing++) {
      byte[] truncated = Arrays.copyOf(file, file.length - missing);
      assertThatThrownBy(() -> read(lines(new RecordKey.None()), truncated))
          .hasMessage("the Avro file cannot be read: it is truncated");
    }
  }

  @ParameterizedTest
  @CsvSource({
    "504152311500, Parquet",
    "425a6839314159265359, bzip2",
    "fd377a585a00, xz",
    "04224d18, lz4",
    "504b0304, ZIP",
    "377abcaf271c, 7z",
    "4f52430a0300, ORC"
  })
  void shouldRefuseABinaryFileByName(String start, String name) throws IOException {
    // given
    byte[] file = HexFormat.of().parseHex(start + "0a41");

    // then
    for (InputType form : List.of(InputType.LINES, InputType.JSON, InputType.CSV)) {
      assertThatThrownBy(() -> read(format(form, new RecordKey.None()), file))
          .hasMessageContaining(name);
    }
    assertThat(read(format(InputType.FILE, new RecordKey.None()), file)).hasSize(1);
  }

  @Test
  void shouldRefuseACompressedTarArchiveAndNoTextThatResemblesASignature() throws IOException {
    // given
    InputFormat format = lines(new RecordKey.None());
    byte[] archive = GzipTest.gzip("a.log" + "\0".repeat(252) + "ustar\0");

    // then
    assertThatThrownBy(() -> read(format, archive)).hasMessageContaining("tar archive");
    for (String line : List.of("PAR1", "ORC", "BZh9", "PK", "Obj", "x".repeat(257) + "ustar")) {
      assertThat(read(format, utf8(line + "\nnext"))).containsExactly(line, "next");
    }
  }

  @ParameterizedTest
  @CsvSource({"LINES,started", "LINES,ORC", "JSON,{\"a\":1}"})
  void shouldReadTheFirstLineOfAPipeWithoutWaitingForMore(InputType form, String line)
      throws IOException {
    // given
    ByteArrayInputStream pipe =
        new ByteArrayInputStream(utf8(line + "\n")) {
          @Override
          public synchronized int read(byte[] into, int from, int length) {
            assertThat(available()).as("bytes in the pipe, or the read would block").isPositive();
            return super.read(into, from, length);
          }
        };

    // when
    try (RecordReader reader = format(form, new RecordKey.None()).open(pipe, "pipe", notes::add)) {
      // then
      assertThat(reader.next()).extracting(first -> text(first.value())).isEqualTo(line);
    }
  }

  @Test
  void shouldWarnOnceOfFurtherArraysOfPlainValues() throws IOException {
    // given
    InputFormat format = format(InputType.JSON, new RecordKey.None());

    // when
    read(format, utf8("[1,2]"));
    read(format, utf8("[{}]\n[{}]"));
    read(format, utf8("[1,2]\n[3,4]\n[5,6]"));

    // then
    assertThat(notes).singleElement().asString().startsWith("line 2 ").contains("--input lines");
  }
}
