package io.millrace.metadata.file;

import io.millrace.metadata.MetadataState;
import io.millrace.metadata.codec.MetadataRecordCodec;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;

/**
 * The log files of a single-node cluster, read and deleted when the node becomes a member of a
 * replicated metadata log.
 */
public final class SingleNodeLogFiles {
  /** The suffix of the files of a replicated log. */
  public static final String CLUSTERED = ".raft";

  private SingleNodeLogFiles() {}

  /** Whether the directory has the log of a single-node cluster. */
  public static boolean areIn(MetadataDirectory directory) throws IOException {
    return !namesIn(directory).isEmpty();
  }

  /**
   * Whether the directory has the log of a single node, and that log a cluster.
   *
   * @throws DamagedLogException if data that was once durable is missing or damaged
   */
  public static boolean hasCluster(MetadataDirectory directory) throws IOException {
    return state(directory, new MetadataRecordCodec()).isInitialized();
  }

  /** The name of a file of a replicated log, padded so that names sort by number. */
  public static String clusteredName(long number) {
    return String.format(Locale.ROOT, "%020d%s", number, CLUSTERED);
  }

  /**
   * The state after the last entry of the log.
   *
   * @throws DamagedLogException if data that was once durable is missing or damaged
   */
  public static MetadataState state(MetadataDirectory directory, MetadataRecordCodec codec)
      throws IOException {
    return Recovery.read(directory, new ProposalBytes(codec)).state();
  }

  /** The state up to the first damage. */
  public static StoredMetadata salvage(MetadataDirectory directory) throws IOException {
    return Recovery.salvage(directory, new ProposalBytes(new MetadataRecordCodec()));
  }

  /** Durably begins a log with this state, in a directory that has none. */
  public static void create(MetadataDirectory directory, MetadataState state) throws IOException {
    ProposalBytes bytes = new ProposalBytes(new MetadataRecordCodec());
    MetadataFiles.writeSnapshot(directory, bytes, state);
    MetadataFiles.newLog(directory, bytes, state.index() + 1).close();
  }

  /** Deletes the log's files, after a replicated log has taken over their state. */
  public static void delete(MetadataDirectory directory) throws IOException {
    for (String name : namesIn(directory)) {
      directory.delete(name);
    }
  }

  private static List<String> namesIn(MetadataDirectory directory) throws IOException {
    List<String> all = directory.names();
    List<String> names = new ArrayList<>();
    FileNames.logs(all).forEach(index -> names.add(FileNames.log(index)));
    FileNames.snapshots(all).forEach(index -> names.add(FileNames.snapshot(index)));
    return names;
  }
}
