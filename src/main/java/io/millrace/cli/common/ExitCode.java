package io.millrace.cli.common;

/** Exit codes of the commands, for scripts. */
public final class ExitCode {
  public static final int OK = 0;

  /** The command was understood and failed; one line on standard error says why. */
  public static final int FAILED = 1;

  /** The command line was wrong. */
  public static final int USAGE = 2;

  /** {@code log verify} found damage, or {@code verify} a broken promise. */
  public static final int DAMAGED = 3;

  /** No broker answered at the given address. */
  public static final int NO_BROKER = 4;

  /**
   * {@code cluster status --check} found that not all is well, or {@code can-stop} says no, or
   * {@code link promote} found a difference or missed records.
   */
  public static final int UNHEALTHY = 5;

  /** {@code apply --dry-run} found something to change. */
  public static final int DIFFERS = 6;

  private ExitCode() {}
}
