package io.millrace.metadata;

import java.util.List;

/**
 * An entry of the metadata log: records that take effect together or not at all. It was decided
 * from a certain state, and is accepted only if the log has exactly that state when it is applied.
 *
 * @param controllerTerm the term of the controller that decided it
 * @param previousProposal number of the last accepted proposal in that state; its own is one more
 * @param metadataVersion the version whose schemas its records are written with; that of this build
 *     if the proposal was read
 * @param records the records, in order
 */
public record Proposal(
    long controllerTerm, long previousProposal, int metadataVersion, List<MetadataRecord> records) {
  public Proposal {
    records = List.copyOf(records);
    if (records.isEmpty()) {
      throw new IllegalArgumentException("a proposal must have at least one record");
    }
  }

  /** Creates a proposal with the schemas of this build. */
  public Proposal(long controllerTerm, long previousProposal, List<MetadataRecord> records) {
    this(controllerTerm, previousProposal, MetadataState.SUPPORTED_VERSION, records);
  }

  /** Whether its term has not begun in this state; a controller decides nothing before that. */
  public boolean isOfOtherHistoryThan(MetadataState state) {
    return !beginsTerm() && controllerTerm > state.controllerTerm();
  }

  /** Whether it begins a term. */
  boolean beginsTerm() {
    return records.get(0) instanceof MetadataRecord.ControllerElected;
  }
}
