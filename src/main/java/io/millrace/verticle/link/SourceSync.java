package io.millrace.verticle.link;

import io.millrace.link.MirrorTopics;
import io.millrace.link.ShownNames;
import io.millrace.link.Source;
import io.millrace.link.SourceException;
import io.millrace.link.TopicComparison;
import io.millrace.model.InternalTopics;
import io.millrace.model.PartitionId;
import io.millrace.model.TopicName;
import io.millrace.model.image.NodeSettings;
import io.millrace.model.image.TopicImage;
import io.millrace.model.link.LagCause;
import io.millrace.model.link.LinkChange;
import io.millrace.model.link.LinkImage;
import io.millrace.model.link.LinkStatus;
import io.millrace.model.link.MirrorState;
import io.millrace.model.link.MirrorStatus;
import io.vertx.core.Future;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.slf4j.event.Level;

/**
 * The work of a link with its source: in each round it copies topics, then groups' offsets, and
 * then ends a promotion for which nothing is missing.
 *
 * <p>Threading: the verticle's context; {@link #status} any thread.
 */
final class SourceSync {
  private static final Logger LOG = LoggerFactory.getLogger(SourceSync.class);
  private static final int MAX_NOTES = 100;

  private final LinkEnvironment node;
  private final String name;
  private final OffsetCopier offsets;
  private final Promotion promotion;
  private final SourceWatch watch;
  private volatile LinkStatus status = LinkStatus.UNKNOWN;

  /** The findings of one round. */
  private final class Round {
    final Map<String, String> notes = new TreeMap<>();

    /** The topics that match and get no mirror by design; their notes displace no others. */
    final Map<String, String> leftOut = new TreeMap<>();

    long syncedMs = status.syncedMs();
    int groups = status.groups();
    String problem = "";
    String waitsFor = "";

    /** An obstacle to a promotion that is known without a comparison. */
    String pending = "";

    void noteGroups() {
      offsets.notCopied().forEach((group, why) -> note("group " + group, why));
      offsets
          .repeatedJobs()
          .forEach((queue, what) -> note("queue " + queue, LinkStatus.LEFT_OUT + what));
    }

    void note(String topic, String sentence) {
      if (notes.size() < MAX_NOTES) {
        notes.put(topic, sentence);
      }
    }
  }

  SourceSync(LinkEnvironment node, String name) {
    this.node = node;
    this.name = name;
    this.offsets = new OffsetCopier(node);
    this.promotion = new Promotion(node, name);
    this.watch = new SourceWatch(node, name);
  }

  LinkStatus status() {
    return status;
  }

  Promotion promotion() {
    return promotion;
  }

  /** The notes of the last round, with those on all groups however many they are. */
  Map<String, String> reasons() {
    return reasons(status.notes());
  }

  private Map<String, String> reasons(Map<String, String> notes) {
    Map<String, String> all = new HashMap<>(notes);
    offsets.notCopied().forEach((group, why) -> all.put("group " + group, why));
    return all;
  }

  Future<Void> round() {
    LinkImage link = node.image().requireLink(name);
    Round round = new Round();
    boolean copies = link.state().copies() || !node.mirrorsOf(name, MirrorState::copies).isEmpty();
    if (!copies) {
      round.notes.putAll(status.notes());
    }
    round.notes.remove(LinkStatus.PROMOTION);
    promotion.calledOff().ifPresent(why -> round.note(LinkStatus.PROMOTION, why));
    return (copies ? sync(link, round) : Future.<Void>succeededFuture())
        .onFailure(
            failure -> {
              round.problem = String.valueOf(failure.getMessage());
              round.noteGroups(); // A failover from a lost source has to name them.
            })
        .transform(synced -> publish(round, status.stillWritten()))
        .compose(published -> watch.stillWritten())
        .compose(written -> publish(round, written));
  }

  private Future<Void> publish(Round round, List<String> stillWritten) {
    if (!round.problem.equals(status.problem())) {
      LOG.atLevel(round.problem.isEmpty() ? Level.INFO : Level.WARN)
          .log(
              "link {}: {}", name, round.problem.isEmpty() ? "its problem is over" : round.problem);
    }
    String waitsFor =
        !promotion.isUnderWay() ? "" : round.waitsFor.isEmpty() ? round.problem : round.waitsFor;
    status =
        new LinkStatus(
            round.syncedMs, round.problem, round.groups, round.notes, waitsFor, stillWritten);
    return Future.succeededFuture();
  }

  private Future<Void> sync(LinkImage link, Round round) {
    boolean promotes = promotion.isUnderWay();
    Future<Map<PartitionId, MirrorStatus>> before =
        promotes ? node.statuses(name) : Future.succeededFuture(Map.of());
    return before
        .compose(statuses -> followTopics(link, round))
        .compose(followed -> offsets.copy(link))
        .compose(
            copied -> {
              round.syncedMs = node.time().wallClockMs();
              round.groups = copied.groups();
              round.problem = copied.problem();
              round.noteGroups();
              round.leftOut.forEach((topic, why) -> round.note(topic, LinkStatus.LEFT_OUT + why));
              node.mirrorsOf(name, MirrorState.PROMOTING::equals).stream()
                  .flatMap(mirror -> offsets.obstacle(link, mirror).stream())
                  .findFirst()
                  .ifPresent(obstacle -> round.pending = obstacle);
              return promotes && round.problem.isEmpty() && round.pending.isEmpty()
                  ? promote(round, before.result())
                  : Future.succeededFuture(promotes ? round.pending : "");
            })
        .onSuccess(waitsFor -> round.waitsFor = waitsFor)
        .mapEmpty();
  }

