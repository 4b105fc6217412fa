package io.millrace;

import io.millrace.cli.MillraceCommand;
import io.millrace.cli.WindowsArguments;
import io.millrace.server.CompilerDirectives;
import io.millrace.server.Server;
import io.millrace.server.StartChecks;
import io.millrace.server.Training;
import java.nio.file.Path;

/** The entry point of the jar, for both the broker and the command line. */
public final class Main {
  private Main() {}

  /**
   * Runs one command line and exits with its code, or the broker of a test, or the training run.
   */
  public static void main(String[] given) {
    String[] arguments = WindowsArguments.orElse(given);
    if (TestMain.isMeant(arguments)) {
      new TestMain(Path.of(arguments[1])).run();
    } else if (arguments.length == 2 && arguments[0].equals("--training-run")) {
      CompilerDirectives.add();
      // Without the nodes' shutdown hooks, which would exit with 0.
      Runtime.getRuntime().halt(new Training(Path.of(arguments[1])).run());
    } else {
      if (arguments.length > 0 && arguments[0].equals("serve")) {
        CompilerDirectives.add();
      }
      System.exit(MillraceCommand.run(Server::start, new StartChecks(), arguments));
    }
  }
}
