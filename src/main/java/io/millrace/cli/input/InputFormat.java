package io.millrace.cli.input;

import io.millrace.input.BinaryFile;
import io.millrace.model.ErrorCode;
import io.millrace.model.StreamException;
import java.io.BufferedInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.Charset;
import java.nio.charset.StandardCharsets;
import java.util.Optional;
import java.util.function.Consumer;

/**
 * The format of an input, with all that is needed to read records from it.
 *
 * @param raw whether lines are taken as plain bytes: no encoding, no decompression, CR before LF
 *     kept, empty lines at the end kept
 * @param encoding of the text; if it is not given, what a byte-order mark says, or else UTF-8
 * @param separator between the cells of CSV; if it is not given, found in the header
 * @param headerLine of CSV, from 1; the lines above it are skipped
 * @param numbers whether cells of CSV that are numbers become numbers, not text
 * @param trims whether spaces around the cells of CSV are dropped
 * @param maxBytes of a record
 */
public record InputFormat(
    InputType form,
    boolean raw,
    Optional<Charset> encoding,
    RecordKey key,
    Optional<Character> separator,
    long headerLine,
    boolean numbers,
    boolean trims,
    int maxBytes) {
  /** A byte of a record has up to six characters in JSON, as in {@code \\u0000}. */
  private static final int SAVED_PER_BYTE = 6;

  /**
   * Opens an input for reading.
   *
   * @param name for messages
   * @param notes receives messages about what was detected in the input and may surprise
   */
  public RecordReader open(InputStream input, String name, Consumer<String> notes)
      throws IOException {
    if (raw) {
      return new LineRecords(new LineReader(input, maxBytes, true), key, notes, true);
    }
    InputStream plain = Decompression.of(new BufferedInputStream(input), name, notes);
    if (form == InputType.FILE) {
      return new WholeInput(plain, maxBytes);
    }
    BufferedInputStream content = new BufferedInputStream(plain);
    Optional<BinaryFile> binary = Decompression.kindOf(content);
    if (binary.isPresent()) {
      return openBinary(binary.get(), content, name, notes);
    }
    InputStream text = TextEncoding.toUtf8(content, encoding, name, notes);
    return switch (form) {
      case LINES -> new LineRecords(new LineReader(text, maxBytes, false), key, notes, false);
      case JSON -> new JsonRecords(checked(text), key, maxBytes, notes);
      case CSV -> new CsvRecords(checked(text), this, notes);
      case RECORDS -> new SavedRecords(new LineReader(text, savedMaxBytes(), false), notes);
      case FILE -> throw new IllegalStateException("a whole file has no text");
    };
  }

  private RecordReader openBinary(
      BinaryFile kind, InputStream content, String name, Consumer<String> notes) {
    if (kind != BinaryFile.AVRO) {
      throw new StreamException(
          ErrorCode.INVALID_RECORD,
          "this " + kind.refusal() + ", or send it as one record with --input file");
    } else if (form == InputType.CSV
        || form == InputType.RECORDS
        || key instanceof RecordKey.Separated) {
      throw new StreamException(
          ErrorCode.INVALID_RECORD, "this is an Avro data file; omit --input and --key-separator");
    }
    RecordReader records = new AvroRecords(content, key, maxBytes);
    notes.accept(name + " is an Avro data file; each of its records is sent as a line of JSON");
    return records;
  }

  /** Parsers decode far ahead of the record that they read, and so name the wrong line. */
  private static InputStream checked(InputStream text) {
    return text instanceof TranscodedInput
        ? text
        : new TranscodedInput(text, StandardCharsets.UTF_8);
  }

  private int savedMaxBytes() {
    return (int) Math.min(Integer.MAX_VALUE, (long) SAVED_PER_BYTE * maxBytes);
  }

  static StreamException tooLarge(long line, int maxBytes) {
    return new StreamException(
        ErrorCode.MESSAGE_TOO_LARGE,
        String.format(
            "line %s is longer than max.request.size (%s bytes): shorten it, or raise --property"
                + " max.request.size and the topic's max.message.bytes",
            line, maxBytes));
  }

  static StreamException invalid(long line, String what) {
    return new StreamException(ErrorCode.INVALID_RECORD, "line " + line + " " + what);
  }
}
