package io.millrace.endpoint.kafka.records;

import static io.millrace.model.access.Operation.READ;
import static io.millrace.model.access.ResourceType.TOPIC;
import static io.millrace.model.quota.QuotaKey.CONSUMER_BYTE_RATE;

import io.millrace.bus.client.PartitionClient;
import io.millrace.bus.request.FetchReply;
import io.millrace.bus.request.FetchRequest;
import io.millrace.endpoint.access.Needs;
import io.millrace.endpoint.kafka.ApiHandler;
import io.millrace.endpoint.kafka.FetchContext;
import io.millrace.endpoint.kafka.FetchedPartition;
import io.millrace.endpoint.kafka.KafkaCall;
import io.millrace.endpoint.kafka.KafkaLoop;
import io.millrace.endpoint.kafka.ReplicaSelector;
import io.millrace.endpoint.kafka.SplitNotices;
import io.millrace.endpoint.kafka.TopicLookup;
import io.millrace.model.Isolation;
import io.millrace.model.config.KafkaSettings;
import io.millrace.model.config.ListenerSettings;
import io.millrace.model.image.ClusterImage;
import io.millrace.record.ReadResult;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.List;
import java.util.Optional;
import org.apache.kafka.common.IsolationLevel;
import org.apache.kafka.common.message.ApiMessageType;
import org.apache.kafka.common.message.FetchRequestData;
import org.apache.kafka.common.message.FetchResponseData;

/**
 * Reads records, and waits for more if there are too few; a waiting request uses no thread and no
 * timer. Records go from the log's files to the socket without being read into memory. In a fetch
 * session (KIP-227) a request lists only changed partitions and the response only those with news.
 * A consumer that sends its rack may be directed to a replica there; followers serve reads
 * (KIP-392).
 */
final class FetchHandler extends ApiHandler<FetchRequestData> {
  private static final int TOPIC_ID_VERSION = 13;

  private final int maxBytes;
  private final int firstTlsBytes;

  private final ReplicaSelector selector;

  FetchHandler(KafkaLoop loop) {
    super(loop, ApiMessageType.FETCH, FetchRequestData::new, 4, 18, Needs.to(READ, TOPIC));
    this.maxBytes = loop.settings().get(KafkaSettings.FETCH_MAX_BYTES);
    this.selector =
        new ReplicaSelector(
            loop.settings().get(KafkaSettings.REPLICA_SELECTOR_CLASS), loop.nodeId(), loop.view());
    this.firstTlsBytes =
        (int)
            Math.min(maxBytes, loop.settings().get(ListenerSettings.CONNECTION_OUTSTANDING_BYTES));
  }

  @Override
  protected void handle(FetchRequestData request, KafkaCall call) {
    boolean byId = call.version() >= TOPIC_ID_VERSION;
    FetchContext scope = loop.fetchSessions().scope(request, byId, call.connection());
    TopicLookup topics = new TopicLookup(call.access(), READ, byId);
    switch (scope) {
      case FetchContext.Refused refused ->
          call.answer(new FetchResponseData().setErrorCode(refused.error().code()));
      case FetchContext.Sessionless _, FetchContext.InSession _
          when call.access().quotas().isExceeded(CONSUMER_BYTE_RATE) ->
          answerNothing(scope, call);
      case FetchContext.Sessionless all ->
          read(
              request,
              call,
              topics,
              all.partitions(),
              FetchResponseBuilder.sessionless(call, topics, all));
      case FetchContext.InSession session ->
          read(
              request,
              call,
              topics,
              session.partitions(),
              FetchResponseBuilder.inSession(call, topics, session));
    }
  }

  /**
   * Answers without any partition, which clients accept together with a throttle time (KIP-219).
   */
  private void answerNothing(FetchContext scope, KafkaCall call) {
    FetchResponseData nothing = new FetchResponseData();
    if (scope instanceof FetchContext.InSession in) {
      if (in.isIncremental()) {
        nothing.setSessionId(in.session().id());
      } else {
        // The client begins another one after such an answer.
        loop.fetchSessions().close(in.session());
      }
    }
    call.answer(nothing);
  }

  /** The records that a consumer with this isolation level wants. */
  static Isolation isolation(byte level) {
    return level == IsolationLevel.READ_COMMITTED.id()
        ? Isolation.COMMITTED
        : Isolation.UNCOMMITTED;
  }

  private void read(
      FetchRequestData request,
      KafkaCall call,
      TopicLookup topics,
      List<FetchedPartition> partitions,
      FetchResponseBuilder answer) {
    ClusterImage image = loop.image();
    Isolation isolation = isolation(request.isolationLevel());
    SplitNotices splits = call.connection().fetches().splits();
    long nowNanos = loop.nowNanos();
    boolean isTold = false;
    for (FetchedPartition partition : partitions) {
      partition.lookUp(image, topics, request.rackId(), isolation, selector, splits, nowNanos);
      isTold |= partition.hasPreferredReplica();
    }
    List<FetchRequest.Entry> entries = answer.entries();
    if (entries.isEmpty() && !answer.hasQuiet()) {
      answer.send(new FetchReply(List.of()));
      return;
    }
    BitSet toConvert = entriesOfOffsetsTopic(partitions);
    int allowed =
        Math.min(
            call.connection().copiesRecords()
                ? call.connection().tlsFetchLimit().next(firstTlsBytes, maxBytes, loop.nowNanos())
                : maxBytes,
            call.access().quotas().burst(CONSUMER_BYTE_RATE));
    int wanted = Math.max(1, Math.min(request.maxBytes(), allowed));
    int most = toConvert.isEmpty() ? wanted : Math.min(wanted, ConvertedRecords.MAX_FETCH_BYTES);
    // A preferred replica is told at once. A partition that does not exist has to wait for the
    // others, as in Kafka: some clients go on asking for it, and would do so without a pause.
    int minBytes = isTold ? 0 : Math.max(0, Math.min(request.minBytes(), Math.max(1, most)));
    long deadlineNanos = loop.inMs(Math.max(0, request.maxWaitMs()));
    Optional<FetchRequest.Session> watch = answer.watch();
    answer.noteActivity(deadlineNanos);
    PartitionClient.Waiting waiting =
        loop.partitions()
            .fetch(
                new FetchRequest(
                    entries, minBytes, most, loop.image().version(), deadlineNanos, watch),
                reply -> call.guarded(() -> answer.send(inKafkaFormat(reply, toConvert))));
    if (!call.isAnswered()) {
      call.onCancel(waiting::cancel);
    }
  }

  private static BitSet entriesOfOffsetsTopic(List<FetchedPartition> partitions) {
    BitSet found = new BitSet(0);
    int entry = 0;
    for (FetchedPartition partition : partitions) {
      if (partition.refusal().isEmpty()) {
        found.set(entry++, partition.isOfOffsetsTopic());
      }
    }
    return found;
  }

  private FetchReply inKafkaFormat(FetchReply reply, BitSet toConvert) {
    if (toConvert.isEmpty()) {
      return reply;
    }
    List<ReadResult> results = new ArrayList<>(reply.results());
    toConvert.stream()
        .forEach(i -> results.set(i, ConvertedRecords.of(results.get(i), loop.offsetsFormat())));
    return new FetchReply(results, reply.news(), reply.isWatched(), reply.unsent());
  }
}
