package io.millrace.model.link;

import java.util.Locale;

/** The state of a mirror, or of a whole link. The names are stored in the metadata log. */
public enum MirrorState {
  COPYING,
  PAUSED,
  /** A mirror that cannot go on without mixing histories or missing a deletion; never a link. */
  STOPPED,
  /** It copies until the source stands still and nothing is missing. */
  PROMOTING,
  /** It copies nothing more, and waits for its leaders to tell their ends. */
  FAILING_OVER,
  PROMOTED,
  FAILED_OVER;

  public boolean copies() {
    return this == COPYING || this == PROMOTING;
  }

  /** Whether the topic belongs to this cluster now, and takes its clients' records. */
  public boolean isEnded() {
    return this == PROMOTED || this == FAILED_OVER;
  }

  /** The state as users read it, such as {@code failed over}. */
  public String text() {
    return name().toLowerCase(Locale.ROOT).replace('_', ' ');
  }
}
