package io.millrace.bus;

import io.millrace.model.image.ClusterImage;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;

/**
 * The newest metadata image that all shards of this node have applied. While the node is fenced for
 * a hung disk, it can be newer than theirs.
 *
 * <p>Threading: set by the MetadataVerticle, read by any thread.
 */
public final class LatestImage {
  private final List<Runnable> listeners = new CopyOnWriteArrayList<>();
  private volatile ClusterImage image = ClusterImage.empty();
  private volatile long controllerTerm;

  /** Adds a listener, which is called by whoever sets an image. */
  public void onChange(Runnable listener) {
    listeners.add(listener);
  }

  public ClusterImage get() {
    return image;
  }

  /** The term of the newest controller in the metadata log; it may be ahead of the image. */
  public long controllerTerm() {
    return controllerTerm;
  }

  public void setControllerTerm(long term) {
    controllerTerm = term;
  }

  /** Replaces the image; an older one is an error of the caller. */
  public void set(ClusterImage newer) {
    if (newer.version() < image.version()) {
      throw new IllegalStateException(
          "image " + newer.version() + " is older than the present image " + image.version());
    }
    image = newer;
    listeners.forEach(Runnable::run);
  }
}
