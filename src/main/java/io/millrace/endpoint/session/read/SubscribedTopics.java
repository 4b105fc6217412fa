package io.millrace.endpoint.session.read;

import io.millrace.endpoint.access.ClientAccess;
import io.millrace.endpoint.access.Topics;
import io.millrace.filter.Query;
import io.millrace.model.ErrorCode;
import io.millrace.model.StreamException;
import io.millrace.model.TopicId;
import io.millrace.model.TopicName;
import io.millrace.model.access.Operation;
import io.millrace.model.access.ResourceType;
import io.millrace.model.access.Scope;
import io.millrace.model.group.NamePattern;
import io.millrace.model.image.TopicImage;
import io.millrace.protocol.stream.message.Subscribe;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * The topics and partitions that a stream reads: named ones, or all that match a pattern, now and
 * later.
 */
public final class SubscribedTopics {
  /** The heap of a name beside its characters, with the cached decision on its rights. */
  private static final int NAME_BYTES = 250;

  private final ClientAccess access;
  private final Set<TopicName> names;
  private final @Nullable NamePattern pattern;
  private final Set<Integer> partitions;

  private SubscribedTopics(
      ClientAccess access,
      Set<TopicName> names,
      @Nullable NamePattern pattern,
      Set<Integer> partitions) {
    this.access = access;
    this.names = names;
    this.pattern = pattern;
    this.partitions = partitions;
  }

  /**
   * Parses a subscription.
   *
   * @param access decides which topics the client may read, also later
   * @param maxPatternSize the most instructions that its pattern may compile to
   * @throws StreamException INVALID_REQUEST if it contradicts itself, INVALID_REGULAR_EXPRESSION
   *     for a pattern that cannot be used, UNKNOWN_TOPIC_OR_PARTITION if a named topic or partition
   *     does not exist, TOPIC_AUTHORIZATION_FAILED if the client may not read a named topic
   */
  public static SubscribedTopics of(Subscribe message, ClientAccess access, int maxPatternSize) {
    Set<TopicName> names = new LinkedHashSet<>(2);
    message.getTopics().forEach(name -> names.add(new TopicName(name)));
    String pattern = message.getPattern();
    if (names.isEmpty() == (pattern == null)) {
      throw invalid("a subscription needs either topics or a pattern");
    }
    Set<Integer> partitions = new LinkedHashSet<>(message.getPartitions());
    if (!partitions.isEmpty() && names.size() != 1) {
      throw invalid("partitions can only be chosen with exactly one named topic");
    }
    for (TopicName name : names) {
      requireExisting(access, name, partitions);
    }
    return new SubscribedTopics(
        access,
        names,
        pattern == null ? null : NamePattern.parse(pattern, maxPatternSize),
        partitions);
  }

  private static void requireExisting(
      ClientAccess access, TopicName name, Set<Integer> partitions) {
    TopicImage topic = access.requireTopic(Operation.READ, name.value());
    for (int partition : partitions) {
      Topics.requirePartition(topic, partition);
    }
  }

  /**
   * Refuses offsets for an unknown topic while a named topic has none, since that would skip or
   * repeat its records. Other surplus offsets pass: an application may save all of its in one list.
   *
   * @throws StreamException INVALID_START_OFFSET
   */
  public void refuseMisspelt(StartSpec start) {
    if (!(start instanceof StartSpec.Offsets offsets)) {
      return;
    }
    Set<String> surplus = new LinkedHashSet<>(offsets.byTopic().keySet());
    if (surplus.containsAll(names())) {
      return;
    }
    names().forEach(surplus::remove);
    for (String name : surplus) {
      if (access.topic(Operation.READ, name) == null) {
        throw new StreamException(
            ErrorCode.INVALID_START_OFFSET,
            "offsets names '%.249s', which is no topic that this client can read, and lacks a topic of the subscription; correct the name, or leave those offsets out"
                .formatted(name));
      }
    }
  }

  /**
   * A query within the limits of the client's ticket. A stream has one query for all its topics.
   *
   * @throws StreamException INVALID_REQUEST if their limits differ
   */
  public Query withinTicket(Query asked) {
    Scope ticket = access.identity().scope();
    if (ticket == null) {
      return asked;
    }
    List<Scope> scopes =
        pattern == null
            ? names().stream().map(ticket::forTopic).toList()
            : ticket.forReading(pattern::matches);
    List<Query> queries = scopes.stream().distinct().map(asked::within).distinct().toList();
    if (queries.size() > 1) {
      throw invalid("the ticket limits these topics differently; subscribe to each by its name");
    }
    return queries.isEmpty() ? asked : queries.get(0);
  }

  /** An estimate of the heap of its names or its pattern. */
  public long heapBytes() {
    long sizeBytes = pattern == null ? 0 : pattern.heapBytes();
    for (TopicName name : names) {
      sizeBytes += NAME_BYTES + name.value().length();
    }
    return sizeBytes;
  }

  /** The named topics; empty if there is a pattern. */
  public List<String> names() {
    return names.stream().map(TopicName::value).toList();
  }

  /** The pattern as the client sent it; empty if there is none. */
  public String patternText() {
    return pattern == null ? "" : pattern.text();
  }

  /** Whether the stream ends when all its topics are deleted. */
  boolean endsWithItsTopics() {
    return pattern == null;
  }

  /**
   * @throws StreamException TOPIC_AUTHORIZATION_FAILED if the client may not read a named topic any
   *     more
   */
  public void requireReadable() {
    names.forEach(name -> access.require(Operation.READ, ResourceType.TOPIC, name.value()));
  }

  /** Whether the client can still read a topic; not if it is deleted. */
  boolean isReadable(TopicId topic) {
    return access.topic(Operation.READ, topic) != null;
  }

  /** The topics that the client can read now; a pattern matches no internal topics. */
  public List<TopicImage> topics() {
    List<TopicImage> found = new ArrayList<>();
    NamePattern matching = pattern;
    if (matching == null) {
      for (TopicName name : names) {
        TopicImage topic = access.topic(Operation.READ, name.value());
        if (topic != null) {
          found.add(topic);
        }
      }
    } else {
      access.topics(Operation.READ).stream()
          .filter(topic -> !topic.isInternal() && matching.matches(topic.name().value()))
          // Unlike listing, this reports a missing ACL and writes to the audit log.
          .filter(topic -> access.allows(Operation.READ, ResourceType.TOPIC, topic.name().value()))
          .forEach(found::add);
    }
    return found;
  }

  /** Whether a topic is named, or matches the pattern. */
  public boolean includes(TopicImage topic) {
    return pattern == null ? names.contains(topic.name()) : pattern.matches(topic.name().value());
  }

  public boolean hasChosenPartitions() {
    return !partitions.isEmpty();
  }

  /** The partitions that are read of one of the topics. */
  IntStream partitions(TopicImage topic) {
    return partitions.isEmpty()
        ? IntStream.range(0, topic.partitions().size())
        : partitions.stream().mapToInt(Integer::intValue).filter(topic::hasPartition);
  }

  private static StreamException invalid(String message) {
    return new StreamException(ErrorCode.INVALID_REQUEST, message);
  }
}
