package io.millrace.metadata.raft;

import io.millrace.metadata.AppliedState;
import io.millrace.metadata.LaterVersionException;
import io.millrace.metadata.LogMembers;
import io.millrace.metadata.MetadataLog;
import io.millrace.metadata.MetadataState;
import io.millrace.metadata.Proposal;
import io.millrace.metadata.codec.MetadataRecordCodec;
import io.millrace.metadata.file.ProposalBytes;
import io.millrace.model.ErrorCode;
import io.millrace.model.StreamException;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The metadata log on an observer, a node that is not a member: it fetches committed entries from a
 * voter and applies them to get the same states. It stores nothing; after a start it begins with a
 * voter's snapshot.
 *
 * <p>Threading: the owner's thread.
 */
public final class ObserverMetadataLog implements MetadataLog {
  private static final Logger LOGGER = LoggerFactory.getLogger(ObserverMetadataLog.class);
  private static final long RETRY_MS = 250;
  private static final String OTHER_HISTORY =
      "the cluster has lost metadata that this node has read: a voter was restored from a"
          + " snapshot of its disk. Restart this node to continue without it";

  /** Runs tasks on the owner's thread. */
  public interface OwnerThread {
    void execute(Runnable task);

    void after(long delayMs, Runnable task);
  }

  private final MetadataSource source;
  private final OwnerThread owner;
  private final LongSupplier intervalMs;
  private final ProposalBytes bytes = new ProposalBytes(new MetadataRecordCodec());
  private final AppliedState applied = new AppliedState(MetadataState.empty());
  private final List<byte[]> parts = new ArrayList<>();
  private long partsOfSnapshot;
  private @Nullable Listener listener;
  private boolean closed;

  /**
   * @param source fetches from any available voter
   * @param intervalMs how long to wait before the next request if there were no new entries
   */
  public ObserverMetadataLog(MetadataSource source, OwnerThread owner, LongSupplier intervalMs) {
    this.source = source;
    this.owner = owner;
    this.intervalMs = intervalMs;
  }

  @Override
  public CompletionStage<Outcome> propose(Proposal proposal) {
    return notLeader();
  }

  @Override
  public CompletionStage<MetadataState> readBarrier() {
    return notLeader();
  }

  @Override
  public CompletionStage<Void> confirmLeadership() {
    return notLeader();
  }

  @Override
  public CompletionStage<Void> changeMembers(LogMembers members) {
    return notLeader();
  }

  private <T> CompletionStage<T> notLeader() {
    return CompletableFuture.failedFuture(
        closed ? new StreamException(ErrorCode.SHUTTING_DOWN) : LogErrors.notLeader());
  }

  @Override
  public void subscribe(Listener newListener) {
    if (listener != null) {
      throw new IllegalStateException("a listener is already set");
    }
    listener = newListener;
    newListener.onState(applied.state());
    fetch();
  }

  @Override
  public CompletionStage<Void> close() {
    closed = true;
    return CompletableFuture.completedFuture(null);
  }

  /** Forgets all that it has read, and reads anew; called when it reports its failure. */
  void startOver() {
    closed = false;
    applied.restore(MetadataState.empty());
    forgetParts();
    owner.after(intervalMs.getAsLong(), this::fetch);
  }

  private void fetch() {
    if (closed) {
      return;
    }
    source
        .fetch(
            new MetadataSource.Request(applied.state().index() + 1, partsOfSnapshot, parts.size()))
        .whenComplete((fetched, error) -> owner.execute(() -> onFetched(fetched, error)));
  }

  private void onFetched(MetadataSource.@Nullable Fetched fetched, @Nullable Throwable error) {
    if (closed) {
      return;
    }
    if (fetched == null) {
      LOGGER.debug("fetching metadata failed: no voter answered", error);
      owner.after(RETRY_MS, this::fetch);
      return;
    }
    boolean hasMore;
    try {
      hasMore = take(fetched);
    } catch (IOException | RuntimeException e) {
      fail(e);
      return;
    }
    if (hasMore) {
      fetch();
    } else {
      owner.after(intervalMs.getAsLong(), this::fetch);
    }
  }

  /** Applies an answer; returns whether to fetch more at once. */
  private boolean take(MetadataSource.Fetched fetched) throws IOException {
    long before = applied.state().index();
    boolean hasMore;
    if (fetched instanceof MetadataSource.Entries entries) {
      hasMore = apply(entries);
    } else {
      hasMore = keep((MetadataSource.SnapshotPart) fetched);
    }
    if (listener != null && applied.state().index() > before) {
      listener.onState(applied.state());
    }
    return hasMore;
  }

  private boolean apply(MetadataSource.Entries entries) throws IOException {
    forgetParts();
    long index = entries.firstIndex();
    for (byte[] proposal : entries.proposals()) {
      if (index == applied.state().index() + 1) {
        apply(bytes.decodeProposal(ByteBuffer.wrap(proposal)));
      }
      index++;
    }
    return !entries.proposals().isEmpty();
  }

  /** Dropping every entry of another history would leave an old image with the newest version. */
  private void apply(Proposal proposal) throws IOException {
    if (proposal.isOfOtherHistoryThan(applied.state())) {
      throw new IOException(OTHER_HISTORY);
    }
    try {
      applied.apply(proposal);
    } catch (LaterVersionException e) {
      throw new IOException(e.getMessage(), e);
    } catch (IllegalStateException e) {
      // A voter has applied this entry, so it had another state.
      throw new IOException(OTHER_HISTORY + " (" + e.getMessage() + ")", e);
    }
  }

  private boolean keep(MetadataSource.SnapshotPart part) throws IOException {
    if (part.index() <= applied.state().index()) {
      // The snapshot of a voter that is behind the previous one.
      forgetParts();
      return false;
    }
    if (part.index() != partsOfSnapshot) {
      forgetParts();
      partsOfSnapshot = part.index();
    }
    if (part.part() == parts.size()) {
      parts.add(part.bytes());
    }
    if (parts.size() == part.parts()) {
      applied.restore(SnapshotChunks.state(parts, bytes));
      forgetParts();
    }
    return true;
  }

  private void forgetParts() {
    parts.clear();
    partsOfSnapshot = 0;
  }

  private void fail(Exception cause) {

    closed = true;
    if (listener != null) {
      listener.onFailure(cause);
    }
  }
}
