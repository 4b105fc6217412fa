package io.millrace.verticle.share;

import io.millrace.bus.LoopBus;
import io.millrace.bus.request.Caller;
import io.millrace.bus.request.CoordinatorKind;
import io.millrace.bus.request.CoordinatorRequest;
import io.millrace.model.InternalTopics;
import io.millrace.model.config.CoordinatorSettings;
import io.millrace.model.config.SettingValues;
import io.millrace.model.config.ShareSettings;
import io.millrace.model.image.TopicImage;
import io.millrace.model.limit.StateMemory;
import io.millrace.model.share.ShareStateReply;
import io.millrace.model.share.ShareStateRequest;
import io.millrace.record.CompressionType;
import io.millrace.share.state.ShareStateCodec;
import io.millrace.share.state.ShareStateCoordinator;
import io.millrace.share.state.ShareStateRecord;
import io.millrace.verticle.coordinator.CoordinatorHost;
import io.millrace.verticle.coordinator.CoordinatorType;
import io.millrace.verticle.coordinator.NodeEnvironment;
import io.vertx.core.Future;
import io.vertx.core.VerticleBase;
import org.jspecify.annotations.Nullable;

/**
 * The verticle of this node's coordinators of the state of queues.
 *
 * <p>Its deployment completes when it accepts requests; coordinators are loaded afterwards, and
 * answer COORDINATOR_LOAD_IN_PROGRESS meanwhile.
 */
public final class ShareStateVerticle extends VerticleBase {
  private final NodeEnvironment node;
  private final StateMemory memory;
  private @Nullable CoordinatorHost<ShareStateCoordinator, ShareStateRecord, ShareStateReply> host;

  public ShareStateVerticle(NodeEnvironment node, StateMemory memory) {
    this.node = node;
    this.memory = memory;
  }

  @Override
  public Future<?> start() {
    CoordinatorHost<ShareStateCoordinator, ShareStateRecord, ShareStateReply> opened =
        new CoordinatorHost<>(
            vertx, LoopBus.open(vertx, node.bus(), node.time(), node.limits()), node, type());
    host = opened;
    opened.serve(
        request -> {
          if (request instanceof CoordinatorRequest.Ask ask
              && ask.request() instanceof ShareStateRequest<?> asked) {
            opened
                .runtime()
                .call(
                    Caller.of(ask),
                    ask.partition(),
                    ask.deadlineNanos(),
                    (coordinator, id, nowNanos, nowMs) -> coordinator.handle(id, asked, nowMs));
          } else {
            opened.runtime().onRequest(request);
          }
        });
    return Future.succeededFuture();
  }

  private CoordinatorType<ShareStateCoordinator, ShareStateRecord, ShareStateReply> type() {
    SettingValues settings = node.settings();
    return new CoordinatorType<>(
        CoordinatorKind.SHARE,
        InternalTopics.SHARE_STATE,
        () -> new ShareStateCoordinator(memory, settings.get(ShareSettings.SHARE_STATE_MAX_BYTES)),
        new ShareStateCodec(),
        (effect, origin) -> {
          throw new IllegalStateException("these coordinators have no effects: " + effect);
        },
        CoordinatorType.Limits.of(
            settings,
            settings.get(CoordinatorSettings.OFFSETS_LOAD_BUFFER_SIZE),
            CompressionType.NONE),
        node.metrics()
            .timer("millrace.queue.load", "Time to load a share coordinator from its log."),
        TopicImage::isInternal);
  }

  @Override
  public Future<?> stop() {
    if (host != null) {
      host.close();
    }
    return Future.succeededFuture();
  }
}
