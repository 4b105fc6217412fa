package io.millrace.bus.client;

import io.millrace.bus.Admission;
import io.millrace.bus.LoopBus;
import io.millrace.bus.request.CoordinatorReply;
import io.millrace.model.ErrorCode;
import io.millrace.model.InternalTopics;
import io.millrace.model.config.SettingValues;
import io.millrace.model.image.ClusterImage;
import io.millrace.model.image.TopicImage;
import io.millrace.model.schema.SchemaReply;
import io.millrace.model.schema.SchemaRequest;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import java.util.Optional;
import java.util.concurrent.TimeUnit;

/**
 * A client of the schema coordinator, on whichever node it is.
 *
 * <p>Threading: the loop of its {@link LoopBus}.
 */
public final class SchemaClient {
  private static final long RETRY_MS = 100;
  private static final long ATTEMPT_NANOS = TimeUnit.SECONDS.toNanos(4);
  private static final long OBJECT_BYTES = 64;

  private final LoopBus loop;
  private final MetadataClient metadata;
  private final CoordinatorClient coordinators;

  /**
   * A client for one loop.
   *
   * @param admission shared by the clients of all loops
   * @param settings the broker's
   */
  public SchemaClient(
      LoopBus loop, MetadataClient metadata, Admission admission, SettingValues settings) {
    this.loop = loop;
    this.metadata = metadata;
    this.coordinators =
        new CoordinatorClient(
            loop, metadata, admission, CoordinatorTopic.ofSchemas(settings), settings, false);
  }

  /** The cluster whose registry this is. */
  public ClusterImage cluster() {
    return metadata.image();
  }

  /** The topic of the registry, ours or another one's; empty until the first schema. */
  public Optional<TopicImage> topic() {
    return metadata.image().topic(InternalTopics.SCHEMAS);
  }

  /**
   * Sends a request to the coordinator, whose topic is created if it does not exist. The reply
   * comes once what it says is committed. While the coordinator moves to another node, the request
   * is sent again; one that deletes versions only if it was not executed.
   *
   * @param deadlineNanos monotonic
   */
  public Future<SchemaReply> ask(SchemaRequest request, long deadlineNanos) {
    return new Retry(RETRY_MS, loop::nowNanos, loop::later)
        .until(
            deadlineNanos,
            code -> isRetriable(code, request),
            () -> send(request, attemptDeadlineNanos(request, deadlineNanos)));
  }

  /** A node that has just died answers nothing: what can be repeated does not wait long for it. */
  private long attemptDeadlineNanos(SchemaRequest request, long deadlineNanos) {
    long patientNanos = loop.nowNanos() + ATTEMPT_NANOS;
    return request instanceof SchemaRequest.Delete || deadlineNanos - patientNanos < 0
        ? deadlineNanos
        : patientNanos;
  }

  private Future<SchemaReply> send(SchemaRequest request, long deadlineNanos) {
    if (topic().isEmpty()) {
      return coordinators.find("").compose(found -> send(request, deadlineNanos));
    }
    Promise<CoordinatorReply> promise = Promise.promise();
    coordinators.ask(0, request, sizeBytes(request), deadlineNanos, promise);
    return promise
        .future()
        .map(reply -> (SchemaReply) ((CoordinatorReply.Answered) reply).response());
  }

  private static boolean isRetriable(ErrorCode code, SchemaRequest request) {
    return switch (code) {
      case COORDINATOR_NOT_AVAILABLE, COORDINATOR_LOAD_IN_PROGRESS -> true;
      // It may have been executed.
      case NOT_COORDINATOR, REQUEST_TIMED_OUT, SHUTTING_DOWN ->
          !(request instanceof SchemaRequest.Delete);
      default -> false;
    };
  }

  private static long sizeBytes(SchemaRequest request) {
    return OBJECT_BYTES
        + (request instanceof SchemaRequest.Register register
            ? register.content().text().length()
            : 0);
  }
}
