package io.millrace.model;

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
}
