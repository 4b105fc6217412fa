package io.millrace.group;

import io.millrace.model.TopicName;
import io.millrace.model.group.SubscriptionCodec;
import io.millrace.model.group.SubscriptionCodec.Subscription;
import java.util.HashSet;
import java.util.Optional;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * The topics that the members of a classic group subscribe to, as far as their metadata can be
 * read.
 */
final class ClassicTopics {
  private final SubscriptionCodec codec;
  private @Nullable Set<String> names = Set.of();

  ClassicTopics(SubscriptionCodec codec) {
    this.codec = codec;
  }

  /** Reads the subscriptions of a new generation. */
  void update(ClassicGroup group) {
    names = group.protocolType().equals(ClassicGroup.CONSUMER_PROTOCOL) ? read(group) : null;
  }

  private @Nullable Set<String> read(ClassicGroup group) {
    Set<String> found = new HashSet<>();
    for (ClassicMember member : group.members().all()) {
      Optional<Subscription> subscription =
          codec.subscription(member.metadata(group.protocolName()));
      if (subscription.isEmpty()) {
        return null;
      }
      found.addAll(subscription.get().topics());
    }
    return found;
  }

  boolean areKnown() {
    return names != null;
  }

  /** Also true if the subscriptions are not known. */
  boolean contains(TopicName topic) {
    return names == null || names.contains(topic.value());
  }

  long sizeBytes() {
    return names == null ? 0 : GroupSizes.ENTRY_BYTES * names.size();
  }
}
