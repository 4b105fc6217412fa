package io.millrace.share;

import io.millrace.model.BatchResult;
import io.millrace.model.ErrorCode;
import io.millrace.model.Feature;
import io.millrace.model.PartitionId;
import io.millrace.model.StartRule;
import io.millrace.model.TopicId;
import io.millrace.model.TopicName;
import io.millrace.model.config.BrokerSettings;
import io.millrace.model.config.SettingValues;
import io.millrace.model.config.ShareSettings;
import io.millrace.model.config.TopicSettings;
import io.millrace.model.group.GroupError;
import io.millrace.model.group.GroupReply;
import io.millrace.model.group.GroupRequest;
import io.millrace.model.image.ClusterImage;
import io.millrace.model.image.GroupImage;
import io.millrace.model.image.TopicImage;
import io.millrace.model.limit.StateMemory;
import io.millrace.model.share.QueueHeaders;
import io.millrace.model.share.ShareStateReply;
import io.millrace.model.share.ShareStateRequest;
import io.millrace.record.RecordHeader;
import io.millrace.share.state.ShareStateRecord;
import io.millrace.share.state.StateStore;
import io.millrace.testing.SimulatedTime;
import io.millrace.testing.TestImage;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Random;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;

/**
 * Three nodes that take turns to lead the partitions of a topic, with the coordinator of a queue's
 * state, a dead-letter topic, and the network between them. It has no faults until it is given
 * some.
 */
final class QueueCluster {
  static final String GROUP = "workers";
  static final TopicName TOPIC = new TopicName("jobs");
  static final String DEAD_LETTER_TOPIC = "dlq.jobs";
  static final int MAX_DEAD_LETTER_BYTES = 4_096;
  static final int NODES = 3;

  /** The longest time for which a replaced leader keeps its lease. */
  static final int GRACE_MS = 1_500;

  private static final TopicId TOPIC_ID = new TopicId(1, 1);
  private static final int TIMEOUT_MS = 1_000;

  final SimulatedTime time = SimulatedTime.startingAt(SimulatedTime.EPOCH_MS);
  final Random random;
  final SettingValues settings;
  final List<JobLog> logs;
  final StateStore store;
  private final List<QueueNode> nodes = new ArrayList<>();
  private final Observer observer;
  private ClusterImage image;
  private int leader;
  private int leaderEpoch;
  private int faultPercent;
  private long coordinatorDownUntilMs;
  private long deadLettersDownUntilMs;

  /** The receiver of whatever becomes durable. */
  interface Observer {
    default void onCommitted(ShareStateRequest<?> request, List<ShareStateRecord> records) {}

    default void onDeadLetter(DeadLetter letter) {}
  }

  /**
   * A record in the dead-letter topic.
   *
   * @param valueBytes -1 without a value
   */
  record DeadLetter(Map<String, String> headers, int valueBytes) {
    int partition() {
      return Integer.parseInt(headers.get(QueueHeaders.PARTITION));
    }

    long offset() {
      return Long.parseLong(headers.get(QueueHeaders.OFFSET));
    }
  }

  QueueCluster(Random random, int partitions, Map<String, String> ofBroker, Observer observer) {
    this.random = random;
    this.observer = observer;
    this.settings = BrokerSettings.of(ofBroker);
    this.logs = Stream.generate(JobLog::new).limit(partitions).toList();
    this.store =
        new StateStore(
            new StateMemory(1 << 30),
            settings.get(ShareSettings.SHARE_STATE_MAX_BYTES),
            observer::onCommitted);
    Map<String, String> ofDeadLetters =
        Map.of(
            TopicSettings.DEAD_LETTERS.name(),
            "true",
            TopicSettings.MAX_MESSAGE_BYTES.name(),
            Integer.toString(MAX_DEAD_LETTER_BYTES));
    this.image =
        ClusterImage.empty()
            .withMetadataVersion(Feature.latestVersion())
            .withTopic(TestImage.topic(TOPIC_ID, TOPIC.value(), partitions, Map.of()))
            .withTopic(TestImage.topic(new TopicId(1, 2), DEAD_LETTER_TOPIC, 1, ofDeadLetters));
    store.onImage(image);
    for (int i = 0; i < NODES; i++) {
      nodes.add(new QueueNode(this));
    }
    node(0).learn(true, 0);
  }

  static PartitionId partition(int number) {
    return new PartitionId(TOPIC_ID, number);
  }

  ClusterImage image() {
    return image;
  }

  /** Changes settings of the group; each node applies them before its next event. */
  void configure(Map<String, String> changes) {
    image = image.withGroup(new GroupImage(GROUP, image.group(GROUP).settings().with(changes)));
  }

  void changeImage(UnaryOperator<ClusterImage> change) {
    image = change.apply(image);
  }

  QueueNode node(int index) {
    return nodes.get(index);
  }

  int leader() {
    return leader;
  }

  int leaderEpoch() {
    return leaderEpoch;
  }

  /** Elects a node. The last leader keeps its lease for a while, and learns of it even later. */
  void elect(int next, int leaseMs, int unawareMs) {
    int last = leader;
    node(last).endLease(leaderEpoch, leaseMs);
    leader = next;
    leaderEpoch++;
    tell(last, unawareMs);
    tell(next, 1);
  }

  private void tell(int index, int delayMs) {
    QueueNode node = node(index);
    node.after(delayMs, () -> node.learn(leader == index, leaderEpoch));
  }

