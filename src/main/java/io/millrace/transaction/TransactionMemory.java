package io.millrace.transaction;

import static io.millrace.model.limit.StateMemory.bytesOf;

import io.millrace.model.limit.StateMemory;
import io.millrace.model.limit.StateMemory.Kind;
import io.millrace.model.limit.StateMemory.Refusal;
import org.jspecify.annotations.Nullable;

/** The heap of one coordinator's transactional ids, as a part of the node's budget for state. */
final class TransactionMemory {
  private static final long ID_BYTES = 180;
  private static final long PARTITION_BYTES = 140;

  private final StateMemory memory;
  private final StateMemory.Account account;
  private long idBytes;
  private long openBytes;

  TransactionMemory(StateMemory memory) {
    this.memory = memory;
    this.account = memory.open(Kind.TRANSACTIONS);
  }

  StateMemory.Account account() {
    return account;
  }

  /** Counts the change of an id's state; null for none. */
  void onChanged(String id, @Nullable TransactionValue before, @Nullable TransactionValue now) {
    if (before != null) {
      idBytes -= bytesOfId(id, before.lastCommitId());
      openBytes -= bytesOfOpen(id, before.partitions().size());
    }
    if (now != null) {
      idBytes += bytesOfId(id, now.lastCommitId());
      openBytes += bytesOfOpen(id, now.partitions().size());
    }
    account.set(idBytes + openBytes);
  }

  /** Why there may not be one more id; null if there may. */
  @Nullable Refusal refuseId(String id) {
    return memory.refuseNew(Kind.TRANSACTIONS, bytesOfId(id, ""));
  }

  /** Why a transaction may not grow to this many partitions; null if it may. */
  @Nullable Refusal refusePartitions(String id, TransactionValue value, int partitions) {
    long bytes = bytesOfOpen(id, partitions) - bytesOfOpen(id, value.partitions().size());
    return memory.isSlight(openBytes + bytes)
        ? null
        : memory.refuseGrowth(Kind.TRANSACTIONS, bytes);
  }

  private static long bytesOfId(String id, String commitId) {
    return ID_BYTES + bytesOf(id) + bytesOf(commitId);
  }

  /** Of the partitions of a transaction, with its deadline and its markers. */
  private static long bytesOfOpen(String id, int partitions) {
    return partitions == 0 ? 0 : ID_BYTES + bytesOf(id) + PARTITION_BYTES * partitions;
  }
}
