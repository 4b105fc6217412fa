package io.millrace.cli.input;

import io.millrace.model.StreamException;
import java.io.Closeable;
import java.io.IOException;
import org.jspecify.annotations.Nullable;

/** Reader of the records of one input, in order. */
public interface RecordReader extends Closeable {
  /**
   * The next record; null at the end.
   *
   * @throws StreamException INVALID_RECORD or MESSAGE_TOO_LARGE that names the line; nothing can be
   *     read after it
   */
  @Nullable InputRecord next() throws IOException;

  /** Passes the lines before this one without parsing them, if each line is a record. */
  default void skipToLine(long line) throws IOException {}

  /** The line that is read, or was read last, from 1; 0 before the first. */
  long line();
}
