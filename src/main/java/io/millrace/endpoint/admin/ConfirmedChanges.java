package io.millrace.endpoint.admin;

import static io.millrace.model.ChangePreview.NO_OFFSET;
import static io.millrace.model.access.Operation.DELETE;
import static io.millrace.model.access.Operation.DESCRIBE;
import static io.millrace.model.access.Operation.READ;
import static io.millrace.model.access.ResourceType.GROUP;
import static io.millrace.model.access.ResourceType.TOPIC;

import io.millrace.endpoint.access.ClientAccess;
import io.millrace.endpoint.access.Needs;
import io.millrace.endpoint.access.Topics;
import io.millrace.model.ChangePreview;
import io.millrace.model.ChangePreview.Action;
import io.millrace.model.ChangePreview.Counts;
import io.millrace.model.ChangePreview.Seen;
import io.millrace.model.ErrorCode;
import io.millrace.model.Isolation;
import io.millrace.model.OffsetResult;
import io.millrace.model.PartitionId;
import io.millrace.model.StreamException;
import io.millrace.model.TopicName;
import io.millrace.model.TopicPartition;
import io.millrace.model.group.GroupRequest.OffsetCommit;
import io.millrace.model.image.NodeSettings;
import io.millrace.model.image.TopicImage;
import io.vertx.core.Future;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;

/**
 * The destructive changes that are held to their previews. A preview returns the topics' ids and
 * the offsets that it has seen, and its confirmation names them. So the server keeps nothing
 * between the two, and any node can take the confirmation.
 *
 * <p>The check and the change are two steps. A record or a commit that arrives in the milliseconds
 * between them is not noticed, except by a deletion of records, which names its offsets.
 *
 * <p>Threading: one event loop.
 */
public final class ConfirmedChanges {
  public static final Needs TO_PREVIEW =
      Needs.to(DELETE, TOPIC).and(DELETE, GROUP).and(DESCRIBE, GROUP).and(DESCRIBE, TOPIC);
  public static final Needs TO_CONFIRM =
      Needs.to(DELETE, TOPIC).and(DELETE, GROUP).and(READ, GROUP).and(READ, TOPIC);

  /** The time that leaders have, which leaves a client's patience room for the estimate. */
  private static final long ENDS_TIMEOUT_MS = 3_000;

  private final AdminServices services;
  private final ClientAccess access;
  private final PreviewAdmin estimates;
  private final GroupEffects effects;

  public ConfirmedChanges(AdminServices services, NodeSettings settings, ClientAccess access) {
    this.services = services;
    this.access = access;
    this.estimates = new PreviewAdmin(services, settings, access);
    this.effects = new GroupEffects(services, access);
  }

  /**
   * Previews a change, with the rights that the change needs. For a reset, DESCRIBE is enough.
   *
   * @param offsets those of a reset; or the new log start offsets, with -1 for the end and none for
   *     all records
   */
  public Future<ChangePreview> preview(
      Action action, String name, Map<TopicPartition, Long> offsets) {
    if (action == Action.RESET_OFFSETS) {
      access.require(DESCRIBE, GROUP, name);
    } else {
      require(action, name);
    }
    return switch (action) {
      case DELETE_RECORDS -> ofTopic(action, name, offsets);
      case DELETE_TOPIC -> ofTopic(action, name, Map.of());
      case RESET_OFFSETS ->
          effects
              .ofReset(name, offsets)
              .map(seen -> new ChangePreview(action, name, seen, List.of(), List.of()));
      case DELETE_GROUP -> effects.ofDeletion(name);
    };
  }

  /**
   * Makes a previewed change; fails with PREVIEW_OUTDATED if it would do more than the preview
   * said.
   *
   * @param evenIfWritten whether a topic is deleted with the records that it has got since
   * @return after a deletion of records, the log start offset of each of the partitions
   */
  public Future<List<Long>> confirm(
      Action action, String name, List<Seen> seen, boolean evenIfWritten) {
    require(action, name);
    return switch (action) {
      case DELETE_RECORDS -> deleteRecords(sameTopic(name, seen), seen);
      case DELETE_TOPIC -> deleteTopic(name, seen, evenIfWritten).map(List.of());
      case RESET_OFFSETS -> reset(name, seen).map(List.of());
      case DELETE_GROUP -> deleteGroup(name, seen).map(List.of());
    };
  }

