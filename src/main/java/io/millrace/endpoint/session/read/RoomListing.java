package io.millrace.endpoint.session.read;

import io.millrace.endpoint.session.SessionLoop;
import io.millrace.filter.Query;
import io.millrace.model.ErrorCode;
import io.millrace.model.KeyPage;
import io.millrace.model.PartitionId;
import io.millrace.model.config.TopicSettings;
import io.millrace.model.group.OpaqueBytes;
import io.millrace.model.image.TopicImage;
import io.vertx.core.Future;
import java.util.List;
import java.util.NavigableSet;
import java.util.Optional;
import java.util.TreeSet;

/**
 * The offsets of a room's rows in one partition of a presence topic. Most records there are
 * outdated, so a table that reads only these costs far less than a scan.
 *
 * <p>Threading: its loop's event loop.
 */
final class RoomListing {
  private static final int PAGE_ROWS = 500;
  private static final int MAX_PAGES = 8;
  private static final int ATTEMPT_MS = 2_000;

  private final SessionLoop loop;
  private final PartitionId partition;
  private final OpaqueBytes prefix;
  private final NavigableSet<Long> offsets = new TreeSet<>();
  private long endOffset = Long.MAX_VALUE;

  /** The rows that have not changed from an offset on. The others follow in the log. */
  record Listed(long endOffset, NavigableSet<Long> offsets) {}

  RoomListing(SessionLoop loop, PartitionId partition, OpaqueBytes prefix) {
    this.loop = loop;
    this.partition = partition;
    this.prefix = prefix;
  }

  /** The prefix of all keys that a query can match; empty for other topics, or if there is none. */
  static Optional<OpaqueBytes> prefixOf(TopicImage topic, Query query) {
    return topic.settings().get(TopicSettings.PRESENCE_ENABLE)
        ? query
            .keyRanges()
            .filter(keys -> keys.ranges().size() == 1 && keys.ranges().get(0).isPrefix())
            .map(keys -> keys.ranges().get(0).bytes())
            .filter(bytes -> bytes.size() <= KeyPage.MAX_EXACT_KEY_BYTES)
        : Optional.empty();
  }

  /**
   * Completes empty if the room is large, or the index does not answer now. The table then scans.
   */
  Future<Optional<Listed>> read() {
    return read(Optional.empty(), MAX_PAGES);
  }

  private Future<Optional<Listed>> read(Optional<OpaqueBytes> after, int pagesLeft) {
    return loop.clients()
        .keys()
        .list(
            List.of(partition),
            prefix,
            after,
            PAGE_ROWS,
            loop.image().version(),
            loop.inMs(ATTEMPT_MS))
        .compose(pages -> onPage(pages.get(0), pagesLeft - 1));
  }

  private Future<Optional<Listed>> onPage(KeyPage page, int pagesLeft) {
    page.entries().forEach(row -> offsets.add(row.offset()));
    if (page.error() != ErrorCode.NONE
        || (page.next().isPresent() && (pagesLeft == 0 || offsets.size() >= PAGE_ROWS))) {
      return Future.succeededFuture(Optional.empty());
    }
    endOffset = Math.min(endOffset, page.indexedEndOffset());
    return page.next().isPresent()
        ? read(page.next().map(OpaqueBytes::copyOf), pagesLeft)
        : Future.succeededFuture(
            Optional.of(new Listed(endOffset, offsets.headSet(endOffset, false))));
  }
}
