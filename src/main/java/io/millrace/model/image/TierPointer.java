package io.millrace.model.image;

import io.millrace.model.TopicName;
import java.util.regex.Pattern;

/**
 * The part of a partition that is in the object store. Only what a committed pointer leads to
 * counts as uploaded.
 *
 * @param folder the folder of its objects, which the controller has chosen
 * @param round the number of the last upload; 0 before the first
 * @param manifest the name of that round's manifest; empty in round 0
 * @param startOffset the log start offset; the pointer is empty unless it is below the end
 * @param endOffset one more than the last uploaded offset
 * @param lastEpoch the leader epoch of the last uploaded record; -1 for none
 * @param sizeBytes the size of the uploaded records
 */
public record TierPointer(
    String folder,
    long round,
    String manifest,
    long startOffset,
    long endOffset,
    int lastEpoch,
    long sizeBytes) {
  /** The beginning of the name of every folder. */
  public static final String FOLDERS = "partitions/";

  /** So many pointers or folders with the longest names fit into an entry of the metadata log. */
  public static final int MAX_PER_COMMAND = 500;

  private static final String MANIFEST = ".manifest";
  private static final String ERASED_BELOW = ".erased-";

  /** So that the name of a folder stays within the 255 bytes of a file name. */
  private static final int MAX_TOPIC_IN_FOLDER = 180;

  /** The part of a folder's name that names its topic. */
  public static String inFolder(TopicName topic) {
    String name = topic.value();
    return name.substring(0, Math.min(name.length(), MAX_TOPIC_IN_FOLDER));
  }

  /** Whether a folder was created for a topic of this name. */
  public static boolean isFolderOf(String folder, TopicName topic) {
    return folder.matches(FOLDERS + "\\d+-\\d+-" + Pattern.quote(inFolder(topic)) + "-\\d+-.{22}");
  }

  /** The end of the name of a manifest whose pointer has this {@link #erasedBelow}. */
  public static String manifestSuffix(long erasedBelow) {
    return erasedBelow > 0 ? ERASED_BELOW + erasedBelow + MANIFEST : MANIFEST;
  }

  /**
   * The offset below which all erasure markers are applied to the objects; 0 unless the topic uses
   * erasure. It is part of the manifest's name, so that every node knows it without a download.
   */
  public long erasedBelow() {
    int at = manifest.lastIndexOf(ERASED_BELOW);
    return at <= manifest.lastIndexOf('/')
        ? 0
        : Long.parseLong(
            manifest, at + ERASED_BELOW.length(), manifest.length() - MANIFEST.length(), 10);
  }

  /** The request for the first pointer of a log that starts at this offset. */
  public static TierPointer request(long startOffset) {
    return new TierPointer("", 0, "", startOffset, startOffset, -1, 0);
  }

  public boolean hasRecords() {
    return startOffset < endOffset;
  }

  /** The first offset that is neither uploaded nor deleted. */
  public long nextOffset() {
    return Math.max(startOffset, endOffset);
  }

  /** A copy that starts at this offset or later. */
  public TierPointer startingAtLeast(long offset) {
    return new TierPointer(
        folder, round, manifest, Math.max(startOffset, offset), endOffset, lastEpoch, sizeBytes);
  }
}
