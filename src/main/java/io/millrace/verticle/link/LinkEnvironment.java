package io.millrace.verticle.link;

import io.millrace.bus.client.NodeClients;
import io.millrace.bus.report.LinkReport;
import io.millrace.link.Mirrors;
import io.millrace.link.Source;
import io.millrace.link.SourceException;
import io.millrace.model.NodeId;
import io.millrace.model.PartitionId;
import io.millrace.model.TimeSource;
import io.millrace.model.config.SettingValues;
import io.millrace.model.control.ControllerCommand;
import io.millrace.model.group.GroupReply;
import io.millrace.model.group.GroupRequest;
import io.millrace.model.image.ClusterImage;
import io.millrace.model.image.TopicImage;
import io.millrace.model.link.LinkChange;
import io.millrace.model.link.MirrorState;
import io.millrace.model.link.MirrorStatus;
import io.vertx.core.Context;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.Stream;

/**
 * The parts of the node that links use. The clients are of the verticle's context, and reach all
 * nodes.
 *
 * @param settings the broker's
 */
public record LinkEnvironment(
    Context context,
    NodeId self,
    SettingValues settings,
    NodeClients clients,
    Mirrors mirrors,
    TimeSource time) {
  private static final long TIMEOUT_NANOS = TimeUnit.SECONDS.toNanos(10);

  ClusterImage image() {
    return clients.image();
  }

  /** The mirrors of a link that are in such a state now. */
  List<TopicImage> mirrorsOf(String link, Predicate<MirrorState> state) {
    return image().mirrorsOf(link).stream()
        .filter(topic -> state.test(topic.mirror().orElseThrow().state()))
        .toList();
  }

  /** Asks a link's source; completes on the context. */
  <T> Future<T> ask(String link, Function<Source, CompletionStage<T>> question) {
    return Future.fromCompletionStage(question.apply(mirrors.source(link)), context)
        .recover(failure -> Future.failedFuture(SourceException.of(failure)));
  }

  /** The present status of a link's partitions. */
  Future<Map<PartitionId, MirrorStatus>> statuses(String link) {
    return LinkReport.ask(clients.reports(), image(), link, time.monotonicNanos())
        .map(LinkReport::partitions);
  }

  Future<Void> change(String link, LinkChange change) {
    return clients.metadata().execute(new ControllerCommand.ChangeLink(link, change)).mapEmpty();
  }

  /** Asks a group's coordinator; fails with the error of its reply. */
  <R extends GroupReply> Future<R> askGroup(GroupRequest<R> request) {
    return clients.groups().ask(request, deadlineNanos()).answer().map(GroupReply::requireSuccess);
  }

  long deadlineNanos() {
    return time.monotonicNanos() + TIMEOUT_NANOS;
  }

  /** Runs a step for each item, one after the other, until one fails. */
  <T> Future<Void> inTurn(Iterator<T> items, Function<T, Future<?>> step) {
    Promise<Void> done = Promise.promise();
    next(items, step, done);
    return done.future();
  }

  /** Runs a step for each item, so many at a time; ends when all have ended. */
  <T> Future<Void> sideBySide(Iterator<T> items, int count, Function<T, Future<?>> step) {
    return Future.join(Stream.generate(() -> inTurn(items, step)).limit(count).toList()).mapEmpty();
  }

  private <T> void next(Iterator<T> items, Function<T, Future<?>> step, Promise<Void> done) {
    if (items.hasNext()) {
      Future.succeededFuture(items.next())
          .compose(item -> step.apply(item).mapEmpty())
          .onSuccess(stepped -> context.runOnContext(later -> next(items, step, done)))
          .onFailure(done::fail);
    } else {
      done.complete();
    }
  }
}
