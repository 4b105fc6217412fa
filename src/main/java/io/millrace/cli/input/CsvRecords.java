package io.millrace.cli.input;

import com.fasterxml.jackson.core.JsonGenerator;
import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.MappingIterator;
import com.fasterxml.jackson.dataformat.csv.CsvMapper;
import com.fasterxml.jackson.dataformat.csv.CsvParser;
import com.fasterxml.jackson.dataformat.csv.CsvSchema;
import io.millrace.input.Json;
import io.millrace.model.StreamException;
import java.io.BufferedInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Consumer;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Reader of CSV: each row below the header becomes a JSON object whose fields are the header's
 * names. Cells are text, so that no leading zero and no digit is lost, unless numbers are asked
 * for.
 */
final class CsvRecords implements RecordReader {
  /** A number as JSON defines it. */
  private static final Pattern NUMBER =
      Pattern.compile("-?(0|[1-9][0-9]*)(\\.[0-9]+)?([eE][-+]?[0-9]+)?");

  private final MappingIterator<String[]> rows;
  private final RecordKey key;
  private final boolean numbers;
  private final boolean trims;
  private final CsvNotes doubts;
  private final int maxBytes;
  private final Consumer<String> notes;
  private final long skippedLines;
  private final List<String> names = new ArrayList<>();

  /** Columns up to the last one that has a name. */
  private int named;

  private long line;

  CsvRecords(InputStream text, InputFormat format, Consumer<String> notes) throws IOException {
    BufferedInputStream input = new BufferedInputStream(text, CsvLayout.LOOK_AT_BYTES);
    CsvLayout layout = CsvLayout.read(input, format, notes);
    this.rows =
        CsvMapper.builder()
            .enable(CsvParser.Feature.WRAP_AS_ARRAY)
            .configure(CsvParser.Feature.TRIM_SPACES, format.trims())
            .build()
            .readerFor(String[].class)
            .with(CsvSchema.emptySchema().withColumnSeparator(layout.separator()))
            .readValues(input);
    this.key = format.key();
    this.numbers = format.numbers();
    this.trims = format.trims();
    this.doubts = new CsvNotes(notes, layout.separator());
    this.maxBytes = format.maxBytes();
    this.notes = notes;
    this.skippedLines = layout.skippedLines();
    this.line = skippedLines;
    readHeader();
  }

  private void readHeader() throws IOException {
    String[] cells = row();
    // The parser's own skipping of empty lines would drop the spaces before each first cell.
    while (cells != null && cells.length <= 1 && isEmpty(cells)) {
      cells = row();
    }
    Set<String> known = new HashSet<>();
    for (String cell : cells == null ? new String[0] : cells) {
      String name = cell.strip();
      if (!trims && name.startsWith("\"")) {
        doubts.onUntrimmed(line, cell);
      }
      if (!name.isEmpty() && !known.add(name)) {
        throw InputFormat.invalid(line, "names two columns '" + name + "'");
      }
      names.add(name);
      named = name.isEmpty() ? named : names.size();
    }
    doubts.onHeader(line, names);
  }

  private String @Nullable [] row() throws IOException {
    long before = line;
    try {
      if (!rows.hasNextValue()) {
        return null;
      }
      line = skippedLines + rows.getCurrentLocation().getLineNr();
      return rows.nextValue();
    } catch (JsonProcessingException e) {
      if (e.getCause() instanceof StreamException ofText) {
        throw ofText;
      }
      throw InputFormat.invalid(
          line == before ? line + 1 : line, "is not CSV: " + e.getOriginalMessage());
    }
  }

  @Override
  public @Nullable InputRecord next() throws IOException {
    String[] cells = row();
    while (cells != null && (isEmpty(cells) || isHeaderAgain(cells))) {
      cells = row();
    }
    return cells == null ? null : key.split(object(cells), line);
  }

  /** Whether a row repeats the header, as where files were joined. */
  private boolean isHeaderAgain(String[] cells) {
    if (named < 2 || cells.length != names.size() || !names.contains(cells[0].strip())) {
      return false;
    }
    List<String> again = Stream.of(cells).map(String::strip).toList();
    if (again.equals(names)) {
      notes.accept("line " + line + " is the header again and is skipped");
      return true;
    } else if (again.containsAll(names)) {
      throw InputFormat.invalid(
          line, "is the header again, in another order; send that part alone");
    }
    return false;
  }

  /** Whether all cells are blank, as in the rows that spreadsheets write below their last one. */
  private static boolean isEmpty(String[] cells) {
    for (String cell : cells) {
      if (!cell.isBlank()) {
        return false;
      }
    }
    return true;
  }

  private byte[] object(String[] cells) throws IOException {
    for (int i = 0; i < cells.length && !trims; i++) {
      doubts.onUntrimmed(line, cells[i]);
    }
    if (cells.length < named) {
      throw InputFormat.invalid(
          line,
          "has "
              + cells.length
              + (cells.length == 1 ? " cell" : " cells")
              + ", and the header names "
              + named
              + " columns");
    }
    BoundedBytes bytes = new BoundedBytes(maxBytes, () -> InputFormat.tooLarge(line, maxBytes));
    try (JsonGenerator json = Json.FACTORY.createGenerator(bytes)) {
      json.writeStartObject();
      for (int i = 0; i < Math.max(cells.length, names.size()); i++) {
        String name = i < names.size() ? names.get(i) : "";
        String cell = i < cells.length ? cells[i] : "";
        if (name.isEmpty() && !cell.isEmpty()) {
          throw InputFormat.invalid(
              line,
              "has '"
                  + cell
                  + "' in column "
                  + (i + 1)
                  + ", which has no name in the header; "
                  + (i < named
                      ? "give it one there, or leave the column out (in pandas: index=False)"
                      : "if a title is taken for the header, name the header's line with --header-line"));
        }
        if (!name.isEmpty()) {
          json.writeFieldName(name);
          write(json, name, cell);
        }
      }
      json.writeEndObject();
    }
    return bytes.toByteArray();
  }

  private void write(JsonGenerator json, String name, String cell) throws IOException {
    boolean isNumber = numbers && NUMBER.matcher(cell).matches();
    if (numbers) {
      doubts.onTyped(line, name, cell, isNumber);
    }
    if (isNumber) {
      json.writeNumber(cell);
    } else {
      json.writeString(cell);
    }
  }

  @Override
  public long line() {
    return line;
  }

  @Override
  public void close() throws IOException {
    rows.close();
  }
}
