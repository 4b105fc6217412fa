package io.millrace.log.directory;

import io.millrace.log.AtomicFile;
import io.millrace.log.Disk;
import io.millrace.log.DiskFile;
import io.millrace.log.journal.JournalMark;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * The mark of a journal: {@code version=2} in {@code meta.properties}, which earlier releases
 * refuse. The digit is changed in place, since the file's inode tells the directory from a copy.
 */
record VersionMark(Disk disk, Path directory) implements JournalMark {
  static final int WITH_JOURNAL = 2;

  private static final Pattern VERSION = Pattern.compile("(?m)^\\s*version\\s*=\\s*([12])\\s*$");

  @Override
  public boolean isSet() throws IOException {
    Matcher line = VERSION.matcher(text());
    return line.find() && Integer.parseInt(line.group(1)) == WITH_JOURNAL;
  }

  @Override
  public void set(boolean hasJournal) throws IOException {
    Matcher line = VERSION.matcher(text());
    if (line.find()) {
      int version = hasJournal ? WITH_JOURNAL : DirectoryIdentity.VERSION;
      try (DiskFile file = disk.open(file(), true)) {
        file.write(ByteBuffer.wrap(new byte[] {(byte) ('0' + version)}), line.start(1));
        file.sync();
      }
    } else if (hasJournal) {
      throw new IOException(file() + " is missing or has no version");
    }
  }

  private Path file() {
    return directory.resolve(DirectoryIdentity.FILE);
  }

  /** The file with one character for each byte. */
  private String text() throws IOException {
    return disk.exists(file())
        ? new String(
            AtomicFile.read(disk, file(), KeyValueText.MAX_BYTES), StandardCharsets.ISO_8859_1)
        : "";
  }
}
