package io.millrace.cli.input;

import io.millrace.model.StreamException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;

/** The rule by which a line, or a JSON object, gets its record key. */
public sealed interface RecordKey {
  /**
   * Makes a record of a line. Its key and value are views of the line, or new bytes.
   *
   * @throws StreamException INVALID_RECORD that names the line, if it is not of the expected form
   */
  InputRecord split(byte[] line, long lineNumber);

  /** No key; the line is the value. */
  record None() implements RecordKey {
    @Override
    public InputRecord split(byte[] line, long lineNumber) {
      return new InputRecord(lineNumber, null, ByteBuffer.wrap(line));
    }
  }

  /** The same key for every record. */
  record Fixed(String text) implements RecordKey {
    @Override
    public InputRecord split(byte[] line, long lineNumber) {
      return new InputRecord(
          lineNumber,
          ByteBuffer.wrap(text.getBytes(StandardCharsets.UTF_8)),
          ByteBuffer.wrap(line));
    }
  }

  /** The key is before the first separator, the value behind it. */
  record Separated(String separator) implements RecordKey {
    @Override
    public InputRecord split(byte[] line, long lineNumber) {
      byte[] mark = separator.getBytes(StandardCharsets.UTF_8);
      for (int at = 0; at + mark.length <= line.length; at++) {
        if (ByteBuffer.wrap(line, at, mark.length).equals(ByteBuffer.wrap(mark))) {
          int valueAt = at + mark.length;
          return new InputRecord(
              lineNumber,
              ByteBuffer.wrap(line, 0, at).slice(),
              ByteBuffer.wrap(line, valueAt, line.length - valueAt).slice());
        }
      }
      throw InputFormat.invalid(
          lineNumber, "has no '" + separator + "': expected key" + separator + "value");
    }
  }

  /**
   * The line is a JSON object and stays as it is; the key is one of its fields: the text of a
   * string, else the value as it is written. A field that is null makes a record without a key.
   *
   * @param name of the field; {@code a.b} is b in a, unless the object has a field of that name
   */
  record Field(String name) implements RecordKey {
    @Override
    public InputRecord split(byte[] line, long lineNumber) {
      return new InputRecord(
          lineNumber, JsonField.find(line, name, lineNumber), ByteBuffer.wrap(line));
    }
  }
}
