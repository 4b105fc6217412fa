package io.millrace.bus.client;

import io.millrace.model.TopicName;
import io.millrace.model.config.StateTopics;
import io.millrace.model.config.TopicSettings;
import io.millrace.model.control.ControllerCommand;
import io.millrace.model.image.TopicImage;
import io.vertx.core.Vertx;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The upkeep of {@link StateTopics#SYNCED} in a topic that has no flush.mode of its own, because an
 * earlier release created it, or it was adopted or restored. The setting is stored, so that
 * replicas on nodes of earlier releases follow it too.
 *
 * <p>Threading: the verticle's context.
 */
public final class SyncedTopic {
  private static final Logger LOG = LoggerFactory.getLogger(SyncedTopic.class);
  private static final long RETRY_MS = 1_000;

  private final Vertx vertx;
  private final MetadataClient metadata;
  private final TopicName name;
  private boolean isAsking;

  private SyncedTopic(Vertx vertx, MetadataClient metadata, TopicName name) {
    this.vertx = vertx;
    this.metadata = metadata;
    this.name = name;
  }

  /** Watches the topic until the bus of the client's loop is closed. */
  public static void watch(Vertx vertx, MetadataClient metadata, TopicName name) {
    SyncedTopic topic = new SyncedTopic(vertx, metadata, name);
    metadata.onImage(image -> topic.check());
  }

  private void check() {
    if (isAsking || metadata.image().topic(name).filter(SyncedTopic::lacksMode).isEmpty()) {
      return;
    }
    isAsking = true;
    metadata
        .execute(new ControllerCommand.AlterTopic(name, StateTopics.SYNCED))
        .onFailure(
            cause ->
                LOG.warn(
                    "cannot set flush.mode=ack yet: topic={} cause={}", name, cause.getMessage()))
        .onComplete(done -> vertx.setTimer(RETRY_MS, id -> checkAgain()));
  }

  private void checkAgain() {
    isAsking = false;
    check();
  }

  private static boolean lacksMode(TopicImage topic) {
    return StateTopics.holdsState(topic.name(), topic.settings())
        && !topic.settings().given().containsKey(TopicSettings.FLUSH_MODE.name());
  }
}
