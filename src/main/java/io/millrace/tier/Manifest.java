package io.millrace.tier;

import io.millrace.model.TopicId;
import java.util.List;

/**
 * The list of a partition's objects after one round, oldest first. A page is a manifest too: it
 * holds older objects, so that the list stays short. Manifests never change.
 *
 * @param topicId of the topic that wrote it; a restored topic has another
 * @param producers the name of the snapshot of the producers at its end; empty for none
 * @param parts pages, then objects
 */
public record Manifest(TopicId topicId, String producers, List<Part> parts) {
  /** The number of objects in a page. */
  static final int PAGE_OBJECTS = 256;

  /** The end of the name of a page. */
  static final String PAGE = ".page";

  public Manifest {
    parts = List.copyOf(parts);
  }

  /**
   * An object, or a page of objects. Offsets may be missing between parts and within them.
   *
   * @param newestTimestampMs of its records; -1 if none has one
   * @param writtenMs when it was uploaded; of a page, when its last object was
   * @param blocks back to back from the object's beginning; none for a page
   */
  public record Part(
      String name,
      long baseOffset,
      long nextOffset,
      long sizeBytes,
      long newestTimestampMs,
      long writtenMs,
      List<Block> blocks) {
    public Part {
      blocks = List.copyOf(blocks);
    }

    static Part ofObject(String name, long writtenMs, List<Block> blocks) {
      return new Part(
          name,
          blocks.get(0).baseOffset(),
          blocks.get(blocks.size() - 1).nextOffset(),
          blocks.stream().mapToLong(Block::sizeBytes).sum(),
          blocks.stream().mapToLong(Block::newestTimestampMs).max().orElseThrow(),
          writtenMs,
          blocks);
    }

    static Part ofPage(String name, List<Part> objects) {
      Part last = objects.get(objects.size() - 1);
      return new Part(
          name,
          objects.get(0).baseOffset(),
          last.nextOffset(),
          objects.stream().mapToLong(Part::sizeBytes).sum(),
          objects.stream().mapToLong(Part::newestTimestampMs).max().orElseThrow(),
          last.writtenMs(),
          List.of());
    }

    boolean isPage() {
      return blocks.isEmpty();
    }
  }

  /**
   * The unit of a download: the aborted transactions that overlap it, each as producer id and first
   * offset (8 bytes each), then whole batches.
   *
   * @param position in its object
   * @param crc CRC-32C of all its bytes
   * @param firstTimestampMs the newest of its first batch that has one; -1 if none has
   */
  public record Block(
      String object,
      long position,
      int sizeBytes,
      int crc,
      int abortedCount,
      long baseOffset,
      long nextOffset,
      long firstTimestampMs,
      long newestTimestampMs) {
    static final int ABORTED_BYTES = 16;

    int batchBytes() {
      return sizeBytes - abortedCount * ABORTED_BYTES;
    }

    /** The time at an offset, if the records came at an even pace; -1 if none has a timestamp. */
    long timeAt(long offset) {
      double share = (double) Math.max(0, offset - baseOffset) / (nextOffset - baseOffset);
      return firstTimestampMs + (long) (share * (newestTimestampMs - firstTimestampMs));
    }
  }

  /** The size of all objects. */
  public long sizeBytes() {
    return parts.stream().mapToLong(Part::sizeBytes).sum();
  }
}
