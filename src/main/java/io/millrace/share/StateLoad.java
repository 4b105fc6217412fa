package io.millrace.share;

import io.millrace.model.ErrorCode;
import io.millrace.model.Isolation;
import io.millrace.model.OffsetResult;
import io.millrace.model.PartitionId;
import io.millrace.model.StartRule;
import io.millrace.model.StartRule.Asked;
import io.millrace.model.StartRule.Origin;
import io.millrace.model.StartRule.Position;
import io.millrace.model.StartRule.Start;
import io.millrace.model.StreamException;
import io.millrace.model.config.ShareSettings;
import io.millrace.model.group.GroupRequest.FindOrigins;
import io.millrace.model.group.ShareProgress;
import io.millrace.model.image.ClusterImage;
import io.millrace.model.share.ShareLimits;
import io.millrace.model.share.SharePage;
import io.millrace.model.share.ShareStateReply;
import io.millrace.model.share.ShareStateRequest;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * One attempt to take over the stored state of a queue's partition. The coordinator stores this
 * leader's epoch with the answer, so that no earlier leader can write afterwards. A queue that is
 * new in the partition gets its start here, and that is stored before any worker is answered.
 */
final class StateLoad {
  private final String groupId;
  private final PartitionId id;
  private final ShareLog log;
  private final ShareContext context;
  private final Listener listener;
  private final List<SharePage> pages = new ArrayList<>();

  /** The receiver of the outcome, of which there is one. */
  interface Listener {
    /** The limits of a fetch that waits, for which missing state is created; null if none waits. */
    @Nullable ShareLimits fetching();

    void onLoaded(long stateEpoch, ShareProgress progress, List<SharePage> pages);

    /**
     * @param cause NOT_FOUND if there is no state, and nobody fetches
     */
    void onNotLoaded(StreamException cause);
  }

  StateLoad(String groupId, PartitionId id, ShareLog log, ShareContext context, Listener listener) {
    this.groupId = groupId;
    this.id = id;
    this.log = log;
    this.context = context;
    this.listener = listener;
  }

  void start() {
    load(ShareStateRequest.Load.NO_START);
  }

  private void load(long startOffset) {
    OffsetResult end = log.end(Isolation.UNCOMMITTED);
    if (succeeded(end.error(), end.reason())) {
      context
          .peers()
          .ask(
              new ShareStateRequest.Load(groupId, id, end.leaderEpoch(), startOffset),
              this::onLoaded);
    }
  }

  private void onLoaded(ShareStateReply.Loaded reply) {
    if (!succeeded(reply.error(), reply.reason())) {
      return;
    }
    pages.addAll(reply.pages());
    if (reply.progress().isEmpty()) {
      begin(reply.isAdded());
    } else if (reply.hasMore()) {
      long next = pages.get(pages.size() - 1).number() + 1;
      context
          .peers()
          .ask(
              new ShareStateRequest.LoadMore(groupId, id, reply.stateEpoch(), next),
              this::onLoaded);
    } else {
      listener.onLoaded(reply.stateEpoch(), reply.progress().get(), pages);
    }
  }

  /** The records of a partition that was added wait even before a worker asks. */
  private void begin(boolean isAdded) {
    ShareLimits fetching = listener.fetching();
    ClusterImage image = context.image().get();
    if (isAdded) {
      begin(Origin.ADDED, false);
    } else if (fetching == null) {
      listener.onNotLoaded(
          new StreamException(
              ErrorCode.NOT_FOUND,
              "queue '%s' has not read %s yet".formatted(groupId, log.name())));
    } else {
      List<String> names =
          image.topic(id.topicId()).stream().map(topic -> topic.name().value()).toList();
      context
          .peers()
          .findOrigins(
              new FindOrigins(groupId, image.version(), names, "").of(List.of(id)),
              found -> {
                if (succeeded(found.error().code(), found.error().reason())) {
                  begin(found.partitions().get(0).origin(), fetching.startsAtEarliest());
                }
              });
    }
  }

  /**
   * @param fromEarliest the worker's wish, which wins over the queue's setting
   */
  private void begin(Origin origin, boolean fromEarliest) {
    ShareConfig config = context.configOf(groupId);
    boolean readsAll = fromEarliest || config.start().equals(Optional.of("earliest"));
    Asked asked = readsAll ? Asked.PAST : config.start().isEmpty() ? Asked.END : Asked.POLICY;
    OffsetResult end = log.end(config.isolation());
    Optional<Duration> age = config.start().flatMap(ShareSettings::age);
    if (!succeeded(end.error(), end.reason())) {
      return;
    } else if (StartRule.decide(Position.NONE, origin, asked) == Start.OFFSET_ZERO) {
      create(0);
    } else if (readsAll) {
      create(end.logStartOffset());
    } else if (age.isEmpty()) {
      create(end.offset());
    } else {
      log.find(
          Math.max(0, context.time().wallClockMs() - age.get().toMillis()),
          found -> {
            if (succeeded(found.error(), found.reason())) {
              create(found.offset() < 0 ? end.offset() : found.offset());
            }
          });
    }
  }

  /** The group comes first, so that there is no state that operators cannot list and delete. */
  private void create(long startOffset) {
    context
        .peers()
        .openGroup(
            groupId,
            error -> {
              if (succeeded(error.code(), error.reason())) {
                load(startOffset);
              }
            });
  }

  private boolean succeeded(ErrorCode error, String reason) {
    if (error != ErrorCode.NONE) {
      listener.onNotLoaded(new StreamException(error, reason));
    }
    return error == ErrorCode.NONE;
  }
}
