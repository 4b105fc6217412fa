package io.millrace.cli.input;

import io.millrace.model.ErrorCode;
import io.millrace.model.StreamException;
import java.io.BufferedInputStream;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * The layout of a CSV file, as its options and its first lines tell it.
 *
 * @param skippedLines those above the header, which have been read
 */
record CsvLayout(char separator, long skippedLines) {
  static final int LOOK_AT_BYTES = 64 * 1024;

  private static final int LOOK_AT_LINES = 20;
  private static final List<Character> SEPARATORS = List.of(',', ';', '\t', '|');

  /** The first line by which a file tells Excel its separator. */
  private static final Pattern HINT = Pattern.compile("(?i)\"?sep=([\t -~])\"?[\r\n]");

  private static final int HINT_BYTES = 8;

  /** Reads what is above the header. */
  static CsvLayout read(BufferedInputStream input, InputFormat format, Consumer<String> notes)
      throws IOException {
    Optional<Character> separator = format.separator();
    long skipped = format.headerLine() - 1;
    Matcher hint = HINT.matcher(peek(input, HINT_BYTES));
    if (hint.lookingAt()) {
      separator = separator.or(() -> Optional.of(hint.group(1).charAt(0)));
      skipped = Math.max(1, skipped);
    }
    skipLines(input, skipped);
    if (separator.isPresent()) {
      return new CsvLayout(separator.get(), skipped);
    }
    // What is quoted separates nothing.
    List<String> lines =
        peek(input, LOOK_AT_BYTES).lines().map(line -> line.replaceAll("\"[^\"]*\"", "x")).toList();
    int header = 0;
    while (header < lines.size() && lines.get(header).isBlank()) {
      header++;
    }
    List<String> table = lines.subList(header, lines.size());
    List<Character> found = separatorsIn(table.isEmpty() ? "" : table.get(0));
    for (char each : found.isEmpty() ? SEPARATORS : found) {
      boolean isInUse = !found.isEmpty() || each == ',';
      new CsvLayout(each, skipped + header).requireNoTitle(table, isInUse, notes);
    }
    return new CsvLayout(found.isEmpty() ? ',' : found.get(0), skipped);
  }

  private static String peek(BufferedInputStream input, int bytes) throws IOException {
    return new String(Decompression.peek(input, bytes), StandardCharsets.UTF_8);
  }

  private static void skipLines(BufferedInputStream input, long count) throws IOException {
    for (long left = count; left > 0; ) {
      int next = input.read();
      if (next < 0) {
        throw InputFormat.invalid(count + 1, "is to be the header, but the input ends before it");
      }
      left -= next == '\n' || (next == '\r' && !peek(input, 1).equals("\n")) ? 1 : 0;
    }
  }

  private static List<Character> separatorsIn(String header) {
    List<Character> found = SEPARATORS.stream().filter(each -> header.indexOf(each) >= 0).toList();
    if (found.size() > 1) {
      throw new StreamException(
          ErrorCode.INVALID_RECORD,
          "the header has more than one character that may separate its cells; say which one does:"
              + " --separator ';'");
    }
    return found;
  }

  /**
   * Refuses a table that is wider than the first line, before the lines above it become records.
   *
   * @param isInUse false if the lines can also be read as one column that has the separator in it
   */
  private void requireNoTitle(List<String> table, boolean isInUse, Consumer<String> notes) {
    // Behind a quote that its line does not close, lines are no rows.
    List<String> rows =
        table.stream().limit(LOOK_AT_LINES).takeWhile(line -> !line.contains("\"")).toList();
    long named = rows.isEmpty() ? 0 : width(rows.get(0));
    for (int at = 1; at + 1 < rows.size(); at++) {
      long cells = filledCells(rows.get(at));
      if (cells > named && filledCells(rows.get(at + 1)) > named) {
        long line = skippedLines + at + 1;
        String text =
            "has %s cells, but line %s is taken for the header and names %s; name all columns there, or begin with --header-line %s"
                .formatted(cells, skippedLines + 1, named, line);
        if (isInUse || rows.get(at - 1).isBlank()) {
          throw InputFormat.invalid(line, text);
        }
        notes.accept("split at '" + separator + "', line " + line + " " + text);
        return;
      }
    }
  }

  /** The number of cells up to the last filled one: a header may leave a column without a name. */
  private int width(String row) {
    String[] cells = cells(row);
    int width = cells.length;
    while (width > 0 && cells[width - 1].isBlank()) {
      width--;
    }
    return width;
  }

  private String[] cells(String row) {
    return row.split(Pattern.quote(String.valueOf(separator)), -1);
  }

  private long filledCells(String row) {
    return Stream.of(cells(row)).filter(cell -> !cell.isBlank()).count();
  }
}
