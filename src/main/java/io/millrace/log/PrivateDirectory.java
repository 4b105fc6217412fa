package io.millrace.log;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The permissions of a directory with records: only its owner and its group may enter it. */
public final class PrivateDirectory {
  private static final Logger LOG = LoggerFactory.getLogger(PrivateDirectory.class);

  /** Unlike the POSIX view, this attribute has the bit by which files inherit their group. */
  private static final String MODE = "unix:mode";

  private static final int OTHERS = 0b111;
  private static final int STICKY = 1 << 9;
  private static final int PERMISSIONS = (1 << 12) - 1;

  private PrivateDirectory() {}

  /**
   * Takes all permissions from other users, except in a directory for everybody, such as /tmp. Only
   * the owner may do that, and a mounted volume often has another one, so a failure is logged.
   */
  public static void closeToOthers(Path directory) {
    if (!directory.getFileSystem().supportedFileAttributeViews().contains("unix")) {
      return;
    }
    try {
      int mode = (Integer) Files.getAttribute(directory, MODE) & PERMISSIONS;
      if ((mode & OTHERS) != 0 && (mode & STICKY) == 0) {
        Files.setAttribute(directory, MODE, mode & ~OTHERS);
      }
    } catch (IOException e) {
      LOG.warn(
          "other users of this machine may be able to read the records in {}; run 'chmod o-rwx' on it as its owner: {}",
          directory,
          e.toString());
    }
  }
}
