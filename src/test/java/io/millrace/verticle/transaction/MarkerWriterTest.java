package io.millrace.verticle.transaction;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.bus.LatestImage;
import io.millrace.bus.client.PartitionClient;
import io.millrace.bus.request.FetchReply;
import io.millrace.bus.request.FetchRequest;
import io.millrace.bus.request.LogsReply;
import io.millrace.bus.request.OffsetsReply;
import io.millrace.bus.request.OffsetsRequest;
import io.millrace.bus.request.ProduceReply;
import io.millrace.bus.request.ProduceRequest;
import io.millrace.coordinator.CoordinatorResult;
import io.millrace.log.ManualTime;
import io.millrace.model.Acks;
import io.millrace.model.AppendOrigin;
import io.millrace.model.BatchResult;
import io.millrace.model.ErrorCode;
import io.millrace.model.PartitionId;
import io.millrace.model.config.BrokerSettings;
import io.millrace.model.group.GroupError;
import io.millrace.model.group.GroupReply;
import io.millrace.model.group.GroupRequest;
import io.millrace.model.image.TopicImage;
import io.millrace.model.transaction.ProducerIdAndEpoch;
import io.millrace.model.transaction.TransactionPartition;
import io.millrace.model.transaction.TransactionReply;
import io.millrace.model.transaction.TransactionRequest;
import io.millrace.model.transaction.TransactionState;
import io.millrace.model.transaction.TransactionVersion;
import io.millrace.record.TransactionMarker;
import io.millrace.testing.TestImage;
import io.millrace.transaction.TransactionConfig;
import io.millrace.transaction.TransactionCoordinator;
import io.millrace.transaction.TransactionRecord;
import io.millrace.verticle.coordinator.CoordinatorMethod;
import io.millrace.verticle.coordinator.EffectOrigin;
import io.millrace.verticle.shard.TestNode;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** A real coordinator, whose markers go to partitions that answer when a test says so. */
class MarkerWriterTest
    implements EffectOrigin<TransactionCoordinator, TransactionRecord, TransactionReply> {
  private static final int COORDINATOR_EPOCH = 4;
  private static final ProducerIdAndEpoch PRODUCER = new ProducerIdAndEpoch(7, 0);
  private static final TopicImage FLIGHTS = TestNode.topic("flights", 1, 2, Map.of());
  private static final TopicImage OFFSETS = TestNode.topic("__consumer_offsets", 2, 3, Map.of());

  private static final TopicImage STATES = TestNode.topic("__transaction_state", 3, 1, Map.of());

  private final ManualTime time = new ManualTime();
  private final LatestImage latest = new LatestImage();
  private final Map<PartitionId, Sent> sent = new LinkedHashMap<>();
  private final Map<GroupRequest.WriteMarker, Promise<GroupReply.Done>> sentToGroups =
      new LinkedHashMap<>();
  private final TransactionCoordinator coordinator =
      new TransactionCoordinator(TransactionConfig.of(BrokerSettings.of(Map.of())), PRODUCER::id);
  private final MarkerWriter writer =
      new MarkerWriter(
          new SlowPartitions(),
          (partition, marker, deadlineNanos) -> {
            assertThat(partition).isEqualTo(2);
            Promise<GroupReply.Done> promise = Promise.promise();
            sentToGroups.put(marker, promise);
            return promise.future();
          },
          latest,
          time,
          BrokerSettings.of(Map.of()));
  private TransactionReply lastReply;

  private record Sent(
      Acks acks, AppendOrigin origin, TransactionMarker marker, Consumer<ProduceReply> whenDone) {
    void answer(ErrorCode error) {
      whenDone.accept(new ProduceReply(List.of(BatchResult.failed(error, ""))));
    }
  }

  private final class SlowPartitions implements PartitionClient {
    @Override
    public void produce(ProduceRequest request, Consumer<ProduceReply> whenDone) {
      for (ProduceRequest.Entry entry : request.entries()) {
        assertThat(entry.batch().take()).isTrue();
        TransactionMarker marker = TransactionMarker.of(entry.batch().bytes(), 0);
        entry.batch().release();
        sent.put(entry.partition(), new Sent(request.acks(), entry.origin(), marker, whenDone));
      }
    }

    @Override
    public Waiting fetch(FetchRequest request, Consumer<FetchReply> whenDone) {
      throw new UnsupportedOperationException();
    }

    @Override
    public Future<OffsetsReply> offsets(OffsetsRequest request) {
      throw new UnsupportedOperationException();
    }

    @Override
    public Future<Long> deleteRecords(
        PartitionId partition, long beforeOffset, long deadlineNanos) {
      throw new UnsupportedOperationException();
    }

    @Override
    public Future<LogsReply> describeLogs(List<PartitionId> partitions, long deadlineNanos) {
      throw new UnsupportedOperationException();
    }
  }

  @Override
  public int leaderEpoch() {
    return COORDINATOR_EPOCH;
  }

  @Override
  public void report(
      CoordinatorMethod<TransactionCoordinator, TransactionRecord, TransactionReply> method) {
    take(method.on(coordinator, -1, time.monotonicNanos(), time.wallClockMs()));
  }

  private void take(CoordinatorResult<TransactionRecord, TransactionReply> result) {
    result.records().forEach(coordinator::replay);
    result.replies().forEach(reply -> lastReply = reply.response());
    result.effects().forEach(effect -> writer.carryOut(effect, this));
  }

  private void ask(TransactionRequest<?> request) {
    take(coordinator.handle(1, request, time.monotonicNanos(), time.wallClockMs()));
    assertThat(lastReply.error()).as(lastReply.reason()).isEqualTo(ErrorCode.NONE);
  }

  private TransactionState state() {
    ask(new TransactionRequest.Describe("pay"));
    return ((TransactionReply.Described) lastReply).state();
  }

  @BeforeEach
  void load() {
    latest.set(TestImage.of(1, "c", List.of(), List.of(FLIGHTS, OFFSETS, STATES)));
    take(coordinator.onImage(latest.get(), time.monotonicNanos(), time.wallClockMs()));
    coordinator.loaded(time.monotonicNanos());
    ask(new TransactionRequest.InitProducerId("pay", 60_000, ProducerIdAndEpoch.NONE));
  }

  private void commit(TransactionVersion version, PartitionId... partitions) {
    List<TransactionPartition> added =
        List.of(partitions).stream().map(id -> new TransactionPartition(id, 1)).toList();
    ask(new TransactionRequest.AddPartitions("pay", PRODUCER, added));
    ask(new TransactionRequest.EndTransaction("pay", PRODUCER, true, version));
  }

  @ParameterizedTest
  @EnumSource
  void shouldWriteAMarkerIntoEachPartition(TransactionVersion version) {
    // when
    commit(version, FLIGHTS.partitionId(1), OFFSETS.partitionId(2));

    // then
    boolean isOld = version == TransactionVersion.V1;
    ProducerIdAndEpoch marked = isOld ? PRODUCER : PRODUCER.raised();
    Sent marker = sent.remove(FLIGHTS.partitionId(1));
    assertThat(sent).as("of groups, only their coordinator writes the log").isEmpty();
    assertThat(marker.acks()).isEqualTo(Acks.ALL);
    assertThat(marker.origin()).isEqualTo(isOld ? AppendOrigin.OLD_MARKER : AppendOrigin.MARKER);
    assertThat(marker.marker())
        .isEqualTo(
            new TransactionMarker(marked.id(), (short) marked.epoch(), true, COORDINATOR_EPOCH));
    GroupRequest.WriteMarker toGroups =
        new GroupRequest.WriteMarker(marked, true, COORDINATOR_EPOCH, version);
    assertThat(sentToGroups).containsOnlyKeys(toGroups);

    marker.answer(ErrorCode.NONE);
    assertThat(state()).isEqualTo(TransactionState.PREPARE_COMMIT);
    sentToGroups.get(toGroups).complete(new GroupReply.Done(GroupError.NONE));
    assertThat(state()).isEqualTo(TransactionState.COMPLETE_COMMIT);
  }

  @Test
  void shouldSendAFailedMarkerAgainWhileOthersAreStillBeingWritten() {
    // given
    PartitionId moved = FLIGHTS.partitionId(0);
    PartitionId slow = FLIGHTS.partitionId(1);
    commit(TransactionVersion.V2, moved, slow, OFFSETS.partitionId(2));
    Sent slowly = sent.remove(slow);

    // when
    sent.remove(moved).answer(ErrorCode.NOT_LEADER_OR_FOLLOWER);
    sentToGroups.values().forEach(promise -> promise.fail("lost"));
    sentToGroups.clear();
    time.advanceMs(100);
    take(coordinator.tick(time.monotonicNanos(), time.wallClockMs()));

    // then
    assertThat(sent).containsOnlyKeys(moved);
    sent.get(moved).answer(ErrorCode.NONE);
    sentToGroups
        .values()
        .forEach(promise -> promise.complete(new GroupReply.Done(GroupError.NONE)));
    assertThat(state()).isEqualTo(TransactionState.PREPARE_COMMIT);
    slowly.answer(ErrorCode.NONE);
    assertThat(state()).isEqualTo(TransactionState.COMPLETE_COMMIT);
  }

  @Test
  void shouldLeaveAPartitionAloneThatKnowsANewerCoordinator() {
    // given
    PartitionId fenced = FLIGHTS.partitionId(0);
    PartitionId moved = FLIGHTS.partitionId(1);
    commit(TransactionVersion.V2, fenced, moved);
    sent.remove(fenced).answer(ErrorCode.TRANSACTION_COORDINATOR_FENCED);
    sent.remove(moved).answer(ErrorCode.NOT_LEADER_OR_FOLLOWER);

    // when
    time.advanceMs(4_999);
    take(coordinator.tick(time.monotonicNanos(), time.wallClockMs()));

    // then
    assertThat(sent).containsOnlyKeys(moved);
    time.advanceMs(1);
    take(coordinator.tick(time.monotonicNanos(), time.wallClockMs()));
    assertThat(sent).containsOnlyKeys(fenced, moved);
  }

  @Test
  void shouldCompleteWhenAPartitionIsPastItsMarker() {
    // given
    commit(TransactionVersion.V2, FLIGHTS.partitionId(0));

    // when
    sent.get(FLIGHTS.partitionId(0)).answer(ErrorCode.INVALID_PRODUCER_EPOCH);

    // then
    assertThat(state()).isEqualTo(TransactionState.COMPLETE_COMMIT);
  }

  @Test
  void shouldEndATransactionToWhichAClientHasAddedTheLogOfTransactions() {
    // when
    commit(TransactionVersion.V1, STATES.partitionId(0));

    // then
    assertThat(sent).isEmpty();
    assertThat(state()).isEqualTo(TransactionState.COMPLETE_COMMIT);
  }
}
