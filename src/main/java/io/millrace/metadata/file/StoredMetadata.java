package io.millrace.metadata.file;

import io.millrace.metadata.MetadataState;
import java.util.Optional;

/**
 * The readable part of the metadata log of a stopped node.
 *
 * @param state after the last entry that could be read, committed or not
 * @param damage the reason for which the reading ended early, if it is known
 */
public record StoredMetadata(MetadataState state, Optional<String> damage) {

  /** The metadata of a node that has none. */
  public static final StoredMetadata NONE =
      new StoredMetadata(MetadataState.empty(), Optional.empty());
}
