package io.millrace.log;

import io.millrace.model.system.ResourceShortage;
import io.millrace.model.system.Windows;
import java.io.IOException;
import java.nio.file.FileSystemException;
import java.nio.file.Path;

/**
 * The distinction of temporary disk failures from permanent ones.
 *
 * <p>Threading: stateless.
 */
final class DiskFailure {
  private DiskFailure() {}

  /**
   * Converts the exception of a call that opens, renames or deletes a file: to a {@link
   * TransientDiskException} if it may be retried, else returns it unchanged.
   */
  static IOException named(FileSystemException failure, Path path) {
    return ResourceShortage.behind(failure, path)
        .<IOException>map(
            scarcity ->
                switch (scarcity) {
                  case SPACE ->
                      new DiskFullException(
                          "disk is full: cannot create " + path.getFileName(), failure);
                  case OPEN_FILES ->
                      new OpenFilesException(
                          "too many open files: cannot open %s; raise ulimit -n"
                              .formatted(path.getFileName()),
                          failure);
                })
        .orElseGet(
            () -> Windows.isInUse(failure, path) ? new FileInUseException(failure) : failure);
  }
}
