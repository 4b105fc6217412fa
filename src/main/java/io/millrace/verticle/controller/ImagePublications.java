package io.millrace.verticle.controller;

import io.millrace.bus.client.ImagePublisher;
import io.millrace.metadata.VersionFloor;
import io.millrace.model.image.ClusterImage;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import java.util.Comparator;
import java.util.PriorityQueue;
import java.util.Queue;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The queue of committed images to publish. One is published at a time; of those that arrive
 * meanwhile only the newest is kept, since an image includes all earlier changes.
 *
 * <p>Threading: the metadata verticle's context.
 */
final class ImagePublications {
  private static final Logger LOG = LoggerFactory.getLogger(ImagePublications.class);

  private static final long NOTHING = -1;

  private final ImagePublisher publisher;
  private final Queue<Waiter> waiters =
      new PriorityQueue<>(Comparator.comparingLong(Waiter::version));
  private Consumer<ClusterImage> listener = image -> {};
  private long publishedVersion = NOTHING;
  private @Nullable ClusterImage next;
  private long committedVersion;
  private boolean publishing;

  ImagePublications(ImagePublisher publisher) {
    this.publisher = publisher;
  }

  /** Adds a committed image; versions must increase. */
  void committed(ClusterImage image) {
    if (VersionFloor.excludes(image)) {
      throw new IllegalStateException(
          "shards cannot serve at metadata version " + image.metadataVersion());
    }
    next = image;
    committedVersion = image.version();
    publishNext();
  }

  /** Shows the newest image to the rest of the node, although the shards have yet to apply it. */
  void bypassShards() {
    if (next != null) {
      publisher.show(next);
    }
  }

  /**
   * Completes once the shards have applied all that is committed now and the whole node sees it.
   */
  Future<Void> published() {
    return published(committedVersion);
  }

  /**
   * Completes once the shards have applied an image of this version or later and the whole node
   * sees it.
   */
  Future<Void> published(long version) {
    if (version <= publishedVersion) {
      return Future.succeededFuture();
    }
    Promise<Void> promise = Promise.promise();
    waiters.add(new Waiter(version, promise));
    return promise.future();
  }

  /**
   * Sets the listener for published images, which is called before futures of {@link #published}
   * complete.
   */
  void onPublished(Consumer<ClusterImage> newListener) {
    listener = newListener;
  }

  private void publishNext() {
    ClusterImage image = next;
    if (publishing || image == null) {
      return;
    }
    publishing = true;
    next = null;
    publisher
        .publish(image)
        .onComplete(
            done -> {
              if (done.failed()) {
                LOG.error(
                    "some shards have not applied the metadata image: imageVersion={} cause={}",
                    image.version(),
                    done.cause().getMessage());
              }
              publishing = false;
              publishedVersion = image.version();
              listener.accept(image);
              complete();
              publishNext();
            });
  }

  private void complete() {
    while (!waiters.isEmpty() && waiters.peek().version() <= publishedVersion) {
      waiters.remove().promise().complete();
    }
  }

  private record Waiter(long version, Promise<Void> promise) {}
}
