package io.millrace.metadata.raft;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.metadata.MemberId;
import io.millrace.metadata.file.NioMetadataDirectory;
import io.millrace.metadata.file.StoredMetadata;
import io.millrace.model.image.BrokerEndpoint;
import io.millrace.model.image.BrokerListener;
import io.millrace.testing.Released;
import java.nio.file.Path;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class StoredJournalTest {
  @TempDir private Path folder;

  @Test
  void shouldReadTheAddressesThatAReleaseStored() throws Exception {
    // given
    Released.unpack("190c16c", "three-nodes/node-1/metadata/", folder);
    MemberId self = MemberId.parse("1@E6a4Z260R15042LHMIo3Fg").orElseThrow();

    // when
    StoredJournal journal =
        StoredJournal.read(NioMetadataDirectory.open(folder), self).orElseThrow();

    // then
    assertThat(journal.voters()).hasSize(3);
    assertThat(journal.metadata().state().cluster().brokers())
        .flatExtracting(broker -> broker.endpoint(BrokerListener.BUS).stream().toList())
        .extracting(BrokerEndpoint::address)
        .containsExactlyInAnyOrder("127.0.0.1:22014", "127.0.0.1:22024", "127.0.0.1:22034");
  }

  @Test
  void shouldKnowNobodyWithoutALog() throws Exception {
    // given
    MemberId self = MemberId.parse("1@a").orElseThrow();

    // when // then
    assertThat(StoredJournal.read(NioMetadataDirectory.open(folder), self)).isEmpty();
  }

  /** The removal of one of them may have been committed without this member. */
  @Test
  void shouldNeedOnePeerOfFourVoters() {
    // given
    Set<MemberId> four =
        IntStream.range(0, 4)
            .mapToObj(number -> RaftSamples.member(number).id())
            .collect(Collectors.toSet());
    MemberId self = RaftSamples.member(0).id();

    // when // then
    assertThat(new StoredJournal(StoredMetadata.NONE, self, four).peersNeeded(self)).isOne();
  }
}
