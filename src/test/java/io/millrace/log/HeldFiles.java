package io.millrace.log;

import java.io.IOException;
import java.nio.file.AccessDeniedException;
import java.nio.file.Path;
import java.util.function.Predicate;

/** A disk on which another program has files open, so that they cannot be renamed or deleted. */
public final class HeldFiles extends ForwardingDisk {
  private final Predicate<Path> isHeld;

  public HeldFiles(Disk disk, Predicate<Path> isHeld) {
    super(disk);
    this.isHeld = isHeld;
  }

  private void requireFree(Path path) throws IOException {
    if (isHeld.test(path)) {
      throw new FileInUseException(new AccessDeniedException(path.toString()));
    }
  }

  @Override
  public void rename(Path from, Path to) throws IOException {
    requireFree(from);
    requireFree(to);
    super.rename(from, to);
  }

  @Override
  public void delete(Path path) throws IOException {
    requireFree(path);
    super.delete(path);
  }
}
