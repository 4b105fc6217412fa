package io.millrace.cli;

import io.millrace.cli.input.InputFormat;
import io.millrace.cli.input.InputRecord;
import io.millrace.cli.input.InputType;
import io.millrace.cli.input.RecordKey;
import io.millrace.cli.input.TextEncoding;
import java.nio.ByteBuffer;
import java.util.Optional;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;

/** Options of {@code produce} that say how its input becomes records. */
final class InputOptions {
  @Option(
      names = "--input",
      paramLabel = "FORM",
      defaultValue = "lines",
      description =
          "lines (a record each), json (an array, or objects of several lines), csv (with a"
              + " header; rows become JSON objects), file (one record) or records (as consume"
              + " --format json writes them, with headers and timestamps) (default:"
              + " ${DEFAULT-VALUE}).")
  private InputType form;

  @Option(
      names = "--key-field",
      paramLabel = "NAME",
      description =
          "Records are JSON objects; this field's text is the key, the whole object the value. a.b"
              + " is b in a.")
  private @Nullable String keyField;

  @Option(
      names = {"-K", "--key-separator"},
      preprocessor = DashedValue.class,
      paramLabel = "TEXT",
      description =
          "The key is before the first of these, the value behind it; \\t, \\n"
              + " and \\x1f are known.")
  private @Nullable String keySeparator;

  @Option(
      names = {"-k", "--key"},
      preprocessor = DashedValue.class,
      paramLabel = "TEXT",
      description = "The key of every record.")
  private @Nullable String key;

  @Option(
      names = {"-Z", "--tombstones"},
      description =
          "Empty values are null, which deletes their keys from topics that are compacted.")
  private boolean tombstones;

  @Option(
      names = "--encoding",
      paramLabel = "NAME",
      description = "Of the input, such as windows-1252 (default: UTF-8, or what the file marks).")
  private @Nullable String encoding;

  @Option(
      names = "--raw-lines",
      description =
          "Lines are bytes: nothing is unpacked or converted, and CR and empty lines stay.")
  private boolean rawLines;

  @Option(
      names = "--separator",
      paramLabel = "C",
      description = "Between the cells of CSV (default: the one of , ; tab | in the header).")
  private @Nullable String separator;

  @Option(
      names = "--header-line",
      paramLabel = "N",
      description =
          "The line of CSV that names the columns; those above, such as a title, are skipped.")
  private long headerLine = 1;

  @Option(names = "--numbers", description = "Cells of CSV that are numbers are no text.")
  private boolean numbers;

  @Option(names = "--trim", description = "Drop spaces around the cells of CSV, outside quotes.")
  private boolean trims;

  /**
   * The input format that the options describe.
   *
   * @throws ParameterException if they exclude each other
   */
  InputFormat format(CommandSpec spec, int maxBytes) {
    if (Stream.of(keyField, keySeparator, key).filter(each -> each != null).count() > 1) {
      throw new ParameterException(
          spec.commandLine(), "--key-field, --key-separator and --key exclude each other");
    }
    boolean isLines = form == InputType.LINES;
    require(spec, isLines || keySeparator == null, "--key-separator is for --input lines");
    require(spec, isLines || !rawLines, "--raw-lines is for --input lines");
    require(spec, headerLine >= 1, "--header-line counts from 1");
    require(spec, form == InputType.CSV || headerLine == 1, "--header-line is for --input csv");
    require(spec, form == InputType.CSV || !trims, "--trim is for --input csv");
    require(spec, form != InputType.FILE || keyField == null, "a whole file has no --key-field");
    require(
        spec,
        form != InputType.RECORDS || (keyField == null && key == null),
        "--input records has keys of its own");
    return new InputFormat(
        form,
        rawLines,
        Optional.ofNullable(encoding).map(TextEncoding::named),
        recordKey(spec),
        Optional.ofNullable(separator).map(text -> character(spec, text)),
        headerLine,
        numbers,
        trims,
        maxBytes);
  }

  /** The record as it is to be sent. */
  InputRecord prepared(InputRecord record) {
    ByteBuffer value = record.value();
    boolean deletes = tombstones && record.key() != null && value != null && !value.hasRemaining();
    return deletes ? record.withValue(null) : record;
  }

  private RecordKey recordKey(CommandSpec spec) {
    if (keyField != null) {
      return new RecordKey.Field(keyField);
    }
    if (key != null) {
      return new RecordKey.Fixed(key);
    }
    if (keySeparator == null) {
      return new RecordKey.None();
    }
    require(spec, !keySeparator.isEmpty(), "--key-separator is empty");
    return new RecordKey.Separated(unescaped(spec, keySeparator));
  }

  private static char character(CommandSpec spec, String text) {
    String character = unescaped(spec, text);
    require(spec, character.length() == 1, "--separator is one character");
    return character.charAt(0);
  }

  private static String unescaped(CommandSpec spec, String text) {
    try {
      return Escapes.read(text);
    } catch (IllegalArgumentException e) {
      throw new ParameterException(spec.commandLine(), e.getMessage(), e);
    }
  }

  private static void require(CommandSpec spec, boolean holds, String otherwise) {
    if (!holds) {
      throw new ParameterException(spec.commandLine(), otherwise);
    }
  }
}
