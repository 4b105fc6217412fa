package io.millrace.cli.link;

import io.millrace.cli.common.AdminSession;
import io.millrace.cli.common.Escapes;
import io.millrace.cli.common.StopRequest;
import io.millrace.client.LinksAdmin;
import io.millrace.model.ErrorCode;
import io.millrace.model.StreamException;
import io.millrace.model.link.ComparisonRequest;
import io.millrace.model.link.LinkComparison;
import io.millrace.model.link.LinkDescription;
import io.millrace.model.link.MirrorState;
import io.vertx.core.Future;
import java.io.PrintWriter;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import picocli.CommandLine.Option;

/** One run of {@code link promote}: the comparison, and the wait for the switch. */
final class LinkPromotion {
  private final LinksAdmin links;
  private final LinkCommand.Target target;
  private final Options options;
  private final PrintWriter err;
  private final Set<String> told = new HashSet<>();
  private String waitsFor = "";
  private boolean wasOpen;

  /** The options of the command. */
  static final class Options {
    @Option(
        names = "--dry-run",
        description =
            "Only compare the clusters. Exits with code 5 if anything differs or was missed.")
    boolean dryRun;

    @Option(
        names = "--records",
        description = "Also compare the records, which reads all of them on both clusters.")
    boolean records;

    @Option(
        names = "--accept",
        paramLabel = "KIND:NAME",
        description = "Accept this difference, such as group:billing; may be repeated.")
    List<String> accepted = new ArrayList<>();

    @Option(
        names = "--timeout",
        paramLabel = "SECONDS",
        description = "Cancel the promotion after this time (default: ${DEFAULT-VALUE}).",
        defaultValue = "300")
    long seconds;
  }

  LinkPromotion(LinksAdmin links, LinkCommand.Target target, Options options, PrintWriter err) {
    this.links = links;
    this.target = target;
    this.options = options;
    this.err = err;
  }

  LinkComparison compare() throws InterruptedException {
    LinkComparison now =
        AdminSession.await(
            links.compare(
                target.name,
                new ComparisonRequest("", target.topics, options.accepted, options.records)));
    long toldPercent = -1;
    while (!now.isDone()) {
      long percent =
          now.totalOffsets() == 0 ? -1 : 100 * now.comparedOffsets() / now.totalOffsets();
      if (percent > toldPercent) {
        err.println("comparing records: %s%% of %s offsets".formatted(percent, now.totalOffsets()));
        toldPercent = percent;
      }
      now = AdminSession.await(links.compare(target.name, ComparisonRequest.of(now.id())));
    }
    return now;
  }

  /**
   * The comparison that spares the wait for a promotion that cannot end. Without one the promotion
   * may begin all the same, since the server compares again.
   */
  Optional<LinkComparison> compareFirst() throws InterruptedException {
    LinkDescription link = AdminSession.await(links.describe(target.name));
    wasOpen = isOpen(link);
    if (link.mirrors().isEmpty() || !wasOpen) {
      return Optional.empty();
    }
    try {
      return Optional.of(compare());
    } catch (StreamException e) {
      if (options.records || !isLeftToServer(e)) {
        throw e;
      }
      tell(String.valueOf(e.getMessage()));
      return Optional.empty();
    }
  }

  private static boolean isLeftToServer(StreamException e) {
    return e.code() == ErrorCode.POLICY_VIOLATION
        || e.code() == ErrorCode.NOT_FOUND
        || e.code().retriable();
  }

  /** The comparison by which the server has promoted; empty if it has none to show. */
  Optional<LinkComparison> lastComparison() throws InterruptedException {
    try {
      return wasOpen
          ? AdminSession.unless(
              ErrorCode.NOT_FOUND,
              links.compare(target.name, ComparisonRequest.of(ComparisonRequest.OF_PROMOTION)))
          : Optional.empty();
    } catch (StreamException e) {
      err.println("the comparison cannot be shown: " + e.getMessage());
      return Optional.empty();
    }
  }

  /**
   * Promotes, and calls that off at Ctrl-C.
   *
   * @throws StreamException POLICY_VIOLATION if it was called off
   */
  LinkDescription promote() throws InterruptedException {
    try (StopRequest stop = new StopRequest()) {
      CompletableFuture<?> stopped = stop.wanted().toCompletableFuture();
      try {
        LinkDescription link = await(stopped);
        if (stopped.isDone()) {
          err.println("interrupted too late: %s is promoted".formatted(target));
        }
        return link;
      } catch (StreamException e) {
        if (stopped.isDone()) {
          err.println("interrupted: " + e.getMessage()); // The process ends with this block.
        }
        throw e;
      } finally {
        err.flush();
      }
    }
  }

  private LinkDescription await(CompletableFuture<?> stopped) throws InterruptedException {
    AdminSession.await(
        links.promote(
            target.name,
            target.topics,
            options.accepted,
            TimeUnit.SECONDS.toMillis(Math.max(0, options.seconds))));
    LinkDescription last;
    LinkDescription link;
    try {
      last =
          LinkCommand.await(
              links,
              target.name,
              options.seconds,
              now -> {
                tell(now.status().waitsFor());
                return stopped.isDone()
                    || !target.has(now, MirrorState.PROMOTING::equals)
                    || target.has(now, MirrorState.STOPPED::equals);
              });
      link = isOpen(last) ? callOff(last) : last;
    } catch (StreamException e) {
      throw new StreamException(
          e.code(),
          "%s; the promotion may continue, and 'millrace link resume %s' cancels it"
              .formatted(e.getMessage(), target.name),
          e);
    }
    if (isOpen(link)) {
      String why =
          waitsFor.isEmpty() || target.has(last, MirrorState.STOPPED::equals)
              ? last.cause()
              : waitsFor;
      throw new StreamException(
          ErrorCode.POLICY_VIOLATION,
          "the promotion is cancelled, and the mirrors stay read-only"
              + (why.isEmpty() ? "" : ": " + Escapes.show(why)));
    } else if (target.topics.isEmpty()
        ? link.state() == MirrorState.FAILED_OVER
        : target.has(link, MirrorState.FAILED_OVER::equals)) {
      throw new StreamException(
          ErrorCode.POLICY_VIOLATION,
          "%s was failed over meanwhile; 'millrace link describe %s' shows what is missing"
              .formatted(target, target.name));
    }
    return link;
  }

  private void tell(String obstacle) {
    if (!obstacle.isEmpty()) {
      waitsFor = obstacle;
      if (options.seconds > 0 && told.add(obstacle.replaceAll("\\d+", ""))) {
        err.println("waiting: " + Escapes.show(obstacle));
      }
    }
  }

  private boolean isOpen(LinkDescription link) {
    return target.has(link, state -> !state.isEnded());
  }

  /** Returns the link as it is afterwards: the promotion may have ended in the meantime. */
  private LinkDescription callOff(LinkDescription last) throws InterruptedException {
    List<String> promoting =
        target.mirrors(last).stream()
            .filter(mirror -> mirror.state() == MirrorState.PROMOTING)
            .map(LinkDescription.Mirror::topic)
            .toList();
    Future<Void> resumed =
        target.has(last, MirrorState.PROMOTING::equals)
            ? links.switchTo(
                target.name, MirrorState.COPYING, target.topics.isEmpty() ? List.of() : promoting)
            : Future.succeededFuture();
    LinkDescription link =
        AdminSession.await(resumed.transform(done -> links.describe(target.name)));
    if (isOpen(link)) {
      AdminSession.await(resumed);
    }
    return link;
  }
}
