package io.millrace.tier.backup;

import io.millrace.model.TopicPartition;
import io.millrace.model.image.ClusterImage;
import io.millrace.model.image.TierImage;
import io.millrace.model.share.ShareSnapshot;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * A backup of everything but the records, to which its pointers lead. Its schemas may fill half of
 * the heap, and so are only streamed: see {@link Catalogs}.
 *
 * @param image topics, pointers, settings, users, ACLs and quotas; it is stored without the
 *     cluster's keys, links and mirrors
 * @param positions read before the pointers, and none beyond the end of its pointer
 * @param late the partitions whose pointers may lack records from before the positions were read
 */
public record Catalog(
    Id id, ClusterImage image, List<Position> positions, List<TopicPartition> late) {

  /** A copy with other pointers. */
  public Catalog withTiers(TierImage tiers) {
    return new Catalog(id, image.withTiers(tiers), positions, late);
  }

  /**
   * The name of a catalog; a later one compares as larger.
   *
   * @param index an index of the metadata log, of which its image has all entries
   * @param timeMs the time of its writing
   */
  public record Id(int owner, long index, long timeMs) implements Comparable<Id> {
    static final String FOLDER = "catalogs/";
    static final long MAX_TIME_MS = 999_999_999_999_999L;
    private static final Pattern NAME = Pattern.compile(FOLDER + "(\\d{9})-(\\d{18})-(\\d{15})");
    private static final Comparator<Id> ORDER =
        Comparator.comparingInt(Id::owner)
            .thenComparingLong(Id::index)
            .thenComparingLong(Id::timeMs);

    /** The catalog with this object's name; empty for any other object. */
    public static Optional<Id> of(String name) {
      Matcher parts = NAME.matcher(name);
      return parts.matches()
          ? Optional.of(
              new Id(
                  Integer.parseInt(parts.group(1)),
                  Long.parseLong(parts.group(2)),
                  Long.parseLong(parts.group(3))))
          : Optional.empty();
    }

    public String name() {
      return String.format(Locale.ROOT, "%s%09d-%018d-%015d", FOLDER, owner, index, timeMs);
    }

    @Override
    public int compareTo(Id other) {
      return ORDER.compare(this, other);
    }
  }

  /**
   * The committed offset of a group, or the first unfinished record of a queue.
   *
   * @param leaderEpoch -1 if unknown
   * @param queue the state of a queue whose offset does not tell all
   */
  public record Position(
      String group,
      boolean isQueue,
      TopicPartition partition,
      long offset,
      int leaderEpoch,
      String metadata,
      Optional<ShareSnapshot> queue) {
    public Position(
        String group,
        boolean isQueue,
        TopicPartition partition,
        long offset,
        int leaderEpoch,
        String metadata) {
      this(group, isQueue, partition, offset, leaderEpoch, metadata, Optional.empty());
    }

    /** A copy with a queue's state. */
    public Position with(ShareSnapshot state) {
      return new Position(
          group, isQueue, partition, offset, leaderEpoch, metadata, Optional.of(state));
    }
  }

  /**
   * A record of {@code _schemas}; its buffers are read through duplicates.
   *
   * @param value null for a tombstone
   */
  public record SchemaEntry(ByteBuffer key, @Nullable ByteBuffer value) {}

  /** The receiver of records of {@code _schemas}, in the order of the log. */
  @FunctionalInterface
  public interface SchemaVisitor {
    void visit(SchemaEntry entry) throws IOException;
  }
}
