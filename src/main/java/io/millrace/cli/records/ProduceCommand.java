package io.millrace.cli.records;

import io.millrace.cli.common.AdminSession;
import io.millrace.cli.common.ClientOptions;
import io.millrace.cli.common.ExitCode;
import io.millrace.cli.common.InputFile;
import io.millrace.cli.common.OutputFormat;
import io.millrace.cli.common.RegistrySchemas;
import io.millrace.cli.common.Subcommand;
import io.millrace.cli.common.TopicNames;
import io.millrace.cli.input.InputFormat;
import io.millrace.cli.input.InputRecord;
import io.millrace.cli.input.InputType;
import io.millrace.cli.input.RecordReader;
import io.millrace.cli.records.SendResults.Place;
import io.millrace.client.BlockingProducer;
import io.millrace.client.ProducerRecord;
import io.millrace.client.ProducerSettings;
import io.millrace.client.RecordMetadata;
import io.millrace.client.TopicDetails;
import io.millrace.model.StreamException;
import io.millrace.model.TimeSource;
import io.millrace.model.config.SettingValues;
import io.millrace.record.RecordHeader;
import io.vertx.core.json.JsonObject;
import java.io.IOException;
import java.io.InputStream;
import java.io.PrintWriter;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** The {@code produce} command: sends the content of files, or of standard input, as records. */
@Command(
    name = "produce",
    description = "Produce records from files or standard input, by default one per line.",
    sortOptions = false,
    footerHeading = "%nExamples:%n",
    footer = {
      "  millrace produce flights --key-field origin flights.ndjson",
      "  millrace produce orders --input csv --key-field id orders.csv",
      "  echo 'ATL:delayed' | millrace produce notices --key-separator :",
      "  echo 'ATL:' | millrace produce notices --key-separator : --tombstones",
      "  echo '17:paid' | millrace produce orders --key-separator : --if-key-offset 41",
      "  millrace consume flights --format json | gzip > flights.gz",
      "  millrace produce copy --input records flights.gz"
    })
public final class ProduceCommand extends Subcommand implements Callable<Integer> {
  @Mixin private ClientOptions client;

  @Parameters(
      index = "0",
      paramLabel = "TOPIC",
      description = "The topic to produce to. It must exist.")
  private String topic;

  @Parameters(
      index = "1..*",
      arity = "0..*",
      paramLabel = "FILE",
      description =
          "The files to send, in order. Omit them or pass '-' for standard input. gzip, zstd and"
              + " byte-order marks are detected automatically.")
  private List<String> files = new ArrayList<>();

  @Mixin private InputOptions input;

  @Option(
      names = {"-H", "--header"},
      paramLabel = "NAME=VALUE",
      description = "A header to add to every record. NAME:VALUE also works; may be repeated.")
  private List<String> headers = new ArrayList<>();

  @Option(
      names = "--from-line",
      paramLabel = "N",
      defaultValue = "1",
      description = "Start at this line of the first file, to resume an earlier attempt.")
  private long fromLine;

  @Option(
      names = "--from-record",
      paramLabel = "N",
      defaultValue = "1",
      description = "Start at this record number, for input with several records per line.")
  private long fromRecord;

  @Option(
      names = {"-p", "--partition"},
      paramLabel = "N",
      description = "Send to this partition, regardless of the key.")
  private int partition = ProducerRecord.ANY_PARTITION;

  @Mixin private ConditionOptions condition;

  @Option(
      names = "--acks",
      paramLabel = "0|1|all",
      description = "The acknowledgements that the producer requires (default: ${DEFAULT-VALUE}).",
      defaultValue = "all")
  private String acks;

  @Option(
      names = {"-z", "--compression"},
      paramLabel = "TYPE",
      description =
          "The compression codec: none, gzip, snappy, lz4 or zstd (default: ${DEFAULT-VALUE}).",
      defaultValue = "none")
  private String compression;

  @Option(
      names = "--encode",
      description = "Serialize JSON values with the latest schema of the subject TOPIC-value.")
  private boolean encodes;

  @Option(
      names = "--schema-id",
      paramLabel = "ID",
      description = "Serialize JSON values with this schema from the registry.")
  private int schemaId;

  @Option(
      names = "--plain-keys",
      description =
          "With --encode, allow unencoded keys in a compacted topic whose keys have a schema.")
  private boolean plainKeys;

  @Option(
      names = "--registry",
      paramLabel = "URL",
      description =
          "The schema registry (default: $${MILLRACE_REGISTRY}, or else that of the broker).")
  private @Nullable String registry;

