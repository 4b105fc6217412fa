package io.millrace.tier.backup;

import static java.nio.charset.StandardCharsets.US_ASCII;

import io.millrace.model.Feature;
import io.millrace.model.Isolation;
import io.millrace.model.NodeId;
import io.millrace.model.PartitionId;
import io.millrace.model.TimeSource;
import io.millrace.model.TopicId;
import io.millrace.model.config.BrokerSettings;
import io.millrace.model.config.SettingValues;
import io.millrace.model.control.TierChange;
import io.millrace.model.control.TierCommit;
import io.millrace.model.image.ClusterImage;
import io.millrace.model.image.TierImage;
import io.millrace.model.image.TierOwner;
import io.millrace.model.image.TierPointer;
import io.millrace.model.image.TopicImage;
import io.millrace.testing.TestImage;
import io.millrace.tier.InMemoryStore;
import io.millrace.tier.ObjectStore;
import io.millrace.tier.backup.Catalog.Position;
import java.io.IOException;
import java.io.InputStream;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.TimeUnit;

/**
 * A cluster as a backup sees it, with its clock. Topics have one partition, and a manifest is the
 * lines of the names that it leads to.
 */
class TestCluster implements ClusterPort, TimeSource {
  static final long INTERVAL_MS = 10_000;
  static final long RETENTION_MS = 100_000;
  static final SettingValues SETTINGS =
      BrokerSettings.of(Map.of("remote.upload.interval.ms", "" + INTERVAL_MS));

  final InMemoryStore store;
  final Map<PartitionId, Long> ends = new HashMap<>();

  /** The first offsets of open transactions. */
  final Map<PartitionId, Long> open = new HashMap<>();

  final List<Position> positions = new ArrayList<>();
  ClusterImage image;
  long nowMs = 1_000_000;

  /** Runs before each call that blocks. */
  Runnable meanwhile = () -> {};

  private int serial;

  TestCluster(InMemoryStore store, String clusterId) {
    this.store = store;
    this.image =
        TestImage.of(1, clusterId, List.of(TestImage.broker(new NodeId(1), 1, false)), List.of())
            .withMetadataVersion(Feature.latestVersion());
  }

  Catalog backUp() throws IOException {
    return new Backup(store, this, SETTINGS, Long.MAX_VALUE, this).write();
  }

  Sweep.Result sweep() throws IOException {
    return Sweep.run(store, this, TestCluster::reachable, RETENTION_MS, nowMs);
  }

  static Set<String> reachable(ObjectStore store, TierPointer pointer) throws IOException {
    Set<String> names = new LinkedHashSet<>();
    if (pointer.round() > 0) {
      try (InputStream in = store.get(pointer.manifest())) {
        names.addAll(new String(in.readAllBytes(), US_ASCII).lines().toList());
      }
      names.add(pointer.manifest());
    }
    return names;
  }

  /** The names that a manifest lists, without a request. */
  List<String> listed(TierPointer pointer) {
    return new String(store.objects().getOrDefault(pointer.manifest(), new byte[0]), US_ASCII)
        .lines()
        .toList();
  }

  private void commit(ClusterImage next) {
    image = next.withVersion(image.version() + 1);
  }

  String folderName(int owner, long index) {
    return "%s%s-%s-t".formatted(TierPointer.FOLDERS, owner, index);
  }

  String objectName(String folder, long round) {
    return "%s/%s-%s".formatted(folder, round, serial++);
  }

  /** Creates a tiered topic with an empty pointer. */
  PartitionId create(String name) {
    String folder = folderName(image.tiers().owner().number(), image.version() + 1) + serial++;
    return restore(name, new TierPointer(folder, 0, "", 0, 0, -1, 0));
  }

  PartitionId restore(String name, TierPointer pointer) {
    TopicImage topic =
        TestImage.topic(new TopicId(1, ++serial), name, 1, Map.of("remote.storage.enable", "true"));
    PartitionId id = topic.partitionId(0);
    commit(
        image
            .withTopic(topic)
            .withTiers(
                image
                    .tiers()
                    .with(id, pointer)
                    .withReleased(List.of(), List.of(pointer.folder()))));
    ends.put(id, pointer.endOffset());
    return id;
  }

  void delete(PartitionId id) {
    commit(
        image
            .withTiers(image.tiers().without(image.topic(id.topicId()).orElseThrow()))
            .withoutTopic(id.topicId()));
  }

  TierPointer pointer(PartitionId id) {
    return image.tier(id).orElseThrow();
  }

  /** Uploads the objects of the next round, which keeps so many older ones, without a commit. */
  TierPointer draft(PartitionId id, int kept) {
    TierPointer now = pointer(id);
    List<String> older = listed(now);
    List<String> names =
        new ArrayList<>(older.subList(Math.max(0, older.size() - kept), older.size()));
    names.add(objectName(now.folder(), now.round() + 1));
    store.objects().put(names.get(names.size() - 1), new byte[0]);
    String manifest = objectName(now.folder(), now.round() + 1);
    store.objects().put(manifest, String.join("\n", names).getBytes(US_ASCII));
    return new TierPointer(now.folder(), now.round() + 1, manifest, 0, ends.get(id), 0, 0);
  }

  void commit(PartitionId id, TierPointer next) {
    commit(image.withTiers(image.tiers().with(id, next)));
  }

  TierPointer upload(PartitionId id, int kept) {
    commit(id, draft(id, kept));
    return pointer(id);
  }

  @Override
  public ClusterImage image() {
    return image;
  }

  @Override
  public void change(TierChange change) {
    meanwhile.run();
    TierImage tiers = image.tiers();
    TierOwner owner = tiers.owner();
    if (change instanceof TierChange.SetOwner set) {
      owner =
          set.number() == owner.number()
              ? owner.with(false, owner.backupIndex())
              : new TierOwner(set.number(), "", false, image.clusterId());
    } else if (change instanceof TierChange.BeginBackup begin) {
      owner = owner.with(false, begin.index());
    } else if (change instanceof TierChange.ForgetFolders forget) {
      tiers = tiers.withReleased(List.of(), forget.folders());
    } else {
      owner = owner.with(true, owner.backupIndex());
    }
    commit(image.withTiers(tiers.withOwner(owner)));
  }

  @Override
  public void awaitStore() {
    TierOwner owner = image.tiers().owner();
    commit(
        image.withTiers(image.tiers().withOwner(owner.with(true, owner.backupIndex()).behind())));
  }

  @Override
  public void commit(TierCommit commit) {
    commit(commit.partition(), commit.next());
  }

  @Override
  public List<Position> positions() {
    meanwhile.run();
    return List.copyOf(positions);
  }

  @Override
  public Map<PartitionId, Long> ends(List<PartitionId> partitions, Isolation isolation) {
    meanwhile.run();
    Map<PartitionId, Long> found = new HashMap<>(ends);
    if (isolation == Isolation.COMMITTED) {
      found.putAll(open);
    }
    found.keySet().retainAll(partitions);
    return found;
  }

  @Override
  public void schemas(Catalog.SchemaVisitor visitor) {
    meanwhile.run();
  }

  @Override
  public void pause(long ms) {
    nowMs += ms;
    meanwhile.run();
  }

  @Override
  public long wallClockMs() {
    return nowMs;
  }

  @Override
  public long monotonicNanos() {
    return TimeUnit.MILLISECONDS.toNanos(nowMs);
  }

  @Override
  public Map<PartitionId, Long> upload(List<PartitionId> partitions) throws IOException {
    return ends(partitions, Isolation.UNCOMMITTED);
  }
}
