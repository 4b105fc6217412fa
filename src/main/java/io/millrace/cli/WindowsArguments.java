package io.millrace.cli;

import java.util.ArrayList;
import java.util.List;

/**
 * The arguments of {@code millrace.cmd}, which passes them in a variable. On its own command line,
 * {@code java.exe} expands wildcards and replaces the characters that the system's code page lacks.
 */
public final class WindowsArguments {
  private static final String VARIABLE = "_MILLRACE_ARGUMENTS";

  private WindowsArguments() {}

  /** The launcher's arguments if it has started this process, else the given ones. */
  public static String[] orElse(String[] given) {
    String line = System.getenv(VARIABLE);
    return line == null || given.length > 0 ? given : split(line).toArray(String[]::new);
  }

  static boolean arePresent() {
    return System.getenv(VARIABLE) != null;
  }

  /**
   * Splits a line as Windows programs do: double quotes group, and a backslash escapes only before
   * one.
   */
  static List<String> split(String line) {
    List<String> words = new ArrayList<>();
    StringBuilder word = new StringBuilder();
    boolean isQuoted = false;
    int start = 0;
    int backslashes = 0;
    for (int at = 0; at <= line.length(); at++) {
      char next = at < line.length() ? line.charAt(at) : ' ';
      if (at == line.length() || (!isQuoted && (next == ' ' || next == '\t'))) {
        if (at > start) {
          words.add(word.toString());
        }
        word.setLength(0);
        start = at + 1;
      } else if (next == '"') {
        word.setLength(word.length() - (backslashes + 1) / 2);
        if (backslashes % 2 == 1) {
          word.append(next);
        } else if (isQuoted && line.startsWith("\"", at + 1)) {
          word.append(line.charAt(++at));
        } else {
          isQuoted = !isQuoted;
        }
      } else {
        word.append(next);
      }
      backslashes = next == '\\' ? backslashes + 1 : 0;
    }
    return words;
  }
}
