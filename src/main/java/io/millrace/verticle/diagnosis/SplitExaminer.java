package io.millrace.verticle.diagnosis;

import io.millrace.bus.client.NodeReportClient;
import io.millrace.bus.report.Reports;
import io.millrace.bus.report.TopicClientsReport;
import io.millrace.bus.request.OffsetsRequest;
import io.millrace.diagnosis.Problem;
import io.millrace.diagnosis.SplitProblems;
import io.millrace.model.ErrorCode;
import io.millrace.model.OffsetResult;
import io.millrace.model.StreamException;
import io.millrace.model.TopicName;
import io.millrace.model.control.ControllerCommand;
import io.millrace.model.image.ClusterImage;
import io.millrace.model.image.TopicImage;
import io.vertx.core.Future;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import java.util.stream.IntStream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The finder of stuck splits, and of busy topics with too few partitions.
 *
 * <p>Threading: one event loop.
 */
final class SplitExaminer {
  private static final Logger LOG = LoggerFactory.getLogger(SplitExaminer.class);
  private static final int MAX_NOTES = 5;

  private final Function<ControllerCommand.BeginSplit, Future<?>> controller;
  private final NodeReportClient reports;
  private List<Note> notes = List.of();

  private record Note(TopicImage topic, Problem problem) {}

  SplitExaminer(
      Function<ControllerCommand.BeginSplit, Future<?>> controller, NodeReportClient reports) {
    this.controller = controller;
    this.reports = reports;
  }

  /** Checks whether these topics could be split, which takes too long for a report. */
  void onBusy(List<String> names, ClusterImage image) {
    List<Future<Note>> checks =
        names.stream()
            .flatMap(name -> image.topic(new TopicName(name)).stream())
            .filter(topic -> SplitProblems.hasFewPartitions(topic, image))
            .limit(MAX_NOTES)
            .map(topic -> check(topic, image).map(problem -> new Note(topic, problem)))
            .toList();
    Future.join(checks)
        .onFailure(cause -> LOG.debug("cannot check the split of a busy topic", cause))
        .onComplete(
            done -> notes = checks.stream().filter(Future::succeeded).map(Future::result).toList());
  }

  private Future<Problem> check(TopicImage topic, ClusterImage image) {
    return controller
        .apply(new ControllerCommand.BeginSplit(topic.name(), topic.partitions().size(), true))
        .compose(valid -> TopicClientsReport.ask(reports, topic.id()))
        .map(clients -> advise(topic, image, clients))
        .recover(
            cause ->
                StreamException.of(cause).code() == ErrorCode.POLICY_VIOLATION
                    ? Future.succeededFuture(
                        SplitProblems.unsplittable(
                            topic, image, String.valueOf(cause.getMessage())))
                    : Future.failedFuture(cause));
  }

  private static Problem advise(
      TopicImage topic, ClusterImage image, Reports<TopicClientsReport> clients) {
    Collection<TopicClientsReport> all = clients.byNode().values();
    if (all.stream().anyMatch(node -> !node.orderedQueues().isEmpty())) {
      return SplitProblems.unsplittable(topic, image, "an ordered queue reads the topic");
    }
    return SplitProblems.splittable(
        topic,
        image,
        !clients.missing().isEmpty()
            || all.stream()
                .anyMatch(
                    node ->
                        !node.isComplete()
                            || !node.writers().isEmpty()
                            || !node.kafkaGroups().isEmpty()));
  }

  /** The notes on the topics that have not changed since their check. */
  List<Problem> notes(ClusterImage image) {
    return notes.stream()
        .filter(note -> image.topic(note.topic.id()).equals(Optional.of(note.topic)))
        .map(Note::problem)
        .toList();
  }

  /** Asks the parents of unfinished splits for their boundaries, as the controller does. */
  static Future<List<Problem>> stuck(
      ClusterImage image,
      Function<List<OffsetsRequest.Entry>, Future<List<OffsetResult>>> leaders) {
    List<Future<Optional<Problem>>> all = new ArrayList<>();
    for (TopicImage topic : image.topics()) {
      if (topic.splits().isInProgress()) {
        int parents = topic.partitions().size();
        all.add(
            leaders
                .apply(
                    IntStream.range(0, parents)
                        .mapToObj(
                            parent ->
                                OffsetsRequest.Entry.splitBoundary(
                                    topic.partitionId(parent), parents))
                        .toList())
                .map(ends -> firstWait(topic, ends)));
      }
    }
    return Future.all(all)
        .map(done -> all.stream().flatMap(each -> each.result().stream()).toList());
  }

  private static Optional<Problem> firstWait(TopicImage topic, List<OffsetResult> ends) {
    return IntStream.range(0, ends.size())
        .filter(parent -> ends.get(parent).error() != ErrorCode.NONE)
        .mapToObj(parent -> SplitProblems.waiting(topic, parent, ends.get(parent).error()))
        .findFirst();
  }
}