  private void require(Action action, String name) {
    switch (action) {
      case DELETE_RECORDS, DELETE_TOPIC -> access.require(DELETE, TOPIC, name);
      case RESET_OFFSETS -> access.require(READ, GROUP, name);
      case DELETE_GROUP -> access.require(DELETE, GROUP, name);
    }
  }

  private Future<ChangePreview> ofTopic(
      Action action, String name, Map<TopicPartition, Long> offsets) {
    TopicImage topic = access.requireTopic(DELETE, name);
    topic.requireUnprotected();
    offsets.keySet().forEach(each -> requireOf(topic, each));
    return ends(topic, offsets)
        .compose(
            seen -> {
              Map<Integer, Long> starts = new HashMap<>();
              seen.forEach(each -> starts.put(each.partition().partition(), each.to()));
              return estimates
                  .ofRecords(name, starts)
                  .compose(
                      deletes ->
                          (deletes.isEmpty()
                                  ? Future.succeededFuture(List.<String>of())
                                  : estimates.undoWarnings(name, DELETE))
                              .map(
                                  warnings ->
                                      new ChangePreview(action, name, seen, deletes, warnings)));
            });
  }

  /** The chosen partitions, or all, each up to its chosen offset or its high watermark. */
  private Future<List<Seen>> ends(TopicImage topic, Map<TopicPartition, Long> chosen) {
    List<TopicPartition> names =
        IntStream.range(0, topic.partitions().size())
            .mapToObj(partition -> new TopicPartition(topic.name(), partition))
            .filter(each -> chosen.isEmpty() || chosen.containsKey(each))
            .toList();
    List<PartitionId> ids =
        names.stream().map(each -> topic.partitionId(each.partition())).toList();
    return services
        .clients()
        .endOffsets(ids, Isolation.UNCOMMITTED, services.inMs(ENDS_TIMEOUT_MS))
        .map(
            ends -> {
              List<Seen> seen = new ArrayList<>();
              for (OffsetResult end : ends) {
                TopicPartition name = names.get(seen.size());
                boolean isKnown = end.error() == ErrorCode.NONE;
                long wanted = chosen.getOrDefault(name, NO_OFFSET);
                long to = wanted < 0 ? end.highWatermark() : Math.min(wanted, end.highWatermark());
                seen.add(
                    new Seen(
                        name,
                        topic.id().toString(),
                        isKnown ? end.logStartOffset() : NO_OFFSET,
                        isKnown ? to : NO_OFFSET,
                        Counts.NONE));
              }
              return seen;
            });
  }

  private static PartitionId requireOf(TopicImage topic, TopicPartition partition) {
    if (!partition.topic().equals(topic.name())) {
      throw new StreamException(
          ErrorCode.INVALID_REQUEST,
          "%s is no partition of topic '%s'".formatted(partition, topic.name()));
    }
    return Topics.requirePartition(topic, partition.partition());
  }

  /** The topic of this name, if it is the one of the preview. */
  private TopicImage sameTopic(String name, List<Seen> seen) {
    TopicImage topic = access.requireTopic(DELETE, name);
    requireAny(seen);
    seen.forEach(each -> requireId(each, topic.id().toString()));
    seen.forEach(each -> requireOf(topic, each.partition()));
    return topic;
  }

  private static void requireAny(List<Seen> seen) {
    if (seen.isEmpty()) {
      throw new StreamException(
          ErrorCode.INVALID_REQUEST, "there are no partitions; expected those of the preview");
    }
  }

  private static void requireId(Seen seen, String topicId) {
    if (!seen.topicId().equals(topicId)) {
      throw outdated(
          "topic '%s' was deleted and created again".formatted(seen.partition().topic()));
    }
  }

  private static StreamException outdated(String what) {
    return new StreamException(
        ErrorCode.PREVIEW_OUTDATED,
        what + " since the preview, so nothing was changed; check a new preview");
  }

