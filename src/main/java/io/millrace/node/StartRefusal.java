package io.millrace.node;

import io.millrace.log.directory.NodeManifest;
import io.millrace.model.ErrorCode;
import io.millrace.model.StreamException;
import java.io.IOException;
import java.nio.file.Path;

/** The errors of a start that finds less than its node had, each with the way on. */
final class StartRefusal {

  static final String NO_LOG = "its metadata log is missing from " + NodeDisk.METADATA + "/";

  private StartRefusal() {}

  /** A file is missing, damaged or outdated, as the cause says. */
  static StreamException damaged(Path directory, IOException cause, boolean isInCluster) {
    String wayOn =
        isInCluster
            ? "if the other nodes work, run 'millrace node rejoin --data %s'"
            : "run 'millrace cluster recover --data %s', which tells what would be lost";
    return new StreamException(
        ErrorCode.DATA_DIRECTORY_INVALID,
        "data directory %s cannot be used: %s; nothing was deleted. Restore the file, or %s"
            .formatted(directory, cause.getMessage(), wayOn.formatted(directory)),
        cause);
  }

  /** The directory is that of a cluster's node. */
  static StreamException withoutSeeds(Path directory) {
    return new StreamException(
        ErrorCode.INVALID_CONFIG,
        "data directory "
            + directory
            + " belongs to a node of a cluster; set cluster.seeds again. If the other nodes are"
            + " permanently lost, 'millrace cluster recover' continues with this one alone");
  }

  /** The cluster follows other metadata than the directory's. */
  static StreamException forked(NodeDisk place) {
    return new StreamException(
        ErrorCode.DATA_DIRECTORY_INVALID,
        String.format(
            "the cluster has lost metadata that this node has, or this node's is outdated: a"
                + " disk was restored from a snapshot. While the other nodes run, use 'millrace"
                + " node rejoin --data %s', which keeps this node's files. Until then, %s keeps"
                + " this node stopped",
            place.path(), ForkMarker.of(place)));
  }

  /** The whole directory is outdated. */
  static StreamException olderCopy(Path directory, String evidence) {
    return new StreamException(
        ErrorCode.DATA_DIRECTORY_INVALID,
        String.format(
            "data directory %s, or its %s, is stale: %s. It may lack records and votes that the"
                + " node has promised. Restore the newer files, or run 'millrace node rejoin"
                + " --data %s'. If this is the only voter, first run 'millrace cluster recover'"
                + " on the other node",
            directory, NodeManifest.FILE, evidence, directory));
  }
}
