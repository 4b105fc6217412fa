package io.millrace.verticle.shard;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.partition.TestBatches;
import java.util.Map;
import org.junit.jupiter.api.Test;

final class NodeLimitsTest {
  @Test
  void shouldMoveOnePartitionAtTheWholeThrottleWith32Shards() {
    // given
    long throttle = 500_000;
    int records = 100;
    long batchBytes = TestBatches.of(records).remaining();
    try (ShardPair pair =
        ShardPair.moving(
            Map.of(
                "log.shards",
                "32",
                "replication.throttle.bytes.per.sec",
                Long.toString(throttle)))) {
      for (long bytes = 0; bytes < 10 * throttle; bytes += batchBytes) {
        pair.produce(0, records);
      }
      pair.pass(1_000); // The first second's worth is there at once.
      long before = pair.followerEndOffset(0);

      // when
      pair.pass(5_000);

      // then
      long bytesPerSecond = (pair.followerEndOffset(0) - before) / records * batchBytes / 5;
      assertThat((double) bytesPerSecond / throttle).isBetween(0.9, 1.1);
    }
  }

  @Test
  void shouldLetOneShardOpenAllFilesUntilOthersNeedTheirShare() {
    // given
    AppendFiles files = new AppendFiles(() -> 320, 32);

    // when / then
    assertThat(files.update(0, 320)).isZero();
    assertThat(files.update(0, 10)).as("another shard").isZero();
    assertThat(files.update(320, 320)).isEqualTo(10);
    assertThat(files.update(320, 310)).isZero();
  }
}
