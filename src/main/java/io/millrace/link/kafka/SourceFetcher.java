package io.millrace.link.kafka;

import io.millrace.link.Source;
import io.millrace.link.SourceException;
import io.millrace.link.SourceReply;
import io.millrace.link.SourceRequest;
import io.millrace.model.link.LagCause;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.apache.kafka.common.requests.ListOffsetsRequest;
import org.jspecify.annotations.Nullable;

/**
 * The requests of mirrors to one source: finds the leader of each, and has it compare epochs or
 * passes the request to the fetches from that broker. A failure makes it ask for new metadata,
 * while the other partitions go on.
 *
 * <p>Threading: the link's thread.
 */
final class SourceFetcher {
  private static final long REFRESH_NANOS = TimeUnit.MILLISECONDS.toNanos(200);
  private static final long UNUSED_NANOS = TimeUnit.MINUTES.toNanos(1);

  private final SourceNetwork network;
  private final SourceMetadata metadata;
  private final BrokerFetches.Limits limits;
  private final Map<SourceAddress, BrokerFetches> brokers = new HashMap<>();
  private final List<Ask> unrouted = new ArrayList<>();

  /** The time of the last request for each topic; metadata is asked for those in use. */
  private final Map<String, Long> topics = new HashMap<>();

  private SourceMetadata.@Nullable Snapshot known;
  private boolean isStale;
  private boolean isRefreshing;
  private long refreshedNanos;

  /** A request that waits for its reply. */
  record Ask(SourceRequest request, Source.Listener listener, long askedNanos) {
    void fail(SourceException failure) {
      listener.onReply(failure.toReply(), () -> {});
    }
  }

  SourceFetcher(SourceNetwork network, SourceMetadata metadata, BrokerFetches.Limits limits) {
    this.network = network;
    this.metadata = metadata;
    this.limits = limits;
    this.refreshedNanos = limits.time().monotonicNanos() - REFRESH_NANOS;
  }

  void add(SourceRequest request, Source.Listener listener) {
    Ask ask = new Ask(request, listener, limits.time().monotonicNanos());
    SourceMetadata.Snapshot snapshot = known;
    String topic = request.partition().topic().value();
    topics.put(topic, ask.askedNanos());
    if (snapshot != null && snapshot.topics().containsKey(topic)) {
      route(ask, snapshot);
    } else {

      unrouted.add(ask);
    }
  }

  /** Sends what is due; returns whether something waits for time to pass. */
  boolean run() {
    boolean needsMetadata = (isStale || !unrouted.isEmpty()) && !isRefreshing;
    if (needsMetadata && limits.time().monotonicNanos() - refreshedNanos >= REFRESH_NANOS) {
      refresh();
    }
    boolean waits = needsMetadata;
    for (BrokerFetches broker : brokers.values()) {
      waits |= broker.run();
    }
    return waits;
  }

  private void refresh() {
    List<Ask> asks = List.copyOf(unrouted);
    unrouted.clear();
    long nowNanos = limits.time().monotonicNanos();
    topics.values().removeIf(askedNanos -> nowNanos - askedNanos > UNUSED_NANOS);
    asks.forEach(ask -> topics.put(ask.request().partition().topic().value(), nowNanos));
    isStale = false;
    isRefreshing = true;
    CompletableFuture<?> _ =
        metadata
            .of(topics.keySet())
            .whenComplete(
                (snapshot, failure) -> {
                  isRefreshing = false;
                  refreshedNanos = limits.time().monotonicNanos();
                  if (snapshot == null) {
                    asks.forEach(ask -> ask.fail(SourceException.of(failure)));
                  } else {
                    known = snapshot;
                    brokers
                        .entrySet()
                        .removeIf(
                            each ->
                                !snapshot.brokers().containsValue(each.getKey())
                                    && each.getValue().isIdle());
                    asks.forEach(ask -> route(ask, snapshot));
                  }
                });
  }

  private void route(Ask ask, SourceMetadata.Snapshot snapshot) {
    SourceRequest request = ask.request();
    try {
      SourceMetadata.Topic topic = snapshot.require(request.partition().topic().value());
      if (!request.topicId().isEmpty() && !request.topicId().equals(topic.id())) {
        throw new SourceException(
            LagCause.REFUSED, "the source's topic has another id now, " + topic.id());
      }
      SourceAddress leader = snapshot.leader(request.partition());
      int epoch =
          Math.max(-1, topic.partitions().get(request.partition().partition()).leaderEpoch());
      if (epoch == request.checkedEpoch()) {
        brokers
            .computeIfAbsent(leader, address -> new BrokerFetches(network, address, limits, this))
            .add(ask);
      } else {
        answer(ask, SourceOffsets.endOfEpoch(network, leader, request, epoch));
      }
    } catch (SourceException e) {
      fail(ask, e);
    }
  }

  /** Kafka does not tell the start of its log with this error, so it is asked for. */
  void onOutOfRange(Ask ask, SourceAddress leader) {
    SourceRequest request = ask.request();
    answer(
        ask,
        SourceOffsets.find(
                network,
                leader,
                request.partition(),
                request.checkedEpoch(),
                ListOffsetsRequest.EARLIEST_TIMESTAMP)
            .thenApply(SourceReply.OutOfRange::new));
  }

  private void answer(Ask ask, CompletableFuture<SourceReply> later) {
    CompletableFuture<?> _ =
        later.whenComplete(
            (reply, failure) -> {
              if (reply == null) {
                fail(ask, SourceException.of(failure));
              } else {
                ask.listener().onReply(reply, () -> {});
              }
            });
  }

  void fail(Ask ask, SourceException failure) {
    isStale = true;
    ask.fail(failure);
  }

  /** Fails the requests that are not sent. */
  void close(SourceException why) {
    unrouted.forEach(ask -> ask.fail(why));
    unrouted.clear();
    brokers.values().forEach(broker -> broker.close(why));
  }
}
