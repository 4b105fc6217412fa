package io.millrace.verticle.shard;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

final class InSyncReplicaCheckTest {
  private static final int PARTITIONS = 1_000;
  private static final int LAG_MS = 20_000;

  @Test
  void shouldDropASilentFollowerFirstWhereRecordsWaitForIt() {
    try (ShardPair pair =
        new ShardPair(PARTITIONS, Map.of("replica.lag.time.max.ms", Integer.toString(LAG_MS)))) {
      // given
      pair.deliverAll();
      List<Integer> written = List.of(100, 500, 900);
      written.forEach(partition -> pair.produce(partition, 1));

      // when
      passInSilence(pair, LAG_MS);
      List<Integer> inTime = proposed(pair);
      passInSilence(pair, 100);
      List<Integer> first = proposed(pair);
      passInSilence(pair, LAG_MS / 4);

      // then
      assertThat(inTime).isEmpty();
      assertThat(first).containsAll(written).hasSizeLessThan(30);
      assertThat(proposed(pair)).hasSize(PARTITIONS);
    }
  }

  @Test
  void shouldGatherRejoinsWhileTheFollowerCatchesUpElsewhere() {
    try (ShardPair pair = new ShardPair(3, Map.of(), false)) {
      // given
      pair.produce(2, 1);
      pair.loseReplies(reply -> reply.recordBytes() > 0);
      pair.deliverAll();

      // when
      passInSilence(pair, 1_900);
      List<Integer> early = proposed(pair);
      passInSilence(pair, 300);

      // then
      assertThat(early).isEmpty();
      assertThat(proposed(pair)).containsExactlyInAnyOrder(0, 1);
    }
  }

  @Test
  void shouldProposeRejoinsAtOnceWhenTheLastIsReady() {
    try (ShardPair pair = new ShardPair(3, Map.of(), false)) {
      // given
      pair.deliverAll();

      // when
      passInSilence(pair, 100);

      // then
      assertThat(proposed(pair)).containsExactlyInAnyOrder(0, 1, 2);
    }
  }

  private static void passInSilence(ShardPair pair, long ms) {
    for (long passed = 0; passed < ms; passed += ShardPair.TICK_MS) {
      pair.loseAll();
      pair.tick();
    }
  }

  private static List<Integer> proposed(ShardPair pair) {
    return pair.proposals.stream().map(each -> each.partition().partition()).distinct().toList();
  }
}
