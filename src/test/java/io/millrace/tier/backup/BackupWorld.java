package io.millrace.tier.backup;

import io.millrace.model.Isolation;
import io.millrace.model.PartitionId;
import io.millrace.model.TopicName;
import io.millrace.model.TopicPartition;
import io.millrace.model.image.TierPointer;
import io.millrace.testing.Seeds;
import io.millrace.tier.InMemoryStore;
import io.millrace.tier.backup.Catalog.Position;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Stream;

/**
 * Backups and sweeps beside a cluster that goes on between any two of their steps, over a store
 * that fails, loses replies and stores catalogs late. An application copies one topic to another,
 * in transactions whose position may be committed before their marker is written.
 */
final class BackupWorld extends TestCluster {
  private static final int BACKUPS = 40;

  /** A mistake of the code, which is planted by falsifying what the code would have ignored. */
  enum Mistake {
    NONE,
    SWEEPS_LATER_ROUNDS,
    SWEEPS_NEWER_FOLDERS,
    READS_POSITIONS_LAST,
    IGNORES_OPEN_TRANSACTIONS
  }

  private record LatePut(String name, byte[] bytes, long dueMs) {}

  private final Random random;
  private final Mistake mistake;
  private final Map<String, PartitionId> topics = new TreeMap<>();
  private final Map<PartitionId, TierPointer> drafts = new HashMap<>();
  private final NavigableMap<String, Catalog> written = new TreeMap<>();
  private final List<LatePut> latePuts = new ArrayList<>();
  private final PartitionId input;
  private final PartitionId output;
  private long position;
  private boolean isSweepDue;

  BackupWorld(long seed, Mistake mistake) throws IOException {
    super(new InMemoryStore(), "cluster");
    this.random = Seeds.random(seed);
    this.mistake = mistake;
    write();
    input = create("input");
    output = create("output");
    ends.put(input, Long.MAX_VALUE);
    upload(input, 0);
    setPosition(0);
  }

  @Override
  String folderName(int owner, long index) {
    return super.folderName(owner, mistake == Mistake.SWEEPS_NEWER_FOLDERS ? 0 : index);
  }

  @Override
  String objectName(String folder, long round) {
    return super.objectName(folder, mistake == Mistake.SWEEPS_LATER_ROUNDS ? 0 : round);
  }

  @Override
  public List<Position> positions() {
    return mistake == Mistake.READS_POSITIONS_LAST ? positions : super.positions();
  }

  @Override
  public Map<PartitionId, Long> ends(List<PartitionId> partitions, Isolation isolation) {
    return super.ends(
        partitions,
        mistake == Mistake.IGNORES_OPEN_TRANSACTIONS ? Isolation.UNCOMMITTED : isolation);
  }

  void run() throws IOException {
    meanwhile = this::proceed;
    store.before(this::disturb);
    store.after(this::loseReply);
    for (int i = 0; i < BACKUPS; i++) {
      try {
        write();
        isSweepDue = true; // Sweeps are further apart than catalogs.
      } catch (IOException e) {
        requireInjected(e);
      }
      maySweep();
      pause(INTERVAL_MS);
    }
    settle();
  }

  private void write() throws IOException {
    Catalog catalog = backUp();
    for (Position each : catalog.positions()) {
      // Each record is followed by its marker.
      long copied = catalog.image().tier(output).orElseThrow().endOffset() / 2;
      require(each.offset() <= copied || !catalog.late().isEmpty(), "PositionsNotAhead", each);
    }
    written.put(catalog.id().name(), catalog);
  }

  private void maySweep() {
    if (isSweepDue && random.nextBoolean()) {
      isSweepDue = false;
      try {
        sweep();
      } catch (IOException e) {
        requireInjected(e);
      }
      checkNamedObjects();
    }
  }

  private static void requireInjected(IOException failure) {
    require("injected".equals(failure.getMessage()), "OnlyInjectedFailures", failure);
  }

  private void disturb(InMemoryStore.Request request) throws IOException {
    if (random.nextInt(4) == 0) {
      proceed();
    }
    if (random.nextInt(200) == 0) {
      throw new IOException("injected");
    }
  }

  private void loseReply(InMemoryStore.Request request) throws IOException {
    if (request.kind() == InMemoryStore.Kind.PUT && random.nextInt(3) == 0) {
      long dueMs = nowMs + random.nextInt((int) RETENTION_MS / 2);
      latePuts.add(new LatePut(request.name(), store.objects().remove(request.name()), dueMs));
      throw new IOException("injected");
    }
  }

