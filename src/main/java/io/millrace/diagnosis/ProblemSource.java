package io.millrace.diagnosis;

import io.millrace.model.image.ClusterImage;
import java.io.IOException;
import java.util.List;

/**
 * A finder of one kind of problem, which each node asks for its report. A problem that several
 * nodes find is shown once.
 *
 * <p>Threading: called on a worker, one call at a time; may block briefly.
 */
@FunctionalInterface
public interface ProblemSource {
  /**
   * The problems that there are now. A failure is reported as a problem of the node.
   *
   * @param image the newest one of this node
   */
  List<Problem> problems(ClusterImage image) throws IOException;
}
