package io.millrace.schema.format;

import com.fasterxml.jackson.core.JsonGenerator;
import com.fasterxml.jackson.core.JsonParser;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.Comparator;
import java.util.List;
import java.util.function.Function;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * A column of a table, such as CSV, with the types that a schema allows in it. A cell has no type
 * of its own: it gets the first that it fits, in the order of {@link Kind}. An empty cell is an
 * empty string where one is allowed, else null where that is, and else left out.
 *
 * @param choices none if the schema says nothing of the column, whose cells then stay as they are
 */
record Column(List<Choice> choices, boolean nullable) {
  static final Column UNKNOWN = new Column(List.of(), false);

  private static final Pattern NUMBER =
      Pattern.compile("-?(0|[1-9][0-9]*)(\\.[0-9]+)?([eE][-+]?[0-9]+)?");

  /** Spreadsheets write 5.0, and round away digits where they write 1.2E+11. */
  private static final Pattern INTEGER = Pattern.compile("-?(0|[1-9][0-9]*)(\\.0+)?");

  /** The JSON that a type takes. */
  enum Kind {
    LONG,
    INT,
    /** A number of JSON. */
    NUMBER,
    /** A number as a text, in which -0.0 keeps its sign. */
    DOUBLE,
    FLOAT,
    BOOLEAN,
    OBJECT,
    ARRAY,
    STRING,
    /** A text that is never empty: a date, a decimal, the symbol of an enum. */
    SYMBOL
  }

  /**
   * One type.
   *
   * @param branch its name in a union that needs one; else empty
   * @param time null unless it counts time
   */
  record Choice(Kind kind, String branch, @Nullable IsoTime time) {
    Choice(Kind kind) {
      this(kind, "", null);
    }

    private boolean fits(String cell, boolean isNumber) {
      return switch (kind) {
        case LONG, INT -> INTEGER.matcher(cell).matches() || (isNumber && !cell.contains("."));
        case NUMBER, DOUBLE, FLOAT -> NUMBER.matcher(cell).matches();
        case BOOLEAN -> cell.matches("(?i)true|false|1|0");
        case OBJECT -> cell.startsWith("{");
        case ARRAY -> cell.startsWith("[");
        case STRING -> true;
        case SYMBOL -> !cell.isEmpty();
      };
    }

    private void write(String cell, JsonGenerator out) throws IOException {
      switch (kind) {
        case LONG, INT, NUMBER -> out.writeNumber(cell);
        case BOOLEAN -> out.writeBoolean(cell.equals("1") || cell.equalsIgnoreCase("true"));
        case OBJECT, ARRAY -> {
          // Refuses what is more than one value, and would add members to the row.
          var _ = JsonTree.parseValue(StandardCharsets.UTF_8.encode(cell), Integer.MAX_VALUE);
          out.writeRawValue(cell);
        }
        case DOUBLE, FLOAT, STRING, SYMBOL -> {
          if (time != null) {
            time.requireUnambiguous(cell);
          }
          out.writeString(cell);
        }
      }
    }
  }

  Column {
    choices = choices.stream().sorted(Comparator.comparing(Choice::kind)).toList();
  }

  static Column of(Kind kind) {
    return new Column(List.of(new Choice(kind)), false);
  }

  /**
   * A row with the types of its columns.
   *
   * @param row a JSON object of texts and numbers
   */
  static JsonValue typed(ByteBuffer row, Function<String, Column> columns, int maxBytes)
      throws IOException {
    BoundedOutput json = new BoundedOutput(maxBytes);
    try (JsonParser in = JsonTree.parser(row);
        JsonGenerator out = JsonTree.writer(json)) {
      in.nextToken();
      out.writeStartObject();
      for (String name = in.nextFieldName(); name != null; name = in.nextFieldName()) {
        boolean isNumber = in.nextToken().isNumeric();
        try {
          columns.apply(name).write(name, in.getText(), isNumber, out);
        } catch (InvalidValueException e) {
          throw e.withinUndeclared(name);
        }
      }
      out.writeEndObject();
    }
    return new JsonValue(json.toBuffer());
  }

  private void write(String name, String cell, boolean isNumber, JsonGenerator out)
      throws IOException {
    Choice choice =
        choices.stream().filter(one -> one.fits(cell, isNumber)).findFirst().orElse(null);
    if (choice != null && choice.branch().isEmpty()) {
      out.writeFieldName(name);
      choice.write(cell, out);
    } else if (choice != null) {
      out.writeObjectFieldStart(name);
      out.writeFieldName(choice.branch());
      choice.write(cell, out);
      out.writeEndObject();
    } else if (cell.isEmpty() && nullable) {
      out.writeNullField(name);
    } else if (!cell.isEmpty() || choices.isEmpty()) {
      // As it is: the schema says what is wrong with it, if anything.
      out.writeFieldName(name);
      new Choice(isNumber ? Kind.NUMBER : Kind.STRING).write(cell, out);
    }
  }
}
