package io.millrace.verticle.restore;

import io.millrace.model.ErrorCode;
import io.millrace.model.Feature;
import io.millrace.model.InternalTopics;
import io.millrace.model.PartitionId;
import io.millrace.model.RestoreReport;
import io.millrace.model.StreamException;
import io.millrace.model.access.AccessChange;
import io.millrace.model.access.User;
import io.millrace.model.config.RemoteSettings;
import io.millrace.model.config.RetentionSettings;
import io.millrace.model.config.Setting;
import io.millrace.model.config.SettingValues;
import io.millrace.model.config.TopicSettings;
import io.millrace.model.control.ControllerCommand;
import io.millrace.model.control.TierChange;
import io.millrace.model.image.ClusterImage;
import io.millrace.model.image.GroupImage;
import io.millrace.model.image.NodeRetention;
import io.millrace.model.image.TierImage;
import io.millrace.model.image.TierOwner;
import io.millrace.model.image.TopicImage;
import io.millrace.record.RecordBatchBuilder;
import io.millrace.tier.ObjectStore;
import io.millrace.tier.backup.Catalog;
import io.millrace.tier.backup.Catalogs;
import io.millrace.tier.backup.OwnerProbe;
import io.millrace.tier.backup.Owners;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;

/**
 * The restore of an empty cluster from the newest catalog. The metadata log notes the catalog
 * before the store is claimed, so a cluster that is refused takes nothing from its owner, and a
 * repetition loads the same one. Nothing is uploaded or swept until the last step.
 *
 * <p>Threading: the restore's thread.
 */
final class ClusterRestore {
  /** Each owner allocates producer ids from a range of its own. */
  private static final int PRODUCER_ID_BITS = 32;

  private static final int SCHEMA_BATCH_BYTES = 256 * 1024;

  private final Restore restore;
  private final BlockingCalls calls;
  private final ObjectStore store;
  private final SettingValues settings;

  ClusterRestore(Restore restore, BlockingCalls calls, ObjectStore store, SettingValues settings) {
    this.restore = restore;
    this.calls = calls;
    this.store = store;
    this.settings = settings;
  }

  RestoreReport run(boolean isReadOnly, boolean isForced) throws IOException {
    Catalog catalog = begin(isReadOnly, isForced);
    ClusterImage old = catalog.image();
    // ACLs and retention first: topics must have them from their beginning.
    Restore.inParts(List.copyOf(old.access().acls()))
        .forEach(acls -> change(new AccessChange.AddAcls(acls)));
    settings(old);
    for (TopicImage topic : old.topics()) {
      if (topic.name().equals(InternalTopics.SCHEMAS)) {
        schemas(catalog, topic);
      } else if (!topic.isInternal()) {
        new BackupErasures(restore, calls.image(), store, catalog, topic)
            .restoreAs(topic.name(), catalog, topic.settings());
        if (!old.tiers().hasPointers(topic)) {
          restore.warn(
              topic.settings().get(TopicSettings.REMOTE_STORAGE_ENABLE)
                  ? "tiered topics that had no upload yet, and are empty"
                  : "topics that were not tiered, and are empty",
              topic.name());
        } else if (topic.settings().get(TopicSettings.REMOTE_LOG_COPY_DISABLE)) {
          restore.warn("topics whose uploads were stopped, and lack what came later", topic.name());
        }
      }
    }
    restore.positions(catalog);
    releaseFolders(old.tiers());
    Restore.inParts(old.quotas().quotas())
        .forEach(quotas -> change(new AccessChange.ChangeQuotas(quotas)));
    // Users last: from the first admin on, a repetition needs a log-in.
    old.access().users().forEach(this::user);
    calls.change(new TierChange.FinishRestore());
    return restore.report(catalog, old.access().users().size());
  }

