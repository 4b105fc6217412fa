package io.millrace.log.journal;

import static io.millrace.log.journal.JournalFormat.BLOCK_HEADER_BYTES;
import static io.millrace.log.journal.JournalFormat.ENTRY_HEADER_BYTES;

import io.millrace.log.Flush;
import io.millrace.log.Flush.Tail;
import io.millrace.log.WriteAheadLog;
import io.millrace.model.PartitionId;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * The writer of the {@link WriteAheadLog}. It puts the groups that wait into one block, so shards
 * share its fsync. It takes no lock of a release, and writes no other file: a tail that it cannot
 * write at once is refused.
 *
 * <p>Threading: the public methods from any thread; all others on the log's owner thread.
 */
public final class WalWriter implements WriteAheadLog {
  private final Generations generations;
  private final Queue<Group> waiting = new ConcurrentLinkedQueue<>();
  private final List<Taken> inBlock = new ArrayList<>();
  private ByteBuffer block = ByteBuffer.allocate(0);
  private @Nullable Generation filling;

  private record Group(
      Map<PartitionId, Flush> flushes,
      Map<PartitionId, Long> durableEnds,
      Consumer<Map<PartitionId, Long>> whenAnswered) {}

  private record Taken(Group group, PartitionId partition, long endOffset) {}

  public WalWriter(Generations generations) {
    this.generations = generations;
  }

  @Override
  public boolean admits(PartitionId partition, int tailBytes) {
    boolean isAdmitted = generations.lists(partition) && tailBytes <= roomBytes();
    if (!isAdmitted) {
      generations.maintainIfDue();
    }
    return isAdmitted;
  }

  @Override
  public long roomBytes() {
    return generations.roomBytes();
  }

  @Override
  public void submit(Map<PartitionId, Flush> group, Consumer<Map<PartitionId, Long>> whenAnswered) {
    waiting.add(new Group(group, HashMap.newHashMap(group.size()), whenAnswered));
    generations.owner().execute(this::writeWaiting);
  }

  private void writeWaiting() {
    List<Group> round = new ArrayList<>();
    try {
      for (Group next = waiting.poll(); next != null; next = waiting.poll()) {
        Group group = next;
        round.add(group);
        group.flushes().forEach((id, flush) -> flush.offerTail(tail -> take(group, id, tail)));
      }
      writeBlock();
    } finally {
      inBlock.clear();
      round.forEach(group -> group.whenAnswered().accept(group.durableEnds()));
    }
    generations.maintainIfDue();
  }

  private void take(Group group, PartitionId id, Tail tail) throws IOException {
    Generation generation =
        generations.lists(id) ? makeRoom(ENTRY_HEADER_BYTES + tail.sizeBytes()) : null;
    if (generation != null) {
      generation.add(block, id, tail);
      inBlock.add(new Taken(group, id, tail.endOffset()));
    }
  }

  /** Returns the generation of a block that has room for an entry; null if there is none. */
  private @Nullable Generation makeRoom(int entryBytes) {
    if (filling != null && !inBlock.isEmpty()) {
      if (block.position() + entryBytes <= Math.min(block.capacity(), filling.roomBytes())) {
        return filling;
      }
      writeBlock();
    }
    if (block.capacity() == 0) {
      block = ByteBuffer.allocateDirect(generations.maxBlockBytes());
    }
    int blockBytes = block.clear().position(BLOCK_HEADER_BYTES).position() + entryBytes;
    filling = blockBytes <= block.capacity() ? generations.withRoomFor(blockBytes) : null;
    return filling;
  }

  private void writeBlock() {
    if (filling == null || inBlock.isEmpty()) {
      return;
    }
    try {
      filling.write(block);
      inBlock.forEach(
          taken -> taken.group().durableEnds().put(taken.partition(), taken.endOffset()));
    } catch (IOException e) {
      filling.seal(); // A good block behind this one would make it look like damage.
      generations.status().onFailure(e);
    }
    inBlock.clear();
  }
}
