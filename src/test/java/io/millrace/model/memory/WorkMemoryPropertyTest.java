package io.millrace.model.memory;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.model.memory.WorkMemory.Reservation;
import io.millrace.model.memory.WorkMemory.Use;
import io.millrace.testing.Seeds;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Test;

/** Readers that take the pool's uses in their order, grow, fail and are cancelled at random. */
final class WorkMemoryPropertyTest {
  private static final long POOL_BYTES = 32 << 20;
  private static final int READERS = 30;

  /** A waiter is passed only by other queues, whose readers need a few steps each. */
  private static final int MAX_WAIT_STEPS = 2_000;

  @Test
  void shouldServeEveryWaiterInOrderAndGetAllMemoryBack() {
    for (int seed = 0; seed < Seeds.count(40); seed++) {
      // given
      World world = new World(seed);

      // when
      world.run();

      // then
      assertThat(world.pool.usedBytes()).as("seed %s", seed).isZero();
      assertThat(world.pool.waiting()).as("seed %s", seed).isZero();
    }
  }

  @Test
  void shouldNotKeepSmallWorkBehindLargeWork() {
    // given
    WorkMemory pool = new WorkMemory(() -> POOL_BYTES);
    Reservation oversized = pool.reserve(Use.COMPUTING, 2 * POOL_BYTES);

    // when
    Reservation large = pool.reserve(Use.COMPUTING, POOL_BYTES / 2);
    Reservation small = pool.reserve(Use.COMPUTING, 2 << 20);

    // then
    assertThat(List.of(oversized, small)).allMatch(Reservation::isGranted);
    assertThat(large.isWaiting()).isTrue();
  }

  @Test
  void shouldLetJsonAndScansTakeTurns() {
    // given
    WorkMemory pool = new WorkMemory(() -> POOL_BYTES);
    Reservation running = pool.reserve(Use.COMPUTING, POOL_BYTES);
    List<String> order = new ArrayList<>();
    for (String name : List.of("scan 1", "scan 2", "scan 3")) {
      pool.reserve(Use.COMPUTING, POOL_BYTES).useOnce(Runnable::run, () -> order.add(name));
    }
    for (String name : List.of("write 1", "write 2")) {
      pool.reserveForJson(2 << 20).useOnce(Runnable::run, () -> order.add(name));
    }

    // when
    running.release();

    // then
    assertThat(order).containsExactly("write 1", "scan 1", "write 2", "scan 2", "scan 3");
    assertThat(pool.usedBytes()).isZero();
  }

  private static final class World {
    private final int seed;
    private final Random random;
    private final WorkMemory pool = new WorkMemory(() -> POOL_BYTES);
    private final List<Runnable> ready = new ArrayList<>();
    private final List<Claim> claims = new ArrayList<>();
    private int steps;
    private int unstarted = 600;

    private record Claim(Use use, Reservation memory, int step) {
      /** Claims of equal rank are served in order. */
      String rank() {
        return use != Use.COMPUTING ? use.name() : memory.sizeBytes() > 6 << 20 ? "large" : "small";
      }
    }

    World(int seed) {
      this.seed = seed;
      this.random = new Random(seed);
    }

    void run() {
      for (int i = 0; i < READERS; i++) {
        begin();
      }
      while (!ready.isEmpty()) {
        steps++;
        ready.remove(random.nextInt(ready.size())).run();
        check();
      }
      assertThat(unstarted).as("reads that a deadlock has left, seed %s", seed).isZero();
    }

    private void begin() {
      if (unstarted > 0) {
        unstarted--;
        Runnable next = () -> ready.add(this::begin);
        take(Use.values()[random.nextInt(Use.values().length)], next);
      }
    }

    private void take(Use use, Runnable then) {
      long sizeBytes = (2L << 20) + random.nextLong(random.nextInt(8) == 0 ? 60 << 20 : 5 << 20);
      Reservation memory = pool.reserve(use, sizeBytes);
      claims.add(new Claim(use, memory, steps));
      Runnable end =
          () -> {
            if (memory.isGranted() || memory.isWaiting()) {
              memory.release();
              then.run();
            }
            memory.release();
          };
      if (random.nextInt(10) == 0) {
        ready.add(end);
        memory.whenGranted(ready::add, () -> assertThat(memory.isGranted()).isTrue());
      } else if (random.nextInt(10) == 0) {
        ready.add(() -> failWith(memory, then));
      } else {
        memory.whenGranted(ready::add, () -> ready.add(() -> proceed(use, memory, end, then)));
      }
    }

    private void failWith(Reservation memory, Runnable then) {
      Runnable failing =
          () -> {
            then.run();
            throw new IllegalStateException("the read has failed");
          };
      survive(() -> memory.useOnce(task -> ready.add(() -> survive(task)), failing));
    }

    private static void survive(Runnable task) {
      try {
        task.run();
      } catch (IllegalStateException e) {
        assertThat(e).hasMessage("the read has failed");
      }
    }

    private void proceed(Use use, Reservation memory, Runnable end, Runnable then) {
      if (use == Use.KEPT) {
        take(random.nextBoolean() ? Use.ARRIVED : Use.COMPUTING, end);
      } else if (random.nextInt(5) == 0) {
        memory.release();
        take(use, then);
      } else {
        end.run();
      }
    }

    private void check() {
      claims.removeIf(claim -> !claim.memory.isGranted() && !claim.memory.isWaiting());
      List<String> blocked = new ArrayList<>();
      long heldBytes = 0;
      for (Claim claim : claims) {
        if (claim.memory.isWaiting()) {
          blocked.add(claim.rank());
          require(steps - claim.step < MAX_WAIT_STEPS, "a waiter starves");
        } else {
          require(!blocked.contains(claim.rank()), "a newcomer has overtaken a waiter");
          heldBytes += claim.memory.sizeBytes();
          requireWithinShare(claim);
        }
      }
      require(heldBytes == pool.usedBytes(), "the pool counts what nobody holds");
    }

    private void requireWithinShare(Claim claim) {
      long ofRank = 0;
      for (Claim other : claims) {
        boolean counts = other.memory.isGranted() && other.rank().equals(claim.rank());
        ofRank += counts ? other.memory.sizeBytes() : 0;
      }
      long shareBytes = claim.use == Use.COMPUTING ? POOL_BYTES : POOL_BYTES / 4;
      require(ofRank == claim.memory.sizeBytes() || ofRank <= shareBytes, "a share is exceeded");
    }

    private void require(boolean holds, String otherwise) {
      if (!holds) {
        throw new AssertionError("%s at step %s of seed %s".formatted(otherwise, steps, seed));
      }
    }
  }
}
