package io.millrace.server;

import io.millrace.log.NioDisk;
import io.millrace.model.TimeSource;
import io.millrace.model.config.RemoteSettings;
import io.millrace.model.config.SettingValues;
import io.millrace.model.image.ClusterImage;
import io.millrace.tier.NodeStore;
import io.millrace.tier.ObjectStore;
import io.millrace.tier.backup.OwnedStore;
import io.millrace.tier.directory.DirectoryStore;
import io.millrace.tier.s3.S3Store;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Objects;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** The start step of the object store, which it does not touch. */
final class StoreStep implements StartStep {
  /** Each page reads its folders anew. */
  private static final int DIRECTORY_PAGE_SIZE = 10_000;

  private final SettingValues settings;
  private final VertxStep loops;
  private final Supplier<ClusterImage> image;
  private @Nullable NodeStore store;

  StoreStep(SettingValues settings, VertxStep loops, Supplier<ClusterImage> image) {
    this.image = image;
    this.settings = settings;
    this.loops = loops;
  }

  @Override
  public String name() {
    return "object store";
  }

  NodeStore store() {
    return Objects.requireNonNull(store, "the object store's step has not started");
  }

  /** The store for the uploads of leaders. */
  ObjectStore owned() {
    return new OwnedStore(store().uploads(), () -> image.get().tiers().owner());
  }

  @Override
  public void start() {
    store = new NodeStore(this::open, settings, loops.metrics(), TimeSource.SYSTEM);
  }

  private ObjectStore open() throws IOException {
    String url = RemoteSettings.urlOf(settings);
    if (url.isEmpty()) {
      throw new IOException(
          RemoteSettings.STORAGE_URL + " is empty; name the same store on all nodes of a cluster");
    } else if (RemoteSettings.bucketOf(settings).isPresent()) {
      return S3Store.open(settings, S3Store.MAX_KEYS);
    }
    return DirectoryStore.open(
        new NioDisk(), Path.of(url), DIRECTORY_PAGE_SIZE, TimeSource.SYSTEM.wallClockMs());
  }

  @Override
  public void stop() {
    store().close();
  }
}
