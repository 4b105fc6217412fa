package io.millrace.bus.client;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.bus.request.ProduceReply;
import io.millrace.bus.request.ProduceRequest;
import io.millrace.endpoint.InMemoryMetadata;
import io.millrace.endpoint.InMemoryPartitions;
import io.millrace.log.ManualTime;
import io.millrace.model.BatchResult;
import io.millrace.model.ErrorCode;
import io.millrace.model.NodeId;
import io.millrace.model.StreamException;
import io.millrace.model.TopicId;
import io.millrace.model.TopicName;
import io.millrace.model.config.TopicSettings;
import io.millrace.model.image.PartitionImage;
import io.millrace.model.image.TopicImage;
import io.millrace.model.image.TopicSplits;
import io.millrace.record.ErasureMarker;
import io.vertx.core.Future;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

class MarkerWritesTest {
  @ParameterizedTest
  @EnumSource(names = {"SPLIT_IN_PROGRESS", "STALE_PARTITION_COUNT"})
  void shouldWriteNoTombstoneBehindTheBoundaryOfASplitThatHasJustBegun(ErrorCode refusal) {
    // given
    List<String> written = new ArrayList<>();
    InMemoryPartitions fenced =
        new InMemoryPartitions() {
          @Override
          public void produce(ProduceRequest request, Consumer<ProduceReply> whenDone) {
            ProduceRequest.Entry entry = request.entries().get(0);
            assertThat(entry.batch().take()).isTrue();
            boolean isRefused = entry.partitionCount() != TopicSplits.NO_COUNT;
            if (!isRefused) {
              written.add(
                  ErasureMarker.isKeyless(entry.batch().bytes(), 0) ? "marker" : "tombstone");
            }
            entry.batch().release();
            whenDone.accept(
                new ProduceReply(
                    List.of(
                        isRefused
                            ? BatchResult.failed(refusal, "")
                            : new BatchResult(ErrorCode.NONE, "", 0, -1, 0, 0, List.of()))));
          }
        };
    InMemoryMetadata metadata = new InMemoryMetadata(fenced);
    metadata.withAllFeatures();
    List<NodeId> nodes = List.of(new NodeId(1));
    TopicImage beforeSplit =
        new TopicImage(
            new TopicId(1, 2),
            new TopicName("rooms"),
            List.of(new PartitionImage(0, Optional.of(nodes.get(0)), 0, 0, nodes, nodes)),
            TopicSettings.of(Map.of()),
            false);
    ManualTime time = new ManualTime();
    Retry never = new Retry(1, time::monotonicNanos, ms -> Future.failedFuture("it was retried"));
    MarkerWrites writes =
        new MarkerWrites(
            TestClients.of(metadata, fenced, null), beforeSplit, time, never, Long.MAX_VALUE);

    // when
    Future<?> erased =
        writes.eraseKey(List.of(MarkerWrites.KeyForm.exact(StandardCharsets.UTF_8.encode("a"))));

    // then
    assertThat(written).containsExactly("marker");
    assertThat(StreamException.of(erased.cause()).code()).isEqualTo(refusal);
    assertThat(writes.mayHaveWritten()).isTrue();
  }
}
