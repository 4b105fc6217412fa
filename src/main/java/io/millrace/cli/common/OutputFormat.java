package io.millrace.cli.common;

import java.util.Locale;

/** The form of a command's output. */
public enum OutputFormat {
  /** Tables and sentences for people. */
  TEXT,
  /** JSON for scripts; numbers are numbers, names are stable. */
  JSON;

  @Override
  public String toString() {
    return name().toLowerCase(Locale.ROOT);
  }
}