  /** Publishes the round first, since whoever sees the switch takes the status for its result. */
  private Future<String> promote(Round round, Map<PartitionId, MirrorStatus> statuses) {
    round.waitsFor = status.waitsFor();
    return publish(round, status.stillWritten())
        .compose(published -> promotion.proceed(statuses, reasons(round.notes)))
        .onFailure(failure -> round.waitsFor = "");
  }

  private Future<Void> followTopics(LinkImage link, Round round) {
    MirrorTopics choice = MirrorTopics.of(link, node.settings(), node.image());
    Map<String, TopicImage> mirrors = new HashMap<>();
    node.image()
        .mirrorsOf(name)
        .forEach(topic -> mirrors.put(topic.mirror().orElseThrow().source().value(), topic));
    Predicate<String> wanted =
        topic ->
            mirrors.containsKey(topic)
                ? mirrors.get(topic).mirror().orElseThrow().state().copies()
                : link.state().copies() && choice.isWanted(topic);
    ShownNames shown = new ShownNames(wanted);
    return node.ask(name, source -> source.topics(shown))
        .compose(
            catalog -> {
              if (catalog.clusterId().equals(node.image().clusterId())) {
                throw new SourceException(
                    LagCause.REFUSED, link.source() + " is this cluster itself");
              }
              catalog.problems().forEach((topic, why) -> round.note(topic, "not copied: " + why));
              noteVanished(mirrors, shown.all(), round);
              if (link.state().copies()) {
                noteUnmirrored(choice, mirrors.keySet(), shown.all(), round);
              }
              return node.inTurn(
                  catalog.topics().iterator(),
                  topic -> follow(choice, topic, mirrors.get(topic.name().value()), round));
            });
  }

  private static void noteVanished(
      Map<String, TopicImage> mirrors, Set<String> shown, Round round) {
    mirrors.forEach(
        (topic, mirror) -> {
          MirrorState state = mirror.mirror().orElseThrow().state();
          if (state.copies() && !shown.contains(topic)) {
            String why =
                "not copied: the source does not show this topic any more; "
                    + TopicComparison.wayOut(mirror);
            round.note(topic, why);
            if (state == MirrorState.PROMOTING) {
              round.pending = topic + " is " + why;
            }
          }
        });
  }

  private static void noteUnmirrored(
      MirrorTopics choice, Set<String> mirrored, Set<String> shown, Round round) {
    for (String topic : choice.namedButNotIn(shown)) {
      if (!mirrored.contains(topic)) {
        round.note(
            topic, "not copied: the source has no such topic, or the link's user may not see it");
      }
    }
    for (String topic : shown) {
      if (choice.matches(topic)
          && !mirrored.contains(topic)
          && !new TopicName(topic).isInternal()) {
        choice.whyLeftOut(topic).ifPresent(why -> round.leftOut.put(topic, why));
      }
    }
  }

  private Future<Void> follow(
      MirrorTopics choice, Source.Topic topic, @Nullable TopicImage mirror, Round round) {
    if (mirror == null && MirrorTopics.isMirror(topic)) {
      round.leftOut.put(topic.name().value(), "it is a mirror at the source");
      return Future.succeededFuture();
    }
    List<String> leftOut = new ArrayList<>();
    long nowMs = node.time().wallClockMs();
    LinkChange.FollowSource change =
        choice.follow(topic, choice.behindSinceMs(node.image(), topic, nowMs), leftOut);
    String refusal =
        (mirror == null
                ? choice.reused(node.image(), topic)
                : Optional.of(mirror).filter(here -> here.mirror().orElseThrow().state().copies()))
            .flatMap(
                here ->
                    choice.whyNotFollowed(
                        here, change, new NodeSettings(node.settings(), node::image), nowMs))
            .orElse(null);
    if (refusal != null && mirror == null) {
      round.note(topic.name().value(), "not copied: " + refusal);
      return Future.succeededFuture();
    } else if (refusal != null && mirror != null) {
      LOG.error("a mirror has stopped: link={} topic={} cause={}", name, mirror.name(), refusal);
      return node.change(name, new LinkChange.NoteMirror(mirror.id(), refusal, 0, List.of()));
    }
    if (!leftOut.isEmpty()) {
      round.note(topic.name().value(), "a setting is not copied: " + String.join("; ", leftOut));
    }
    return mirror != null && !choice.isDue(mirror, change)
        ? Future.succeededFuture()
        : node.change(name, change)
            .recover(
                failure -> {
                  boolean isKnownHere =
                      topic.name().equals(InternalTopics.SCHEMAS)
                          && node.image().topic(topic.name()).isPresent();
                  if (mirror == null && isKnownHere) {
                    // Two clusters that link each other both have a registry.
                    round.note(
                        topic.name().value(),
                        "not copied: this cluster has schemas of its own; if that is meant, give the link schemas=false");
                  } else {
                    round.note(topic.name().value(), "not copied: " + failure.getMessage());
                  }
                  return Future.succeededFuture();
                });
  }
}
