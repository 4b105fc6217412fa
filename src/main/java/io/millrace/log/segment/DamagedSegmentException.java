package io.millrace.log.segment;

import java.io.IOException;

/** Damage in a segment that had to be read; the disk itself works. */
final class DamagedSegmentException extends IOException {
  private static final long serialVersionUID = 1;

  private final long baseOffset;

  DamagedSegmentException(SegmentView segment, String what) {
    super(segment.log().path().getFileName() + " is corrupt: " + what);
    this.baseOffset = segment.baseOffset();
  }

  LogDamage damage() {
    return new LogDamage(String.valueOf(getMessage()), baseOffset);
  }
}
