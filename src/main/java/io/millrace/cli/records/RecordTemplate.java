package io.millrace.cli.records;

import io.millrace.cli.common.Escapes;
import io.millrace.client.ConsumerRecord;
import io.millrace.record.RecordHeader;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.function.ToLongFunction;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.ITypeConverter;
import picocli.CommandLine.TypeConversionException;

/**
 * The template of {@code consume --template}, with the letters of kcat's {@code -f}: each {@code
 * %s}, {@code %k} and so on is replaced by a part of the record. Nothing is written between records
 * but what the template says.
 */
final class RecordTemplate {
  private final List<Part> parts;

  private RecordTemplate(List<Part> parts) {
    this.parts = parts;
  }

  private interface Part {
    void write(ConsumerRecord record, OutputStream out, RecordFormat.View view) throws IOException;
  }

  /** Parser of the option's value. */
  static final class Parser implements ITypeConverter<RecordTemplate> {
    @Override
    public RecordTemplate convert(String text) {
      try {
        return parse(Escapes.read(text));
      } catch (IllegalArgumentException e) {
        throw new TypeConversionException(e.getMessage());
      }
    }
  }

  /**
   * @throws IllegalArgumentException if a letter behind a % is unknown
   */
  static RecordTemplate parse(String text) {
    List<Part> parts = new ArrayList<>();
    int from = 0;
    for (int at = text.indexOf('%'); at >= 0; at = text.indexOf('%', from)) {
      parts.add(text(text.substring(from, at)));
      parts.add(part(at + 1 < text.length() ? text.charAt(at + 1) : ' '));
      from = at + 2;
    }
    parts.add(text(from < text.length() ? text.substring(from) : ""));
    return new RecordTemplate(parts);
  }

  private static Part text(String text) {
    byte[] bytes = text.getBytes(StandardCharsets.UTF_8);
    return (record, out, view) -> out.write(bytes);
  }

  private static Part part(char letter) {
    return switch (letter) {
      case 's' -> (record, out, view) -> view.write(record.value(), out);
      case 'S' -> number(record -> size(record.value()));
      case 'R' ->
          (record, out, view) ->
              out.write(ByteBuffer.allocate(Integer.BYTES).putInt(size(record.value())).array());
      case 'k' -> (record, out, view) -> view.write(record.key(), out);
      case 'K' -> number(record -> size(record.key()));
      case 'T' -> number(ConsumerRecord::timestampMs);
      case 'h' -> RecordTemplate::writeHeaders;
      case 't' -> (record, out, view) -> out.write(utf8(record.topic()));
      case 'p' -> number(ConsumerRecord::partition);
      case 'o' -> number(ConsumerRecord::offset);
      case '%' -> text("%");
      default ->
          throw new IllegalArgumentException(
              "'%"
                  + letter
                  + "' is unknown; expected %s value, %S its size, %R the same as 4 bytes, %k key,"
                  + " %K its size, %T timestamp, %h headers, %t topic, %p partition, %o offset, or"
                  + " %% for itself");
    };
  }

  private static Part number(ToLongFunction<ConsumerRecord> number) {
    return (record, out, view) -> out.write(utf8(Long.toString(number.applyAsLong(record))));
  }

  private static byte[] utf8(String text) {
    return text.getBytes(StandardCharsets.UTF_8);
  }

  private static int size(@Nullable ByteBuffer content) {
    return content == null ? -1 : content.remaining();
  }

  /** Writes headers as {@code name=value,name=value}. */
  static void writeHeaders(ConsumerRecord record, OutputStream out, RecordFormat.View view)
      throws IOException {
    String between = "";
    for (RecordHeader header : record.headers()) {
      out.write(utf8(between + header.key() + "="));
      view.write(header.value(), out);
      between = ",";
    }
  }

  void write(ConsumerRecord record, OutputStream out, RecordFormat.View view) throws IOException {
    for (Part part : parts) {
      part.write(record, out, view);
    }
  }
}
