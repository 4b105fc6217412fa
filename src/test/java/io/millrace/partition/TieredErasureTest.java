package io.millrace.partition;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.log.compaction.ErasureRun;
import io.millrace.model.AppendOrigin;
import io.millrace.model.image.TierPointer;
import io.millrace.record.Erasure;
import io.millrace.record.ErasureMarker;
import io.millrace.testing.Seeds;
import io.millrace.tier.Manifests;
import java.io.IOException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Erasures in the objects of a tiered partition. */
class TieredErasureTest {
  private static final String ENABLE = "erasure.enable";

  private final TieredReplicas world = new TieredReplicas(ENABLE, "true");

  private void write(String... records) {
    world.append(TestBatches.keyed(records), AppendOrigin.CLIENT);
  }

  /** Appends a marker, and returns its offset. */
  private long erase(String key) {
    long offset = world.leader().log.endOffset();
    world.append(
        ErasureMarker.ofKey(
            TestBatches.bytes(key), Erasure.Tag.ANY, true, List.of(), world.time.wallClockMs()),
        AppendOrigin.ERASURE);
    return offset;
  }

  /** Applies a replica's pending markers, as its shard does. */
  private void rewrite(TieredReplica replica) {
    world.pass(4 * TieredReplicas.TICK_MS);
    List<Erasure> pending = replica.log.erasures().pending();
    if (pending.isEmpty()) {
      return;
    }
    ErasureRun run = new ErasureRun(replica.log, pending);
    for (int step = 0; run.state() != ErasureRun.State.DONE; step++) {
      assertThat(step).as("the steps of a rewrite that is %s", run.state()).isLessThan(5_000);
      Runnable result =
          SimulatedPartition.run(() -> run.next(replica.log.endOffset(), false).run());
      run.endStep();
      result.run();
      replica.flush();
    }
    replica.log.erasures().onErased(run.endOffset());
  }

  private Set<String> objects(TierPointer pointer) {
    return SimulatedPartition.run(() -> Manifests.reachable(world.store, pointer)).stream()
        .filter(name -> name.endsWith(".records"))
        .collect(Collectors.toSet());
  }

  /** The bytes of all objects of a pointer, as text. */
  private String stored(TierPointer pointer) {
    return objects(pointer).stream()
        .map(name -> new String(world.store.objects().get(name), ISO_8859_1))
        .collect(Collectors.joining());
  }

  private long erasedBelow() {
    return world.leader().partition.tier().erasedBelow();
  }

  @Test
  void shouldDownloadAndReplaceOnlyTheAffectedObjects() {
    // given
    write("bob=first");
    world.upload();
    Set<String> unaffected = objects(world.pointer);
    write("ann=secret", "bob=second");
    world.upload();
    List<String> requested = new ArrayList<>();
    world.store.before(request -> requested.add(request.name()));
    long marker = erase("ann");
    world.upload();
    assertThat(erasedBelow()).isEqualTo(marker);

    // when
    rewrite(world.leader());
    world.upload();

    // then
    assertThat(erasedBelow()).isGreaterThan(marker);
    assertThat(requested).isNotEmpty().doesNotContainAnyElementsOf(unaffected);
    assertThat(objects(world.pointer)).containsAll(unaffected);
    assertThat(stored(world.pointer)).contains("second").doesNotContain("secret");
    world.restore();
    world.upload();
    assertThat(world.leader().records(false))
        .isEqualTo(Map.of(0L, "first", 2L, "second", marker, ""));
  }

  @Test
  void shouldStayIncompleteWhileUploadsAreStopped() {
    // given
    write("ann=secret");
    world.upload();
    world.set("remote.log.copy.disable", "true");
    long marker = erase("ann");

    // when
    rewrite(world.leader());
    world.upload();

    // then
    assertThat(erasedBelow()).isLessThanOrEqualTo(marker);
    assertThat(world.leader().partition.tier().erasureObstacle()).contains("uploads are stopped");
    world.set("remote.log.copy.disable", "false");
    world.upload();
    assertThat(erasedBelow()).isGreaterThan(marker);
    assertThat(stored(world.pointer)).doesNotContain("secret");
  }

