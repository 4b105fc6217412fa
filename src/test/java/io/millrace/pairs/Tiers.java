package io.millrace.pairs;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.diagnosis.Problem.Kind;
import io.millrace.model.config.TopicSettings;
import io.millrace.pairs.Client.Read;
import io.millrace.pairs.Message.Stored;
import java.util.List;
import java.util.Map;
import java.util.function.UnaryOperator;
import org.apache.kafka.clients.admin.OffsetSpec;
import org.apache.kafka.common.TopicPartition;

/** The object store of a {@link Trial}, and the reads of what only it has. */
record Tiers(Trial trial) {
  private boolean keepsWholeLog() {
    return trial.has(Row.COMPACTION) || trial.has(Row.KEYS) || trial.has(Row.ERASURE);
  }

  void enable() {
    trial.set(TopicSettings.REMOTE_STORAGE_ENABLE, true);
    trial.set(TopicSettings.LOCAL_RETENTION_BYTES, 0);
  }

  /** Whether the topic keeps its whole log although it is not compacted. */
  boolean isBackupOnly() {
    return trial.has(Row.TIERS) && keepsWholeLog() && !trial.has(Row.COMPACTION);
  }

  void expectNote() {
    if (isBackupOnly()) {
      trial.findings().expect("topic " + trial.topic(), Kind.LOCAL_RETENTION_UNUSED);
    }
  }

  /** The worst problem that an open transaction leads to: it also holds uploads back. */
  Kind ofOpenTransaction() {
    return trial.has(Row.TIERS) ? Kind.UPLOADS_LATE : Kind.OPEN_TRANSACTION;
  }

  /** Makes the next record begin an object, if the topic is tiered, and returns it. */
  Message inNextObject(Model model, Message next) {
    if (trial.has(Row.TIERS)) {
      await(model, OffsetSpec.earliestPendingUpload(), model.end());
    }
    return next;
  }

  /**
   * Leaves only one record of each partition on the nodes, unless the topic keeps its whole log.
   */
  void dropLocalRecords() throws Exception {
    for (Model model : keepsWholeLog() ? List.<Model>of() : trial.models()) {
      trial.roll(model, UnaryOperator.identity());
      model.dropLocalRecords();
    }
    for (Model model : trial.models()) {
      await(model, OffsetSpec.latestTiered(), model.end() - 1);
      await(
          model, OffsetSpec.earliestLocal(), model.hasHistory() ? model.end() - 1 : model.start());
    }
  }

  private void await(Model model, OffsetSpec which, long offset) {
    TopicPartition partition = trial.partition(model);
    Trial.eventually(
        () ->
            assertThat(
                    trial
                        .cluster()
                        .kafka()
                        .listOffsets(Map.of(partition, which))
                        .partitionResult(partition)
                        .get()
                        .offset())
                .as(which.getClass().getSimpleName())
                .isEqualTo(offset));
  }

  /** Reads a partition with history in every way: by offset, committed or not, and by time. */
  void check(Model model) throws Exception {
    List<Stored> committed = model.read(0, true);
    long timeMs =
        committed.get((int) trial.between(0, committed.size() - 1)).message().timestampMs();
    Read all = new Read(model.partition(), model.start(), 0, false);
    Read byTime = new Read(model.partition(), -1, 0, true).since(timeMs);
    long first =
        model.read(0, false).stream()
            .filter(each -> each.message().timestampMs() >= timeMs)
            .findFirst()
            .orElseThrow()
            .offset();
    for (Way way : Way.values()) {
      try (Client reader = way.open(trial, trial.reader().login)) {
        assertThat(reader.read(all)).as("%s %s", way, all).isEqualTo(model.read(0, false));
        assertThat(reader.read(byTime)).as("%s %s", way, byTime).isEqualTo(model.read(first, true));
      }
    }
  }
}
