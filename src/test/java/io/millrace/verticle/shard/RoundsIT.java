package io.millrace.verticle.shard;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.bus.Admission;
import io.millrace.bus.client.PartitionClient;
import io.millrace.bus.client.StandingReads;
import io.millrace.bus.request.FetchRequest;
import io.millrace.bus.request.OwnedBuffer;
import io.millrace.bus.request.ProduceRequest;
import io.millrace.bus.request.ShardRequest;
import io.millrace.model.Acks;
import io.millrace.model.BatchResult;
import io.millrace.model.NodeId;
import io.millrace.model.PartitionId;
import io.millrace.model.image.PartitionImage;
import io.millrace.model.image.TopicImage;
import io.millrace.partition.TestBatches;
import io.millrace.record.ReadResult;
import io.netty.buffer.Unpooled;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Rounds of appends and of standing reads, between a loop and real shards. */
class RoundsIT {
  private static final int PARTITIONS = 20;

  private final InMemoryLogs logs = new InMemoryLogs();
  @AutoClose private final TestNode node = new TestNode(2, 2, logs, Map.of());
  private final TopicImage topic = TestNode.topic("flights", 1, PARTITIONS, Map.of());
  private final List<Object> messages = new CopyOnWriteArrayList<>();
  private final BlockingQueue<String> seen = new LinkedBlockingQueue<>();
  private final StandingReads standing =
      node.call(() -> node.client.standingReads(Runnable::run).orElseThrow());

  @BeforeEach
  void start() {
    TestNode.get(node.publish(topic));
    node.vertx
        .eventBus()
        .addOutboundInterceptor(
            sending -> {
              messages.add(sending.body());
              sending.next();
            });
  }

  @Test
  void shouldSendEachShardOneMessageForARound() throws InterruptedException {
    // when
    produceEach(allPartitions());

    // then
    assertThat(next(PARTITIONS))
        .containsExactlyInAnyOrderElementsOf(
            IntStream.range(0, PARTITIONS).mapToObj(i -> "batch " + i + " NONE").toList());
    assertThat(messages).filteredOn(ShardRequest.Append.class::isInstance).hasSize(2);
    assertThat(node.call(() -> node.admissions.stream().mapToLong(Admission::bytes).sum()))
        .isZero();
  }

  @Test
  void shouldJoinTheLoneBatchesOfOneTurnInTheirOrder() throws InterruptedException {
    // when
    node.call(
        () -> {
          for (int i = 0; i < 10; i++) {
            node.client.produce(
                request(List.of(topic.partitionId(0))),
                reply -> seen.add("offset " + reply.results().getFirst().baseOffset()));
          }
          return true;
        });

    // then
    assertThat(next(10))
        .containsExactlyElementsOf(IntStream.range(0, 10).mapToObj(i -> "offset " + i).toList());
    assertThat(messages).filteredOn(ShardRequest.class::isInstance).hasSize(1);
  }

  @Test
  void shouldRefuseTheJoinedBatchesOfAShardThatHasStopped() throws InterruptedException {
    // given
    node.undeploy();

    // when
    node.call(
        () -> {
          for (int i = 0; i < 2; i++) {
            node.client.produce(
                request(List.of(topic.partitionId(0))),
                reply -> seen.add(reply.results().getFirst().error().name()));
          }
          return true;
        });

    // then
    assertThat(next(2)).containsOnly("NOT_LEADER_OR_FOLLOWER");
    assertThat(node.admissions).allMatch(admission -> admission.messages() == 0);
  }

  @Test
  void shouldAnswerTheOthersOfARoundWhileOnePartitionWaits() throws InterruptedException {
    // given
    List<NodeId> both = List.of(TestNode.SELF, new NodeId(1));
    List<PartitionImage> images = new ArrayList<>(topic.partitions());
    images.set(0, new PartitionImage(0, Optional.of(TestNode.SELF), 2, 1, both, both));
    TestNode.get(
        node.publish(new TopicImage(topic.id(), topic.name(), images, topic.settings(), false)));

    // when
    produceEach(allPartitions());

    // then
    assertThat(next(PARTITIONS - 1))
        .allMatch(result -> result.endsWith(" NONE"))
        .doesNotContain("batch 0 NONE");
    assertThat(node.call(() -> node.admissions.stream().mapToInt(Admission::messages).sum()))
        .isOne();

    // when
    TestNode.get(node.publish());

    // then
    assertThat(next(1)).containsExactly("batch 0 UNKNOWN_OUTCOME");
  }

  @Test
  void shouldPushRecordsWithoutAFurtherRequestForEachPartition() throws InterruptedException {
    // given
    node.call(
        () -> {
          allPartitions().forEach(partition -> follow(standing.open(), partition, 0));
          return true;
        });
    PartitionId[] all = allPartitions().toArray(PartitionId[]::new);

    for (int end = 1; end <= 3; end++) {
      // when
      TestNode.get(node.produce(Acks.ALL, TestNode.FAR_MS, node.version(), all, TestBatches.of(1)));

      // then
      String suffix = " to " + end;
      assertThat(next(PARTITIONS)).doesNotHaveDuplicates().allMatch(each -> each.endsWith(suffix));
    }
    assertThat(messages).noneMatch(ShardRequest.Read.class::isInstance);
    assertThat(begunReads()).isEqualTo(PARTITIONS);
  }

