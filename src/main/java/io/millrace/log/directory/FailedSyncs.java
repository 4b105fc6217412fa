package io.millrace.log.directory;

import io.millrace.log.Disk;
import io.millrace.log.DiskFile;
import io.millrace.log.ForwardingDisk;
import io.millrace.log.TransientDiskException;
import java.io.IOException;
import java.nio.channels.ClosedChannelException;
import java.nio.file.FileSystemException;
import java.nio.file.Path;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A disk that remembers failed write-backs, which Linux reports only once. It empties the {@link
 * RunningMarker} at each, so that the next start recovers as after a power loss.
 *
 * <p>Every later fsync of such a file fails too, until the file is emptied or removed. On ext4,
 * even bytes that are written later to one of its pages may never reach the disk.
 *
 * <p>Threading: safe from any thread; it takes no lock.
 */
final class FailedSyncs extends ForwardingDisk {
  private static final Logger LOG = LoggerFactory.getLogger(FailedSyncs.class);

  private final Disk volume;
  private final Path directory;
  private final Map<Path, IOException> failed = new ConcurrentHashMap<>();
  private volatile boolean hasFailed;
  private volatile boolean hadFailed;

  FailedSyncs(Disk volume, Path directory) {
    super(volume);
    this.volume = volume;
    this.directory = directory;
  }

  /** Whether an fsync of this process has failed. */
  boolean hasFailed() {
    return hasFailed;
  }

  /** Whether {@link #dropCache} has found that writes of an earlier process were lost. */
  boolean hadFailed() {
    return hadFailed;
  }

  /** Lets any stop count as a power loss. A marker that is written meanwhile needs another call. */
  void emptyMarker() {
    try {
      RunningMarker.empty(volume, directory);
    } catch (IOException e) {
      LOG.error(
          "cannot record the failed fsync; reboot before you restart the node: {}", e.toString());
    }
  }

  private void onFailure() {
    hasFailed = true;
    emptyMarker();
  }

  @Override
  public Optional<IOException> dropCache(Path file) throws IOException {
    Optional<IOException> failure = super.dropCache(file);
    if (failure.isPresent()) {
      hadFailed = true;
      emptyMarker();
      LOG.warn(
          "a write-back of {} has failed, recovering as after a power loss: {}",
          file,
          failure.get().getMessage());
    }
    return failure;
  }

  @Override
  public DiskFile open(Path file, boolean writable) throws IOException {
    return new SyncedFile(file, super.open(file, writable));
  }

  @Override
  public void syncDirectory(Path path) throws IOException {
    try {
      super.syncDirectory(path);
    } catch (TransientDiskException | FileSystemException | ClosedChannelException notSynced) {
      throw notSynced;
    } catch (IOException e) {
      onFailure();
      throw e;
    }
  }

  @Override
  public void rename(Path from, Path to) throws IOException {
    super.rename(from, to);
    forget(from);
    forget(to);
  }

  @Override
  public void delete(Path path) throws IOException {
    super.delete(path);
    forget(path);
  }

  private void forget(Path fileOrDirectory) {
    failed.keySet().removeIf(file -> file.startsWith(fileOrDirectory));
  }

  private final class SyncedFile extends ForwardingFile {
    private final Path path;

    SyncedFile(Path path, DiskFile file) {
      super(file);
      this.path = path;
    }

    @Override
    public void truncate(long sizeBytes) throws IOException {
      super.truncate(sizeBytes);
      if (sizeBytes == 0) {
        forget(path);
      }
    }

    @Override
    public void sync() throws IOException {
      try {
        super.sync();
      } catch (ClosedChannelException notSynced) {
        throw notSynced;
      } catch (IOException e) {
        failed.putIfAbsent(path, e);
        onFailure();
        throw new IOException(explain("the fsync", e), e);
      }
      IOException earlier = failed.get(path);
      if (earlier != null) {
        throw new IOException(explain("an earlier fsync", earlier), earlier);
      }
    }

    private String explain(String fsync, IOException cause) {
      return ("%s of %s failed (%s): the disk is faulty, or the storage behind its volume is full;"
              + " repair that, then restart the node")
          .formatted(fsync, path, cause.getMessage());
    }
  }
}
