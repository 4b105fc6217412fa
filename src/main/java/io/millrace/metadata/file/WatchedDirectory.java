package io.millrace.metadata.file;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Pattern;

/**
 * A metadata directory that reports the synced end of its log after each fsync. Only bytes beyond a
 * reported end can be a torn write; without that knowledge, damage at the end looks the same
 * (Alagappan et al., "Protocol-Aware Recovery for Consensus-Based Storage").
 *
 * <p>Assumes: whoever opens a file truncates it before the first append.
 *
 * <p>Threading: one thread at a time.
 */
public final class WatchedDirectory implements MetadataDirectory {

  private static final Pattern LOG = Pattern.compile("\\d{20}\\.(log|raft)");

  /**
   * The order of log files, oldest first: a replicated log takes over from that of a single node.
   */
  public static final Comparator<String> LOG_ORDER =
      Comparator.comparing((String name) -> name.endsWith(SingleNodeLogFiles.CLUSTERED))
          .thenComparing(Comparator.naturalOrder());

  /** The receiver of synced ends. */
  @FunctionalInterface
  public interface Listener {
    /** Called once the name of a log file, and so many of its bytes, survive a power loss. */
    void onSynced(String name, long bytes) throws IOException;
  }

  private final MetadataDirectory files;
  private final Listener listener;
  private final Map<String, WatchedFile> open = new HashMap<>();

  public WatchedDirectory(MetadataDirectory files, Listener listener) {
    this.files = files;
    this.listener = listener;
  }

  /** The file that the log of a directory ends in; empty if there is none. */
  public static Optional<String> newestLog(List<String> names) {
    return names.stream().filter(LOG.asMatchPredicate()).max(LOG_ORDER);
  }

  @Override
  public List<String> names() throws IOException {
    return files.names();
  }

  @Override
  public byte[] read(String name) throws IOException {
    return files.read(name);
  }

  @Override
  public void dropCache(String name) throws IOException {
    files.dropCache(name);
  }

  @Override
  public AppendFile append(String name) throws IOException {
    if (LOG.matcher(name).matches()) {
      // The previous process may have ended between a rename and the sync of that name.
      files.sync();
    }
    WatchedFile file = new WatchedFile(name, files.append(name));
    open.put(name, file);
    return file;
  }

  @Override
  public void rename(String from, String to) throws IOException {
    files.rename(from, to);
  }

  @Override
  public void renameAndSync(String from, String to) throws IOException {
    files.renameAndSync(from, to);
    WatchedFile file = open.remove(from);
    if (file != null) {
      file.name = to;
      file.report();
    }
  }

  @Override
  public void delete(String name) throws IOException {
    files.delete(name);
  }

  @Override
  public void sync() throws IOException {
    files.sync();
  }

  @Override
  public String toString() {
    return files.toString();
  }

  private final class WatchedFile implements AppendFile {
    private final AppendFile file;
    private String name;
    private long sizeBytes;
    private long syncedBytes;

    WatchedFile(String name, AppendFile file) {
      this.name = name;
      this.file = file;
    }

    @Override
    public void append(ByteBuffer bytes) throws IOException {
      int count = bytes.remaining();
      file.append(bytes);
      sizeBytes += count;
    }

    @Override
    public void truncate(long newSizeBytes) throws IOException {
      file.truncate(newSizeBytes);
      sizeBytes = newSizeBytes;
    }

    @Override
    public void sync() throws IOException {
      file.sync();
      syncedBytes = sizeBytes;
      report();
    }

    void report() throws IOException {
      if (LOG.matcher(name).matches()) {
        listener.onSynced(name, syncedBytes);
      }
    }

    @Override
    public void close() throws IOException {
      open.remove(name, this);
      file.close();
    }
  }
}
