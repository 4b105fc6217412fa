package io.millrace.metadata.file;

import io.millrace.metadata.file.MetadataDirectory.AppendFile;
import io.millrace.metadata.file.MetadataDirectory.DiskFullException;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.List;

/** Atomic creation of files: a file exists with all of its content, or not at all. */
public final class AtomicFile {
  private AtomicFile() {}

  /**
   * Writes a file and makes its content durable; its name becomes durable when the directory is
   * synced.
   *
   * @throws DiskFullException if there is no space; then nothing was changed
   */
  static void write(MetadataDirectory directory, String name, List<ByteBuffer> content)
      throws IOException {
    String temporary = name + FileNames.TEMPORARY;
    try (AppendFile file = directory.append(temporary)) {
      fill(file, content);
    } catch (DiskFullException e) {
      directory.tryDelete(temporary);
      throw e;
    }
    directory.rename(temporary, name);
  }

  /**
   * Writes a file, makes it and its name durable, and leaves it open for appending. The file takes
   * effect with its final name, so no step that can fail temporarily follows the rename.
   *
   * @throws DiskFullException if there is no space; then nothing was changed
   */
  public static AppendFile begin(MetadataDirectory directory, String name, List<ByteBuffer> content)
      throws IOException {
    String temporary = name + FileNames.TEMPORARY;
    AppendFile file = null;
    try {
      file = directory.append(temporary);
      fill(file, content);
      directory.renameAndSync(temporary, name);
      return file;
    } catch (IOException e) {
      if (file != null) {
        file.close();
      }
      if (e instanceof DiskFullException) {
        directory.tryDelete(temporary);
      }
      throw e;
    }
  }

  private static void fill(AppendFile file, List<ByteBuffer> content) throws IOException {
    file.truncate(0);
    for (ByteBuffer part : content) {
      file.append(part);
    }
    file.sync();
  }

  /** Deletes temporary files that were never completed. */
  public static void deleteUnfinished(MetadataDirectory directory) throws IOException {
    for (String name : directory.names()) {
      if (name.endsWith(FileNames.TEMPORARY)) {
        directory.tryDelete(name);
      }
    }
  }
}
