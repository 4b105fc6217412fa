package io.millrace.group;

import io.millrace.group.GroupRecord.ConsumerMemberValue;
import io.millrace.model.ErrorCode;
import io.millrace.model.StreamException;
import io.millrace.model.TopicId;
import io.millrace.model.TopicName;
import io.millrace.model.group.NamePattern;
import io.millrace.model.group.Reader;
import io.millrace.model.image.ClusterImage;
import io.millrace.model.image.ImageChanges;
import io.millrace.model.image.TopicImage;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/**
 * The topics that the members of one group subscribe to, resolved against the current cluster
 * image. Members with equal subscriptions share one result. A pattern is matched against every
 * topic once, and after that only against new topics, until ACLs change.
 */
final class TopicSubscriptions {
  private final Map<TopicSelection, Set<TopicId>> resolved = new HashMap<>();
  private final Map<PatternOfReader, PatternMatches> patterns = new HashMap<>();
  private final ReadRights rights;
  private ClusterImage image = ClusterImage.empty();

  TopicSubscriptions(ReadRights rights) {
    this.rights = rights;
  }

  /** A pattern, and the member whose rights limit it if ACLs bind it. */
  private record PatternOfReader(String regex, Optional<Reader> reader) {}

  /** A subscription: topic names and a pattern. */
  private record TopicSelection(List<String> names, PatternOfReader pattern) {
    static TopicSelection of(ConsumerMemberValue member) {
      return new TopicSelection(
          member.subscribedTopicNames(),
          new PatternOfReader(member.subscribedTopicRegex(), member.reader()));
    }
  }

  /** The existing topics that the member subscribes to. */
  Set<TopicId> topicsOf(ConsumerMemberValue member, ClusterImage current) {
    if (current != image) {
      image = current;
      resolved.clear();
    }
    return resolved.computeIfAbsent(TopicSelection.of(member), this::resolve);
  }

  /** The partition count of each topic that a member subscribes to. */
  Map<TopicId, Integer> partitionCounts(
      Collection<ConsumerMemberValue> members, ClusterImage current) {
    Set<TopicSelection> wishes = new HashSet<>();
    Map<TopicId, Integer> counts = new HashMap<>();
    for (ConsumerMemberValue member : members) {
      if (wishes.add(TopicSelection.of(member))) {
        for (TopicId topicId : topicsOf(member, current)) {
          current.topic(topicId).ifPresent(topic -> counts.put(topicId, topic.partitions().size()));
        }
      }
    }
    resolved.keySet().retainAll(wishes);
    patterns.keySet().removeIf(one -> wishes.stream().noneMatch(it -> it.pattern.equals(one)));
    return counts;
  }

  /** Whether the member subscribes to this topic name, whether the topic exists or not. */
  boolean wants(ConsumerMemberValue member, TopicName topic) {
    PatternOfReader pattern = TopicSelection.of(member).pattern();
    return member.subscribedTopicNames().contains(topic.value())
        || (!pattern.regex().isEmpty() && patternOf(pattern).regex.matches(topic.value()));
  }

  private Set<TopicId> resolve(TopicSelection selection) {
    Set<TopicId> topics = new HashSet<>();
    for (String name : selection.names()) {
      topicOf(name).ifPresent(topic -> topics.add(topic.id()));
    }
    if (!selection.pattern().regex().isEmpty()) {
      topics.addAll(patternOf(selection.pattern()).in(image));
    }
    return topics;
  }

  private PatternMatches patternOf(PatternOfReader pattern) {
    return patterns.computeIfAbsent(pattern, PatternMatches::new);
  }

  /** The topic of this name; empty for invalid names, which classic members may send. */
  private Optional<TopicImage> topicOf(String name) {
    try {
      return image.topic(new TopicName(name));
    } catch (StreamException e) {
      if (e.code() != ErrorCode.INVALID_TOPIC) {
        throw e;
      }
      return Optional.empty();
    }
  }

  /** The topics that a pattern matches, updated with the image. Internal topics never match. */
  private final class PatternMatches {
    final NamePattern regex;
    private final Optional<Reader> reader;
    private final Set<TopicId> matches = new HashSet<>();
    private ClusterImage seen = ClusterImage.empty();

    PatternMatches(PatternOfReader pattern) {
      this.regex = NamePattern.of(pattern.regex());
      this.reader = pattern.reader();
    }

    Set<TopicId> in(ClusterImage image) {
      if (reader.isPresent() && image.access() != seen.access()) {
        matches.clear();
        seen = ClusterImage.empty();
      }
      if (image != seen) {
        ImageChanges changes = image.changesSince(seen);
        changes.deleted().forEach(topic -> matches.remove(topic.id()));
        for (TopicImage topic : changes.created()) {
          String name = topic.name().value();
          if (!topic.isInternal() && regex.matches(name) && mayRead(name, image)) {
            matches.add(topic.id());
          }
        }
        seen = image;
      }
      return matches;
    }

    private boolean mayRead(String topic, ClusterImage image) {
      return reader.isEmpty() || rights.mayRead(image.access(), reader.get(), topic);
    }
  }
}
