package io.millrace.model.system;

import java.io.IOException;
import java.nio.file.AccessDeniedException;
import java.nio.file.FileSystemException;
import java.nio.file.Path;
import java.util.regex.Pattern;

/** The recognition of Windows, and of the file names that it reserves. */
public final class Windows {
  private static final Pattern DEVICE =
      Pattern.compile("(con|prn|aux|nul|com[0-9]|lpt[0-9])(\\..*)?", Pattern.CASE_INSENSITIVE);

  private Windows() {}

  public static boolean isThisSystem() {
    return governs(Path.of(""));
  }

  /** Whether a path has Windows' rules. On every other system, Java offers POSIX attributes. */
  public static boolean governs(Path path) {
    return !path.getFileSystem().supportedFileAttributeViews().contains("posix");
  }

  /** Whether Windows takes a file name for a device, which it does whatever follows a dot. */
  public static boolean isDeviceName(String fileName) {
    return DEVICE.matcher(fileName).matches();
  }

  /**
   * Whether a rename or deletion may have failed because another program has the file open. Windows
   * then denies access, or reports a sharing violation, which Java passes on only as translated
   * text.
   */
  public static boolean isInUse(IOException failure, Path path) {
    return governs(path)
        && (failure instanceof AccessDeniedException
            || failure.getClass() == FileSystemException.class);
  }
}
