package io.millrace.verticle.controller;

import io.millrace.metadata.ControllerDriver;
import io.millrace.metadata.MovePlanner;
import io.millrace.metadata.MoveSchedule;
import io.millrace.model.ByteRates;
import io.millrace.model.ErrorCode;
import io.millrace.model.MovePlan;
import io.millrace.model.NodeId;
import io.millrace.model.PartitionId;
import io.millrace.model.StreamException;
import io.millrace.model.TimeSource;
import io.millrace.model.control.ControllerCommand;
import io.millrace.model.control.DiskReport;
import io.vertx.core.Future;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The runner of {@link MovePlanner}s. They compute on a worker, so that the controller keeps
 * answering heartbeats. Equal questions share one computation.
 *
 * <p>Threading: the metadata verticle's context.
 */
final class MovePlanning {
  private static final Logger LOG = LoggerFactory.getLogger(MovePlanning.class);

  /** A result answers for so many times as long as it took, so that polling cannot fill a core. */
  private static final int REUSE_FACTOR = 4;

  /** The duration from which a computation's result is reused. */
  private static final long SLOW_NANOS = TimeUnit.MILLISECONDS.toNanos(500);

  private final ControllerDriver driver;
  private final MoveSchedule schedule;
  private final TimeSource time;
  private final Function<MovePlanner, Future<MovePlanner.Result>> worker;
  private final Map<ControllerCommand.PlanMoves, Future<Answer>> answers = new HashMap<>();
  private boolean isPlanning;

  private record Answer(MovePlanner.Result plan, long expiresNanos) {}

  MovePlanning(
      ControllerDriver driver,
      TimeSource time,
      Function<MovePlanner, Future<MovePlanner.Result>> worker) {
    this.driver = driver;
    this.schedule = driver.read(controller -> controller.brokers().moves());
    this.time = time;
    this.worker = worker;
  }

  void onReport(DiskReport report, Map<PartitionId, ByteRates> rates) {
    schedule.onReport(report, rates);
  }

  /** Computes the plan that the controller's maintenance waits for, if any. */
  void tick() {
    dropExpired();
    if (!isPlanning) {
      schedule.wantedPlan().ifPresent(this::plan);
    }
  }

  private void plan(MovePlanner planner) {
    isPlanning = true;
    worker
        .apply(planner)
        .onComplete(done -> isPlanning = false)
        .onSuccess(
            plan -> {
              LOG.info(
                  "planned moves: partitions={} bytesToCopy={} missingBytes={}",
                  plan.summary().moves(),
                  plan.summary().bytesToCopy(),
                  plan.summary().missingBytes());
              schedule.onPlanned(plan);
            })
        .onFailure(error -> LOG.error("cannot plan moves, will retry", error));
  }

  /** Starts a rebalance, and returns the number of its moves. */
  Future<Integer> rebalance() {
    requireReports();
    if (!schedule.needsPlans()) {
      return StageFuture.of(driver.execute(controller -> controller.brokers().rebalance()));
    }
    return preview(new ControllerCommand.PlanMoves(MovePlan.Action.REBALANCE, Optional.empty()))
        .compose(
            plan ->
                StageFuture.of(
                    driver.execute(controller -> controller.brokers().followPlan(plan))));
  }

  Future<MovePlanner.Result> preview(ControllerCommand.PlanMoves question) {
    if (question.action() != MovePlan.Action.CURRENT) {
      requireReports();
    }
    dropExpired();
    return answers.computeIfAbsent(question, this::compute).map(Answer::plan);
  }

  private Future<Answer> compute(ControllerCommand.PlanMoves question) {
    long startNanos = time.monotonicNanos();
    return worker
        .apply(schedule.preview(question))
        .map(
            plan -> {
              long nowNanos = time.monotonicNanos();
              long tookNanos = nowNanos - startNanos;
              return new Answer(
                  plan, nowNanos + (tookNanos < SLOW_NANOS ? 0 : REUSE_FACTOR * tookNanos));
            });
  }

  private void dropExpired() {
    answers
        .values()
        .removeIf(
            answer ->
                answer.failed()
                    || (answer.succeeded()
                        && answer.result().expiresNanos() - time.monotonicNanos() <= 0));
  }

  private void requireReports() {
    List<NodeId> missing = schedule.missingReports();
    if (!missing.isEmpty()) {
      throw new StreamException(
          ErrorCode.LEADER_NOT_AVAILABLE,
          "nodes " + missing + " have not reported their disk use yet; retry shortly");
    }
  }
}
