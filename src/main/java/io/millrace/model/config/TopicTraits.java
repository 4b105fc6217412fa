package io.millrace.model.config;

import io.millrace.model.Feature;
import java.util.EnumSet;
import java.util.Set;

/**
 * The part of a {@link Setting} that only topic settings declare.
 *
 * @param area the heading under which it is shown; empty for none
 * @param sinceVersion the first metadata version whose nodes can read it
 */
record TopicTraits(String area, Set<Flag> flags, int sinceVersion) {
  /** A difference from an ordinary topic setting. */
  enum Flag {
    NOT_IN_KAFKA,
    NOT_MIRRORED,
    WITHOUT_BROKER_DEFAULT
  }

  static TopicTraits none() {
    return new TopicTraits("", Set.of(), 0);
  }

  TopicTraits in(String newArea) {
    return new TopicTraits(newArea, flags, sinceVersion);
  }

  TopicTraits with(Flag flag) {
    Set<Flag> more = EnumSet.of(flag);
    more.addAll(flags);
    return new TopicTraits(area, more, sinceVersion);
  }

  TopicTraits since(Feature feature) {
    return new TopicTraits(area, flags, feature.version());
  }
}