  private Future<List<Long>> deleteRecords(TopicImage topic, List<Seen> seen) {
    topic.requireUnprotected();
    if (seen.stream().map(Seen::partition).distinct().count() < seen.size()) {
      throw new StreamException(ErrorCode.INVALID_REQUEST, "a partition is named twice");
    }
    return PartitionDeletions.ofAll(
        seen.stream()
            .map(
                each ->
                    each.to() < 0
                        ? Future.<Long>failedFuture(
                            new StreamException(
                                ErrorCode.PREVIEW_OUTDATED,
                                each.partition() + " did not respond to the preview"))
                        : deleteBefore(topic, each.partition().partition(), each.to()))
            .toList());
  }

  private Future<Long> deleteBefore(TopicImage topic, int partition, long offset) {
    return access
        .orders()
        .noteDeletion(
            topic.name(),
            partition,
            services
                .clients()
                .partitions()
                .deleteRecords(topic.partitionId(partition), offset, services.requestDeadline()));
  }

  private Future<Void> deleteTopic(String name, List<Seen> seen, boolean evenIfWritten) {
    TopicImage topic = sameTopic(name, seen);
    Future<List<Seen>> ends =
        evenIfWritten ? Future.succeededFuture(List.of()) : ends(topic, Map.of());
    return ends.compose(
        now -> {
          // The name may have got another topic while the leaders were asked.
          TopicName same = sameTopic(name, seen).name();
          Map<TopicPartition, Seen> shown = byPartition(seen);
          for (Seen each : now) {
            Seen before = shown.get(each.partition());
            long end = before == null ? 0 : before.to();
            // The preview has told of a partition that did not respond.
            if (end >= 0 && each.to() > end) {
              throw outdated("a producer has written to topic '%s'".formatted(name));
            } else if (end >= 0 && each.to() < 0) {
              throw outdated(each.partition() + " has stopped responding");
            }
          }
          return access.controller().deleteTopic(same);
        });
  }

  private Future<Void> reset(String group, List<Seen> seen) {
    requireAny(seen);
    Map<TopicPartition, Long> offsets = new LinkedHashMap<>();
    for (Seen each : seen) {
      requireId(each, access.requireTopic(READ, each.partition().topic().value()).id().toString());
      offsets.put(each.partition(), each.to());
    }
    List<OffsetCommit> commits =
        offsets.entrySet().stream()
            .map(each -> new OffsetCommit(each.getKey(), each.getValue(), -1, ""))
            .toList();
    return effects
        .ofReset(group, offsets)
        .compose(
            now -> {
              requireNoMore(Action.RESET_OFFSETS, group, seen, now);
              return new GroupAdmin(services, access.named("ResetOffsets")).reset(group, commits);
            })
        .compose(
            results -> {
              results.forEach(GroupAdmin::requireMoved);
              return Future.succeededFuture();
            });
  }

  private Future<Void> deleteGroup(String group, List<Seen> seen) {
    return effects
        .ofDeletion(group)
        .compose(
            now -> {
              requireNoMore(Action.DELETE_GROUP, group, seen, now.partitions());
              return new GroupAdmin(services, access.named("DeleteGroup")).delete(group);
            });
  }

  /** New jobs do not keep a queue from being deleted, since they stay in their topic. */
  private static void requireNoMore(Action action, String group, List<Seen> seen, List<Seen> now) {
    Map<TopicPartition, Seen> shown = byPartition(seen);
    for (Seen each : now) {
      Seen before = shown.get(each.partition());
      if (before == null) {
        throw outdated("group '%s' has begun to read %s".formatted(group, each.partition()));
      }
      requireId(before, each.topicId());
      boolean wasUnknown = before.from() < 0 && !before.counts().isExact();
      Counts counts = each.counts();
      boolean isMore =
          each.from() != before.from()
              || counts.finished() > before.counts().finished()
              || counts.dead() > before.counts().dead()
              || (action == Action.RESET_OFFSETS
                  && counts.unfinished() > before.counts().unfinished());
      if (isMore && !wasUnknown) {
        throw outdated(
            "the progress of group '%s' in %s has changed".formatted(group, each.partition()));
      }
    }
  }

  private static Map<TopicPartition, Seen> byPartition(List<Seen> seen) {
    Map<TopicPartition, Seen> all = new HashMap<>();
    seen.forEach(each -> all.put(each.partition(), each));
    return all;
  }
}
