package io.millrace.verticle.restore;

import io.millrace.model.NodeId;
import io.millrace.model.RestoreRequest;
import io.millrace.model.access.Acl;
import io.millrace.model.access.Operation;
import io.millrace.model.access.PatternType;
import io.millrace.model.access.Permission;
import io.millrace.model.access.ResourcePattern;
import io.millrace.model.access.ResourceType;
import io.millrace.model.image.TopicImage;
import io.millrace.verticle.restore.TrashRestore.Copy;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;

/** The sentences on how a topic from the trash differs from its original. */
final class TrashWarnings {
  private static final int MAX_NAMES = 10;

  private final RestoreRequest request;
  private final TopicImage topic;
  private final List<String> sentences = new ArrayList<>();

  /**
   * @param topic the new topic
   */
  TrashWarnings(RestoreRequest request, TopicImage topic) {
    this.request = request;
    this.topic = topic;
  }

  List<String> sentences() {
    return sentences;
  }

  void ofRecords(List<Copy> copies, List<NodeId> down) {
    Set<Integer> empty = new TreeSet<>();
    topic.partitions().forEach(each -> empty.add(each.partition()));
    List<String> missing = new ArrayList<>();
    List<String> unconfirmed = new ArrayList<>();
    List<String> aborted = new ArrayList<>();
    for (Copy copy : copies) {
      String where = " in partition " + copy.log().partition();
      empty.remove(copy.log().partition());
      copy.choice().missing(copy.offer().span()).forEach(span -> missing.add(span + where));
      copy.choice().unconfirmed(copy.offer().span()).forEach(span -> unconfirmed.add(span + where));
      if (copy.log().aborted() > 0) {
        aborted.add(copy.log().aborted() + where);
      }
    }
    add("nodes that are down, and may have more records", down);
    add("partitions of which no node has records, and which begin at offset 0", empty);
    add("offsets that are not restored", missing);
    add("transactions that were open, and are aborted", aborted);
    if (topic.replicationFactor() > 1) {
      add("offsets that are restored, but may not have been acknowledged", unconfirmed);
      sentences.add("each partition has one replica until other nodes have copied it");
    }
  }

  /**
   * @param plans the restored topic, then others of its name
   */
  void ofTopic(List<TrashPlan> plans) {
    TrashPlan plan = plans.get(0);
    if (plan.isDeleted() && plan.hasDeletedRecords()) {
      if (plan.isCompacted()) {
        sentences.add("records that were deleted before the topic are left out: it was compacted");
      } else if (request.beforeMs().isEmpty()) {
        sentences.add(
            "records that were deleted before the topic are left out; --before adds them");
      }
    }
    add(
        "other topics of this name, which --before chooses, were deleted at",
        plans.stream()
            .skip(1)
            .filter(TrashPlan::isDeleted)
            .map(other -> Instant.ofEpochMilli(other.deletedMs()))
            .toList());
    if (!plan.isLayoutKnown()) {
      sentences.add("no node knows the topic's settings and number of partitions; check both");
    }
    if (plan.isTiered()) {
      sentences.add("the topic is not tiered, and lacks the records that only the store had");
    }
    if (topic.partitions().size() > 1 && plan.splits().isEmpty()) {
      sentences.add(
          "if the topic was split, readers can get a key's newer records before those from before the split");
    }
    sentences.add("retention.ms and retention.bytes are -1, so the topic grows until you set them");
    sentences.add("the offsets of groups and queues are not restored");
  }

  /** ACLs follow names, so the new topic may have other readers than the old one. */
  void ofReaders(Collection<Acl> acls) {
    if (acls.isEmpty()) {
      return;
    }
    List<String> allowed = readers(acls, Permission.ALLOW);
    if (allowed.isEmpty()) {
      sentences.add("no ACL allows reading '" + topic.name() + "'");
    }
    add("ACLs allow reading '" + topic.name() + "' to", allowed);
    add("ACLs deny reading '" + topic.name() + "' to", readers(acls, Permission.DENY));
  }

  private List<String> readers(Collection<Acl> acls, Permission permission) {
    return acls.stream()
        .filter(acl -> acl.permission() == permission && namesTopic(acl.pattern()))
        .filter(acl -> acl.operation() == Operation.READ || acl.operation() == Operation.ALL)
        .map(acl -> acl.principal().toString())
        .distinct()
        .sorted()
        .toList();
  }

  private boolean namesTopic(ResourcePattern pattern) {
    String name = topic.name().value();
    return pattern.type() == ResourceType.TOPIC
        && (pattern.patternType() == PatternType.PREFIXED
            ? name.startsWith(pattern.name())
            : pattern.isWildcard() || name.equals(pattern.name()));
  }

  private void add(String warning, Collection<?> subjects) {
    if (!subjects.isEmpty()) {
      sentences.add(warning + ": " + some(subjects));
    }
  }

  static String some(Collection<?> subjects) {
    return subjects.stream().limit(MAX_NAMES).map(String::valueOf).collect(Collectors.joining(", "))
        + (subjects.size() > MAX_NAMES ? " and " + (subjects.size() - MAX_NAMES) + " more" : "");
  }
}
