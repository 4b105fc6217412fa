package io.millrace.endpoint.session.cursor;

import java.util.Locale;

/** The reason why a reader does not get the records of some offsets, or gets them again. */
public enum GapCause {
  /** The records are before the start of the log. */
  RETENTION,
  /** The topic was deleted. */
  DELETED,
  /** The log has lost records that the reader relies on. */
  TRUNCATION,
  /** The log lacks the records, or perhaps a tombstone that a table needs. */
  COMPACTION,
  /** The reader was too slow, and has asked to skip. */
  SKIPPED,
  /** The search for the start has ended early. */
  INCOMPLETE,
  /** A batch is corrupt. */
  DAMAGED,
  /** The reader cannot continue where it has asked to. */
  RESET;

  /** Its name in messages. */
  public String text() {
    return name().toLowerCase(Locale.ROOT);
  }
}
