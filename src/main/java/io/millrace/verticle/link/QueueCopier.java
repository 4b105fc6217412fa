package io.millrace.verticle.link;

import io.millrace.link.MirrorGroups;
import io.millrace.link.MirrorTopics;
import io.millrace.link.Source;
import io.millrace.model.ErrorCode;
import io.millrace.model.PartitionId;
import io.millrace.model.StreamException;
import io.millrace.model.TopicPartition;
import io.millrace.model.control.ControllerCommand;
import io.millrace.model.group.GroupRequest;
import io.millrace.model.group.ShareOffset;
import io.millrace.model.group.ShareProgress;
import io.millrace.model.link.LinkImage;
import io.vertx.core.Future;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;

/**
 * The copying of queues: their settings, and the first unfinished offset of each partition. That
 * offset moves back only where no worker here has read since the last copy.
 *
 * <p>Threading: the verticle's context.
 */
final class QueueCopier {
  private final LinkEnvironment node;

  /** The names of each queue's copied settings, which go when the source has removed them. */
  private final Map<String, Set<String>> copied = new HashMap<>();

  QueueCopier(LinkEnvironment node) {
    this.node = node;
  }

  void retain(Set<String> queues) {
    copied.keySet().retainAll(queues);
  }

  /**
   * @param isWhole false if the source may have settings that it did not tell
   */
  Future<Void> copy(
      CopyRound round, LinkImage link, String name, Source.Queue queue, boolean isWhole) {
    return node.clients()
        .askGroup(new GroupRequest.OpenShareGroup(name), node::deadlineNanos)
        .compose(opened -> node.askGroup(new GroupRequest.DescribeShareOffsets(name)))
        .compose(
            present ->
                move(round, name, queue, present.offsets())
                    .compose(
                        moved ->
                            configure(
                                link,
                                name,
                                MirrorGroups.settingsHere(link, queue),
                                present.offsets(),
                                isWhole)));
  }

  private Future<Void> move(
      CopyRound round, String name, Source.Queue queue, List<ShareOffset> present) {
    Map<PartitionId, ShareProgress> own = new HashMap<>();
    present.forEach(each -> own.put(each.partition(), each.progress()));
    Map<PartitionId, Long> due = new HashMap<>();
    List<TopicPartition> moved = new ArrayList<>();
    for (Map.Entry<TopicPartition, Long> theirs : queue.startOffsets().entrySet()) {
      CopyRound.End end = round.end(name, theirs.getKey()).orElse(null);
      if (end == null) {
        continue;
      }
      long wanted = Math.min(theirs.getValue(), end.offset());
      ShareProgress here = own.getOrDefault(end.id(), ShareProgress.at(-1));
      if (here.startOffset() > wanted && here.isInUse()) {
        round.onAhead(name, end.partition(), here.startOffset(), wanted);
      } else if (here.startOffset() != wanted) {
        due.put(end.id(), wanted);
        moved.add(end.partition());
      }
    }
    return due.isEmpty()
        ? Future.succeededFuture()
        : node.askGroup(new GroupRequest.ResetShareOffsets(name, due))
            .<Void>mapEmpty()
            .recover(failure -> round.onRefused(name, failure, moved));
  }

  private Future<Void> configure(
      LinkImage link,
      String name,
      Map<String, String> theirs,
      List<ShareOffset> present,
      boolean isWhole) {
    Set<String> names = copied.computeIfAbsent(name, first -> new HashSet<>());
    Map<String, String> wanted = new HashMap<>(theirs);
    if (isWhole) {
      names.forEach(setting -> wanted.putIfAbsent(setting, ""));
    }
    Map<String, String> changes = node.image().group(name).settings().effective(wanted);
    if (!changes.isEmpty() && present.stream().anyMatch(offset -> isInOtherTopic(link, offset))) {
      throw new StreamException(
          ErrorCode.POLICY_VIOLATION,
          "a queue of this name reads other topics here, with other settings; give it %s, or leave it out with --groups-exclude"
              .formatted(new TreeMap<>(changes)));
    }
    Future<Void> stored =
        changes.isEmpty()
            ? Future.succeededFuture()
            : node.clients()
                .metadata()
                .execute(new ControllerCommand.AlterGroup(name, changes))
                .mapEmpty();
    return stored.onSuccess(
        done -> {
          names.removeAll(wanted.keySet());
          names.addAll(theirs.keySet());
        });
  }

  /** A promoted topic counts too, since its workers run here. */
  private boolean isInOtherTopic(LinkImage link, ShareOffset offset) {
    return node.image()
        .topic(offset.partition().topicId())
        .filter(
            topic ->
                topic
                    .readOnlyMirror()
                    .filter(of -> MirrorTopics.isFromSourceOf(node.image(), link, of))
                    .isEmpty())
        .isPresent();
  }
}
