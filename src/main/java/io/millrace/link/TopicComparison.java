package io.millrace.link;

import io.millrace.model.InternalTopics;
import io.millrace.model.TopicName;
import io.millrace.model.config.LinkSettings;
import io.millrace.model.image.ClusterImage;
import io.millrace.model.image.TopicImage;
import io.millrace.model.link.LinkComparison.Kind;
import io.millrace.model.link.LinkComparison.Verdict;
import io.millrace.model.link.LinkImage;
import io.millrace.model.link.MirrorImage;
import io.millrace.model.link.MirrorState;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;

/** The comparison of the topics that a link's source shows with those here. */
public final class TopicComparison {
  private static final String SCHEMAS = InternalTopics.SCHEMAS.value();

  private final ClusterImage image;
  private final LinkImage link;
  private final MirrorTopics choice;
  private final Set<String> only;
  private final Map<String, String> notes;
  private final Findings findings;
  private final Map<String, TopicImage> mirrors = new TreeMap<>();
  private final Map<String, TopicImage> paired = new TreeMap<>();

  /**
   * @param only mirrors by their names here; empty for the whole link
   * @param notes by topic: why the link's last round did not copy it
   */
  public TopicComparison(
      ClusterImage image,
      LinkImage link,
      MirrorTopics choice,
      Set<String> only,
      Map<String, String> notes,
      Findings findings) {
    this.image = image;
    this.link = link;
    this.choice = choice;
    this.only = only;
    this.notes = notes;
    this.findings = findings;
    image
        .mirrorsOf(link.name())
        .forEach(topic -> mirrors.put(topic.mirror().orElseThrow().source().value(), topic));
  }

  /** The ways to go on with a mirror that can never equal its source. */
  public static String wayOut(TopicImage mirror) {
    return "delete the mirror, or keep it as it is with 'millrace link failover %s --topic %s'"
        .formatted(mirror.mirror().orElseThrow().link(), mirror.name());
  }

  /** Whether the source's topic of this name is compared, and so has to be described. */
  public boolean isCompared(String name) {
    TopicImage mirror = mirrors.get(name);
    return only.isEmpty()
        ? mirror != null || choice.isWanted(name)
        : mirror != null && only.contains(mirror.name().value());
  }

  /**
   * Adds a finding for each topic.
   *
   * @param shown the names of all topics of the source
   * @param catalog those that {@link #isCompared}
   * @return the mirrors whose partitions can be compared, by their names at the source
   */
  public Map<String, TopicImage> compare(Set<String> shown, Source.Catalog catalog) {
    catalog.topics().forEach(this::compare);
    catalog.problems().forEach(this::undescribed);
    for (String name : shown) {
      if (!isCompared(name)) {
        add(
            name,
            Verdict.LEFT_OUT,
            choice.whyLeftOut(name).orElse("it is not among the named mirrors"));
      }
    }
    mirrors.forEach(
        (name, mirror) -> {
          if (!shown.contains(name) && isCompared(name) && mirror.readOnlyMirror().isPresent()) {
            add(name, Verdict.DIFFERENT, "the source does not show it any more; " + wayOut(mirror));
          }
        });
    for (String name : choice.namedButNotIn(shown)) {
      if (only.isEmpty() && !mirrors.containsKey(name)) {
        findings.addDifference(
            Kind.TOPIC,
            name,
            "the link lists it, but the source has no such topic, or hides it from the link's user");
      }
    }
    return paired;
  }

  private void undescribed(String name, String why) {
    TopicImage mirror = mirrors.get(name);
    if (mirror != null && mirror.readOnlyMirror().isPresent()) {
      add(name, Verdict.BEHIND, why);
    } else {
      findings.addDifference(Kind.TOPIC, name, why);
    }
  }

