package io.millrace.verticle.shard;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.Map;
import org.junit.jupiter.api.Test;

class ReplicaFetchHandlerTest {

  @Test
  void shouldSendSmallBatchesAlongWithOneThatExceedsTheFetch() {
    try (ShardPair pair = new ShardPair(3, Map.of("num.replica.fetchers", "1"))) {
      // given: partition 0 answers the first fetch, and the second begins with partition 1
      pair.produce(0, 1);
      pair.produce(1, 20_000);
      pair.produce(2, 1);

      // when
      pair.deliverAll();

      // then
      assertThat(pair.replies.get(1).results())
          .extracting(result -> result.slice().isPresent())
          .containsExactly(true, true, false);
    }
  }

  @Test
  void shouldSendALargeBatchThatComesAfterSmallOnes() {
    try (ShardPair pair = new ShardPair(3, Map.of("num.replica.fetchers", "1"))) {
      // given
      pair.produce(0, 1);
      pair.produce(1, 1);
      pair.produce(2, 20_000);

      // when
      pair.deliverAll();

      // then
      assertThat(pair.replies.get(1).results())
          .extracting(result -> result.slice().isPresent())
          .containsExactly(true, true, false);
    }
  }

  @Test
  void shouldBeginTheNextFetchWithABatchThatDidNotFit() {
    try (ShardPair pair = new ShardPair(5, Map.of("num.replica.fetchers", "1"))) {
      // given
      pair.produce(0, 1);
      pair.produce(1, 20_000);
      pair.produce(4, 20_000);

      // when
      pair.deliverAll();

      // then
      assertThat(pair.fetches.get(2).entries().get(0).partition().partition()).isEqualTo(4);
    }
  }
}
