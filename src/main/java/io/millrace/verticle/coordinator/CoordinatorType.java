package io.millrace.verticle.coordinator;

import io.millrace.bus.request.CoordinatorKind;
import io.millrace.coordinator.Coordinator;
import io.millrace.coordinator.Effect;
import io.millrace.coordinator.RecordCodec;
import io.millrace.model.Metrics;
import io.millrace.model.TopicName;
import io.millrace.model.config.CoordinatorSettings;
import io.millrace.model.config.SettingValues;
import io.millrace.model.image.TopicImage;
import io.millrace.record.CompressionType;
import java.util.function.Predicate;
import java.util.function.Supplier;

/**
 * The coordinators that a runtime runs.
 *
 * @param kind their addresses and messages on the bus
 * @param topic the internal topic that is their log; each partition has one coordinator
 * @param factory creates an empty coordinator
 * @param loadTimer measures the duration of loads, including the wait for a slot
 * @param isOurs whether these coordinators write to the topic; while others do, there are none
 * @param <C> the coordinators
 * @param <R> the records of their log
 * @param <T> their replies
 */
public record CoordinatorType<C extends Coordinator<R, T>, R, T>(
    CoordinatorKind kind,
    TopicName topic,
    Supplier<C> factory,
    RecordCodec<R> codec,
    Effects<C, R, T> effects,
    Limits limits,
    Metrics.Timer loadTimer,
    Predicate<TopicImage> isOurs) {
  /** Coordinators with a topic that nobody else ever writes to. */
  public CoordinatorType(
      CoordinatorKind kind,
      TopicName topic,
      Supplier<C> factory,
      RecordCodec<R> codec,
      Effects<C, R, T> effects,
      Limits limits,
      Metrics.Timer loadTimer) {
    this(kind, topic, factory, codec, effects, limits, loadTimer, image -> true);
  }

  /** What carries out the effects of the coordinators, on the runtime's thread. */
  @FunctionalInterface
  public interface Effects<C, R, T> {
    void carryOut(Effect effect, EffectOrigin<C, R, T> origin);
  }

  /**
   * How coordinators read and write their log.
   *
   * @param loadThreads the number of coordinators that load at the same time
   * @param loadBytes the size of one read while a coordinator loads
   * @param batchBytes the size at which a batch gets no more records
   */
  public record Limits(
      int loadThreads, int loadBytes, int batchBytes, CompressionType compression) {
    public static Limits of(SettingValues settings, int loadBytes, CompressionType compression) {
      return new Limits(
          settings.get(CoordinatorSettings.GROUP_COORDINATOR_LOAD_THREADS),
          loadBytes,
          settings.get(CoordinatorSettings.GROUP_COORDINATOR_BATCH_BYTES),
          compression);
    }
  }
}
