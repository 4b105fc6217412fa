package io.millrace.metadata.raft;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.metadata.MetadataLog;
import io.millrace.metadata.MetadataRecord.ClusterFounded;
import io.millrace.metadata.MetadataRecord.ControllerElected;
import io.millrace.metadata.MetadataState;
import io.millrace.metadata.Proposal;
import io.millrace.metadata.codec.MetadataRecordCodec;
import io.millrace.metadata.file.ProposalBytes;
import io.millrace.model.NodeId;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

final class ObserverMetadataLogTest
    implements ObserverMetadataLog.OwnerThread, MetadataLog.Listener {
  private final List<Throwable> failures = new ArrayList<>();

  @Test
  void shouldNameTheReleaseAndNoRestoredDiskIfTheClusterIsNewer() {
    // given
    var founded = new ClusterFounded("c", MetadataState.SUPPORTED_VERSION + 1);
    var proposal = new Proposal(1, 0, List.of(new ControllerElected(new NodeId(1)), founded));
    byte[] entry = new ProposalBytes(new MetadataRecordCodec()).encode(proposal);
    MetadataSource source =
        request -> CompletableFuture.completedFuture(new MetadataSource.Entries(1, List.of(entry)));

    // when
    new ObserverMetadataLog(source, this, () -> 100).subscribe(this);

    // then
    assertThat(failures).hasSize(1);
    assertThat(failures.get(0))
        .hasMessageContaining("run the newer release")
        .hasMessageNotContaining("restored");
  }

  @Override
  public void execute(Runnable task) {
    task.run();
  }

  @Override
  public void after(long delayMs, Runnable task) {
    throw new AssertionError("the log goes on fetching");
  }

  @Override
  public void onState(MetadataState state) {
    assertThat(state.isInitialized()).isFalse();
  }

  @Override
  public void onElected(long term) {
    throw new AssertionError("an observer was elected");
  }

  @Override
  public void onDeposed() {
    throw new AssertionError("an observer was deposed");
  }

  @Override
  public void onFailure(Throwable cause) {
    failures.add(cause);
  }
}
