package io.millrace.model.config;

import io.millrace.model.Feature;
import java.util.EnumSet;
import java.util.List;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Stream;

/**
 * The part of a {@link Setting} that only topic settings declare.
 *
 * @param area the heading under which it is shown; empty for none
 * @param <T> the type of the setting's value
 */
record TopicTraits<T>(String area, Set<Flag> flags, List<Gate<T>> gates) {
  /** A difference from an ordinary topic setting. */
  enum Flag {
    NOT_IN_KAFKA,
    NOT_MIRRORED,
    WITHOUT_BROKER_DEFAULT
  }

  /** The values that a node can read only if it has a feature. */
  record Gate<T>(Feature feature, Predicate<T> values) {}

  static <T> TopicTraits<T> none() {
    return new TopicTraits<>("", Set.of(), List.of());
  }

  TopicTraits<T> in(String newArea) {
    return new TopicTraits<>(newArea, flags, gates);
  }

  TopicTraits<T> with(Flag flag) {
    Set<Flag> more = EnumSet.of(flag);
    more.addAll(flags);
    return new TopicTraits<>(area, more, gates);
  }

  TopicTraits<T> with(Gate<T> gate) {
    return new TopicTraits<>(area, flags, Stream.concat(gates.stream(), Stream.of(gate)).toList());
  }

  boolean isReadableIn(int metadataVersion, T value) {
    return gates.stream()
        .allMatch(gate -> gate.feature().isIn(metadataVersion) || !gate.values().test(value));
  }
}
