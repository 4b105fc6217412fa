package io.millrace.metadata.file;

import io.millrace.metadata.AppliedState;
import io.millrace.metadata.LogMembers;
import io.millrace.metadata.MetadataLog;
import io.millrace.metadata.MetadataState;
import io.millrace.metadata.Proposal;
import io.millrace.metadata.codec.MetadataRecordCodec;
import io.millrace.metadata.file.MetadataDirectory.DiskFullException;
import io.millrace.metadata.file.PendingEntries.Barrier;
import io.millrace.metadata.file.PendingEntries.Entry;
import io.millrace.metadata.file.PendingEntries.Write;
import io.millrace.model.ErrorCode;
import io.millrace.model.StreamException;
import io.millrace.model.config.ServerSettings;
import io.millrace.model.config.SettingValues;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The metadata log of a single-node cluster: the node leads from the start, and an entry is
 * committed when it is fsynced.
 *
 * <p>While the disk is full, proposals are refused (DISK_FULL) and the log stays usable; any other
 * disk error is final. Writes, snapshots and the close are in one class, since only one of them may
 * use the files at a time.
 *
 * <p>Threading: the owner executor's thread; the worker gets one task at a time.
 */
public final class FileMetadataLog implements MetadataLog {
  private static final Logger LOGGER = LoggerFactory.getLogger(FileMetadataLog.class);
  private static final long SNAPSHOT_BYTES = 16L * 1024 * 1024;

  private final MetadataFiles files;
  private final ProposalBytes bytes;
  private final Executor worker;
  private final Executor owner;
  private final int maxQueued;
  private final int snapshotRecords;
  private final PendingEntries queue = new PendingEntries();
  private final AppliedState applied;
  private long recordsSinceSnapshot;
  private long bytesSinceSnapshot;
  private boolean busy;
  private @Nullable Listener listener;
  private @Nullable StreamException ended;
  private @Nullable CompletableFuture<Void> closing;

  private FileMetadataLog(
      MetadataDirectory directory, SettingValues settings, Executor worker, Executor owner)
      throws IOException {
    MetadataRecordCodec codec = new MetadataRecordCodec();
    this.bytes = new ProposalBytes(codec);
    Recovery.Result recovered = Recovery.read(directory, bytes);
    this.files = new MetadataFiles(directory, codec, recovered);
    this.worker = worker;
    this.owner = owner;
    this.maxQueued = settings.get(ServerSettings.METADATA_PENDING_MAX);
    this.snapshotRecords = settings.get(ServerSettings.METADATA_SNAPSHOT_RECORDS);
    this.applied = new AppliedState(recovered.state());
    this.recordsSinceSnapshot = recovered.recordsSinceSnapshot();
  }

  /**
   * Opens the log in a directory. Blocks; may be called on any thread.
   *
   * @param settings the broker's
   * @param worker runs what blocks
   * @param owner runs listeners and completes stages; all other methods are called there
   * @throws DamagedLogException if the log is damaged; it then was not changed
   */
  public static FileMetadataLog open(
      MetadataDirectory directory, SettingValues settings, Executor worker, Executor owner)
      throws IOException {
    return new FileMetadataLog(directory, settings, worker, owner);
  }

  /** The state that was read when the log was opened; call it before the first proposal. */
  public MetadataState recovered() {
    return applied.state();
  }

  @Override
  public CompletionStage<Outcome> propose(Proposal proposal) {
    byte[] encoded = bytes.encode(proposal);
    Write write = new Write(proposal, encoded);
    if (encoded.length > FrameFile.MAX_BODY_BYTES / 2) {
      write.fail(ProposalBytes.tooLarge(encoded.length, FrameFile.MAX_BODY_BYTES / 2));
    } else if (queue.size() > maxQueued) {
      write.fail(ProposalBytes.tooMany(maxQueued));
    } else {
      enqueue(write);
    }
    return write.done;
  }

  @Override
  public CompletionStage<MetadataState> readBarrier() {
    CompletableFuture<MetadataState> done = new CompletableFuture<>();
    enqueue(new Barrier(done));
    return done;
  }

  /** Always confirmed: no other node can be elected. */
  @Override
  public CompletionStage<Void> confirmLeadership() {
    return ended == null
        ? CompletableFuture.completedFuture(null)
        : CompletableFuture.failedFuture(ended);
  }

  @Override
  public CompletionStage<Void> changeMembers(LogMembers members) {
    return CompletableFuture.failedFuture(
        new StreamException(
            ErrorCode.INVALID_REQUEST,
            "this is a single-node cluster, whose only voter is this node"));
  }

