package io.millrace.verticle.restore;

import io.millrace.model.ErrorCode;
import io.millrace.model.Feature;
import io.millrace.model.PartitionId;
import io.millrace.model.RestoreReport;
import io.millrace.model.StreamException;
import io.millrace.model.TopicName;
import io.millrace.model.TopicPartition;
import io.millrace.model.collection.Lists;
import io.millrace.model.config.SettingValues;
import io.millrace.model.control.ControllerCommand;
import io.millrace.model.control.TierChange;
import io.millrace.model.control.TierChange.RestoredPartition;
import io.millrace.model.group.GroupRequest.OffsetCommit;
import io.millrace.model.image.TierPointer;
import io.millrace.model.image.TopicImage;
import io.millrace.model.image.TopicSplits;
import io.millrace.share.QueueSnapshots;
import io.millrace.tier.ObjectAudit;
import io.millrace.tier.ObjectStore;
import io.millrace.tier.backup.Catalog;
import io.millrace.tier.backup.Catalog.Position;
import java.io.IOException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Collectors;

/**
 * The steps that the restores of a cluster and of a topic share, and their warnings.
 *
 * <p>Threading: the restore's thread.
 */
final class Restore {
  /** More epochs than a partition begins after its backup, so that none has two histories. */
  private static final int EPOCH_STEP = 65_536;

  private static final Set<ErrorCode> HAS_MEMBERS =
      Set.of(
          ErrorCode.UNKNOWN_MEMBER_ID,
          ErrorCode.ILLEGAL_GENERATION,
          ErrorCode.STALE_MEMBER_EPOCH,
          ErrorCode.NON_EMPTY_GROUP);

  private final BlockingCalls calls;
  private final ObjectStore store;

  /** The names in this cluster of the restored topics, by those in the backup. */
  private final Map<TopicName, TopicName> names = new HashMap<>();

  /** The subjects of each warning. */
  private final Map<String, Set<String>> warnings = new LinkedHashMap<>();

  private int groups;

  Restore(BlockingCalls calls, ObjectStore store) {
    this.calls = calls;
    this.store = store;
  }

  /** The pointer of a partition if it leads to an upload. */
  static Optional<TierPointer> uploaded(Catalog catalog, PartitionId partition) {
    return catalog.image().tier(partition).filter(pointer -> !pointer.manifest().isEmpty());
  }

  /** The folders of the partitions of a topic that have an upload. */
  static List<String> folders(Catalog catalog, TopicImage topic) {
    return topic.partitions().stream()
        .flatMap(each -> uploaded(catalog, topic.partitionId(each.partition())).stream())
        .map(TierPointer::folder)
        .toList();
  }

  /** Whether some partition of a topic has records in this backup. */
  static boolean hasRecords(Catalog catalog, TopicImage topic) {
    return topic.partitions().stream()
        .flatMap(each -> uploaded(catalog, topic.partitionId(each.partition())).stream())
        .anyMatch(TierPointer::hasRecords);
  }

  /** The parts of a list that each fit into a command. */
  static <T> List<List<T>> inParts(List<T> all) {
    return Lists.inParts(all, TierPointer.MAX_PER_COMMAND);
  }

  /** Creates a topic of the backup, with the pointers to its records. */
  void topic(Catalog catalog, TopicImage old, TopicName name, SettingValues settings) {
    List<RestoredPartition> all =
        old.partitions().stream()
            .map(
                each ->
                    new RestoredPartition(
                        Math.addExact(each.leaderEpoch(), EPOCH_STEP),
                        uploaded(catalog, old.partitionId(each.partition()))))
            .toList();
    int factor =
        old.replicationGrows() ? ControllerCommand.CreateTopic.DEFAULT : old.replicationFactor();
    int first = 0;
    for (List<RestoredPartition> part : inParts(all)) {
      calls.change(
          new TierChange.RestorePartitions(
              name, settings.given(), factor, all.size(), first, part));
      first += part.size();
    }
    old.splits().all().forEach(split -> split(catalog, old, split, name));
    names.put(old.name(), name);
    if (TopicImage.mostSettledReplicas(calls.topic(name).partitions()) < old.replicationFactor()) {
      warn("topics with fewer replicas than they had", name);
    }
  }

  /** A parent's upload may end before its boundary, and new records then take those offsets. */
  private void split(Catalog catalog, TopicImage old, TopicSplits.Split split, TopicName name) {
    if (!split.isFinished()) {
      warn("topics whose unfinished split is not restored", name);
    } else {
      List<TopicSplits.Boundary> boundaries =
          split.boundariesWithin(
              partition ->
                  uploaded(catalog, old.partitionId(partition))
                      .map(TierPointer::nextOffset)
                      .orElse(0L));
      calls.execute(new ControllerCommand.RestoreSplit(calls.topic(name).id(), boundaries));
    }
  }