  private Catalog begin(boolean isReadOnly, boolean isForced) throws IOException {
    ClusterImage image = calls.image();
    TierOwner begun = image.tiers().owner();
    if (!begun.isRestoring()) {
      TierOwner.requireRestorable(image);
    } else if (begun.isReadOnly() != isReadOnly) {
      throw refused(
          "a restore %s --read-only is unfinished; repeat that one"
              .formatted(isReadOnly ? "without" : "with"));
    }
    Catalog catalog =
        begun.isRestoring()
            ? Catalogs.read(store, Catalog.Id.of(begun.restoredFrom()).orElseThrow())
            : readNewest();
    int present = Owners.newest(store).map(Owners.Owner::number).orElse(0);
    if (!begun.isRestoring() && !isReadOnly && !isForced) {
      requireSilentOwner(catalog);
    }
    int last = Math.max(present, catalog.id().owner());
    int number = begun.isRestoring() ? begun.number() : isReadOnly ? TierOwner.NO_NUMBER : last + 1;
    calls.change(
        new TierChange.BeginRestore(
            catalog.id().name(), number, (long) catalog.id().owner() << PRODUCER_ID_BITS));
    if (!isReadOnly
        && (present > number
            || !Owners.claim(store, number, image.clusterId())
                .clusterId()
                .equals(image.clusterId()))) {
      throw refused(
          "another cluster has taken over the object store meanwhile; to take it back, restore into nodes with empty data directories");
    }
    return catalog;
  }

  private void requireSilentOwner(Catalog newest) throws IOException {
    OwnerProbe.Pause pause =
        ms -> new CompletableFuture<Long>().completeOnTimeout(ms, ms, TimeUnit.MILLISECONDS).join();
    if (OwnerProbe.isAnswered(store, calls.image().clusterId(), pause)) {
      throw refused(
          "the cluster that owns this object store still runs, and would lose its uploads and backups; stop it, rehearse with --read-only, or take the store from it with --force");
    } else if (!newest.image().supports(Feature.SAFE_REMOVAL)) {
      restore.warn(
          "clusters of an earlier release, which cannot tell whether they still run, and have now lost the store",
          newest.image().clusterId());
    }
  }

  /** An older one has fewer records, so only the operator may choose it. */
  private Catalog readNewest() throws IOException {
    Catalog.Id id = newest();
    try {
      return Catalogs.read(store, id);
    } catch (IOException e) {
      throw new IOException(
          e.getMessage() + "; if it is corrupt, move it away to restore the backup before it", e);
    }
  }

  private Catalog.Id newest() throws IOException {
    return Catalogs.list(store).stream()
        .findFirst()
        .orElseThrow(
            () ->
                new StreamException(
                    ErrorCode.NOT_FOUND,
                    "there is no backup in %s; start the nodes with the %s of the cluster that is to be restored"
                        .formatted(RemoteSettings.urlOf(settings), RemoteSettings.STORAGE_URL)));
  }

  /** What was set in this cluster before the restore stays. */
  private void settings(ClusterImage old) {
    Map<String, String> wanted = new TreeMap<>(old.storedSettings().ofCluster());
    List<Map<String, String>> declared =
        old.retention().values().stream().map(NodeRetention::settings).toList();
    // Else a node without the old settings file would delete the history that has just returned.
    Map<String, String> longer = RetentionSettings.longest(declared);
    longer.keySet().retainAll(RetentionSettings.longerThan(settings.given(), declared).keySet());
    longer.keySet().removeAll(wanted.keySet());
    wanted.putAll(longer);
    wanted.keySet().removeAll(calls.image().storedSettings().ofCluster().keySet());
    // Together first, since one may need another.
    if (!wanted.isEmpty()
        && refusal(new ControllerCommand.AlterBrokerSettings(Optional.empty(), wanted, false))
            .isPresent()) {
      wanted.forEach(
          (name, value) ->
              refusal(
                      new ControllerCommand.AlterBrokerSettings(
                          Optional.empty(), Map.of(name, value), false))
                  .ifPresent(
                      reason ->
                          restore.warn(
                              "settings that this cluster refuses",
                              "%s=%s (%s)".formatted(name, value, reason))));
    }
    longer.entrySet().stream()
        .filter(calls.image().storedSettings().ofCluster().entrySet()::contains)
        .forEach(
            each ->
                restore.warn(
                    "settings of the old nodes that keep more than these nodes would, now set for the cluster",
                    each));
    old.storedSettings()
        .ofNodes()
        .keySet()
        .forEach(node -> restore.warn("nodes whose own settings are not restored", node));
    for (GroupImage group : old.groups()) {
      refusal(new ControllerCommand.AlterGroup(group.groupId(), group.settings().given()))
          .ifPresent(
              reason ->
                  restore.warn(
                      "groups whose settings this cluster refuses",
                      "%s (%s)".formatted(group.groupId(), reason)));
    }
  }

