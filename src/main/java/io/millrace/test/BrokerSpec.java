package io.millrace.test;

import java.lang.annotation.Annotation;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/**
 * The broker that a {@link Millrace} annotation asks for. Equal ones are the same broker.
 *
 * @param owner the only test class that may use it; empty if it is shared
 */
record BrokerSpec(
    Set<String> topics, int partitions, Map<String, String> settings, Optional<Class<?>> owner) {

  /**
   * The broker of a test class; empty if neither it nor its supertypes or annotations have one.
   * JUnit's own search is not used, because Spring also asks in projects without JUnit.
   *
   * @throws IllegalArgumentException if a setting is malformed
   */
  static Optional<BrokerSpec> of(Class<?> testClass) {
    Deque<Class<?>> waiting = new ArrayDeque<>(List.of(testClass));
    Set<Class<?>> seen = new HashSet<>();
    while (!waiting.isEmpty()) {
      Class<?> type = waiting.removeFirst();
      Millrace found = type.getDeclaredAnnotation(Millrace.class);
      if (found != null) {
        return Optional.of(of(found, testClass));
      }
      if (seen.add(type)) {
        for (Annotation annotation : type.getDeclaredAnnotations()) {
          waiting.addFirst(annotation.annotationType());
        }
        waiting.addAll(List.of(type.getInterfaces()));
        Optional.ofNullable(type.getSuperclass()).ifPresent(waiting::addLast);
      }
    }
    return Optional.empty();
  }

  private static BrokerSpec of(Millrace annotation, Class<?> testClass) {
    Map<String, String> settings = new HashMap<>();
    for (String setting : annotation.settings()) {
      String[] parts = setting.split("=", 2);
      if (parts.length < 2 || settings.put(parts[0].strip(), parts[1].strip()) != null) {
        throw new IllegalArgumentException(
            "@Millrace of %s has the setting '%s'; expected name=value, and each name once"
                .formatted(testClass.getName(), setting));
      }
    }
    return new BrokerSpec(
        Set.copyOf(List.of(annotation.topics())),
        annotation.partitions(),
        Map.copyOf(settings),
        annotation.fresh() ? Optional.of(testClass) : Optional.empty());
  }

  /** Starts the broker and creates its topics. */
  MillraceBroker start() {
    MillraceBroker broker = MillraceBroker.start(settings, true);
    try {
      topics.forEach(topic -> broker.createTopic(topic, partitions));
      return broker;
    } catch (RuntimeException e) {
      broker.stop();
      throw e;
    }
  }
}
