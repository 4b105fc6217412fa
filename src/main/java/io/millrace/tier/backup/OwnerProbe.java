package io.millrace.tier.backup;

import io.millrace.tier.ObjectStore;
import java.io.IOException;
import java.util.List;
import java.util.stream.IntStream;

/**
 * The test whether a store's owner still runs, before another cluster takes the store. The asking
 * cluster puts an object into {@code probes/}, and a running owner deletes it. So a lost cluster
 * can be restored within seconds, however young its last backup is, and no clocks are compared.
 *
 * <p>Threading: one thread, which it blocks.
 */
public final class OwnerProbe {
  /** An owner looks for probes this often, or once in an upload interval if that is shorter. */
  public static final long MAX_INTERVAL_MS = 10_000;

  /** The time for an owner's pause or change of controller, however short its interval is. */
  private static final long MARGIN_MS = 5_000;

  private static final String FOLDER = "probes/";
  private static final int LOOKS = 10;
  private static final int GAPS = 9;

  /** The waiting of the calling thread. */
  @FunctionalInterface
  public interface Pause {
    void of(long ms) throws IOException;
  }

  private OwnerProbe() {}

  /**
   * Whether the owner answers or writes a backup, within 15 s at most. A probe without an answer is
   * left for the next owner to delete.
   */
  public static boolean isAnswered(ObjectStore store, String askingCluster, Pause pause)
      throws IOException {
    List<Catalog.Id> catalogs = Catalogs.list(store);
    Catalog.Id newest = catalogs.isEmpty() ? new Catalog.Id(0, 0, 0) : catalogs.get(0);
    long intervalMs = ownersIntervalMs(catalogs);
    String probe = FOLDER + askingCluster;
    store.put(probe, ObjectStore.Content.of(new byte[] {'\n'}));
    for (int look = 0; look < LOOKS; look++) {
      pause.of((intervalMs + MARGIN_MS) / LOOKS);
      if (!store.list(probe, "").names().contains(probe)
          || !Catalogs.after(store, newest).isEmpty()) {
        return true;
      }
    }
    return false;
  }

  /** The median time between the last backups, since the owner's settings may differ from these. */
  private static long ownersIntervalMs(List<Catalog.Id> newestFirst) {
    long[] gapsMs =
        IntStream.range(1, newestFirst.size())
            .limit(GAPS)
            .mapToLong(i -> Math.abs(newestFirst.get(i - 1).timeMs() - newestFirst.get(i).timeMs()))
            .sorted()
            .toArray();
    return gapsMs.length == 0
        ? MAX_INTERVAL_MS
        : Math.min(MAX_INTERVAL_MS, gapsMs[gapsMs.length / 2]);
  }

  /**
   * Answers the probes that there are.
   *
   * @throws NotOwnerException if they are for another cluster
   */
  public static void answer(ObjectStore store, ClusterPort cluster) throws IOException {
    List<String> probes = store.list(FOLDER, "").names();
    if (!probes.isEmpty()) {
      Ownership.require(store, cluster);
      store.delete(probes);
    }
  }
}
