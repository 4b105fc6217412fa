package io.millrace.node;

import java.io.IOException;
import java.nio.file.Path;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The empty file {@code metadata/forked} of a node that has seen its cluster follow other metadata.
 * Without it, a later start that reaches nobody could lead a second cluster. A rejoin or a forced
 * recovery sets it aside with the metadata.
 */
final class ForkMarker {
  private static final Logger LOG = LoggerFactory.getLogger(ForkMarker.class);

  private ForkMarker() {}

  static Path of(NodeDisk place) {
    return place.metadataPath().resolve("forked");
  }

  /** Creates it durably. A failure must not hide the error with which the node is about to stop. */
  static void write(NodeDisk place) {
    try {
      place.disk().open(of(place), true).close();
      place.disk().syncDirectory(place.metadataPath());
    } catch (IOException e) {
      LOG.error("cannot write {}; do not start this node before 'node rejoin'", of(place), e);
    }
  }
}