  private void proceed() {
    for (LatePut put : List.copyOf(latePuts)) {
      if (put.dueMs() <= nowMs) {
        latePuts.remove(put);
        store.objects().put(put.name(), put.bytes());
      }
    }
    copy();
    String name = "t" + random.nextInt(3);
    PartitionId topic = topics.get(name);
    int action = random.nextInt(12);
    if (topic == null && action < 2) {
      topics.put(name, action == 0 ? create(name) : restoreOrCreate(name));
    } else if (topic != null && action == 0) {
      delete(topics.remove(name));
    } else if (topic != null) {
      round(topic);
    }
    round(output);
  }

  private void copy() {
    long end = ends.get(output);
    if (random.nextBoolean()) {
      return;
    } else if (!open.containsKey(output)) {
      open.put(output, end);
      ends.put(output, end + 1);
    } else if (position == end / 2) {
      setPosition(position + 1);
    } else {
      open.remove(output);
      ends.put(output, end + 1);
    }
  }

  private void setPosition(long offset) {
    position = offset;
    positions.clear();
    positions.add(new Position("copier", false, TopicPartition.of("input", 0), offset, -1, ""));
  }

  /** Begins a round, or commits it once it is stable, or leaves its objects as orphans. */
  private void round(PartitionId id) {
    TierPointer draft = drafts.get(id);
    if (draft == null) {
      drafts.put(id, draft(id, random.nextInt(3)));
    } else if (open.getOrDefault(id, Long.MAX_VALUE) >= draft.endOffset()) {
      drafts.remove(id);
      if (random.nextInt(5) > 0) {
        commit(id, draft);
      }
    }
  }

  private PartitionId restoreOrCreate(String name) {
    for (Catalog catalog : keptNewestFirst()) {
      Optional<TierPointer> pointer =
          catalog
              .image()
              .topic(new TopicName(name))
              .flatMap(topic -> catalog.image().tier(topic.partitionId(0)));
      if (pointer.isPresent()) {
        return restore(name, pointer.get());
      }
    }
    return create(name);
  }

  private List<Catalog> keptNewestFirst() {
    return store.objects().headMap("d", false).descendingKeySet().stream()
        .map(name -> written.computeIfAbsent(name, this::read))
        .toList();
  }

  private Catalog read(String name) {
    InMemoryStore quiet = new InMemoryStore();
    quiet.objects().put(name, store.objects().get(name));
    try {
      return Catalogs.read(quiet, Catalog.Id.of(name).orElseThrow());
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /** Returns the objects that the image and the catalogs lead to. */
  private Set<String> checkNamedObjects() {
    Set<String> named = new HashSet<>();
    Stream.concat(Stream.of(image), keptNewestFirst().stream().map(Catalog::image))
        .flatMap(each -> each.tiers().pointers().values().stream())
        .filter(pointer -> pointer.round() > 0)
        .forEach(
            pointer -> {
              named.add(pointer.manifest());
              named.addAll(listed(pointer));
            });
    named.forEach(name -> require(store.objects().containsKey(name), "NamedObjectsExist", name));
    return named;
  }

  /** Without faults, and after rounds beyond all abandoned ones, only what is named may stay. */
  private void settle() throws IOException {
    meanwhile = () -> {};
    store.before(InMemoryStore.Hook.NONE);
    store.after(InMemoryStore.Hook.NONE);
    open.clear();
    ends.merge(output, 2L, Long::sum);
    for (PartitionId id : image.tiers().pointers().keySet()) {
      String folder = pointer(id).folder();
      long lastRound =
          store.objects().subMap(folder + "/", folder + "0").keySet().stream()
              .mapToLong(name -> Long.parseLong(name.replaceAll(".*/|-\\d+$", "")))
              .max()
              .orElse(0);
      do {
        upload(id, 1);
      } while (pointer(id).round() < lastRound);
    }
    write();
    nowMs += RETENTION_MS;
    sweep();
    sweep();
    Set<String> orphans = new TreeSet<>(store.objects().tailMap(TierPointer.FOLDERS).keySet());
    orphans.removeAll(checkNamedObjects());
    require(orphans.isEmpty() && keptNewestFirst().size() == 1, "NoOrphanStays", orphans);
  }

  private static void require(boolean holds, String invariant, Object subject) {
    if (!holds) {
      throw new AssertionError(invariant + ": " + subject);
    }
  }
}