  @Option(
      names = "--output",
      paramLabel = "FORM",
      description = "The format of the summary: text or json (default: ${DEFAULT-VALUE}).",
      defaultValue = "text")
  private OutputFormat output;

  private final SendResults results = new SendResults();
  private final ExpiryWarning expiry = new ExpiryWarning();
  private @Nullable RegistrySchemas schemas;
  private boolean needsEncodedKeys;
  private boolean usesLatestSchema;
  private long sent;

  /** The last record of a conditional write, whose offset the next condition needs. */
  private @Nullable RecordMetadata last;

  /** Of keys and values. */
  private long bytes;

  @Override
  public Integer call() throws IOException, InterruptedException {
    Map<String, String> settings = settings();
    SettingValues values = ProducerSettings.of(settings);
    InputFormat format = input.format(spec, values.get(ProducerSettings.MAX_REQUEST_SIZE));
    condition.begin(values, isAcksAll());
    List<RecordHeader> each = headers.stream().map(this::header).toList();
    List<InputFile> inputs =
        files.isEmpty() ? List.of(InputFile.STANDARD) : files.stream().map(InputFile::of).toList();
    if (fromLine > 1 && fromRecord > 1) {
      throw usageError("--from-line and --from-record exclude each other");
    }
    try (AdminSession session = AdminSession.of(settings)) {
      TopicDetails details = TopicNames.find(session.admin(), topic);
      if (encodes || schemaId > 0) {
        schemas = client.schemas(registry, settings, session.admin());
        usesLatestSchema = schemaId <= 0;
        schemaId = usesLatestSchema ? schemas.latestId(topic) : schemaId;
        needsEncodedKeys = !plainKeys && EncodedKeys.areStored(details, schemas, settings);
      }
    }
    long started = System.nanoTime();
    try (BlockingProducer producer = BlockingProducer.open(settings);
        SendProgress progress = SendProgress.of(topic, inputs)) {
      for (int at = 0; at < inputs.size() && !results.hasFailure(); at++) {
        send(new Cursor(inputs.get(at), at == 0), format, each, producer, progress);
      }
      if (condition.areGiven() && !results.hasFailure()) {
        for (RecordMetadata stored : condition.send(producer)) {
          results.stored();
          last = stored;
        }
      }
      producer.flush();
    }
    results.throwFailure();
    summarize(System.nanoTime() - started);
    Optional<String> warning = expiry.find(topic, settings, TimeSource.SYSTEM.wallClockMs());
    if (warning.isPresent()) {
      note(warning.get());
      err().flush();
    }
    return ExitCode.OK;
  }

  private RecordHeader header(String text) {
    int equals = text.indexOf('=');
    int colon = text.indexOf(':');
    int end = equals < 0 ? colon : equals;
    if (end < 1) {
      throw usageError("--header is '" + text + "', expected NAME=VALUE or NAME:VALUE");
    } else if (colon > 0 && colon < equals) {
      note(
          "the name of the header '"
              + text.substring(0, colon)
              + ":...' ends at its '=', not at ':'");
    }
    return RecordHeader.ofText(text.substring(0, end), text.substring(end + 1));
  }

  private boolean isAcksAll() {
    return acks.equals("all") || acks.equals("-1");
  }

  private Map<String, String> settings() {
    Map<String, String> chosen =
        new LinkedHashMap<>(Map.of("acks", acks, "compression.type", compression));
    if (!isAcksAll()) {
      chosen.put("enable.idempotence", "false");
    }
    return client.settings(chosen);
  }

  /** The position in one file. */
  private final class Cursor {
    private final InputFile file;
    private final boolean isFirst;

    /** Of the record in hand, or of the one that could not be read; from 1. */
    private long number = 1;

    private long previousLine;

    Cursor(InputFile file, boolean isFirst) {
      this.file = file;
      this.isFirst = isFirst;
    }

    boolean skips(InputRecord record) {
      return isFirst && (record.line() < fromLine || number < fromRecord);
    }

    void pass(InputRecord record) {
      number++;
      previousLine = record.line();
    }

    /** The place of the next record to be sent. Its line names it only if no other begins there. */
    Place place(long line) {
      String from = line > previousLine ? "--from-line " + line : "--from-record " + number;
      return new Place(
          sent,
          file.name(),
          line,
          isFirst ? from : from + ", without the files before " + file.name());
    }
  }

