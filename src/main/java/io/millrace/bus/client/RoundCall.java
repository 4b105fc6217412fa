package io.millrace.bus.client;

import io.millrace.bus.LoopBus;
import io.millrace.bus.request.BusReply;
import io.millrace.bus.request.ProduceRequest;
import io.millrace.bus.request.ShardReply;
import io.millrace.bus.request.ShardRequest;
import io.millrace.model.BatchResult;
import io.millrace.model.ErrorCode;
import java.util.function.IntFunction;

/** The batches of a round for one shard of this node, which answers each as soon as it can. */
final class RoundCall extends ShardCall {
  private final ProduceRequest request;
  private final ShardSplit<ProduceRequest.Entry> split;
  private final PartitionClient.Results results;
  private final boolean[] isKnown;
  private int missing;

  RoundCall(
      LoopBus loop,
      ShardPort port,
      ProduceRequest request,
      ShardSplit<ProduceRequest.Entry> split,
      PartitionClient.Results results) {
    super(
        loop,
        port,
        ProduceCall.sizeBytes(split)
            + (long) split.entries().size() * ProduceRequest.WAITING_BATCH_BYTES,
        request.deadlineNanos());
    this.request = request;
    this.split = split;
    this.results = results;
    this.missing = split.entries().size();
    this.isKnown = new boolean[missing];
  }

  void start() {
    send(
        id ->
            new ShardRequest.Append(
                id,
                replyTo(),
                request.acks(),
                split.entries(),
                request.imageVersion(),
                request.deadlineNanos(),
                /* isAnsweredInParts= */ true));
  }

  @Override
  boolean endsAdmission(BusReply reply) {
    return !(reply instanceof ShardReply.PartlyAppended part) || part.results().size() == missing;
  }

  @Override
  void replied(BusReply reply) {
    if (endsAdmission(reply)) {
      end();
    }
    if (reply instanceof ShardReply.PartlyAppended part) {
      part.results().forEach(each -> report(each.index(), each.result()));
      results.onPause();
    } else {
      reportRest(((ShardReply.Appended) reply).results()::get);
    }
  }

  @Override
  void timedOut() {
    abandon();
    reportRest(index -> ProduceCall.giveUp(split.entries().get(index)));
  }

  @Override
  void refused(ErrorCode error, String reason) {
    split.entries().forEach(entry -> entry.batch().cancel());
    reportRest(_ -> BatchResult.failed(error, reason));
  }

  private void reportRest(IntFunction<BatchResult> resultOf) {
    for (int i = 0; i < isKnown.length; i++) {
      if (!isKnown[i]) {
        report(i, resultOf.apply(i));
      }
    }
    results.onPause();
  }

  private void report(int index, BatchResult result) {
    isKnown[index] = true;
    missing--;
    results.onResult(split.position(index), result);
  }
}
