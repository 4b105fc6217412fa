package io.millrace.cli;

/** A command that only holds others, as {@code topic} holds {@code topic list}. */
abstract class CommandGroup extends Subcommand implements Runnable {
  private final String choices;

  /**
   * @param choices the commands to offer a user who names none, such as "list or purge"
   */
  CommandGroup(String choices) {
    this.choices = choices;
  }

  @Override
  public final void run() {
    throw usageError(spec.name() + " needs a command: " + choices);
  }
}
