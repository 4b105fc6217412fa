package io.millrace.diagnosis;

import io.millrace.diagnosis.Problem.Evidence;
import io.millrace.diagnosis.Problem.Kind;
import io.millrace.model.PartitionId;
import io.millrace.model.TimeSource;
import io.millrace.model.TopicName;
import io.millrace.model.image.ClusterImage;
import io.millrace.model.image.TopicImage;
import io.millrace.model.link.LinkImage;
import io.millrace.model.link.LinkStatus;
import io.millrace.model.link.MirrorImage;
import io.millrace.model.link.MirrorState;
import io.millrace.model.link.MirrorStatus;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;

/**
 * The rules that find links which do not copy all that they should.
 *
 * @param partitions those of mirrors that this node leads
 * @param links those that this node supervises
 * @param delayMs a smaller lag is nothing to report
 */
public record LinkProblems(
    Supplier<Map<PartitionId, MirrorStatus>> partitions,
    Supplier<Map<String, LinkStatus>> links,
    long delayMs,
    TimeSource time)
    implements ProblemSource {
  private static final long GAP_SHOWN_MS = TimeUnit.DAYS.toMillis(1);
  private static final int MAX_NAMED = 5;

  @Override
  public List<Problem> problems(ClusterImage image) {
    List<Problem> problems = new ArrayList<>();
    for (LinkImage link : image.links().values()) {
      for (TopicImage topic : image.mirrorsOf(link.name())) {
        MirrorImage mirror = topic.mirror().orElseThrow();
        if (mirror.state() == MirrorState.STOPPED) {
          problems.add(stopped(topic, mirror));
        } else if (mirror.isReadOnly()) {
          behind(topic, mirror).ifPresent(problems::add);
        }
        missed(topic, mirror).ifPresent(problems::add);
      }
      LinkStatus status = links.get().getOrDefault(link.name(), LinkStatus.UNKNOWN);
      waiting(link, status).or(() -> incomplete(link, status)).ifPresent(problems::add);
      if (!status.stillWritten().isEmpty()) {
        problems.add(stillWritten(link, status.stillWritten()));
      }
    }
    return problems;
  }

  private static Problem stopped(TopicImage topic, MirrorImage mirror) {
    return ofMirror(
        Kind.MIRROR_STOPPED,
        topic,
        "Mirror %s of link %s has stopped.".formatted(topic.name(), mirror.link()),
        Sentences.sentence(mirror.reason()),
        ("Its records are kept. Delete the topic to mirror it again from the start, or make it"
                + " writable as it is with 'millrace link failover %s --topic %s'.")
            .formatted(mirror.link(), topic.name()));
  }

  private Optional<Problem> behind(TopicImage topic, MirrorImage mirror) {
    long nowMs = time.wallClockMs();
    List<MirrorStatus> led =
        topic.partitions().stream()
            .map(each -> partitions.get().get(topic.partitionId(each.partition())))
            .filter(Objects::nonNull)
            .toList();
    MirrorStatus worst =
        led.stream().max(Comparator.comparingLong(status -> status.behindMs(nowMs))).orElse(null);
    if (worst == null || worst.behindMs(nowMs) <= delayMs) {
      return Optional.empty();
    }
    long lag = led.stream().mapToLong(status -> Math.max(0, status.end().lag())).sum();
    String cause =
        mirror.state() == MirrorState.PAUSED
            ? "It is paused."
            : worst.reason().isEmpty()
                ? "The source has records that are not copied yet, or is not responding."
                : Sentences.sentence(worst.reason());
    return Optional.of(
        ofMirror(
            Kind.MIRROR_BEHIND,
            topic,
            "Mirror %s of link %s is %s behind its source, by at least %s."
                .formatted(
                    topic.name(),
                    mirror.link(),
                    Quantities.duration(worst.behindMs(nowMs)),
                    Quantities.count(lag, "record")),
            cause,
            "A failover now would lose these records. The mirror catches up automatically once"
                + " the cause is fixed."));
  }

  /** What the source had deleted before the first record was copied is nothing to report. */
  private Optional<Problem> missed(TopicImage topic, MirrorImage mirror) {
    return mirror.gaps().stream()
        .filter(gap -> gap.fromOffset() > 0 && time.wallClockMs() - gap.foundMs() < GAP_SHOWN_MS)
        .reduce((older, newer) -> newer)
        .map(
            gap ->
                ofMirror(
                        Kind.MIRROR_MISSED_RECORDS,
                        topic,
                        "Mirror %s is missing offsets %s to %s of partition %s."
                            .formatted(
                                topic.name(),
                                gap.fromOffset(),
                                gap.endOffset() - 1,
                                gap.partition()),
                        "The source deleted them before they were copied.",
                        "Set the source's retention longer than the link's greatest expected"
                            + " lag.")
                    .since(gap.foundMs()));
  }

  private static Optional<Problem> incomplete(LinkImage link, LinkStatus status) {
    List<Evidence> notes =
        new TreeMap<>(status.notes())
            .entrySet().stream()
                .filter(note -> !note.getValue().startsWith(LinkStatus.LEFT_OUT))
                .limit(MAX_NAMED)
                .map(note -> new Evidence(note.getKey(), note.getValue()))
                .toList();
    if (!link.state().copies() || (status.problem().isEmpty() && notes.isEmpty())) {
      return Optional.empty();
    }
    return Optional.of(
        ofLink(
            Kind.LINK_INCOMPLETE,
            link,
            "Link %s is not copying all topics, settings and offsets from %s."
                .formatted(link.name(), link.source()),
            Sentences.sentence(
                status.problem().isEmpty()
                    ? subject(notes.get(0).name()) + ": " + notes.get(0).value()
                    : status.problem()),
            notes,
            "The link retries automatically. To change its settings, run 'millrace link alter'."));
  }

  private static String subject(String key) {
    return TopicName.isValid(key) ? "topic " + key : key;
  }

  private static Optional<Problem> waiting(LinkImage link, LinkStatus status) {
    return status.waitsFor().isEmpty()
        ? Optional.empty()
        : Optional.of(
            ofLink(
                Kind.LINK_INCOMPLETE,
                link,
                "The promotion of link %s has started and is blocked.".formatted(link.name()),
                Sentences.sentence(status.waitsFor()),
                List.of(),
                ("It completes automatically once the cause is fixed. To cancel it, run 'millrace"
                        + " link resume %s'.")
                    .formatted(link.name())));
  }

  private static Problem stillWritten(LinkImage link, List<String> topics) {
    return ofLink(
        Kind.SOURCE_STILL_WRITTEN,
        link,
        "The source of link %s still receives writes, although mirroring has ended for %s."
            .formatted(
                link.name(),
                String.join(", ", topics.subList(0, Math.min(MAX_NAMED, topics.size())))),
        "A producer still uses the old cluster's address, and its records are not copied.",
        List.of(),
        "Point the producer at this cluster, and resend its records from the source offsets that"
            + " the link shows.");
  }

  private static Problem ofMirror(
      Kind kind, TopicImage topic, String text, String cause, String todo) {
    String link = topic.mirror().orElseThrow().link();
    return new Problem(
        kind,
        List.of("topic " + topic.name(), "link " + link),
        Problem.SINCE_SEEN,
        text,
        cause,
        List.of(),
        todo,
        "millrace link describe " + link,
        List.of(Resource.CLUSTER, Resource.topic(topic.name().value())));
  }

  private static Problem ofLink(
      Kind kind, LinkImage link, String text, String cause, List<Evidence> evidence, String todo) {
    return new Problem(
        kind,
        List.of("link " + link.name()),
        Problem.SINCE_SEEN,
        text,
        cause,
        evidence,
        todo,
        "millrace link describe " + link.name(),
        List.of(Resource.CLUSTER));
  }
}
