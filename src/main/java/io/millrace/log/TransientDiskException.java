package io.millrace.log;

import java.io.IOException;

/**
 * Thrown when a disk call failed temporarily, for lack of space or of open files, or because
 * another program uses a file. Existing data is intact, so the call may be retried a little later.
 * All other disk failures are permanent.
 */
public abstract sealed class TransientDiskException extends IOException
    permits DiskFullException, FileInUseException, OpenFilesException {
  private static final long serialVersionUID = 1L;

  TransientDiskException(String message, Throwable cause) {
    super(message, cause);
  }
}