  /** Executes a change of settings; returns why they do not fit this cluster, if so. */
  private Optional<String> refusal(ControllerCommand<?> command) {
    try {
      calls.execute(command);
      return Optional.empty();
    } catch (StreamException e) {
      if (e.code() != ErrorCode.INVALID_CONFIG) {
        throw e;
      }
      return Optional.of(String.valueOf(e.getMessage()));
    }
  }

  /**
   * The registry adopts its topic once all records are there. Those written twice change nothing.
   */
  private void schemas(Catalog catalog, TopicImage old) throws IOException {
    Setting<Boolean> adopted = TopicSettings.SCHEMA_REGISTRY;
    restore.topic(catalog, old, old.name(), old.settings().with(Map.of(adopted.name(), "")));
    TopicImage topic = calls.topic(old.name());
    if (topic.settings().get(adopted)) {
      return;
    }
    SchemaBatch batch = new SchemaBatch(topic.partitionId(0));
    Catalogs.readSchemas(store, catalog.id(), batch::add);
    batch.append();
    if (old.settings().get(adopted)) {
      calls.execute(new ControllerCommand.AlterTopic(old.name(), Map.of(adopted.name(), "true")));
    }
  }

  /** The schemas that are read and not yet appended. */
  private final class SchemaBatch {
    private final PartitionId partition;
    private final List<Catalog.SchemaEntry> entries = new ArrayList<>();
    private long sizeBytes;

    SchemaBatch(PartitionId partition) {
      this.partition = partition;
    }

    void add(Catalog.SchemaEntry entry) {
      long bytes =
          RecordBatchBuilder.recordSizeUpperBoundBytes(entry.key(), entry.value(), List.of());
      if (sizeBytes + bytes > SCHEMA_BATCH_BYTES) {
        append();
      }
      entries.add(entry);
      sizeBytes += bytes;
    }

    void append() {
      if (!entries.isEmpty()) {
        calls.append(partition, entries);
        entries.clear();
        sizeBytes = 0;
      }
    }
  }

  /** This cluster sweeps what the old one has left, and can restore the topics that it deleted. */
  private void releaseFolders(TierImage old) {
    List<String> folders = new ArrayList<>(old.releasedFolders());
    old.pointers().values().stream()
        .filter(pointer -> pointer.manifest().isEmpty())
        .forEach(pointer -> folders.add(pointer.folder()));
    Restore.inParts(folders).forEach(part -> calls.change(new TierChange.ReleaseFolders(part)));
  }

  private void user(User user) {
    Optional<User> present = calls.image().access().user(user.name());
    if (present.isEmpty()) {
      change(new AccessChange.StoreUser(user, true));
    } else if (!present.get().equals(user)) {
      restore.warn("users who keep the password that they have in this cluster", user.name());
    }
  }

  private void change(AccessChange change) {
    calls.execute(new ControllerCommand.ChangeAccess(change));
  }

  private static StreamException refused(String sentence) {
    return new StreamException(ErrorCode.POLICY_VIOLATION, sentence);
  }
}
