package io.millrace.cli;

import io.millrace.cli.common.Subcommand;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.util.Optional;
import picocli.CommandLine.Command;

/**
 * The {@code version} command: prints the version of this jar, of the Java runtime, and the name of
 * the operating system.
 */
@Command(name = "version", description = "Print the version of this jar and of the Java runtime.")
final class VersionCommand extends Subcommand implements Runnable {
  @Override
  public void run() {
    String version =
        Optional.ofNullable(VersionCommand.class.getPackage().getImplementationVersion())
            .orElse("unpackaged");
    print(
        "millrace %s (Java %s, %s)"
            .formatted(version, Runtime.version(), System.getProperty("os.name")));
    String commit = commit();
    print("commit " + (commit.isEmpty() ? "unknown" : commit));
  }

  /** The commit that the build has recorded; empty if it had no Git repository. */
  private static String commit() {
    try (InputStream file = VersionCommand.class.getResourceAsStream("commit.txt")) {
      return file == null ? "" : new String(file.readAllBytes(), StandardCharsets.UTF_8).strip();
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }
}
