package io.millrace.log.journal;

import java.io.IOException;

/**
 * The durable mark of a data directory that has a journal. It shows that a journal is missing, and
 * keeps releases out that would not replay it.
 */
public interface JournalMark {
  boolean isSet() throws IOException;

  void set(boolean hasJournal) throws IOException;
}
