package io.millrace.verticle.shard;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.bus.request.ReplicaFetchRequest;
import io.millrace.testing.Seeds;
import java.util.Map;
import java.util.Random;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The fetches by which a follower reports its fsyncs. */
final class DurableFetchTest {
  private static final int PARTITIONS = 8;

  /** The clock stands still, so a report that waits for any timeout never arrives. */
  @ParameterizedTest
  @CsvSource({"1, 1", "2, 1", "4, 1", "1, 10000", "4, 10000"})
  void shouldReportEachFsyncWithoutWaitingForATimeout(int fetchers, int mostRecords) {
    try (ShardPair shards =
        ShardPair.durable(PARTITIONS, Map.of("num.replica.fetchers", "" + fetchers))) {
      // given
      Random random = Seeds.random(fetchers);
      long[] ends = new long[PARTITIONS];
      shards.pass(500); // All partitions have been fetched once.

      for (int round = 0; round < 40; round++) {
        // when
        for (int writes = 1 + random.nextInt(4); writes > 0; writes--) {
          int partition = random.nextInt(PARTITIONS);
          int records = 1 + random.nextInt(mostRecords);
          shards.produce(partition, records);
          ends[partition] += records;
          shards.deliverTogether(random.nextInt(1 + shards.messagesOnTheirWay()));
          if (random.nextBoolean()) {
            shards.runFollowersTask();
          }
        }
        do {
          shards.deliverAll();
        } while (shards.runFollowersTask());

        // then
        assertThat(reportedEnds(shards)).as("round %s", round).isEqualTo(ends);
      }
    }
  }

  private static long[] reportedEnds(ShardPair shards) {
    long[] reported = new long[PARTITIONS];
    shards.fetches.stream()
        .flatMap(fetch -> fetch.entries().stream())
        .forEach(entry -> reported[entry.partition().partition()] = durableOffset(entry));
    return reported;
  }

  /** A replica that is marked as synced sends the complement. */
  private static long durableOffset(ReplicaFetchRequest.Entry entry) {
    return Math.max(entry.durableOffset(), ~entry.durableOffset());
  }
}
