package io.millrace.share;

import io.millrace.model.ErrorCode;
import io.millrace.model.StreamException;
import io.millrace.model.TimeSource;
import io.millrace.model.group.OpaqueBytes;
import io.millrace.model.share.SharePage;
import io.millrace.model.share.Worker;
import io.millrace.share.Locks.Lock;
import java.nio.BufferUnderflowException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.BitSet;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.concurrent.TimeUnit;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/**
 * The stored form of a partition's locks, from which the next leader learns their owners and ends.
 * Times are on the queue's own clock, which runs only while it has a leader. So neither an outage
 * nor a node's wrong clock ends a lock early.
 *
 * <pre>
 * page: | clock in ms (8) | lock ... |
 * lock: | first offset (8) | length (4) | end on the clock (8) | fetch (8) | member (16), unless fetch is 0 |
 * </pre>
 */
final class LockPages {
  /** Neighbours share a page, so that a write has few pages even if there are many locks. */
  private static final int NEIGHBOURS = 32;

  private static final int MAX_LOCK_BYTES = 44;

  /** The end of a lock that begins when its records are sent. */
  private static final long NOT_BEGUN = -1;

  private static final long FIRST_PERIOD_MS = 100;
  private static final int PERIODS_PER_LOCK = 10;

  /** The member ids of native workers, which alone disown fetches. */
  private static final Pattern MEMBER =
      Pattern.compile("[0-9a-f]{8}(?:-[0-9a-f]{4}){3}-[0-9a-f]{12}");

  private final TimeSource time;
  private final long graceMs;
  private final BitSet changed = new BitSet();

  /** The monotonic time at which the queue's clock was 0. */
  private long originNanos;

  private long periodMs = FIRST_PERIOD_MS;
  private long periodStartMs;
  private boolean isDue;

  /**
   * @param graceMs the time that a lock gains at its first change of leader
   */
  LockPages(TimeSource time, long graceMs) {
    this.time = time;
    this.graceMs = graceMs;
    this.originNanos = time.monotonicNanos();
  }

  /**
   * Gives inherited locks their stored owners and ends.
   *
   * @throws StreamException CORRUPT_MESSAGE if a page is damaged
   */
  void load(String groupId, List<SharePage> pages, Locks locks) {
    List<ByteBuffer> stored = new ArrayList<>();
    for (SharePage page : pages) {
      // A reset leaves these pages behind, and a damaged one must not outlast it.
      if (page.isOfLocks()) {
        changed.set((int) (page.number() - SharePage.FIRST_OF_LOCKS));
        stored.add(ByteBuffer.wrap(page.runs().array()));
      }
    }
    if (locks.size() == 0) {
      return;
    }
    try {
      periodStartMs = stored.stream().mapToLong(ByteBuffer::getLong).max().orElse(0);
      originNanos -= TimeUnit.MILLISECONDS.toNanos(periodStartMs);
      for (ByteBuffer in : stored) {
        while (in.hasRemaining()) {
          read(groupId, in, locks);
        }
      }
    } catch (BufferUnderflowException | IllegalArgumentException e) {
      throw new StreamException(
          ErrorCode.CORRUPT_MESSAGE, "the stored locks are corrupt; reset the queue's offsets", e);
    }
  }

  private void read(String groupId, ByteBuffer in, Locks locks) {
    long first = in.getLong();
    long last = first + in.getInt() - 1;
    long endMs = in.getLong();
    long fetch = in.getLong();
    if (last < first) {
      throw new IllegalArgumentException("a lock has no records");
    }
    Worker owner =
        fetch == 0
            ? null
            : new Worker(groupId, new UUID(in.getLong(), in.getLong()).toString(), fetch);
    for (Lock lock : locks.find(first, last)) {
      locks.remove(lock);
      locks.put(
          lock.inherited(
              owner,
              endMs == NOT_BEGUN
                  ? lock.deadlineNanos()
                  : originNanos + TimeUnit.MILLISECONDS.toNanos(endMs)));
    }
  }

  /** Notes a change, which the next write takes along. */
  void onChanged(Lock lock) {
    changed.set(pageOf(lock));
  }

  /** Asks for a write, even if no record changes its state. */
  void requireWrite() {
    isDue = true;
  }

  boolean isDue() {
    return isDue;
  }

  /**
   * Has the clock stored from time to time. The first periods are short, so that it advances even
   * under leaders that do not last.
   */
  void tick(Locks locks, int lockMs) {
    long nowMs = clockMs(time.monotonicNanos());
    if (locks.size() == 0) {
      periodStartMs = nowMs;
    } else if (nowMs - periodStartMs >= periodMs) {
      periodStartMs = nowMs;
      periodMs = Math.max(FIRST_PERIOD_MS, Math.min(2 * periodMs, lockMs / PERIODS_PER_LOCK));
      locks.all().forEach(this::onChanged);
      requireWrite();
    }
  }

  /** The pages of a write, with those of the locks that have changed. */
  List<SharePage> addChangesTo(List<SharePage> others, Locks locks) {
    Map<Integer, List<Lock>> byPage =
        locks.all().stream()
            .filter(lock -> changed.get(pageOf(lock)))
            .collect(Collectors.groupingBy(LockPages::pageOf));
    List<SharePage> all = new ArrayList<>(others);
    changed.stream()
        .forEach(
            page ->
                all.add(
                    new SharePage(
                        SharePage.FIRST_OF_LOCKS + page,
                        encode(byPage.getOrDefault(page, List.of())))));
    changed.clear();
    isDue = false;
    return all;
  }

  private OpaqueBytes encode(List<Lock> locks) {
    if (locks.isEmpty()) {
      return OpaqueBytes.EMPTY;
    }
    ByteBuffer out = ByteBuffer.allocate(Long.BYTES + MAX_LOCK_BYTES * locks.size());
    out.putLong(clockMs(time.monotonicNanos()));
    for (Lock lock : locks) {
      out.putLong(lock.firstOffset()).putInt(Math.toIntExact(lock.length()));
      out.putLong(lock.isRunning() ? endMs(lock) : NOT_BEGUN);
      Worker owner = lock.owner();
      if (owner != null && owner.connectionId() > 0 && MEMBER.matcher(owner.memberId()).matches()) {
        UUID member = UUID.fromString(owner.memberId());
        out.putLong(owner.connectionId());
        out.putLong(member.getMostSignificantBits()).putLong(member.getLeastSignificantBits());
      } else {
        out.putLong(0);
      }
    }
    return OpaqueBytes.of(Arrays.copyOf(out.array(), out.position()));
  }

  private long endMs(Lock lock) {
    return clockMs(lock.deadlineNanos()) + (lock.isInherited() ? 0 : graceMs + 1);
  }

  private long clockMs(long nanos) {
    return TimeUnit.NANOSECONDS.toMillis(nanos - originNanos);
  }

  private static int pageOf(Lock lock) {
    return (int) (lock.firstOffset() / NEIGHBOURS % SharePage.LOCK_PAGES);
  }
}
