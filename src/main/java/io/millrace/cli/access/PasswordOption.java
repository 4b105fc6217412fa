package io.millrace.cli.access;

import io.millrace.model.ErrorCode;
import io.millrace.model.StreamException;
import io.millrace.model.system.UserText;
import java.io.Console;
import java.io.IOException;
import java.io.PrintWriter;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/**
 * The password that a command stores: from a file, the environment or the terminal. It is never an
 * argument, since other users of the machine can see those.
 */
final class PasswordOption {
  private static final String VARIABLE = "MILLRACE_NEW_PASSWORD";

  @Option(
      names = "--password-file",
      paramLabel = "FILE",
      description =
          "A file whose first line is the password (default: the variable "
              + VARIABLE
              + ", or else a prompt).")
  private @Nullable Path file;

  /** Returns the password, and prints a warning if it is probably not the intended one. */
  String read(PrintWriter err) {
    String password = given();
    UserText.passwordWarning(password, file == null ? "that was given" : "in " + file)
        .ifPresent(warning -> err.println("warning: " + warning));
    return password;
  }

  private String given() {
    if (file != null) {
      try {
        return UserText.password(file);
      } catch (IOException e) {
        throw new StreamException(ErrorCode.NOT_FOUND, "cannot read " + file + ": " + e, e);
      }
    }
    String given = System.getenv(VARIABLE);
    return given == null
        ? UserText.decoded(ask(), "the password")
        : UserText.decoded(given, VARIABLE);
  }

  private static String ask() {
    Console console =
        Optional.ofNullable(System.console())
            .orElseThrow(
                () ->
                    new StreamException(
                        ErrorCode.INVALID_REQUEST,
                        "there is no terminal to ask for the password; use --password-file or "
                            + VARIABLE));
    char[] once = console.readPassword("New password: ");
    char[] again = console.readPassword("Again: ");
    if (once == null || !Arrays.equals(once, again)) {
      throw new StreamException(ErrorCode.INVALID_REQUEST, "the two passwords differ; try again");
    }
    return new String(once);
  }
}
