package io.millrace.endpoint.kafka;

import io.millrace.model.ErrorCode;
import io.millrace.model.StreamException;
import java.util.Arrays;
import java.util.Map;
import java.util.function.Function;
import java.util.stream.Collectors;
import org.apache.kafka.common.protocol.Errors;

/** The conversion of this server's errors to Kafka's error codes. */
public final class KafkaErrors {
  private static final Map<String, Errors> BY_NAME =
      Arrays.stream(Errors.values()).collect(Collectors.toMap(Enum::name, Function.identity()));

  private KafkaErrors() {}

  /** The Kafka error for an error code: most have the same name in Kafka. */
  public static Errors of(ErrorCode code) {
    return switch (code) {
      case INVALID_TOPIC -> Errors.INVALID_TOPIC_EXCEPTION;
      case INVALID_START_OFFSET, INVALID_RESUME_TOKEN -> Errors.INVALID_REQUEST;
      case UNKNOWN_MESSAGE -> Errors.UNSUPPORTED_VERSION;
      case FRAME_TOO_LARGE -> Errors.MESSAGE_TOO_LARGE;
      case SHUTTING_DOWN -> Errors.NOT_LEADER_OR_FOLLOWER;
      // All clients retry after a timeout, and an idempotent producer does so safely.
      case UNKNOWN_OUTCOME, THROTTLED -> Errors.REQUEST_TIMED_OUT;
      case STORAGE_ERROR, DISK_FULL -> Errors.KAFKA_STORAGE_ERROR;
      case LIMIT_EXCEEDED, HOST_NOT_ALLOWED, ORIGIN_NOT_ALLOWED -> Errors.POLICY_VIOLATION;
      case CONNECTION_LOST, CLOSED -> Errors.NETWORK_EXCEPTION;
      case CLUSTER_ID_MISMATCH -> Errors.INCONSISTENT_CLUSTER_ID;
      case BROKER_NOT_FOUND -> Errors.BROKER_ID_NOT_REGISTERED;
      case QUOTA_EXCEEDED -> Errors.THROTTLING_QUOTA_EXCEEDED;
      case AUTHENTICATION_FAILED -> Errors.SASL_AUTHENTICATION_FAILED;
      default -> BY_NAME.getOrDefault(code.name(), Errors.UNKNOWN_SERVER_ERROR);
    };
  }

  /** The Kafka error for any failure. */
  public static Errors of(Throwable failure) {
    return failure instanceof StreamException known
        ? of(known.code())
        : Errors.forException(failure);
  }

  /**
   * Whether the partition cannot be read at the moment only because its broker is overloaded. There
   * is no fetch error for that: the Java consumer passes errors that it does not expect there to
   * the application.
   */
  public static boolean isBusy(ErrorCode code) {
    return switch (code) {
      case THROTTLED, REQUEST_TIMED_OUT, UNKNOWN_OUTCOME -> true;
      default -> false;
    };
  }

  /** The error of a partition in a fetch response: one after which all consumers retry. */
  public static Errors ofFetch(ErrorCode code) {
    Errors error = of(code);
    return switch (error) {
      case NONE,
          NOT_LEADER_OR_FOLLOWER,
          KAFKA_STORAGE_ERROR,
          FENCED_LEADER_EPOCH,
          UNKNOWN_LEADER_EPOCH,
          OFFSET_NOT_AVAILABLE,
          UNKNOWN_TOPIC_OR_PARTITION,
          UNKNOWN_TOPIC_ID,
          OFFSET_OUT_OF_RANGE,
          CORRUPT_MESSAGE ->
          error;
      case LEADER_NOT_AVAILABLE, NETWORK_EXCEPTION -> Errors.NOT_LEADER_OR_FOLLOWER;
      default -> Errors.UNKNOWN_SERVER_ERROR;
    };
  }

  /** The error for a coordinator that was not found; KafkaJS retries only after this one. */
  public static Errors ofCoordinator(Throwable failure) {
    return failure instanceof StreamException known && known.code().retriable()
        ? Errors.COORDINATOR_NOT_AVAILABLE
        : of(failure);
  }

  /**
   * The error for a producer id that could not be allocated. The Java client before 4.0 treats
   * other errors as permanent, even retriable ones.
   */
  public static Errors ofProducerId(Throwable failure) {
    return failure instanceof StreamException known && known.code().retriable()
        ? Errors.COORDINATOR_LOAD_IN_PROGRESS
        : of(failure);
  }

  /**
   * The error for a batch in a produce response. If the leader loses its leadership before the
   * batch is committed, the batch may or may not be written. Like Kafka, this server then returns
   * that it is not the leader, so that the client looks for the new leader at once; after a timeout
   * it would retry with the same broker.
   *
   * @param isLate whether the client's timeout has passed
   */
  public static Errors ofProduce(ErrorCode code, boolean isLate) {
    return code == ErrorCode.UNKNOWN_OUTCOME && !isLate ? Errors.NOT_LEADER_OR_FOLLOWER : of(code);
  }
}
