package io.millrace.record;

import io.millrace.model.StreamException;

/** The reason why a {@link RecordReader} could not read the records of a batch. */
public enum BatchFault {
  /** The bytes are wrong, so nobody will ever read them. */
  DAMAGED,

  /** The records exceed this reader's budget; a reader with a larger one gets them. */
  TOO_LARGE,

  /** This process cannot run the codec, which says nothing about the batch. */
  CODEC_UNAVAILABLE;

  /** The fault behind an exception of a {@link RecordReader}. */
  public static BatchFault of(StreamException failure) {
    return switch (failure.code()) {
      case CODEC_UNAVAILABLE -> CODEC_UNAVAILABLE;
      case MESSAGE_TOO_LARGE -> TOO_LARGE;
      default -> DAMAGED;
    };
  }

  /** Throws the failure unless it lies in the batch. Call it before a batch is left out. */
  public static void requireSkippable(StreamException failure) {
    if (of(failure) == CODEC_UNAVAILABLE) {
      throw failure;
    }
  }
}
