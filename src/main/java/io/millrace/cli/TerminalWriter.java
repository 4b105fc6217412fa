package io.millrace.cli;

import io.millrace.cli.common.Escapes;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.Writer;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * A writer to a terminal that shows control characters as escapes, except line ends and tabs. Any
 * client can choose names and texts that commands print, and a terminal would act on them.
 */
final class TerminalWriter extends Writer {
  private static final Pattern CONTROL = Pattern.compile("(?!\\r\\n)[\\p{Cc}&&[^\\n\\t]]");

  private final Writer terminal;

  private TerminalWriter(Writer terminal) {
    this.terminal = terminal;
  }

  static PrintWriter to(Writer terminal) {
    return new PrintWriter(new TerminalWriter(terminal), true);
  }

  @Override
  public void write(char[] text, int offset, int length) throws IOException {
    terminal.write(
        CONTROL
            .matcher(new String(text, offset, length))
            .replaceAll(found -> Matcher.quoteReplacement(Escapes.show(found.group()))));
  }

  @Override
  public void flush() throws IOException {
    terminal.flush();
  }

  @Override
  public void close() throws IOException {
    terminal.close();
  }
}
