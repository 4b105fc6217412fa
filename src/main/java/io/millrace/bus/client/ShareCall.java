package io.millrace.bus.client;

import io.millrace.bus.LoopBus;
import io.millrace.bus.request.BusReply;
import io.millrace.bus.request.ShardReply;
import io.millrace.bus.request.ShardRequest;
import io.millrace.bus.request.ShareRequest;
import io.millrace.bus.request.ShareRequest.Action;
import io.millrace.bus.request.ShareResult;
import io.millrace.bus.request.ShareResult.Fetched;
import io.millrace.model.ErrorCode;
import io.millrace.model.share.AcknowledgeType;
import io.millrace.model.share.Acknowledgement;
import io.millrace.model.share.AcquiredRecords;
import io.millrace.model.share.Hand;
import io.millrace.model.share.ShareLimits;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * A pending request to the partitions of a queue. A fetch locks what it finds, so only one shard at
 * a time may take records for it; the others only tell that they have some.
 *
 * <p>It runs in rounds. The first carries all acknowledgements, and waits only if one shard has all
 * partitions. In later rounds all shards wait; the first answer ends the wait of the others, and if
 * it was not one with records, its shard takes in the next round.
 *
 * <p>Threading: the loop that made it.
 */
final class ShareCall implements ShareClient.Pending {
  private final LoopBus loop;
  private final ShardPorts ports;
  private final ShareRequest request;
  private final int rotation;
  private final long waitUntilNanos;
  private final ShareResult[] results;
  private final List<Shard> shards = new ArrayList<>(2);
  private final List<Part> parts = new ArrayList<>(2);
  private @Nullable Consumer<List<ShareResult>> whenDone;
  private @Nullable Shard taking;
  private boolean isFirstRound = true;

  /** Whether this round fetches from all shards. */
  private boolean asksAll;

  private boolean isSending;
  private boolean isRoundOver;
  private boolean isFinished;

  /** A shard or another node, with the positions of its entries in the request. */
  private record Shard(int port, List<Integer> positions) {}

  /**
   * @param rotation decides which shard and which of its partitions come first
   */
  ShareCall(
      LoopBus loop,
      ShardPorts ports,
      ShareRequest request,
      int rotation,
      Consumer<List<ShareResult>> whenDone) {
    this.loop = loop;
    this.ports = ports;
    this.request = request;
    this.rotation = rotation;
    this.whenDone = whenDone;
    this.waitUntilNanos = loop.nowNanos() + TimeUnit.MILLISECONDS.toNanos(request.maxWaitMs());
    this.results = new ShareResult[request.entries().size()];
    Arrays.fill(results, ShareResult.NOTHING);
  }

  void start() {
    Map<Integer, Shard> byPort = new LinkedHashMap<>();
    for (int i = 0; i < results.length; i++) {
      int position = (int) (((long) rotation + i) % results.length);
      byPort
          .computeIfAbsent(
              ports.portOf(request.entries().get(position).partition()),
              port -> new Shard(port, new ArrayList<>()))
          .positions()
          .add(position);
    }
    shards.addAll(byPort.values());
    startRound();
  }

  private boolean fetches(int position) {
    return request.entries().get(position).action() == Action.FETCH
        && results[position].fetched().error() == ErrorCode.NONE;
  }

  private List<Shard> fetching() {
    return shards.stream()
        .filter(shard -> shard.positions().stream().anyMatch(this::fetches))
        .toList();
  }

  private void startRound() {
    List<Shard> fetching = fetching();
    if (taking == null || !fetching.contains(taking)) {
      taking = fetching.isEmpty() ? null : fetching.get(0);
    }
    asksAll = !isFirstRound || fetching.size() == 1;
    int waitMs =
        asksAll
            ? (int) Math.max(0, TimeUnit.NANOSECONDS.toMillis(waitUntilNanos - loop.nowNanos()))
            : 0;
    for (Shard shard : shards) {
      Part part = new Part(shard, asksAll || shard.equals(taking));
      if (!part.entries.isEmpty()) {
        parts.add(part);
      }
    }
    isRoundOver = false;
    isSending = true;
    List.copyOf(parts).forEach(part -> part.send(waitMs));
    isSending = false;
    proceed();
  }

  /** Ends the round once all of its parts are answered. */
  private void proceed() {
    if (isSending) {
      return;
    } else if (!parts.isEmpty()) {
      if (isRoundOver) {
        parts.forEach(Part::finish);
      }
      return;
    }
    isFirstRound = false;
    Shard available =
        shards.stream()
            .filter(
                shard ->
                    shard.positions().stream().anyMatch(i -> results[i].fetched().isAvailable()))
            .findFirst()
            .orElse(null);
    boolean hasRecords = Arrays.stream(results).anyMatch(result -> result.fetched().endsFetch());
    boolean onlyWatches = request.limits().maxRecords() == 0;
    boolean mayFindMore = available != null ? !onlyWatches : !asksAll;
    if (isFinished
        || hasRecords
        || !mayFindMore
        || fetching().isEmpty()
        || request.deadlineNanos() - loop.nowNanos() <= 0) {
      answer();
      return;
    }
    taking = available == null ? taking : available;
    Arrays.setAll(
        results,
        i ->
            results[i].fetched().isAvailable()
                ? new ShareResult(results[i].acknowledged(), Fetched.NOTHING)
                : results[i]);
    startRound();
  }

