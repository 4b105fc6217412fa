package io.millrace.model;

/**
 * The rule for where a reader starts in a partition. Subscriptions, tokens, groups and queues
 * gather the facts, and this class decides. {@code docs/reference/start-positions.md} has the same
 * table.
 *
 * <p>A reader gets every record that was written after it first asked for the topic, or a gap that
 * names it. Of a topic that is created later it gets all. So it does of one that is only newer than
 * the reader, unless it names a timestamp or a count. It gets other records only if it has asked
 * for them.
 */
public final class StartRule {
  private StartRule() {}

  /** The position that a reader has in this very topic, and not in another of the same name. */
  public enum Position {
    NONE,
    /** An offset or a token that the reader has sent. */
    OWN,
    /** A committed offset, or the state of a queue. */
    STORED;

    /** A stored position wins over the reader's own. */
    public static Position of(boolean isStored, boolean isOwn) {
      return isStored ? STORED : isOwn ? OWN : NONE;
    }
  }

  /** The age of a partition, compared with the reader's. The constants go from old to new. */
  public enum Origin {
    /** Its topic is older than the reader, was restored, or has lost the reader's offsets. */
    OLD,
    /** Its topic is newer than the reader, and existed when the reader first named it. */
    NEWER_TOPIC,
    /** Its topic was created after the reader first named or matched it. */
    AWAITED_TOPIC,
    /** The same, and the reader is known to have seen an earlier topic of that name. */
    REPLACED_TOPIC,
    /** It was added, or split off, after the reader first subscribed to its topic. */
    ADDED;

    /** The newer of two findings. */
    public Origin or(Origin other) {
      return compareTo(other) >= 0 ? this : other;
    }
  }

  /** The start that a reader has asked for in partitions without a position. */
  public enum Asked {
    /** The end, which is the default. */
    END,
    /** Existing records: all, those from a timestamp on, or a count. */
    PAST,
    /** The continuation of an earlier reader, by a token or by {@code continue}. */
    CONTINUATION,
    /** A reset policy that holds for new topics too, as {@code share.auto.offset.reset} does. */
    POLICY
  }

  /** The decision. */
  public enum Start {
    STORED_POSITION,
    OWN_POSITION,
    /** Offset 0, so that the reader is told of records that were deleted before it read them. */
    OFFSET_ZERO,
    /** The oldest record that the partition still has. */
    FIRST_RECORD,
    AS_ASKED
  }

  public static Start decide(Position position, Origin origin, Asked asked) {
    if (position != Position.NONE) {
      return position == Position.STORED ? Start.STORED_POSITION : Start.OWN_POSITION;
    }
    boolean isNew =
        switch (origin) {
          case ADDED -> true;
          case AWAITED_TOPIC, REPLACED_TOPIC -> asked != Asked.POLICY;
          case NEWER_TOPIC -> asked == Asked.END;
          case OLD -> false;
        };
    if (isNew) {
      return Start.OFFSET_ZERO;
    }
    return asked == Asked.CONTINUATION ? Start.FIRST_RECORD : Start.AS_ASKED;
  }
}
