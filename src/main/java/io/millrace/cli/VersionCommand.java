package io.millrace.cli;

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
  }
}