  /** Kills a node and starts it again; if it led, the next one does now. */
  void kill(int index) {
    node(index).kill();
    nodes.set(index, new QueueNode(this));
    if (index == leader) {
      elect((index + 1) % NODES, 0, 0);
    }
  }

  /** Sets the share of messages and reads that are lost, repeated or late. */
  void setFaultPercent(int percent) {
    faultPercent = percent;
  }

  boolean fails() {
    return random.nextInt(100) < faultPercent;
  }

  int delayMs() {
    return 1 + random.nextInt(fails() ? 2 * TIMEOUT_MS : 3);
  }

  /** Carries a request, which may be lost or arrive twice. */
  void carry(Runnable arrival) {
    for (int copies = fails() ? 2 * random.nextInt(2) : 1; copies > 0; copies--) {
      time.afterMs(delayMs(), arrival);
    }
  }

  /** Replaces the coordinator by one that takes so long to load. */
  void failOver(int loadMs) {
    store.failOver();
    coordinatorDownUntilMs = time.wallClockMs() + loadMs;
  }

  void refuseDeadLetters(long forMs) {
    deadLettersDownUntilMs = time.wallClockMs() + forMs;
  }

  /** How long the logs say that they keep records. */
  long retentionMs = -1;

  /** The connection of a node to the others. */
  SharePeers peersOf(QueueNode node) {
    return new Peers(node);
  }

  private final class Peers implements SharePeers {
    private final QueueNode node;

    Peers(QueueNode node) {
      this.node = node;
    }

    @Override
    public void failOutputs(
        List<TopicImage> topics,
        Map<ByteBuffer, String> reasons,
        Consumer<GroupError> whenAnswered) {
      throw new AssertionError("no topic of this cluster has output.queue");
    }

    /** Answers with the first reply that arrives, or with the timeout. */
    private <T> void call(Consumer<Consumer<T>> handler, T timedOut, Consumer<T> whenAnswered) {
      AtomicBoolean isAnswered = new AtomicBoolean();
      Consumer<T> once =
          answer -> {
            if (!isAnswered.getAndSet(true)) {
              whenAnswered.accept(answer);
            }
          };
      node.after(TIMEOUT_MS, () -> once.accept(timedOut));
      carry(() -> handler.accept(answer -> carry(() -> node.after(0, () -> once.accept(answer)))));
    }

    @Override
    public <R extends ShareStateReply> void ask(
        ShareStateRequest<R> request, Consumer<R> whenAnswered) {
      call(
          (Consumer<R> reply) -> {
            if (time.wallClockMs() < coordinatorDownUntilMs) {
              reply.accept(request.failed(ErrorCode.COORDINATOR_LOAD_IN_PROGRESS, "it loads"));
            } else {
              store.send(request, time.wallClockMs(), reply);
              time.afterMs(delayMs(), store::commitNext);
            }
          },
          request.failed(ErrorCode.REQUEST_TIMED_OUT, "no answer"),
          whenAnswered);
    }

    @Override
    public void openGroup(String groupId, Consumer<GroupError> whenAnswered) {
      call(
          reply -> reply.accept(GroupError.NONE),
          GroupError.of(ErrorCode.REQUEST_TIMED_OUT),
          whenAnswered);
    }

    @Override
    public void findOrigins(
        GroupRequest.FindOrigins request, Consumer<GroupReply.Origins> whenAnswered) {
      var old = new GroupReply.PartitionOrigin(StartRule.Origin.OLD);
      call(
          reply -> reply.accept(new GroupReply.Origins(GroupError.NONE, List.of(old), List.of())),
          GroupReply.Origins.refused(GroupError.of(ErrorCode.REQUEST_TIMED_OUT)),
          whenAnswered);
    }

    @Override
    public void append(
        PartitionId partition, ByteBuffer batch, Consumer<BatchResult> whenAnswered) {
      call(
          reply -> reply.accept(appendDeadLetters(batch)),
          BatchResult.failed(ErrorCode.REQUEST_TIMED_OUT, "no answer"),
          whenAnswered);
    }

    @Override
    public void createTopic(TopicName name, Consumer<GroupError> whenAnswered) {
      throw new AssertionError("the settings allow no topic to be created: " + name);
    }

    @Override
    public void alterTopic(
        TopicName name, Map<String, String> changes, Consumer<GroupError> whenAnswered) {
      throw new AssertionError("only retention alters a topic: " + name);
    }
  }

  private BatchResult appendDeadLetters(ByteBuffer batch) {
    if (time.wallClockMs() < deadLettersDownUntilMs) {
      return BatchResult.failed(ErrorCode.NOT_ENOUGH_REPLICAS, "it is down");
    } else if (batch.remaining() > MAX_DEAD_LETTER_BYTES) {
      return BatchResult.failed(ErrorCode.MESSAGE_TOO_LARGE, "the batch is too large");
    }
    JobLog.forEachRecord(
        batch,
        record -> {
          Map<String, String> headers = new HashMap<>();
          for (RecordHeader header : record.headers()) {
            ByteBuffer value = Objects.requireNonNull(header.value());
            headers.put(header.key(), StandardCharsets.UTF_8.decode(value).toString());
          }
          observer.onDeadLetter(new DeadLetter(headers, record.valueSizeBytes()));
        });
    return new BatchResult(ErrorCode.NONE, "", 0, -1, 0, 0);
  }
}