  private void answer() {
    Consumer<List<ShareResult>> callback = whenDone;
    whenDone = null;
    isFinished = true;
    if (callback != null) {
      callback.accept(List.of(results));
    } else {
      returnRecords(request.entries(), List.of(results));
    }
  }

  /** Returns records that will not reach the worker. If that fails, their locks end. */
  private void returnRecords(List<ShareRequest.Entry> entries, List<ShareResult> undelivered) {
    List<ShareRequest.Entry> returned = new ArrayList<>();
    for (int i = 0; i < entries.size(); i++) {
      undelivered.get(i).release();
      List<AcquiredRecords> acquired = undelivered.get(i).fetched().acquired();
      if (!acquired.isEmpty() && undelivered.get(i).fetched().error() == ErrorCode.NONE) {
        returned.add(
            new ShareRequest.Entry(
                entries.get(i).partition(),
                acquired.stream()
                    .map(range -> range.acknowledge(AcknowledgeType.UNDELIVERED))
                    .toList(),
                Action.NONE));
      }
    }
    if (!returned.isEmpty()) {
      long deadlineNanos =
          loop.nowNanos() + TimeUnit.MILLISECONDS.toNanos(loop.limits().readGraceMs());
      new ShareCall(
              loop,
              ports,
              ShareRequest.of(request.worker(), returned, request.imageVersion(), deadlineNanos),
              0,
              done -> {})
          .start();
    }
  }

  @Override
  public void finish() {
    isFinished = true;
    isRoundOver = true;
    parts.forEach(Part::finish);
  }

  @Override
  public void cancel() {
    whenDone = null;
    finish();
  }

  /** The request to one shard in one round. */
  private final class Part extends ShardCall {
    private final Shard shard;
    private final List<Integer> positions = new ArrayList<>();
    private final List<ShareRequest.Entry> entries = new ArrayList<>();
    private boolean fetchesAny;
    private boolean isFinishing;

    Part(Shard shard, boolean mayFetch) {
      super(ShareCall.this.loop, ports.port(shard.port()), 0, request.deadlineNanos());
      this.shard = shard;
      for (int position : shard.positions()) {
        ShareRequest.Entry entry = request.entries().get(position);
        boolean fetches = mayFetch && fetches(position);
        List<Acknowledgement> acknowledgements =
            isFirstRound ? entry.acknowledgements() : List.of();
        Action action =
            fetches
                ? Action.FETCH
                : isFirstRound && entry.action() != Action.FETCH ? entry.action() : Action.NONE;
        if (action != Action.NONE || !acknowledgements.isEmpty()) {
          positions.add(position);
          entries.add(new ShareRequest.Entry(entry.partition(), acknowledgements, action));
          fetchesAny |= fetches;
        }
      }
    }

    void send(int waitMs) {
      ShareLimits limits =
          shard.equals(taking) ? request.limits() : request.limits().withAtMost(0, 0);
      send(
          id ->
              new ShardRequest.Share(
                  id,
                  replyTo(),
                  new ShareRequest(
                      request.worker(),
                      entries,
                      limits,
                      waitMs,
                      request.imageVersion(),
                      request.deadlineNanos(),
                      request.reason())));
    }

    /** The version of its request keeps this behind it, if that waits for an image. */
    void finish() {
      if (fetchesAny && !isFinishing) {
        isFinishing = true;
        port.sender()
            .send(
                new ShardRequest.Forget(
                    correlationId(), replyTo(), request.imageVersion(), request.deadlineNanos()));
      }
    }

    @Override
    void replied(BusReply reply) {
      end();
      gather(((ShardReply.Shared) reply).results());
    }

    @Override
    void late(BusReply reply) {
      end();
      if (request.limits().hand() != Hand.UNKNOWN && request.worker().connectionId() > 0) {
        reply.discard(); // The caller has disowned this fetch, so the records may be another's.
      } else {
        returnRecords(entries, ((ShardReply.Shared) reply).results());
      }
    }

    @Override
    void timedOut() {
      finish();
      abandon();
      refused(ErrorCode.REQUEST_TIMED_OUT, "the partition's leader did not answer in time");
    }

    @Override
    void lost(boolean mayHaveLeft) {
      if (mayHaveLeft
          && entries.stream()
              .anyMatch(entry -> Acknowledgement.anyReturns(entry.acknowledgements()))) {
        refused(ErrorCode.UNKNOWN_OUTCOME, "lost the connection to the partition's leader");
      } else {
        super.lost(mayHaveLeft);
      }
    }

    @Override
    void refused(ErrorCode error, String reason) {
      gather(entries.stream().map(entry -> ShareResult.failed(entry, error, reason)).toList());
    }

    private void gather(List<ShareResult> answered) {
      for (int i = 0; i < answered.size(); i++) {
        int position = positions.get(i);
        Fetched fetched = answered.get(i).fetched();
        results[position] =
            isFirstRound
                ? answered.get(i)
                : new ShareResult(results[position].acknowledged(), fetched);
        isRoundOver |= asksAll && (fetched.isAvailable() || fetched.endsFetch());
      }
      parts.remove(this);
      proceed();
    }
  }
}
