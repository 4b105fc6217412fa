package io.millrace.model.image;

import io.millrace.model.TopicId;
import java.util.Collection;
import java.util.Comparator;

/**
 * The ids of the last {@link #LIMIT} deleted topics. An id that is here proves a deletion; one that
 * is not proves nothing. Changed copies share their unchanged parts.
 */
public final class DeletedTopics {
  /** Part of the metadata format, and so no setting: all nodes must forget the same ids. */
  public static final int LIMIT = 10_000;

  public static final DeletedTopics NONE =
      new DeletedTopics(
          PersistentMap.empty(TopicsImage.ID_ORDER),
          PersistentMap.empty(Comparator.<Long>naturalOrder()),
          0,
          0);

  private final PersistentMap<TopicId, Long> sequenceById;
  private final PersistentMap<Long, TopicId> idBySequence;
  private final long nextSequence;
  private final int nextLeaderEpoch;

  private DeletedTopics(
      PersistentMap<TopicId, Long> sequenceById,
      PersistentMap<Long, TopicId> idBySequence,
      long nextSequence,
      int nextLeaderEpoch) {
    this.sequenceById = sequenceById;
    this.idBySequence = idBySequence;
    this.nextSequence = nextSequence;
    this.nextLeaderEpoch = nextLeaderEpoch;
  }

  /**
   * The least leader epoch of a restored topic. A consumer that ran on through a deletion notices
   * only by a later epoch that its position is of another history.
   */
  public int nextLeaderEpoch() {
    return nextLeaderEpoch;
  }

  /** A copy in which the epochs below this one count as used. */
  public DeletedTopics withEpochsBelow(int epoch) {
    return new DeletedTopics(
        sequenceById, idBySequence, nextSequence, Math.max(nextLeaderEpoch, epoch));
  }

  public boolean contains(TopicId id) {
    return sequenceById.get(id) != null;
  }

  /** The ids, oldest first. */
  public Collection<TopicId> ids() {
    return idBySequence.values();
  }

  /** A copy with this id as the newest, and without the oldest if there are too many. */
  public DeletedTopics with(TopicId id) {
    if (contains(id)) {
      return this;
    }
    long priority = TopicsImage.priority(id);
    PersistentMap<TopicId, Long> byId = sequenceById.with(id, nextSequence, priority);
    PersistentMap<Long, TopicId> bySequence = idBySequence.with(nextSequence, id, priority);
    TopicId oldest = bySequence.get(nextSequence - LIMIT);
    return oldest == null
        ? new DeletedTopics(byId, bySequence, nextSequence + 1, nextLeaderEpoch)
        : new DeletedTopics(
            byId.without(oldest),
            bySequence.without(nextSequence - LIMIT),
            nextSequence + 1,
            nextLeaderEpoch);
  }
}
