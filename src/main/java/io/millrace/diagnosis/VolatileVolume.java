package io.millrace.diagnosis;

import io.millrace.diagnosis.Problem.Evidence;
import io.millrace.diagnosis.Problem.Kind;
import io.millrace.model.NodeId;
import io.millrace.model.image.ClusterImage;
import java.util.List;

/**
 * The rule that reports a data directory whose file system is in memory.
 *
 * @param fileSystem the type of that file system
 */
public record VolatileVolume(NodeId node, String fileSystem) implements ProblemSource {
  /** Whether a file system of this type loses its files at a reboot. */
  public static boolean isVolatile(String fileSystem) {
    return fileSystem.equals("tmpfs") || fileSystem.equals("ramfs");
  }

  @Override
  public List<Problem> problems(ClusterImage image) {
    if (!isVolatile(fileSystem)) {
      return List.of();
    }
    return List.of(
        new Problem(
            Kind.DATA_IN_MEMORY,
            List.of("node " + node),
            Problem.SINCE_SEEN,
            "Node %s loses all its data at a reboot or a power outage.".formatted(node),
            "Its data directory is on %s, where fsync has no effect.".formatted(fileSystem),
            List.of(new Evidence("file system", fileSystem)),
            "Unless the data is disposable, stop the node, move the directory to a disk, and set"
                + " data.dir.",
            "",
            List.of(Resource.CLUSTER)));
  }
}