  private void send(
      Cursor cursor,
      InputFormat format,
      List<RecordHeader> each,
      BlockingProducer producer,
      SendProgress progress)
      throws IOException, InterruptedException {
    try (InputStream bytes = progress.counting(cursor.file.open());
        RecordReader records = open(format, bytes, cursor)) {
      InputRecord record = records == null ? null : read(records, cursor, format);
      while (records != null && record != null && !results.hasFailure()) {
        Place place = cursor.place(record.line());
        sent++;
        if (condition.areGiven()) {
          condition.add(toSend(record, each));
        } else {
          // Its outcome, also a failure, is seen by the results.
          var _ =
              producer
                  .send(toSend(record, each))
                  .whenComplete((metadata, cause) -> settle(place, cause));
        }
        cursor.pass(record);
        record = read(records, cursor, format);
      }
    }
  }

  /** The records of a file; null if not even its beginning can be read. */
  private @Nullable RecordReader open(InputFormat format, InputStream bytes, Cursor cursor)
      throws IOException {
    try {
      return format.open(bytes, cursor.file.name(), this::note);
    } catch (StreamException e) {
      results.failed(cursor.place(1), e);
      return null;
    }
  }

  private ProducerRecord toSend(InputRecord record, List<RecordHeader> each) {
    List<RecordHeader> all = new ArrayList<>(each);
    record.headers().forEach(own -> all.add(new RecordHeader(own.name(), own.value())));
    expiry.onRecord(record.timestampMs());
    bytes += sizeBytes(record.key()) + sizeBytes(record.value());
    return new ProducerRecord(
        topic, partition, record.timestampMs(), record.key(), record.value(), all);
  }

  private static int sizeBytes(@Nullable ByteBuffer part) {
    return part == null ? 0 : part.remaining();
  }

  /** The next record to send; null at the end, and where the input cannot be read any further. */
  private @Nullable InputRecord read(RecordReader records, Cursor cursor, InputFormat format)
      throws IOException, InterruptedException {
    long line = 0;
    try {
      records.skipToLine(cursor.isFirst ? fromLine : 1);
      InputRecord record = next(records);
      // Nothing is no JSON: such a line is only between others.
      while (record != null
          && (cursor.skips(record) || (schemas != null && isBlank(record.value())))) {
        cursor.pass(record);
        record = next(records);
      }
      if (schemas == null || record == null) {
        return record;
      }
      line = record.line();
      if (needsEncodedKeys) {
        EncodedKeys.require(topic, record);
      }
      ByteBuffer value = record.value();
      if (value == null) {
        return record;
      }
      return record.withValue(
          format.form() == InputType.CSV
              ? schemas.encodedRow(topic, schemaId, value)
              : usesLatestSchema
                  ? schemas.encodedAsLatest(topic, schemaId, value)
                  : schemas.encoded(topic, schemaId, value));
    } catch (StreamException e) {
      // What was sent before is under way and to be counted first.
      results.failed(cursor.place(line == 0 ? records.line() : line), e);
      return null;
    }
  }

  private @Nullable InputRecord next(RecordReader records) throws IOException {
    InputRecord next = records.next();
    return next == null ? null : input.prepared(next);
  }

  private static boolean isBlank(@Nullable ByteBuffer text) {
    if (text == null) {
      return false;
    }
    int at = text.position();
    while (at < text.limit() && text.get(at) >= 0 && text.get(at) <= ' ') {
      at++;
    }
    return at == text.limit();
  }

  private void settle(Place place, @Nullable Throwable cause) {
    if (cause == null) {
      results.stored();
    } else {
      results.failed(place, cause);
    }
  }

  private void note(String text) {
    PrintWriter err = err();
    err.println("millrace: " + text);
  }

  private void summarize(long nanos) {
    PrintWriter out = out();
    double seconds = nanos / 1e9;
    long stored = results.count();
    if (output == OutputFormat.JSON) {
      JsonObject summary =
          new JsonObject()
              .put("topic", topic)
              .put("records", stored)
              .put("bytes", bytes)
              .put("seconds", seconds);
      if (last != null) {
        summary.put("partition", last.partition()).put("lastOffset", last.offset());
      }
      out.println(summary.encode());
    } else {
      out.printf(
          "%,d %s, %,d bytes, to '%s' in %.1f s%s%s%n",
          stored,
          stored == 1 ? "record" : "records",
          bytes,
          topic,
          seconds,
          acks.equals("0") ? " (not acknowledged: acks=0)" : ", all acknowledged",
          last == null ? "" : ", up to " + last.partition() + "@" + last.offset());
    }
  }
}
