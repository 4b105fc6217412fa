package io.millrace.cli.apply;

import io.millrace.model.StreamException;
import java.util.Optional;

/** The files and variables that a cluster file refers to. */
public interface Surroundings {
  /**
   * The text of a file; a relative path begins at the folder of the cluster file.
   *
   * @throws StreamException if it cannot be read
   */
  String file(String path);

  /** The surroundings of one of several cluster files, by its name. */
  default Surroundings of(String clusterFile) {
    return this;
  }

  Optional<String> variable(String name);

  /** The text of a user's file in the folder of passwords; empty without either. */
  Optional<String> passwordFileOf(String user);
}
