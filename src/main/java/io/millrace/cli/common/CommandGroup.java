package io.millrace.cli.common;

/** A command that only holds others, as {@code topic} holds {@code topic list}. */
public abstract class CommandGroup extends Subcommand implements Runnable {
  private final String choices;

  /**
   * @param choices the commands to offer a user who names none, such as "list or purge"
   */
  public CommandGroup(String choices) {
    this.choices = choices;
  }

  @Override
  public final void run() {
    throw usageError(spec.name() + " needs a command: " + choices);
  }
}
