package io.millrace.metadata;

import static io.millrace.model.limit.StateMemory.bytesOf;

import io.millrace.model.access.Acl;
import io.millrace.model.access.User;
import io.millrace.model.config.SettingValues;
import io.millrace.model.image.ClusterImage;
import io.millrace.model.image.ImageChanges;
import io.millrace.model.image.TierImage;
import io.millrace.model.image.TopicImage;
import io.millrace.model.quota.QuotaEntity;
import java.util.Collection;
import java.util.Map;
import java.util.function.ToLongFunction;

/**
 * An estimate of the heap that the metadata of an image takes on a node with a replica of each
 * partition. It follows from image to image at the cost of their difference.
 *
 * @param topicBytes of topics and partitions, with their open logs and their meters
 * @param settingBytes of users, ACLs, quotas and the settings of groups and brokers
 */
record MetadataSize(ClusterImage image, long topicBytes, long settingBytes) {
  static final MetadataSize EMPTY = new MetadataSize(ClusterImage.empty(), 0, 0);

  /** A topic with its meters and an hour of its rates. */
  private static final long TOPIC_BYTES = 3_000;

  /** A partition that is written to: its window of recent batches and its buffers for indexes. */
  private static final long PARTITION_BYTES = 19_000;

  /** The fetch and the status of a mirror's partition. */
  private static final long MIRROR_BYTES = 1_000;

  /** A pointer into the object store, with the longest names of a folder and a manifest. */
  private static final long POINTER_BYTES = 800;

  private static final long ENTRY_BYTES = 400;

  /** The name of a topic is in the paths of each partition's files. */
  private static final int NAMES_PER_PARTITION = 4;

  /** Salts up to this size are part of a user, so that a new password is no growth. */
  private static final int USUAL_SALT_BYTES = 64;

  @SuppressWarnings("ReferenceEquality") // An unchanged part is the same object.
  MetadataSize of(ClusterImage next) {
    ImageChanges changes = next.changesSince(image);
    long topics =
        topicBytes
            + sizeOf(next.tiers())
            - sizeOf(image.tiers())
            + sum(changes.created(), MetadataSize::sizeOf)
            - sum(changes.deleted(), MetadataSize::sizeOf)
            + sum(changes.changed(), change -> sizeOf(change.now()) - sizeOf(change.before()));
    boolean hasSameSettings =
        next.access() == image.access()
            && next.quotas() == image.quotas()
            && next.groups() == image.groups()
            && next.storedSettings() == image.storedSettings();
    return new MetadataSize(next, topics, hasSameSettings ? settingBytes : settingsOf(next));
  }

  private static long sizeOf(TopicImage topic) {
    long name = topic.name().value().length();
    return TOPIC_BYTES
        + sizeOf(topic.settings())
        + (topic.mirror().isPresent() ? (2L + topic.partitions().size()) * MIRROR_BYTES : 0)
        + topic.partitions().size() * (PARTITION_BYTES + NAMES_PER_PARTITION * name);
  }

  private static long sizeOf(TierImage tiers) {
    return tiers.pointerCount() * POINTER_BYTES + tiers.releasedFolders().size() * ENTRY_BYTES;
  }

  private static long sizeOf(SettingValues settings) {
    return sum(settings.given().values(), value -> ENTRY_BYTES + value.length());
  }

  private static long settingsOf(ClusterImage image) {
    return sum(image.access().users(), MetadataSize::sizeOf)
        + sum(image.access().acls(), MetadataSize::sizeOf)
        + sizeOf(image.storedSettings().ofCluster())
        + sum(image.storedSettings().ofNodes().values(), MetadataSize::sizeOf)
        + sum(image.quotas().values().keySet(), MetadataSize::sizeOf)
        + sum(
            image.groups(),
            group -> ENTRY_BYTES + bytesOf(group.groupId()) + sizeOf(group.settings()));
  }

  private static long sizeOf(Map<String, String> stored) {
    return sum(
        stored.entrySet(), each -> ENTRY_BYTES + bytesOf(each.getKey()) + bytesOf(each.getValue()));
  }

  private static long sizeOf(User user) {
    return 3 * ENTRY_BYTES
        + bytesOf(user.name())
        + sum(user.verifiers(), verifier -> Math.max(0, verifier.salt().size() - USUAL_SALT_BYTES));
  }

  private static long sizeOf(Acl acl) {
    return ENTRY_BYTES
        + bytesOf(acl.pattern().name())
        + bytesOf(acl.principal().name())
        + bytesOf(acl.host());
  }

  private static long sizeOf(QuotaEntity entity) {
    return ENTRY_BYTES + bytesOf(entity.user().orElse("")) + bytesOf(entity.clientId().orElse(""));
  }

  private static <T> long sum(Collection<T> all, ToLongFunction<T> size) {
    return all.stream().mapToLong(size).sum();
  }
}
