package io.millrace.cli.records;

import io.millrace.model.StreamException;
import org.jspecify.annotations.Nullable;

/**
 * The outcomes of the records that {@code produce} has sent: how many are stored, and where the
 * first one is that is not.
 *
 * <p>Threading: any thread.
 */
final class SendResults {
  /**
   * Place of a record in what is sent.
   *
   * @param number of the record, from 0
   * @param input its file, as a message names it
   * @param line where it begins
   * @param resume the options that begin with this record when the command is run again
   */
  record Place(long number, String input, long line, String resume) {}

  private long stored;
  private @Nullable Place failed;
  private @Nullable Throwable cause;

  synchronized void stored() {
    stored++;
  }

  /**
   * Notes a failure. Only the first record that failed is reported; the rest mostly failed with it.
   */
  synchronized void failed(Place place, Throwable failure) {
    if (failed == null || place.number() < failed.number()) {
      failed = place;
      cause = failure;
    }
  }

  synchronized boolean hasFailure() {
    return failed != null;
  }

  synchronized long count() {
    return stored;
  }

  /**
   * Throws the first failure, with the number of stored records and how to continue from there;
   * returns if nothing failed. To be called once no send is in flight.
   */
  synchronized void throwFailure() {
    if (failed == null || cause == null) {
      return;
    }
    String message =
        failed.input() + ": " + reason(cause, failed) + "; " + progress(failed) + goOn(failed);
    if (cause instanceof StreamException known) {
      throw new StreamException(known.code(), message, known);
    }
    throw new IllegalStateException(message, cause);
  }

  private static String reason(Throwable cause, Place at) {
    String text = String.valueOf(cause.getMessage());
    return text.startsWith("line ") ? text : "line " + at.line() + ": " + text;
  }

  private String progress(Place first) {
    if (stored == 0) {
      return "nothing is stored";
    }
    String all = stored == 1 ? "1 record is stored" : stored + " records are stored";
    return storedBehind(first) == 0 ? all : all + ", " + storedBehind(first) + " of them behind it";
  }

  /** All records before the first failure are stored, in whatever order the answers came. */
  private long storedBehind(Place first) {
    return stored - first.number();
  }

  private String goOn(Place from) {
    return stored == 0
        ? ""
        : ": continue with "
            + from.resume()
            + (storedBehind(from) == 0 ? "" : ", which sends those again");
  }
}
