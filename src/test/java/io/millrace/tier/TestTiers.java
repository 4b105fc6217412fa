package io.millrace.tier;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.log.LogTask;
import io.millrace.log.Workers;
import io.millrace.log.retention.RetentionClock;
import io.millrace.log.simulation.SimulatedDisk;
import io.millrace.model.AbortedTransaction;
import io.millrace.model.Metrics;
import io.millrace.model.TimeSource;
import io.millrace.model.image.TierOwner;
import io.millrace.model.image.TierPointer;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.Executor;
import java.util.function.Consumer;
import java.util.function.LongSupplier;

/** The tiered storage of nodes in tests, and a look at what they have uploaded. */
public final class TestTiers {
  public static final TierOwner OWNER = new TierOwner(1, "", false, "");

  private TestTiers() {}

  /** A node that knows no manifest, with a cache in memory. */
  public static NodeTier node(ObjectStore store, TimeSource time, LongSupplier random) {
    return new NodeTier(
        store,
        store,
        new Manifests(),
        new SimulatedDisk(),
        Path.of("/cache"),
        new TierStatus(Metrics.NONE),
        time,
        new RetentionClock(time),
        random);
  }

  /** Workers that run each task, and then its callback, when the executor says so. */
  public static Workers workers(Executor executor) {
    return new Workers() {
      @Override
      public <T> void run(LogTask<T> task, Consumer<T> whenDone, Consumer<IOException> whenFailed) {
        executor.execute(
            () -> {
              try {
                T result = task.run();
                executor.execute(() -> whenDone.accept(result));
              } catch (IOException e) {
                executor.execute(() -> whenFailed.accept(e));
              }
            });
      }
    };
  }

  /** The batches of a block, and the aborted transactions that it names. */
  public record Block(List<byte[]> batches, List<AbortedTransaction> aborted) {}

  /** The verified blocks that a pointer leads to, read without a request to the store. */
  public static List<Block> blocks(InMemoryStore store, TierPointer pointer) throws IOException {
    InMemoryStore copy = new InMemoryStore();
    copy.objects().putAll(store.objects());
    assertThat(store.objects().keySet())
        .as("NamedObjectsExist")
        .containsAll(Manifests.reachable(copy, pointer));
    return pointer.manifest().isEmpty() ? List.of() : blocks(copy, pointer.manifest());
  }

  private static List<Block> blocks(ObjectStore store, String manifest) throws IOException {
    List<Block> all = new ArrayList<>();
    for (Manifest.Part part : new Manifests().load(store, manifest).parts()) {
      if (part.isPage()) {
        all.addAll(blocks(store, part.name()));
      }
      for (Manifest.Block block : part.blocks()) {
        try (BlockInput input = new BlockInput(store, block)) {
          List<byte[]> batches = new ArrayList<>();
          for (ByteBuffer batch = input.next(); batch != null; batch = input.next()) {
            batches.add(Arrays.copyOf(batch.array(), batch.limit()));
          }
          all.add(new Block(batches, input.aborted()));
        }
      }
    }
    return all;
  }
}
