package io.millrace.cli.common;

import java.io.PrintWriter;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Spec;

/** A command below {@code millrace}, with the output of the command line that runs it. */
public abstract class Subcommand {
  @Spec public CommandSpec spec;

  public final PrintWriter out() {
    return spec.commandLine().getOut();
  }

  public final PrintWriter err() {
    return spec.commandLine().getErr();
  }

  public final void print(String line) {
    out().println(line);
  }

  /** A failure that ends the command with {@link ExitCode#USAGE}. */
  public final ParameterException usageError(String message) {
    return new ParameterException(spec.commandLine(), message);
  }
}