  private void compare(Source.Topic topic) {
    String name = topic.name().value();
    TopicImage mirror = mirrors.get(name);
    if (mirror == null) {
      withoutMirror(topic);
      return;
    }
    MirrorImage origin = mirror.mirror().orElseThrow();
    boolean isOther = !origin.sourceId().isEmpty() && !origin.sourceId().equals(topic.id());
    if (origin.state().isEnded()) {
      add(name, Verdict.LEFT_OUT, "it is %s already".formatted(origin.state().text()));
      if (origin.state() == MirrorState.PROMOTED && !isOther && !MirrorTopics.isMirror(topic)) {
        paired.put(name, mirror);
      }
    } else if (origin.state() == MirrorState.STOPPED) {
      add(
          name,
          Verdict.DIFFERENT,
          "its mirror has stopped: %s; %s".formatted(origin.reason(), wayOut(mirror)));
    } else if (isOther) {
      add(name, Verdict.DIFFERENT, "it was created again at the source; " + wayOut(mirror));
    } else {
      paired.put(name, mirror);
      compareShape(topic, mirror);
    }
  }

  private void compareShape(Source.Topic topic, TopicImage mirror) {
    String name = topic.name().value();
    List<String> refused = new ArrayList<>();
    Map<String, String> due =
        link.settingChanges(
            mirror.name(), mirror.settings(), choice.follow(topic, 0, refused).settings());
    if (topic.leaderEpochs().size() != mirror.partitions().size()) {
      behind(
          name,
          "it has %s partitions at the source, and %s here"
              .formatted(topic.leaderEpochs().size(), mirror.partitions().size()));
    } else if (!due.isEmpty()) {
      behind(name, "it differs in " + String.join(", ", new TreeSet<>(due.keySet())));
    } else if (choice.whySmallerLimit(topic).isPresent()) {
      add(name, Verdict.DIFFERENT, choice.whySmallerLimit(topic).orElseThrow());
    } else if (!refused.isEmpty()) {
      add(
          name,
          Verdict.LEFT_OUT,
          "its records are copied, but not a setting: " + String.join("; ", refused));
    } else {
      add(name, Verdict.SAME, "");
    }
  }

  private void withoutMirror(Source.Topic topic) {
    String name = topic.name().value();
    TopicImage other =
        TopicName.isValid(link.settings().get(LinkSettings.PREFIX) + name)
            ? image.topic(link.mirrorName(topic.name())).orElse(null)
            : null;
    if (MirrorTopics.isMirror(topic)) {
      add(name, Verdict.LEFT_OUT, "it is a mirror at the source");
    } else if (other != null && !isReused(other, topic)) {
      if (name.equals(SCHEMAS)) {
        add(name, Verdict.LEFT_OUT, "this cluster has schemas of its own");
      } else {
        findings.addDifference(
            Kind.TOPIC,
            name,
            "it is not copied, since another topic '%s' exists here".formatted(other.name()));
      }
    } else if (link.state().isEnded()) {
      findings.addDifference(Kind.TOPIC, name, "it has no mirror, and the link has ended");
    } else {
      findings.addOfTopic(
          name, Kind.TOPIC, name, Verdict.BEHIND, notes.getOrDefault(name, "it has no mirror yet"));
    }
  }

  private boolean isReused(TopicImage here, Source.Topic topic) {
    return link.settings().get(LinkSettings.REUSE)
        && here.id().toString().equals(topic.settings().get(MirrorImage.SOURCE_ID_SETTING));
  }

  /** Whether the link copies the source's schemas, or is about to. */
  public boolean copiesSchemas(Source.Catalog catalog) {
    TopicImage mirror = mirrors.get(SCHEMAS);
    if (mirror != null) {
      return mirror.readOnlyMirror().filter(of -> of.state() != MirrorState.STOPPED).isPresent();
    }
    return !link.state().isEnded()
        && catalog.topics().stream()
            .filter(topic -> topic.name().value().equals(SCHEMAS) && !MirrorTopics.isMirror(topic))
            .anyMatch(
                topic -> image.topic(topic.name()).map(here -> isReused(here, topic)).orElse(true));
  }

  private void behind(String name, String detail) {
    add(name, Verdict.BEHIND, notes.containsKey(name) ? detail + "; " + notes.get(name) : detail);
  }

  private void add(String name, Verdict verdict, String detail) {
    findings.add(Kind.TOPIC, name, verdict, detail);
  }
}