  @Override
  public void subscribe(Listener newListener) {
    if (listener != null) {
      throw new IllegalStateException("a listener is already set");
    }
    listener = newListener;
    newListener.onState(applied.state());
    newListener.onElected(applied.state().controllerTerm() + 1);
  }

  @Override
  public CompletionStage<Void> close() {
    if (closing == null) {
      closing = new CompletableFuture<>();
      if (ended == null) {
        end(new StreamException(ErrorCode.SHUTTING_DOWN));
      }
      if (!busy) {
        closeFiles(closing);
      }
    }
    return closing;
  }

  private void enqueue(Entry item) {
    if (ended != null) {
      item.fail(ended);
      return;
    }
    queue.add(item);
    if (!busy) {
      next();
    }
  }

  private void next() {
    busy = true;
    List<Entry> batch = queue.takeFrame();
    List<byte[]> frame = new ArrayList<>();
    for (Entry entry : batch) {
      if (entry instanceof Write write) {
        frame.add(write.encoded);
        bytesSinceSnapshot += write.encoded.length;
      }
    }
    if (frame.isEmpty()) {
      // Only barriers: nothing to write, but they must not complete within the caller's call.
      owner.execute(() -> written(batch, null));
    } else {
      inWorker(() -> files.append(frame), error -> written(batch, error));
    }
  }

  private void written(List<Entry> batch, @Nullable Throwable error) {
    if (error instanceof DiskFullException) {
      StreamException full = new StreamException(ErrorCode.DISK_FULL);
      batch.forEach(item -> item.fail(full));
    } else if (error != null) {
      fail(error, batch);
    } else {
      apply(batch);
    }
    continueWithQueue();
  }

  private void apply(List<Entry> batch) {
    List<Runnable> completions = new ArrayList<>();
    long indexBefore = applied.state().index();
    try {
      for (Entry item : batch) {
        if (item instanceof Write write) {
          Outcome outcome = applied.apply(write.proposal);
          recordsSinceSnapshot += write.proposal.records().size();
          completions.add(() -> write.done.complete(outcome));
        } else if (item instanceof Barrier barrier) {
          completions.add(() -> barrier.done().complete(applied.state()));
        }
      }
      if (listener != null && applied.state().index() > indexBefore) {
        listener.onState(applied.state());
      }
    } catch (RuntimeException e) {
      // An invalid record or a failing listener: this node's image no longer matches the log.
      fail(e, batch);
      return;
    }
    completions.forEach(Runnable::run);
  }

  private void continueWithQueue() {
    busy = false;
    if (closing != null) {
      closeFiles(closing);
    } else if (ended == null && isSnapshotDue()) {
      snapshot();
    } else if (queue.size() > 0) {
      next();
    }
  }

  private boolean isSnapshotDue() {
    return recordsSinceSnapshot >= snapshotRecords || bytesSinceSnapshot >= SNAPSHOT_BYTES;
  }

  private void snapshot() {
    busy = true;
    recordsSinceSnapshot = 0;
    bytesSinceSnapshot = 0;
    MetadataState taken = applied.state();
    inWorker(
        () -> files.snapshot(taken),
        error -> {
          if (error instanceof DiskFullException) {
            LOGGER.warn(
                "disk is full: no snapshot of the metadata log until there is space; the log keeps"
                    + " growing");
          } else if (error != null) {
            fail(error, List.of());
          }
          continueWithQueue();
        });
  }

  private void closeFiles(CompletableFuture<Void> closed) {
    busy = true;
    inWorker(
        files::close,
        error -> {
          if (error == null) {
            closed.complete(null);
          } else {
            closed.completeExceptionally(error);
          }
        });
  }

  private void fail(Throwable cause, List<Entry> batch) {
    LOGGER.error("metadata log failed; shutting down", cause);
    StreamException error =
        new StreamException(ErrorCode.STORAGE_ERROR, "metadata log failed", cause);
    batch.forEach(item -> item.fail(error));
    if (ended == null) {
      end(error);
      if (listener != null) {
        listener.onFailure(cause);
      }
    }
  }

  private void end(StreamException error) {
    ended = error;
    queue.failAll(error);
  }

  /** Runs a blocking task on the worker, then continues on the owner thread. */
  private void inWorker(Task task, Consumer<@Nullable Throwable> andThen) {
    worker.execute(
        () -> {
          Throwable error = null;
          try {
            task.run();
          } catch (IOException | RuntimeException e) {
            error = e;
          }
          Throwable result = error;
          owner.execute(() -> andThen.accept(result));
        });
  }

  @FunctionalInterface
  private interface Task {
    void run() throws IOException;
  }
}
