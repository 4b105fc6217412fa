package io.millrace.metadata;

import io.millrace.metadata.MetadataRecord.SnapshotBegun;
import java.util.List;

/**
 * The state machine of the metadata log: applies entries and snapshots to the state, and is the
 * only code that defines the effect of a record. It uses no clock, randomness, I/O or
 * configuration, so that every node that has read the same log has the same state.
 *
 * <p>Invariants, checked for every record by {@link MetadataRecordApplier}: leader epochs,
 * partition epochs, incarnations and producer ids only grow; a topic's id and name are used once; a
 * leader is an in-sync replica and an in-sync replica is a replica. A record that breaks one was
 * not written by a controller: the log is damaged or of another version, and the node must stop.
 *
 * <p>Threading: pure functions.
 */
public final class ImageApplier {
  private ImageApplier() {}

  /**
   * Whether a proposal is accepted: it is of the current term, or begins a later one, and was
   * decided from the state that it is applied to.
   */
  public static boolean accepts(MetadataState state, Proposal proposal) {
    boolean isOfTerm =
        proposal.beginsTerm()
            ? proposal.controllerTerm() > state.controllerTerm()
            : proposal.controllerTerm() == state.controllerTerm();
    return isOfTerm && proposal.previousProposal() == state.lastProposal();
  }

  /**
   * The state after the entry at this index; a rejected proposal changes only the index.
   *
   * @throws IllegalStateException if the index is not the next one, or a record breaks an invariant
   */
  public static MetadataState apply(MetadataState state, long index, Proposal proposal) {
    check(index == state.index() + 1, "entry " + index + " follows entry " + state.index());
    if (!accepts(state, proposal)) {
      return new MetadataState(
          state.cluster().withVersion(index),
          state.controllerTerm(),
          state.lastProposal(),
          state.nextProducerId(),
          state.balancing());
    }
    MetadataRecordApplier application = new MetadataRecordApplier(state);
    proposal.records().forEach(application::apply);
    return application.state(index, proposal.controllerTerm(), proposal.previousProposal() + 1);
  }

  /**
   * The state that a snapshot's records describe.
   *
   * @throws IllegalStateException if they are not those of {@link MetadataState#toRecords()}
   */
  public static MetadataState restore(long index, List<MetadataRecord> records) {
    check(
        !records.isEmpty() && records.get(0) instanceof SnapshotBegun,
        "a snapshot does not begin with SnapshotBegun");
    SnapshotBegun begun = (SnapshotBegun) records.get(0);
    MetadataRecordApplier application = new MetadataRecordApplier(MetadataState.empty());
    application.begin(begun);
    records.subList(1, records.size()).forEach(application::apply);
    return application.state(index, begun.controllerTerm(), begun.lastProposal());
  }

  static void check(boolean holds, String otherwise) {
    if (!holds) {
      throw new IllegalStateException("metadata log: " + otherwise);
    }
  }
}
