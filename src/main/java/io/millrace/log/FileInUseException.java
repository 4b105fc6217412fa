package io.millrace.log;

/** Thrown when Windows refuses a call, as it does while another program has the file open. */
public final class FileInUseException extends TransientDiskException {
  private static final long serialVersionUID = 1L;

  public FileInUseException(Throwable cause) {
    super("a file is read-only, or open in another program: " + cause.getMessage(), cause);
  }
}
