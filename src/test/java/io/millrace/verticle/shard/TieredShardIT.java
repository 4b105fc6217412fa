package io.millrace.verticle.shard;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.bus.client.RecordTimes;
import io.millrace.bus.request.FetchReply;
import io.millrace.bus.request.FetchRequest;
import io.millrace.bus.request.OffsetsRequest;
import io.millrace.log.segment.LogLimits;
import io.millrace.model.ErrorCode;
import io.millrace.model.Isolation;
import io.millrace.model.PartitionId;
import io.millrace.model.TimeSource;
import io.millrace.model.config.BrokerSettings;
import io.millrace.model.group.FirstRecord;
import io.millrace.model.image.ClusterImage;
import io.millrace.model.image.TierPointer;
import io.millrace.model.image.TopicImage;
import io.millrace.partition.TestBatches;
import io.millrace.record.ReadResult;
import io.millrace.record.RecordSlice;
import io.millrace.testing.Await;
import io.millrace.testing.Seeds;
import io.millrace.testing.SettingPairs;
import io.millrace.testing.TestImage;
import io.millrace.tier.InMemoryStore;
import io.millrace.tier.TestTiers;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The reads of history on a real shard, while the test holds the store's replies back. */
class TieredShardIT {
  private static final TopicImage TIERED =
      TestNode.topic(
          "old",
          1,
          1,
          SettingPairs.of(
              "remote.storage.enable",
              "true",
              "segment.bytes",
              "1024",
              "retention.ms",
              "-1",
              "local.retention.bytes",
              "0"));
  private static final TopicImage PLAIN = TestNode.topic("new", 2, 1, Map.of());
  private static final PartitionId OLD = TIERED.partitionId(0);
  private static final PartitionId NEW = PLAIN.partitionId(0);
  private static final int BATCHES = 40;

  @TempDir static Path folder;
  private static final InMemoryStore STORE = new InMemoryStore();
  private static final ExecutorService CONTROLLER = Executors.newSingleThreadExecutor();
  private static TestNode node;

  /** Commits what the only leader asks for. */
  private static ErrorCode commit(TierPointer next) {
    ClusterImage image = node.latest.get();
    TestNode.get(node.publish(image.withTiers(image.tiers().with(OLD, next))));
    return ErrorCode.NONE;
  }

  @BeforeAll
  static void upload() {
    TierEnvironment tiers =
        new TierEnvironment(
            BrokerSettings.of(Map.of()),
            TestTiers.node(STORE, TimeSource.SYSTEM, Seeds.random(1)::nextLong),
            (partition, epoch, next) ->
                CompletableFuture.supplyAsync(() -> commit(next), CONTROLLER));
    Map<String, String> settings =
        SettingPairs.of(
            "remote.upload.interval.ms", "100", "log.retention.check.interval.ms", "100");
    node = new TestNode(2, 1, new SegmentedLogs(folder, LogLimits.DEFAULTS), settings, tiers);
    ClusterImage image = TestImage.of(0, "c", List.of(), List.of(TIERED, PLAIN));
    TestNode.get(node.publish(image));
    for (int batch = 0; batch < BATCHES; batch++) {
      node.produce(OLD, TestBatches.of(1));
    }
    node.produce(NEW, TestBatches.of(1));
    TestNode.get(node.publish(image.withTiers(image.tiers().withOwner(TestTiers.OWNER))));
    Await.until(
        () -> {
          Await.require(
              node.offset(OLD, OffsetsRequest.EARLIEST_LOCAL).offset() > 0, "all is local");
          return node;
        });
  }

  @AfterAll
  static void stop() {
    node.close();
    CONTROLLER.shutdown();
  }

  private static List<ReadResult> results(CompletableFuture<FetchReply> reply) {
    return TestNode.get(reply).results();
  }

  @Test
  void shouldDelayOnlyThoseWhoNeedTheStore() {
    // given
    CompletableFuture<Boolean> isReleased = new CompletableFuture<>();
    STORE.before(request -> TestNode.get(isReleased));
    CompletableFuture<FetchReply> waiting = node.fetch(1, TestNode.FAR_MS, 0, OLD);
    CompletableFuture<FetchReply> withoutMinimum = node.fetch(0, TestNode.FAR_MS, 0, OLD);

    // when
    List<ReadResult> mixed = results(node.fetch(1, TestNode.FAR_MS, 0, OLD, NEW));
    RecordTimes.Start first = new RecordTimes.Start(OLD, 0, Isolation.UNCOMMITTED);
    List<RecordTimes.Found> times =
        TestNode.get(
            node.call(
                () ->
                    new RecordTimes(node.client, node.latest.get(), TestNode.inMs(TestNode.FAR_MS))
                        .find(List.of(first))));

    // then
    assertThat(mixed).map(ReadResult::error).containsOnly(ErrorCode.NONE);
    assertThat(mixed).map(each -> each.slice().isPresent()).containsExactly(false, true);
    mixed.forEach(ReadResult::releaseRecords);
    assertThat(times)
        .containsExactly(new RecordTimes.Found(new FirstRecord(0, 1_700_000_000_000L), 0, BATCHES));
    assertThat(results(node.fetch(FetchRequest.AT_ONCE, TestNode.FAR_MS, 0, OLD)))
        .allMatch(ReadResult::isPending);
    assertThat(node.offset(OLD, OffsetsRequest.EARLIEST).offset()).isZero();

    // A search would take an empty result for the end of the records.
    assertThat(results(withoutMinimum).get(0).error()).isEqualTo(ErrorCode.OFFSET_NOT_AVAILABLE);
    assertThat(waiting).isNotDone();

    // when
    isReleased.complete(true);

    // then
    ReadResult history = results(waiting).get(0);
    assertThat(history.slice().map(RecordSlice::baseOffset)).contains(0L);
    history.releaseRecords();
    assertThat(STORE.count(InMemoryStore.Kind.RANGE)).as("downloads for all readers").isOne();
  }
}
