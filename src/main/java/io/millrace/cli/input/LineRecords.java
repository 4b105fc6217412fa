package io.millrace.cli.input;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.CharacterCodingException;
import java.nio.charset.StandardCharsets;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Reader of lines, each of which is a record. Empty lines at the end are skipped; if records have
 * keys, empty lines are skipped everywhere.
 */
final class LineRecords implements RecordReader {
  private final LineReader lines;
  private final RecordKey key;
  private final Consumer<String> notes;
  private final boolean raw;
  private long emptyLines;
  private byte @Nullable [] ahead;
  private boolean hasToldOfBytes;

  /**
   * @param raw whether every line is a record, whatever is in it
   */
  LineRecords(LineReader lines, RecordKey key, Consumer<String> notes, boolean raw) {
    this.lines = lines;
    this.key = key;
    this.notes = notes;
    this.raw = raw;
  }

  @Override
  public @Nullable InputRecord next() throws IOException {
    if (emptyLines == 0 && ahead == null) {
      ahead = lines.next();
      while (!raw && ahead != null && isEmpty(ahead)) {
        emptyLines++;
        ahead = lines.next();
      }
      if (ahead == null || !(key instanceof RecordKey.None)) {
        emptyLines = 0;
      }
    }
    if (emptyLines > 0) {
      long line = lines.lineNumber() - emptyLines;
      emptyLines--;
      return new InputRecord(line, null, ByteBuffer.allocate(0));
    }
    byte[] line = ahead;
    ahead = null;
    return line == null ? null : record(line);
  }

  /** A line of spaces has no JSON object, so it is empty where each line must have one. */
  private boolean isEmpty(byte[] line) {
    int at = 0;
    while (key instanceof RecordKey.Field && at < line.length && " \t\r".indexOf(line[at]) >= 0) {
      at++;
    }
    return at == line.length;
  }

  private InputRecord record(byte[] line) {
    long number = lines.lineNumber();
    if (!raw && !hasToldOfBytes && !isUtf8(line)) {
      hasToldOfBytes = true;
      notes.accept(
          "line "
              + number
              + " is not UTF-8 and is sent as it is; --encoding NAME converts it, --raw-lines says"
              + " that it is no text");
    }
    return key.split(line, number);
  }

  private static boolean isUtf8(byte[] line) {
    int at = 0;
    while (at < line.length && line[at] >= 0) {
      at++;
    }
    if (at == line.length) {
      return true;
    }
    try {
      StandardCharsets.UTF_8.newDecoder().decode(ByteBuffer.wrap(line, at, line.length - at));
      return true;
    } catch (CharacterCodingException e) {
      return false;
    }
  }

  @Override
  public void skipToLine(long line) throws IOException {
    lines.skipTo(line);
  }

  @Override
  public long line() {
    return lines.lineNumber();
  }

  @Override
  public void close() throws IOException {
    lines.close();
  }
}
