package io.millrace.verticle.link;

import io.millrace.link.MirrorTopics;
import io.millrace.model.InternalTopics;
import io.millrace.model.TopicPartition;
import io.millrace.model.config.LinkSettings;
import io.millrace.model.image.ClusterImage;
import io.millrace.model.image.TopicImage;
import io.millrace.model.link.LinkImage;
import io.millrace.model.link.MirrorImage;
import io.millrace.model.link.MirrorState;
import io.vertx.core.Future;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;
import java.util.stream.Collectors;

/**
 * The watch over a link's source after mirrors have ended, for producers that were forgotten.
 *
 * <p>Threading: the verticle's context.
 */
final class SourceWatch {
  static final long WATCH_MS = TimeUnit.MINUTES.toMillis(10);

  private final LinkEnvironment node;
  private final String name;

  /** The source's names of mirrors, kept so that one that is deleted here does not seem new. */
  private final Set<String> mirrored = new HashSet<>();

  SourceWatch(LinkEnvironment node, String name) {
    this.node = node;
    this.name = name;
  }

  /** The mirrors that have ended lately and whose source has grown, and the source's new topics. */
  Future<List<String>> stillWritten() {
    long sinceMs = node.time().wallClockMs() - WATCH_MS;
    Map<String, TopicImage> ended = new HashMap<>();
    for (TopicImage topic : node.mirrorsOf(name, MirrorState::isEnded)) {
      String source = topic.mirror().orElseThrow().source().value();
      mirrored.add(source);
      if (ending(topic).timeMs() > sinceMs) {
        ended.put(source, topic);
      }
    }
    if (ended.isEmpty()) {
      mirrored.clear();
      return Future.succeededFuture(List.of());
    }
    Predicate<String> watched = newTopics().or(ended::containsKey);
    // A topic that has become a mirror in turn grows by what is written here.
    return node.ask(name, source -> source.topics(watched))
        .map(
            catalog ->
                catalog.topics().stream()
                    .filter(topic -> !MirrorTopics.isMirror(topic))
                    .map(topic -> topic.name().value())
                    .collect(Collectors.toSet()))
        .compose(names -> node.ask(name, source -> source.endOffsets(names)))
        .map(theirs -> grown(ended, theirs));
  }

  /** The topics that would get a mirror if the link had not ended. */
  private Predicate<String> newTopics() {
    ClusterImage image = node.image();
    LinkImage link = image.requireLink(name);
    MirrorTopics choice = MirrorTopics.of(link, node.settings(), node.image());
    Set<String> known = new HashSet<>(mirrored);
    image.topic(InternalTopics.SCHEMAS).ifPresent(own -> known.add(own.name().value()));
    if (link.state() == MirrorState.FAILED_OVER) {
      // No comparison has named the topics that were never copied, since their names are taken
      // here.
      String prefix = link.settings().get(LinkSettings.PREFIX);
      image.topics().stream()
          .map(own -> own.name().value())
          .filter(own -> own.startsWith(prefix))
          .forEach(own -> known.add(own.substring(prefix.length())));
    }
    return topic ->
        link.state().isEnded()
            && !known.contains(topic)
            && choice.isWanted(topic)
            && !link.terms().accepted().contains("topic:" + topic);
  }

  private static List<String> grown(
      Map<String, TopicImage> ended, Map<TopicPartition, Long> theirs) {
    Set<String> grown = new TreeSet<>();
    theirs.forEach(
        (partition, end) -> {
          TopicImage mirror = ended.get(partition.topic().value());
          List<MirrorImage.PartitionEnd> ends = mirror == null ? List.of() : ending(mirror).ends();
          long known =
              partition.partition() < ends.size()
                  ? ends.get(partition.partition()).sourceEndOffset()
                  : 0;
          if (known >= 0 && end > known) {
            grown.add((mirror == null ? partition.topic() : mirror.name()).value());
          }
        });
    return List.copyOf(grown);
  }

  private static MirrorImage.Ending ending(TopicImage topic) {
    return topic.mirror().flatMap(MirrorImage::ending).orElseThrow();
  }
}