  @Test
  void shouldEraseFromTheOnlyCopyAndFromTheCache() {
    // given
    world.set(ENABLE, "false");
    write("ann=secret", "bob=kept");
    world.writeInTransaction(7, 0, "aborted");
    world.end(7, false);
    world.write(40, "a");
    world.upload();
    assertThat(world.leader().log.startOffset()).isGreaterThan(3);
    assertThat(world.leader().values(true)).contains("secret");
    assertThat(world.leader().cachedBlocks()).isPositive();
    // A mirror gets markers without having the setting.
    world.set(ENABLE, "true");
    long marker = erase("ann");
    world.set(ENABLE, "false");
    assertThat(world.leader().values(true)).contains("secret");

    // when
    rewrite(world.leader());
    world.upload();

    // then
    assertThat(erasedBelow()).isGreaterThan(marker);
    assertThat(world.leader().cachedBlocks()).isZero();
    assertThat(world.leader().values(true)).startsWith("kept", "a4").hasSize(42);
  }

  @Test
  void shouldReplaceAnObjectWithinAPage() {
    // given
    world.set("cleanup.policy", "compact", "min.compaction.lag.ms", "" + Long.MAX_VALUE / 2);
    for (int i = 0; i < 360; i++) {
      write("key" + i + "=<" + i + ">");
      world.upload();
    }
    assertThat(SimulatedPartition.run(() -> Manifests.reachable(world.store, world.pointer)))
        .anyMatch(name -> name.endsWith(".page"));

    // when
    erase("key7");
    rewrite(world.leader());
    world.upload();

    // then
    assertThat(stored(world.pointer)).contains("<6>", "<8>", "<359>").doesNotContain("<7>");
  }

  static IntStream seeds() {
    return IntStream.range(0, Seeds.count(12));
  }

  @ParameterizedTest
  @MethodSource("seeds")
  void shouldNeverClaimAnErasureThatItsObjectsLack(int seed) {
    // given
    Random random = Seeds.random(seed);
    Map<String, List<String>> live = new HashMap<>();
    Map<String, Long> markerByValue = new HashMap<>();
    List<TierPointer> committed = new ArrayList<>();
    world.whenUploaded = committed::add;

    // when
    for (int step = 0; step < 80; step++) {
      String key = "key" + random.nextInt(6);
      switch (random.nextInt(12)) {
        case 0, 1 -> {
          long marker = erase(key);
          live.getOrDefault(key, List.of()).forEach(value -> markerByValue.put(value, marker));
          live.remove(key);
        }
        case 2, 3 -> rewrite(world.node(random.nextInt(3)));
        case 4 -> {
          world.pass(TieredReplicas.INTERVAL_MS);
          int first = random.nextInt(3);
          world.elect(first, (first + 1) % 3, (first + 2) % 3);
        }
        case 5 -> world.setStoreDown(random.nextInt(3) == 0);
        case 6 -> world.pass(random.nextInt(3) * TieredReplicas.INTERVAL_MS);
        default -> {
          String value = "<" + step + "-" + "x".repeat(random.nextInt(200)) + ">";
          write(key + "=" + value);
          live.computeIfAbsent(key, first -> new ArrayList<>()).add(value);
        }
      }
    }
    world.setStoreDown(false);
    rewrite(world.leader());
    world.upload();

    // then
    for (TierPointer pointer : committed) {
      String stored = stored(pointer);
      assertThat(markerByValue.keySet())
          .as("the values in %s", pointer)
          .noneMatch(
              value -> markerByValue.get(value) < pointer.erasedBelow() && stored.contains(value));
    }
    assertThat(markerByValue.values()).allMatch(marker -> marker < erasedBelow());
    String stored = stored(world.pointer);
    assertThat(live.values()).allMatch(values -> values.stream().allMatch(stored::contains));
  }

  @Test
  void shouldEraseAgainAfterALaggingLeaderHasReplacedALostObject() throws IOException {
    // given
    write("ann=secret", "bob=kept");
    world.upload();
    long marker = erase("ann");
    rewrite(world.leader());
    world.upload();
    world.elect(1, 0, 2);
    world.store.delete(List.copyOf(objects(world.pointer)));

    // when
    world.time.advanceMs(7 * 3_600_000);
    world.upload();

    // then
    assertThat(stored(world.pointer)).contains("secret");
    assertThat(erasedBelow()).isEqualTo(marker);
    rewrite(world.leader());
    world.upload();
    assertThat(stored(world.pointer)).contains("kept").doesNotContain("secret");
  }
}
