package io.millrace.cli.common;

import io.millrace.client.Admin;
import java.util.Optional;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;

/** The option of destructive commands that ask first at a terminal. A script is never asked. */
public final class YesOption {
  @Spec(Spec.Target.MIXEE)
  private CommandSpec command;

  @Option(
      names = {"--yes", "-y"},
      description = "Do not ask for confirmation at a terminal.")
  private boolean yes;

  /** The questions to ask; empty for a script, and for a broker that cannot hold to a preview. */
  public Optional<ChangeQuestions> questions(Admin admin) throws InterruptedException {
    return yes ? Optional.empty() : atTerminal(admin, command);
  }

  static Optional<ChangeQuestions> atTerminal(Admin admin, CommandSpec command)
      throws InterruptedException {
    return Terminal.canAsk() && AdminSession.await(admin.previews().canConfirm())
        ? Optional.of(
            new ChangeQuestions(admin, command.commandLine().getErr(), Terminal::declines))
        : Optional.empty();
  }
}
