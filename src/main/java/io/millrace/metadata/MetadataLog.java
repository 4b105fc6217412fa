package io.millrace.metadata;

import java.util.Set;
import java.util.concurrent.CompletionStage;

/**
 * The metadata log: a totally ordered log of proposals, replicated to every node.
 *
 * <p>Assumes: proposals of one node enter the log in the order in which they were made; a proposal
 * may be lost, or committed although its answer was lost; committed entries are never lost. The
 * listener sees every committed entry applied, once, in order; several entries may come as one
 * state. Any disk error is final: the listener is told, every stage fails, and the process must
 * stop, since the content of the disk is unknown.
 *
 * <p>Threading: called on the owner thread that the log was given; listeners are called and stages
 * complete there too. Stages fail with {@link io.millrace.model.StreamException}: STORAGE_ERROR
 * after a disk error, THROTTLED for too many proposals at once, SHUTTING_DOWN when closed,
 * LEADER_NOT_AVAILABLE if this node does not lead, or lost leadership before the result was known.
 */
public interface MetadataLog {
  /**
   * Appends a proposal to the log. The stage completes after the proposal is durable on a majority
   * of voters and the listener has seen the state that includes it.
   */
  CompletionStage<Outcome> propose(Proposal proposal);

  /** The size above which the controller divides a decision into several proposals. */
  default EntryLimit entryLimit() {
    return EntryLimit.NONE;
  }

  /**
   * Completes when the listener has seen everything that was committed, or proposed here, before
   * this call; with that state or a later one. On other nodes than the leader it fails with
   * LEADER_NOT_AVAILABLE.
   */
  CompletionStage<MetadataState> readBarrier();

  /**
   * Completes when a majority of the voters has confirmed, in answer to requests sent after this
   * call, that it follows no later leader: so this node was still the leader at the time of the
   * call. Writes nothing. While no majority can be reached it waits until this node knows that it
   * lost leadership, and then fails with LEADER_NOT_AVAILABLE.
   */
  CompletionStage<Void> confirmLeadership();

  /**
   * Makes these the voters and learners, one member at a time, new voters once they have caught up.
   * Completes when all changes are committed. If it fails, some of them may have been made, and it
   * may be retried. Calls are carried out one after another.
   */
  CompletionStage<Void> changeMembers(LogMembers members);

  /**
   * Ends this node's leadership without waiting for its disk, and asks another voter to take over.
   * A log without other members ignores it.
   */
  default void resign() {}

  /** Sets the only listener and calls it at once with the present state. */
  void subscribe(Listener listener);

  /** Stops; completes when nothing is written any more and the files are closed. */
  CompletionStage<Void> close();

  /** The result of a proposal that is in the log. */
  enum Outcome {
    /** The proposal was accepted. */
    APPLIED,
    /** The proposal was based on an outdated state and rejected; nothing changed. */
    DROPPED
  }

  /** Listener for changes of the log. */
  interface Listener {
    /** The committed state changed. */
    void onState(MetadataState state);

    /** This node was elected leader, in a term larger than all before. */
    void onElected(long term);

    /** This node lost leadership. */
    void onDeposed();

    /**
     * The voters and learners, as this node knows them. On the leader, called before {@link
     * #onElected} and with every change.
     */
    default void onMembers(LogMembers members) {}

    /**
     * The initial members of the log, passed at once to a new listener. If one of them was removed,
     * it can become a voter again, but not a learner.
     */
    default void onFounders(Set<MemberId> founders) {}

    /** The log has failed permanently; the process must stop. */
    void onFailure(Throwable cause);
  }
}
