package io.millrace.cli.input;

import com.fasterxml.jackson.core.JsonGenerator;
import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.MappingIterator;
import com.fasterxml.jackson.dataformat.csv.CsvMapper;
import com.fasterxml.jackson.dataformat.csv.CsvParser;
import com.fasterxml.jackson.dataformat.csv.CsvSchema;
import io.millrace.model.ErrorCode;
import io.millrace.model.StreamException;
import java.io.BufferedInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * Reader of CSV: each row below the header becomes a JSON object whose fields are the header's
 * names. Cells are text, so that no leading zero and no digit is lost, unless numbers are asked
 * for.
 */
final class CsvRecords implements RecordReader {
  private static final int HEADER_BYTES = 64 * 1024;
  private static final List<Character> SEPARATORS = List.of(',', ';', '\t', '|');

  /** A number as JSON defines it. */
  private static final Pattern NUMBER =
      Pattern.compile("-?(0|[1-9][0-9]*)(\\.[0-9]+)?([eE][-+]?[0-9]+)?");

  private final MappingIterator<String[]> rows;
  private final RecordKey key;
  private final boolean numbers;
  private final int maxBytes;
  private final List<String> names = new ArrayList<>();

  /** Columns up to the last one that has a name. */
  private int named;

  private long line;

  CsvRecords(
      InputStream text, RecordKey key, Optional<Character> separator, boolean numbers, int maxBytes)
      throws IOException {
    BufferedInputStream input = new BufferedInputStream(text, HEADER_BYTES);
    char between = separator.isPresent() ? separator.get() : separatorOf(input);
    this.rows =
        CsvMapper.builder()
            .enable(CsvParser.Feature.WRAP_AS_ARRAY, CsvParser.Feature.SKIP_EMPTY_LINES)
            .build()
            .readerFor(String[].class)
            .with(CsvSchema.emptySchema().withColumnSeparator(between))
            .readValues(input);
    this.key = key;
    this.numbers = numbers;
    this.maxBytes = maxBytes;
    readHeader();
  }

  /** The separator that the first line has; a comma if it has none. */
  private static char separatorOf(BufferedInputStream input) throws IOException {
    String start =
        new String(Decompression.peek(input, HEADER_BYTES), StandardCharsets.UTF_8).stripLeading();
    String header = start.lines().findFirst().orElse("").replaceAll("\"[^\"]*\"", "");
    List<Character> found = new ArrayList<>();
    for (char each : SEPARATORS) {
      if (header.indexOf(each) >= 0) {
        found.add(each);
      }
    }
    if (found.size() > 1) {
      throw new StreamException(
          ErrorCode.INVALID_RECORD,
          "the header has more than one character that may separate its cells; say which one does:"
              + " --separator ';'");
    }
    return found.isEmpty() ? ',' : found.get(0);
  }

  private void readHeader() throws IOException {
    String[] cells = row();
    Set<String> known = new HashSet<>();
    for (String cell : cells == null ? new String[0] : cells) {
      String name = cell.strip();
      if (!name.isEmpty() && !known.add(name)) {
        throw InputFormat.invalid(line, "names two columns '" + name + "'");
      }
      names.add(name);
      named = name.isEmpty() ? named : names.size();
    }
  }

  private String @Nullable [] row() throws IOException {
    long before = line;
    try {
      if (!rows.hasNextValue()) {
        return null;
      }
      line = rows.getCurrentLocation().getLineNr();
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
    while (cells != null && isEmpty(cells)) {
      cells = row();
    }
    return cells == null ? null : key.split(object(cells), line);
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
    if (cells.length < named) {
      throw InputFormat.invalid(
          line, "has " + cells.length + " cells, and the header names " + named + " columns");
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
              "has '" + cell + "' in column " + (i + 1) + ", which has no name in the header");
        }
        if (!name.isEmpty()) {
          json.writeFieldName(name);
          write(json, cell);
        }
      }
      json.writeEndObject();
    }
    return bytes.toByteArray();
  }

  private void write(JsonGenerator json, String cell) throws IOException {
    if (numbers && NUMBER.matcher(cell).matches()) {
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