  /**
   * Gives groups and queues their positions in the restored topics. Where records are gone, they
   * continue with the first new one.
   *
   * @throws StreamException NON_EMPTY_GROUP, after all others, if some have members
   */
  void positions(Catalog catalog) {
    warnOfLateUploads(catalog);
    Map<String, List<Position>> byGroup =
        catalog.positions().stream()
            .filter(position -> names.containsKey(position.partition().topic()))
            .collect(Collectors.groupingBy(Position::group, TreeMap::new, Collectors.toList()));
    List<String> active = new ArrayList<>();
    byGroup.forEach(
        (group, positions) -> {
          try {
            inParts(positions).forEach(part -> positions(catalog, group, part));
            groups++;
          } catch (StreamException e) {
            if (!HAS_MEMBERS.contains(e.code())) {
              throw new StreamException(
                  e.code(),
                  "the offsets of group '%s' are not restored: %s".formatted(group, e.getMessage()),
                  e);
            }
            active.add(group);
          }
        });
    if (!active.isEmpty()) {
      throw new StreamException(
          ErrorCode.NON_EMPTY_GROUP,
          "the records are back, but not the offsets of groups that have members: %s; stop these, and repeat the restore"
              .formatted(TrashWarnings.some(active)));
    }
  }

  private void positions(Catalog catalog, String group, List<Position> positions) {
    List<OffsetCommit> offsets = new ArrayList<>();
    Map<PartitionId, Long> starts = new HashMap<>();
    List<Runnable> states = new ArrayList<>();
    for (Position position : positions) {
      TopicName old = position.partition().topic();
      TopicName name = Objects.requireNonNull(names.get(old));
      int number = position.partition().partition();
      long end =
          uploaded(catalog, catalog.image().topic(old).orElseThrow().partitionId(number))
              .map(TierPointer::nextOffset)
              .orElse(0L);
      long offset = Math.min(position.offset(), end);
      if (position.isQueue()) {
        PartitionId id = calls.topic(name).partitionId(number);
        starts.put(id, offset);
        position
            .queue()
            .ifPresent(
                saved ->
                    states.add(
                        () ->
                            calls.restoreQueue(
                                group, id, offset, QueueSnapshots.toWrites(saved, end))));
        if (offset < end && !catalog.image().supports(Feature.REQUESTED_BACKUPS)) {
          warn(
              "queues that may repeat finished jobs, since the backup is of an earlier release",
              "%s (up to %s in %s)".formatted(group, end - offset, position.partition()));
        }
      } else {
        offsets.add(
            new OffsetCommit(new TopicPartition(name, number), offset, -1, position.metadata()));
      }
    }
    if (!offsets.isEmpty()) {
      calls.commit(group, offsets);
    }
    if (!starts.isEmpty()) {
      calls.resetQueue(group, starts);
      states.forEach(Runnable::run);
    }
  }

  void warnOfLateUploads(Catalog catalog) {
    catalog.late().stream()
        .filter(partition -> names.containsKey(partition.topic()))
        .forEach(
            partition ->
                warn(
                    "partitions whose uploads were late for this backup, so that records are lost for which groups may have committed their input",
                    partition));
  }

  /** Adds a subject to the warning with this beginning. */
  void warn(String warning, Object subject) {
    warnings.computeIfAbsent(warning, first -> new TreeSet<>()).add(subject.toString());
  }

  /** Looks for the objects of the restored topics, without reading their records. */
  private void checkObjects(Catalog catalog) throws IOException {
    for (Map.Entry<TopicName, TopicName> name : names.entrySet()) {
      TopicImage old = catalog.image().topic(name.getKey()).orElseThrow();
      for (int number = 0; number < old.partitions().size(); number++) {
        Optional<TierPointer> pointer = uploaded(catalog, old.partitionId(number));
        if (pointer.isPresent()) {
          checkObjects(new TopicPartition(name.getValue(), number), pointer.get());
        }
      }
    }
  }

  private void checkObjects(TopicPartition partition, TierPointer pointer) throws IOException {
    List<ObjectAudit.Flaw> flaws = ObjectAudit.of(store, pointer, pointer.startOffset());
    if (!flaws.isEmpty()) {
      warn(
          "partitions whose remote data has objects that cannot be read",
          "%s (%s, first: %s)".formatted(partition, flaws.size(), flaws.get(0).problem()));
    }
  }

  /** The last step, which cannot fail: the restore is complete, and would not be repeated. */
  RestoreReport report(Catalog catalog, int users) {
    try {
      checkObjects(catalog);
    } catch (IOException e) {
      warn("not all objects are known to be in the store", String.valueOf(e.getMessage()));
    }
    List<String> sentences = new ArrayList<>();
    warnings.forEach(
        (warning, subjects) -> sentences.add(warning + ": " + TrashWarnings.some(subjects)));
    return new RestoreReport(catalog.id().timeMs(), names.size(), groups, users, sentences);
  }
}
