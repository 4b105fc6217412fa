package io.millrace.metadata;

import io.millrace.metadata.RuleResult.Deny;
import io.millrace.metadata.RuleResult.Grant;
import io.millrace.model.StreamException;
import io.millrace.model.image.ClusterImage;
import java.util.ArrayList;
import java.util.List;

/** The records of a decision that is made of several, each of which sees those before it. */
final class RecordDraft {
  private final List<MetadataRecord> records = new ArrayList<>();
  private MetadataState state;

  RecordDraft(MetadataState state) {
    this.state = state;
  }

  MetadataState state() {
    return state;
  }

  ClusterImage image() {
    return state.cluster();
  }

  void add(MetadataRecord record) {
    MetadataRecordApplier applier = new MetadataRecordApplier(state);
    applier.apply(record);
    state = applier.state(state.index(), state.controllerTerm(), state.lastProposal());
    records.add(record);
  }

  /**
   * Adds the records of another rule, and returns its result.
   *
   * @throws StreamException if that rule refuses
   */
  <T> T add(RuleResult<T> result) {
    if (result instanceof Deny<T> denied) {
      throw new StreamException(denied.code(), denied.sentence());
    }
    Grant<T> granted = (Grant<T>) result;
    granted.records().forEach(this::add);
    return granted.result().apply(state);
  }

  /** The decision, whose result is the number of its records. */
  Grant<Integer> granted() {
    return new Grant<>(List.copyOf(records), next -> records.size());
  }
}
