package io.millrace.log.directory;

import io.millrace.log.AtomicFile;
import io.millrace.log.Disk;
import io.millrace.log.TransientDiskException;
import io.millrace.log.directory.TrashEntry.Origin;
import io.millrace.model.PartitionId;
import io.millrace.model.TopicId;
import io.millrace.model.config.TopicHints;
import java.io.IOException;
import java.nio.file.Path;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The file {@code trash/delays}, a {@link KeyValueText} with the {@code file.delete.delay.ms} of
 * the topics that have their own, by topic id. The metadata forgets the settings of a deleted
 * topic, but they must still hold for its older entries, and on a node that was down at the
 * deletion.
 *
 * <p>Threading: safe from any thread, with one {@link #store} at a time, which blocks.
 */
final class TopicDelays {
  static final String NAME = "delays";

  private static final Logger LOG = LoggerFactory.getLogger(TopicDelays.class);
  private static final int MAX_BYTES = 64 << 20;

  private final Disk disk;
  private final Path file;
  private final Map<String, Long> delays = new ConcurrentHashMap<>();
  private volatile boolean isChanged;

  TopicDelays(Disk disk, Path shelf) throws TransientDiskException {
    this.disk = disk;
    this.file = shelf.resolve(NAME);
    try {
      if (disk.exists(file)) {
        KeyValueText text = KeyValueText.parse(NAME, AtomicFile.read(disk, file, MAX_BYTES));
        for (String topicId : text.keys()) {
          delays.put(topicId, text.getLong(topicId));
        }
      }
    } catch (TransientDiskException e) {
      throw e;
    } catch (IOException e) {
      LOG.warn("rewriting {} without the deleted topics: {}", file, e.toString());
      isChanged = true;
    }
  }

  void set(TopicId id, TrashEntry.Topic topic) {
    long delayMs = TopicHints.ownDeleteDelayMs(topic.settings());
    String key = id.toString();
    Long before = delayMs == Long.MAX_VALUE ? delays.remove(key) : delays.put(key, delayMs);
    if (delayMs != (before == null ? Long.MAX_VALUE : before)) {
      isChanged = true;
    }
  }

  /** The shorter of the topic's delay at the removal and its last known one. */
  long of(Origin origin) {
    return Math.min(
        TopicHints.ownDeleteDelayMs(origin.topic().settings()),
        delays.getOrDefault(origin.id().topicId().toString(), Long.MAX_VALUE));
  }

  boolean isChanged() {
    return isChanged;
  }

  /** Writes the file, without the topics of which the node has nothing any more. */
  void store(Supplier<Stream<PartitionId>> needed) throws IOException {
    isChanged = false;
    Set<String> unneeded = new HashSet<>(delays.keySet());
    needed.get().forEach(id -> unneeded.remove(id.topicId().toString()));
    unneeded.forEach(delays::remove);
    Map<String, String> lines = new TreeMap<>();
    delays.forEach((topicId, delayMs) -> lines.put(topicId, delayMs.toString()));
    try {
      AtomicFile.replace(disk, file, KeyValueText.format(lines));
    } catch (IOException e) {
      isChanged = true;
      throw e;
    }
  }
}
