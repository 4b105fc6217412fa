package io.millrace.verticle.replication;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.model.NodeId;
import io.millrace.model.config.BrokerSettings;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The sizes and the order of fetches, on links that the test computes. */
class FetchWindowsTest {
  private static final long MS = 1_000_000;
  private static final int BASE = 128 * 1024;
  private static final int BATCH = 1_000_000;

  private final FetchWindows windows = new FetchWindows(BrokerSettings.of(Map.of()), 0);
  private final FetchWindows.Window window = windows.of(new NodeId(1), 0);
  private long now;

  @ParameterizedTest
  @CsvSource({"100, 30, 0.9", "20, 30, 0.9", "100, 100, 0.8", "1000, 2, 0.9", "1000, 30, 0.65"})
  void shouldFillTheLinkWithOnePartition(int megabits, int roundTripMs, double share) {
    // when
    long busyNanos = copy(window, megabits, roundTripMs * MS) * 8_000L / megabits;

    // then
    assertThat((double) busyNanos / (busyNanos + roundTripMs * MS)).isGreaterThan(share);
    assertThat(busyNanos).isLessThanOrEqualTo(750 * MS);
  }

  @Test
  void shouldAskForMoreWhenTheRoundTripGrows() {
    // when
    List<Integer> sizes =
        List.of(
            copy(window, 100, MS / 10),
            copy(window, 100, 5 * MS),
            copy(window, 100, 20 * MS),
            copy(window, 100, 300 * MS));

    // then
    assertThat(sizes).startsWith(BASE).isSorted().doesNotHaveDuplicates();
  }

  @Test
  void shouldShareOneMemoryLimitAmongLeadersAndStopNoInSyncReplica() {
    // given
    List<FetchWindows.Window> all = new ArrayList<>();
    for (int leader = 0; leader < 20; leader++) {
      all.add(windows.of(new NodeId(leader), now));
      copy(all.get(leader), 1_000, 30 * MS);
    }

    // when
    List<Integer> sizes =
        all.stream().map(each -> each.forInSync(30 * MS, now).maxBytes()).toList();

    // then
    assertThat(sizes).startsWith(8 << 20).endsWith(BASE);
    assertThat(sizes.stream().mapToInt(size -> size - BASE).sum()).isLessThan(16 << 20);
  }

  @Test
  void shouldLetShardsCatchUpInTurnOnASlowLink() {
    // given
    List<Integer> woken = new ArrayList<>();
    windows.wakeWith(1, () -> woken.add(1));
    catchUp(400);
    FetchWindows.Grant first = window.forCatchUp(0, MS, now).orElseThrow();
    assertThat(window.forCatchUp(1, MS, now)).isEmpty();

    // when
    window.release(first, BATCH, now);

    // then
    assertThat(woken).containsExactly(1);
    assertThat(window.forCatchUp(0, MS, now)).isEmpty();
    assertThat(window.forCatchUp(1, MS, now)).isPresent();
  }

  @Test
  void shouldLetShardsCatchUpTogetherOnAFastLink() {
    // given
    for (int shard = 0; shard < 8; shard++) {
      windows.wakeWith(shard, () -> {});
    }

    // when
    catchUp(5);

    // then
    for (int shard = 0; shard < 8; shard++) {
      assertThat(window.forCatchUp(shard, MS / 10, now)).isPresent();
    }
  }

  @Test
  void shouldCatchUpInLargeRepliesIfEachCostsADiskSeek() {
    // given
    int bytes = 0;

    // when: each reply takes 10 ms, and then arrives at 100 MB/s
    for (int i = 0; i < 10; i++) {
      FetchWindows.Grant grant = window.forCatchUp(0, MS / 10, now).orElseThrow();
      bytes = grant.maxBytes();
      now += 10 * MS + bytes * 10L;
      window.onLargeReply(bytes, grant.sinceNanos(), now);
      window.release(grant, bytes, now);
    }

    // then
    assertThat(bytes).isGreaterThan(2 << 20);
  }

  @Test
  void shouldPassOverAShardThatStopsAsking() {
    // given
    FetchWindows.Grant first = window.forCatchUp(0, MS, now).orElseThrow();
    assertThat(window.forCatchUp(1, MS, now)).isEmpty();

    // when
    window.release(first, BATCH, now);

    // then
    assertThat(window.forCatchUp(0, MS, now + 200 * MS)).isPresent();
  }

  @Test
  void shouldCatchUpForAFifthOfTheTimeWhileAnInSyncReplicaHasABacklog() {
    // given
    catchUp(400);

    // when
    windows.onInSyncBacklog(now);

    // then
    assertThat(window.forCatchUp(0, MS, now + 1_599 * MS)).isEmpty();
    assertThat(window.forCatchUp(0, MS, now + 1_600 * MS)).isPresent();
  }

  /** Fetches one batch, which takes this long. */
  private void catchUp(long ms) {
    FetchWindows.Grant grant = window.forCatchUp(0, MS, now).orElseThrow();
    now += ms * MS;
    window.onLargeReply(BATCH, grant.sinceNanos(), now);
    window.release(grant, BATCH, now);
  }

  /** Fetches ten full replies, and returns the size of the last. */
  private int copy(FetchWindows.Window from, int megabits, long roundTripNanos) {
    int bytes = 0;
    for (int i = 0; i < 10; i++) {
      FetchWindows.Grant grant = from.forInSync(roundTripNanos, now);
      bytes = grant.maxBytes();
      now += roundTripNanos + bytes * 8_000L / megabits;
      from.onLargeReply(bytes, grant.sinceNanos(), now);
      from.release(grant, bytes, now);
    }
    return bytes;
  }
}
