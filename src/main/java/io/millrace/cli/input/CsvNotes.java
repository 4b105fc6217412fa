package io.millrace.cli.input;

import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Consumer;
import java.util.regex.Pattern;

/** Notes about valid CSV that its author may have meant otherwise. None is repeated. */
final class CsvNotes {
  private static final Pattern COMMENT = Pattern.compile("(?s)(#|//|--).+");

  /** A number, a date, a time, or an address of mail or the web. */
  private static final Pattern DATA =
      Pattern.compile("[-+]?[0-9][-+0-9.,:/ TZ]*|[^@ ]+@[^@. ]+\\.[^@ ]+|https?://.*");

  private static final Pattern CODE = Pattern.compile("[0-9]+[eE][0-9]+");
  private static final Pattern WITH_COMMA = Pattern.compile("-?[0-9][0-9.\\h]*,[0-9][0-9.,]*");
  private static final Pattern THOUSANDS = Pattern.compile("-?[1-9][0-9]{0,2}\\.[0-9]{3}");

  private final Consumer<String> notes;
  private final char separator;
  private final Map<String, Boolean> beganWithNumber = new HashMap<>();
  private final Set<String> notedColumns = new HashSet<>();
  private boolean hasNotedSpace;

  CsvNotes(Consumer<String> notes, char separator) {
    this.notes = notes;
    this.separator = separator;
  }

  void onHeader(long line, List<String> names) {
    if (!names.isEmpty() && COMMENT.matcher(names.get(0)).matches()) {
      notes.accept(
          "line %s looks like a comment, but is taken for the header; --header-line %s skips it"
              .formatted(line, line + 1));
      return;
    }
    names.stream()
        .filter(DATA.asMatchPredicate())
        .findFirst()
        .ifPresent(
            name ->
                notes.accept(
                    "line %s is taken for the header and is not sent, but '%s' looks like data; if it is, put a line with names above it"
                        .formatted(line, name)));
  }

  /** Looks at a cell whose spaces are kept. */
  void onUntrimmed(long line, String cell) {
    if (!hasNotedSpace && (cell.startsWith(" ") || cell.endsWith(" "))) {
      hasNotedSpace = true;
      notes.accept(
          "line %s has spaces around a cell; they are kept, and so are quotes behind them, unless you add --trim"
              .formatted(line));
    }
  }

  /** Looks at a cell that {@code --numbers} has made a number, or left a text. */
  void onTyped(long line, String column, String cell, boolean isNumber) {
    if (cell.isBlank() || notedColumns.contains(column)) {
      return;
    }
    boolean first = beganWithNumber.computeIfAbsent(column, name -> isNumber);
    if (first != isNumber) {
      noteColumn(line, column, "mixes numbers and texts");
    } else if (isNumber && CODE.matcher(cell).matches()) {
      noteColumn(line, column, "has " + cell + ", which is read as a number with an exponent");
    } else if (separator == ';' && THOUSANDS.matcher(cell).matches()) {
      noteColumn(line, column, "has " + cell + ", whose dot is read as a decimal point");
    } else if (WITH_COMMA.matcher(cell).matches()) {
      noteColumn(line, column, "has " + cell + ", which stays a text because of its comma");
    }
  }

  private void noteColumn(long line, String column, String doubt) {
    notedColumns.add(column);
    notes.accept(
        "line %s: column '%s' %s; without --numbers all cells stay texts"
            .formatted(line, column, doubt));
  }
}
