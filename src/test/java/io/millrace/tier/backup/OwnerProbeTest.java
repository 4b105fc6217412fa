package io.millrace.tier.backup;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.millrace.tier.InMemoryStore;
import java.io.IOException;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

class OwnerProbeTest {
  private final InMemoryStore store = new InMemoryStore();
  private final TestCluster owner = new TestCluster(store, "first");
  private long waitedMs;

  @BeforeEach
  void backUpTwice() throws IOException {
    owner.backUp();
    owner.nowMs += 300_000;
    owner.backUp();
  }

  @Test
  void shouldWaitOnlySecondsForALostOwnerWhoseBackupIsNew() throws IOException {
    assertThat(OwnerProbe.isAnswered(store, "second", ms -> waitedMs += ms)).isFalse();
    assertThat(waitedMs).isEqualTo(15_000);
  }

  @Test
  void shouldFindAnOwnerBetweenTwoOfItsBackups() throws IOException {
    assertThat(OwnerProbe.isAnswered(store, "second", ms -> OwnerProbe.answer(store, owner)))
        .isTrue();
  }

  @Test
  void shouldFindAnOwnerWithFrequentBackupsAfterItsPause() throws IOException {
    // given
    for (int i = 0; i < 10; i++) {
      owner.nowMs += 100;
      owner.backUp();
    }
    OwnerProbe.Pause pause =
        ms -> {
          waitedMs += ms;
          if (waitedMs > 4_000) {
            OwnerProbe.answer(store, owner);
          }
        };

    // when // then
    assertThat(OwnerProbe.isAnswered(store, "second", pause)).isTrue();
  }

  @Test
  void shouldFindAnOwnerThatOnlyWritesBackups() throws IOException {
    assertThat(OwnerProbe.isAnswered(store, "second", ms -> owner.backUp())).isTrue();
  }

  @Test
  void shouldNotLetARecoveredCopyTakeTheStoreOfItsRunningOriginal() {
    // given
    TestCluster copy = new TestCluster(store, "recovered");
    copy.image = owner.image.withClusterId("recovered");
    store.after(
        request -> {
          if (request.kind() == InMemoryStore.Kind.PUT) {
            assertThatThrownBy(() -> OwnerProbe.answer(store, copy))
                .isInstanceOf(NotOwnerException.class);
            OwnerProbe.answer(store, owner);
          }
        });

    // when // then
    assertThatThrownBy(copy::backUp).hasMessageContaining("still runs");
    assertThat(store.objects()).doesNotContainKey("owners/2");
  }
}