  @Test
  void shouldReadOnWhereALimitHasCutARound() throws InterruptedException {
    // given
    PartitionId partition = topic.partitionId(0);
    for (int i = 0; i < 3; i++) {
      node.produce(partition, TestBatches.of(1));
    }

    // when
    node.call(() -> follow(standing.open(), partition, 0));

    // then
    assertThat(next(3)).containsExactly("0 to 1", "0 to 2", "0 to 3");
    assertThat(begunReads()).isOne();
  }

  @Test
  void shouldKeepTheRecordsOfAReaderThatHasNotAskedAgain() throws InterruptedException {
    // given
    PartitionId partition = topic.partitionId(0);
    StandingReads.Read read = node.call(standing::open);
    node.call(() -> read.next(entry(partition, 0), result -> note(partition, result)));
    node.produce(partition, TestBatches.of(1));
    assertThat(next(1)).containsExactly("0 to 1");

    // when
    for (int i = 0; i < 3; i++) {
      node.produce(partition, TestBatches.of(1));
    }
    node.call(() -> follow(read, partition, 1));

    // then
    assertThat(next(3)).containsExactly("0 to 2", "0 to 3", "0 to 4");
  }

  @Test
  void shouldBeginAgainAtAnotherOffset() throws InterruptedException {
    // given
    PartitionId partition = topic.partitionId(0);
    StandingReads.Read read = node.call(standing::open);
    node.call(() -> read.next(entry(partition, 0), result -> note(partition, result)));
    for (int i = 0; i < 3; i++) {
      node.produce(partition, TestBatches.of(1));
    }
    assertThat(next(1)).containsExactly("0 to 1");

    // when
    node.call(() -> follow(read, partition, 2));

    // then
    assertThat(next(1)).containsExactly("0 to 3");
  }

  @Test
  void shouldEndAReadWhosePartitionIsGone() throws InterruptedException {
    // given
    PartitionId partition = topic.partitionId(0);
    node.call(() -> follow(standing.open(), partition, 0));
    node.produce(partition, TestBatches.of(1));
    assertThat(next(1)).containsExactly("0 to 1");

    // when
    TestNode.get(node.publish());

    // then
    assertThat(next(1).getFirst()).matches("0 (UNKNOWN_TOPIC.*|NOT_LEADER_OR_FOLLOWER)");
  }

  private long begunReads() {
    return messages.stream()
        .mapToLong(each -> each instanceof ShardRequest.Follow follow ? follow.begun().size() : 0)
        .sum();
  }

  private List<PartitionId> allPartitions() {
    return IntStream.range(0, PARTITIONS).mapToObj(topic::partitionId).toList();
  }

  /** Reads one batch at a time, until an error. */
  private boolean follow(StandingReads.Read read, PartitionId partition, long offset) {
    return read.next(
        entry(partition, offset),
        result -> {
          note(partition, result);
          result.slice().ifPresent(slice -> follow(read, partition, slice.nextOffset()));
        });
  }

  private static FetchRequest.Entry entry(PartitionId partition, long offset) {
    return new FetchRequest.Entry(partition, offset, 1, 1);
  }

  private void note(PartitionId partition, ReadResult result) {
    String outcome =
        result.slice().map(slice -> "to " + slice.nextOffset()).orElse(result.error().name());
    result.releaseRecords();
    seen.add(partition.partition() + " " + outcome);
  }

  private ProduceRequest request(List<PartitionId> partitions) {
    List<ProduceRequest.Entry> entries =
        partitions.stream()
            .map(
                id ->
                    new ProduceRequest.Entry(
                        id, new OwnedBuffer(Unpooled.copiedBuffer(TestBatches.of(1)))))
            .toList();
    return new ProduceRequest(entries, Acks.ALL, node.version(), TestNode.inMs(TestNode.FAR_MS));
  }

  private void produceEach(List<PartitionId> partitions) {
    PartitionClient.Results results =
        new PartitionClient.Results() {
          private final List<String> known = new ArrayList<>();

          @Override
          public void onResult(int index, BatchResult result) {
            known.add("batch " + index + " " + result.error());
          }

          @Override
          public void onPause() {
            seen.addAll(known);
            known.clear();
          }
        };
    node.call(
        () -> {
          node.client.produceEach(request(partitions), results);
          return true;
        });
  }

  private List<String> next(int count) throws InterruptedException {
    List<String> taken = new ArrayList<>();
    while (taken.size() < count) {
      taken.add(Objects.requireNonNull(seen.poll(20, TimeUnit.SECONDS), "only " + taken));
    }
    return taken;
  }
}
