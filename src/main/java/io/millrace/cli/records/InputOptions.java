package io.millrace.cli.records;

import io.millrace.cli.common.Escapes;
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
          "The input format: lines (one record per line), json (an array, or multi-line"
              + " objects), csv (with a header; rows become JSON objects), file (one record per"
              + " file) or records (the output of consume --format json, with headers and"
              + " timestamps) (default: ${DEFAULT-VALUE}).")
  private InputType form;

  @Option(
      names = "--key-field",
      paramLabel = "NAME",
      description =
          "Use this field of each JSON object as the key, and the whole object as the value."
              + " Write a.b for a nested field.")
  private @Nullable String keyField;

  @Option(
      names = {"-K", "--key-separator"},
      preprocessor = DashedValue.class,
      paramLabel = "TEXT",
      description =
          "Split each line into key and value at the first occurrence of this separator."
              + " Supports \\t, \\n and \\x1f.")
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
          "Send empty values as null (tombstones), which deletes their keys from compacted"
              + " topics.")
  private boolean tombstones;

  @Option(
      names = "--encoding",
      paramLabel = "NAME",
      description =
          "The input's character encoding, such as windows-1252 (default: its byte order mark,"
              + " or UTF-8).")
  private @Nullable String encoding;

  @Option(
      names = "--raw-lines",
      description =
          "Treat lines as raw bytes: do not decompress or convert them, and keep CR and empty"
              + " lines.")
  private boolean rawLines;

  @Option(
      names = "--separator",
      paramLabel = "C",
      description = "The CSV delimiter (default: detected from the header, one of , ; tab |).")
  private @Nullable String separator;

  @Option(
      names = "--header-line",
      paramLabel = "N",
      description =
          "The line number of the CSV header. Earlier lines, such as a title, are skipped.")
  private long headerLine = 1;

  @Option(
      names = "--numbers",
      description = "Convert numeric CSV cells to JSON numbers instead of strings.")
  private boolean numbers;

  @Option(names = "--trim", description = "Trim unquoted spaces around CSV cells.")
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
