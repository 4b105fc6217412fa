package io.millrace.endpoint.kafka;

import io.millrace.endpoint.access.Needs;
import java.util.function.Supplier;
import org.apache.kafka.common.message.ApiMessageType;
import org.apache.kafka.common.protocol.ApiMessage;

/**
 * The handler of one Kafka API, with one instance per event loop for all its connections.
 *
 * <p>A request is answered exactly once, at once or later, through its {@link KafkaCall}. An
 * exception that {@link #handle} throws becomes the API's error response.
 */
public abstract class ApiHandler<T extends ApiMessage> {
  protected final KafkaLoop loop;
  private final ApiMessageType api;
  private final Supplier<T> empty;
  private final short minVersion;
  private final short maxVersion;
  private final Needs needs;

  /**
   * @param empty creates an empty request; the factory in {@link ApiMessageType} knows all APIs,
   *     which is so much code that the JVM's compiler would spend a tenth of its time on it
   */
  protected ApiHandler(
      KafkaLoop loop,
      ApiMessageType api,
      Supplier<T> empty,
      int minVersion,
      int maxVersion,
      Needs needs) {
    this.loop = loop;
    this.api = api;
    this.empty = empty;
    this.minVersion = (short) minVersion;
    this.maxVersion = (short) maxVersion;
    this.needs = needs;
  }

  final ApiMessageType api() {
    return api;
  }

  /** The rights that the request needs. */
  final Needs needs() {
    return needs;
  }

  /** An empty request for the decoder to fill. */
  final T newRequest() {
    return empty.get();
  }

  /** The highest supported version. */
  final short maxVersion() {
    return maxVersion;
  }

  /** The lowest version that ApiVersions advertises. */
  protected short advertisedMinVersion() {
    return minVersion;
  }

  final boolean serves(short version) {
    return version >= minVersion && version <= maxVersion;
  }

  /**
   * Whether a request may start while earlier ones of this API on the same connection are
   * unanswered. Otherwise it waits, so that clients see the same order of effects as with Kafka's
   * broker, which handles one request at a time.
   */
  protected boolean overlaps() {
    return false;
  }

  /** Handles a request. Its byte buffers are released when this method returns. */
  protected abstract void handle(T request, KafkaCall call);

  @SuppressWarnings("unchecked") // the registry finds the handler by the API of the message
  final void handleAny(ApiMessage request, KafkaCall call) {
    handle((T) request, call);
  }
}
