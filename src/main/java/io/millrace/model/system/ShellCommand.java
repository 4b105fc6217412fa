package io.millrace.model.system;

import java.util.Arrays;
import java.util.Locale;
import java.util.regex.Pattern;

/**
 * Command lines for people to copy. A shell takes the names in them word for word, and a terminal
 * shows them as they are, whatever characters a client has put into its names.
 */
public final class ShellCommand {
  private static final Pattern PLAIN = Pattern.compile("[A-Za-z0-9_./:@][A-Za-z0-9_./:@%+,=-]*");

  private ShellCommand() {}

  /**
   * A command with its arguments.
   *
   * @param command as it is, with its options
   * @param arguments names; behind {@code --} if one of them looks like an option
   */
  public static String of(String command, String... arguments) {
    StringBuilder line = new StringBuilder(command);
    if (Arrays.stream(arguments).anyMatch(argument -> argument.startsWith("-"))) {
      line.append(" --");
    }
    for (String argument : arguments) {
      line.append(' ').append(quoted(argument));
    }
    return line.toString();
  }

  /** The word as a shell reads it. */
  public static String quoted(String word) {
    if (PLAIN.matcher(word).matches()) {
      return word;
    }
    if (word.codePoints().noneMatch(ShellCommand::isInvisible)) {
      return "'" + word.replace("'", "'\\''") + "'";
    }
    StringBuilder escaped = new StringBuilder("$'");
    word.codePoints()
        .forEach(
            each -> {
              if (isInvisible(each)) {
                escaped.append(String.format(Locale.ROOT, "\\U%08x", each));
              } else {
                escaped.append(each == '\'' || each == '\\' ? "\\" : "").appendCodePoint(each);
              }
            });
    return escaped.append('\'').toString();
  }

  private static boolean isInvisible(int character) {
    return switch (Character.getType(character)) {
      case Character.CONTROL,
          Character.FORMAT,
          Character.LINE_SEPARATOR,
          Character.PARAGRAPH_SEPARATOR,
          Character.SURROGATE ->
          true;
      default -> false;
    };
  }
}
