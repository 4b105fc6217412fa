package io.millrace.verticle.link;

import io.millrace.model.ErrorCode;
import io.millrace.model.StreamException;
import io.millrace.model.link.ComparisonRequest;
import io.millrace.model.link.LinkComparison;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.TimeUnit;

/**
 * The comparisons that users have begun for one link. They are kept in memory only.
 *
 * <p>Threading: the verticle's context.
 */
final class Comparisons {
  private static final int MAX_KEPT = 4;

  /** The time for which an answer waits for the result, before it tells the progress. */
  private static final long ANSWER_MS = 1_000;

  /** The time without a question after which a comparison stops reading records. */
  private static final long ABANDONED_NANOS = TimeUnit.MINUTES.toNanos(2);

  private final LinkEnvironment node;
  private final String link;
  private final SourceSync sync;
  private final Map<String, Run> runs = new LinkedHashMap<>();
  private long begun;

  private final class Run {
    final Comparison comparison;
    final Set<Promise<Void>> waiting = new HashSet<>();
    final Future<LinkComparison> result;
    long askedNanos = node.time().monotonicNanos();

    Run(ComparisonRequest request) {
      comparison =
          new Comparison(
              node,
              node.image().requireLink(link),
              request,
              sync.reasons(),
              () -> node.time().monotonicNanos() - askedNanos < ABANDONED_NANOS);
      result =
          comparison.run().onComplete(done -> List.copyOf(waiting).forEach(Promise::tryComplete));
    }

    Future<LinkComparison> answer() {
      askedNanos = node.time().monotonicNanos();
      if (result.isComplete()) {
        return result;
      }
      Promise<Void> due = Promise.promise();
      waiting.add(due);
      node.context().owner().setTimer(ANSWER_MS, over -> due.tryComplete());
      return due.future()
          .compose(
              now -> {
                waiting.remove(due);
                return result.isComplete() ? result : Future.succeededFuture(comparison.progress());
              });
    }
  }

  Comparisons(LinkEnvironment node, String link, SourceSync sync) {
    this.node = node;
    this.link = link;
    this.sync = sync;
  }

  /**
   * @throws StreamException NOT_FOUND for an unknown id, POLICY_VIOLATION if too many run
   */
  Future<LinkComparison> answer(ComparisonRequest request) {
    if (request.id().equals(ComparisonRequest.OF_PROMOTION)) {
      return Future.succeededFuture(sync.promotion().comparison().orElseThrow(this::unknown));
    }
    Run run = request.id().isEmpty() ? begin(request) : runs.get(request.id());
    if (run == null) {
      throw unknown();
    }
    return run.answer();
  }

  private Run begin(ComparisonRequest request) {
    if (runs.size() >= MAX_KEPT) {
      runs.values()
          .remove(
              runs.values().stream()
                  .filter(run -> run.result.isComplete())
                  .findFirst()
                  .orElseThrow(this::busy));
    }
    String id = node.time().wallClockMs() + "-" + ++begun;
    Run run =
        new Run(new ComparisonRequest(id, request.topics(), request.accepted(), request.records()));
    runs.put(id, run);
    return run;
  }

  private StreamException busy() {
    return new StreamException(
        ErrorCode.POLICY_VIOLATION,
        "%s comparisons of link '%s' are running; wait for one".formatted(MAX_KEPT, link));
  }

  private StreamException unknown() {
    return new StreamException(
        ErrorCode.NOT_FOUND,
        "link '%s' has no such comparison; a new controller forgets them, so compare again"
            .formatted(link));
  }
}
