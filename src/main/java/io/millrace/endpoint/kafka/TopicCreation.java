package io.millrace.endpoint.kafka;

import io.millrace.endpoint.access.ClientAccess;
import io.millrace.model.ErrorCode;
import io.millrace.model.InternalTopics;
import io.millrace.model.StreamException;
import io.millrace.model.TopicName;
import io.millrace.model.access.Operation;
import io.millrace.model.config.ServerSettings;
import io.millrace.model.control.ControllerCommand.CreateTopic;
import io.millrace.model.control.ControllerResult;
import io.millrace.model.image.TopicImage;
import io.vertx.core.Future;
import java.util.HashMap;
import java.util.Map;
import org.apache.kafka.common.protocol.Errors;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The automatic creation of topics that clients request and that do not exist.
 *
 * <p>Threading: one event loop.
 */
public final class TopicCreation {
  private static final Logger LOG = LoggerFactory.getLogger(TopicCreation.class);
  private static final long WARNING_INTERVAL_MS = 60_000;

  private final KafkaLoop loop;
  private final Map<TopicName, Future<TopicImage>> underWay = new HashMap<>();
  private long nextWarningNanos;

  public TopicCreation(KafkaLoop loop) {
    this.loop = loop;
    this.nextWarningNanos = loop.nowNanos();
  }

  /** Whether a topic with this name may be created automatically. */
  public boolean allows(TopicName name) {
    return loop.settings().get(ServerSettings.AUTO_CREATE_TOPICS_ENABLE)
        && !InternalTopics.isInternal(name);
  }

  /**
   * Finds the topic, or creates it with the broker's defaults. Concurrent requests for the same
   * topic share one creation.
   *
   * @param access of a client that may create the topic
   */
  public Future<TopicImage> findOrCreate(TopicName name, ClientAccess access) {
    return findOrCreate(
        new CreateTopic(name, CreateTopic.DEFAULT, CreateTopic.DEFAULT, Map.of(), false), access);
  }

  /** The same for a topic that is to have these partitions and settings. */
  public Future<TopicImage> findOrCreate(CreateTopic command, ClientAccess access) {
    if (!loop.isNodeReady()) {
      // The file of "serve --apply" may be about to create it, with other partitions and settings.
      return Future.failedFuture(
          new StreamException(ErrorCode.LEADER_NOT_AVAILABLE, "the node is still starting"));
    }
    TopicName name = command.name();
    Future<TopicImage> shared = underWay.get(name);
    if (shared != null) {
      return shared;
    }
    Future<TopicImage> created =
        access
            .controller()
            .execute(command)
            .map(ControllerResult.TopicChanged::topic)
            .recover(failure -> existing(name, access, failure));
    underWay.put(name, created);
    created.onComplete(done -> underWay.remove(name, created));
    return created;
  }

  /**
   * Another event loop or node may have created the topic meanwhile; its image arrives shortly
   * afterwards.
   */
  private Future<TopicImage> existing(TopicName name, ClientAccess access, Throwable failure) {
    TopicImage topic = access.topic(Operation.DESCRIBE, name.value());
    return topic == null ? Future.failedFuture(failure) : Future.succeededFuture(topic);
  }

  /**
   * The error for a topic that could not be created. It is always a retriable one: after others a
   * consumer has no partitions until its metadata expires.
   */
  public Errors errorOf(TopicName name, Throwable failure) {
    if (failure instanceof StreamException known
        && (known.code().retriable() || known.code() == ErrorCode.TOPIC_ALREADY_EXISTS)) {
      return Errors.LEADER_NOT_AVAILABLE;
    }
    long now = loop.nowNanos();
    if (now - nextWarningNanos >= 0) {
      nextWarningNanos = loop.inMs(WARNING_INTERVAL_MS);
      LOG.warn(
          "cannot create topic '{}', which a Kafka client requested: {}",
          name,
          failure.getMessage());
    }
    return Errors.UNKNOWN_TOPIC_OR_PARTITION;
  }
}
