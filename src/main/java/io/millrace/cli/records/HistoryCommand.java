package io.millrace.cli.records;

import io.millrace.cli.common.AdminSession;
import io.millrace.cli.common.ClientOptions;
import io.millrace.cli.common.ExitCode;
import io.millrace.cli.common.StartOption;
import io.millrace.cli.common.Subcommand;
import io.millrace.client.BlockingConsumer;
import io.millrace.client.ConsumerGap;
import io.millrace.client.ConsumerRecord;
import io.millrace.client.HistoryPage;
import io.millrace.client.HistoryQuery;
import java.io.BufferedOutputStream;
import java.io.FileDescriptor;
import java.io.FileOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.ByteBuffer;
import java.time.Instant;
import java.util.Map;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.ITypeConverter;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.TypeConversionException;

/** The {@code history} command: writes the records of one key to standard output. */
@Command(
    name = "history",
    description = "Show the records of one key, newest first.",
    sortOptions = false,
    footerHeading = "%nExamples:%n",
    footer = {
      "  millrace history orders 4711",
      "  millrace history accounts ann --forward --max 1000 --format json",
      "  millrace history accounts ann --from 2026-01-01 --until 2026-02-01",
      "",
      "If there are more records, a cursor for the next page is printed to standard error."
    })
public final class HistoryCommand extends Subcommand implements Callable<Integer> {
  private static final int PAGE_RECORDS = 1_000;

  @Mixin private ClientOptions client;

  @Parameters(index = "0", paramLabel = "TOPIC", description = "The topic to search.")
  private String topic;

  @Parameters(
      index = "1",
      paramLabel = "KEY",
      description = "The key. Give one that has a schema as its string or as JSON.")
  private String key;

  @Option(names = "--base64", description = "Decode KEY from Base64.")
  private boolean isBase64;

  @Option(names = "--forward", description = "Show the oldest record first.")
  private boolean isForward;

  @Option(
      names = "--before",
      paramLabel = "CURSOR",
      description = "Read backward from this cursor.")
  private @Nullable String before;

  @Option(names = "--after", paramLabel = "CURSOR", description = "Read forward from this cursor.")
  private @Nullable String after;

  @Option(
      names = "--from",
      paramLabel = "TIME",
      converter = BoundParser.class,
      description =
          "Show only records of this time or later: 2026-01-31T12:00, an age such as 1h, or"
              + " timestamp:MILLISECONDS.")
  private @Nullable Instant from;

  @Option(
      names = "--until",
      paramLabel = "TIME",
      converter = BoundParser.class,
      description = "Show only records before this time.")
  private @Nullable Instant until;

  @Option(
      names = {"-n", "--max"},
      paramLabel = "N",
      defaultValue = "50",
      description = "Stop after this many records (default: ${DEFAULT-VALUE}).")
  private long max;

  @Option(
      names = "--select",
      paramLabel = "PATHS",
      description = "Print only these comma-separated fields of the value.")
  private @Nullable String select;

  @Mixin private RecordOutput records;

  /** The destination of the records, as in {@link ConsumeCommand}. */
  public OutputStream output = new FileOutputStream(FileDescriptor.out);

  /** Parser of a time bound. */
  static final class BoundParser implements ITypeConverter<Instant> {
    @Override
    public Instant convert(String text) {
      try {
        return StartOption.instantOf(text);
      } catch (NumberFormatException e) {
        throw new TypeConversionException(
            "expected a time such as 2026-01-31T12:00Z, an age such as 1h, or"
                + " timestamp:MILLISECONDS, not '%s'".formatted(text));
      }
    }
  }

  @Override
  public Integer call() throws IOException, InterruptedException {
    HistoryQuery query = query();
    Map<String, String> settings = client.settings(Map.of());
    try (AdminSession session = AdminSession.of(settings)) {
      records.begin(false, client, settings, session.admin());
    }
    try (BlockingConsumer consumer = BlockingConsumer.open(AdminSession.common(settings))) {
      for (long left = max; left > 0; ) {
        HistoryPage page = consumer.history(query.limit((int) Math.min(left, PAGE_RECORDS)));
        write(page);
        if (!page.hasMore()) {
          return ExitCode.OK;
        }
        left -= page.records().size();
        query = query.following(page);
      }
    }
    records.note(
        "for more, add %s %s"
            .formatted(query.isForward() ? "--after" : "--before", query.cursor()));
    return ExitCode.OK;
  }

  private HistoryQuery query() {
    boolean goesForward = isForward || after != null;
    if (goesForward && before != null) {
      throw new ParameterException(
          spec.commandLine(), "--before reads backward; leave out --forward and --after");
    } else if (max < 1) {
      throw new ParameterException(spec.commandLine(), "--max is " + max + ", expected 1 or more");
    } else if (from != null && until != null && from.isAfter(until)) {
      throw new ParameterException(
          spec.commandLine(), "--from is after --until; it is the earlier time in both directions");
    }
    return new HistoryQuery(
        topic,
        ByteBuffer.wrap(LatestCommand.keyBytes(spec, key, isBase64)),
        goesForward,
        goesForward ? after : before,
        PAGE_RECORDS,
        select,
        from,
        until);
  }

  private void write(HistoryPage page) throws IOException, InterruptedException {
    OutputStream buffered = new BufferedOutputStream(output);
    for (ConsumerRecord record : page.records()) {
      records.write(record, buffered);
    }
    buffered.flush();
    for (ConsumerGap gap : page.gaps()) {
      records.note(
          gap.cause().equals("truncation")
              ? "%s-%s was truncated, and the cursor went back from offset %s to %s"
                  .formatted(gap.topic(), gap.partition(), gap.fromOffset(), gap.toOffset())
              : "%s-%s could not be searched from offset %s to %s (%s)"
                  .formatted(
                      gap.topic(), gap.partition(), gap.fromOffset(), gap.toOffset(), gap.cause()));
    }
  }
}
