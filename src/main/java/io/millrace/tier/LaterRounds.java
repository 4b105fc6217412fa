package io.millrace.tier;

import io.millrace.model.TopicId;
import io.millrace.model.image.TierPointer;
import io.millrace.record.BatchHeader;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.TreeMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The search for uploads that a pointer does not know of, because it is from older metadata. A
 * round uploads only committed records, and its manifest last, so any manifest may be taken.
 *
 * <p>Threading: one thread, which it blocks.
 */
public final class LaterRounds {
  private static final Logger LOG = LoggerFactory.getLogger(LaterRounds.class);
  private static final Pattern MANIFEST = Pattern.compile(".*/(\\d{1,18})-[^/]+\\.manifest");
  static final TopicId NO_TOPIC = new TopicId(0, 0);

  private LaterRounds() {}

  /** The pointer of the last round that has added records to this one; empty if there is none. */
  public static Optional<TierPointer> last(ObjectStore store, TopicId topicId, TierPointer known)
      throws IOException {
    NavigableMap<Long, List<String>> byRound = new TreeMap<>(Comparator.reverseOrder());
    store.forEach(
        known.folder() + "/",
        name -> {
          Matcher manifest = MANIFEST.matcher(name);
          long round = manifest.matches() ? Long.parseLong(manifest.group(1)) : 0;
          if (round > known.round()) {
            byRound.computeIfAbsent(round, first -> new ArrayList<>()).add(name);
          }
        });
    for (Map.Entry<Long, List<String>> round : byRound.entrySet()) {
      List<TierPointer> found = new ArrayList<>();
      for (String name : round.getValue()) {
        try {
          pointerTo(store, topicId, known, round.getKey(), name).ifPresent(found::add);
        } catch (DamagedObjectException | MissingObjectException e) {
          LOG.warn("leaving out an upload: manifest={} cause={}", name, e.getMessage());
        }
      }
      if (!found.isEmpty()) {
        return found.stream().max(Comparator.comparingLong(TierPointer::endOffset));
      }
    }
    return Optional.empty();
  }

  /**
   * Uploads one more round, with the same records under no topic's id. Replicas then take them as
   * those of a restored topic, without producers: a coordinator with older state would give epochs
   * that these fence, and would not know their transactions.
   */
  public static TierPointer asRestored(ObjectStore store, TierPointer last) throws IOException {
    List<Manifest.Part> parts = Manifests.download(store, last.manifest()).parts();
    long round = last.round() + 1;
    String name =
        last.folder() + "/" + round + last.manifest().substring(last.manifest().lastIndexOf('-'));
    store.put(
        name, ObjectStore.Content.of(ManifestCodec.encode(new Manifest(NO_TOPIC, "", parts))));
    return new TierPointer(
        last.folder(),
        round,
        name,
        last.startOffset(),
        last.endOffset(),
        last.lastEpoch(),
        last.sizeBytes());
  }

  /** A folder also has the rounds of topics that were restored from it, under their own ids. */
  private static Optional<TierPointer> pointerTo(
      ObjectStore store, TopicId topicId, TierPointer known, long round, String name)
      throws IOException {
    Manifest manifest = Manifests.download(store, name);
    if (!manifest.topicId().equals(topicId)
        || manifest.parts().isEmpty()
        || lastOf(manifest.parts()).nextOffset() <= known.nextOffset()) {
      return Optional.empty();
    }
    Manifest.Part object = lastOf(manifest.parts());
    if (object.isPage()) {
      object = lastOf(Manifests.download(store, object.name()).parts());
    }
    int lastEpoch = -1;
    try (BlockInput input = new BlockInput(store, lastOf(object.blocks()))) {
      for (ByteBuffer batch = input.next(); batch != null; batch = input.next()) {
        lastEpoch = BatchHeader.leaderEpoch(batch, 0);
      }
    }
    return lastEpoch < known.lastEpoch()
        ? Optional.empty()
        : Optional.of(
            new TierPointer(
                known.folder(),
                round,
                name,
                known.startOffset(),
                object.nextOffset(),
                lastEpoch,
                manifest.sizeBytes()));
  }

  private static <T> T lastOf(List<T> all) {
    return all.get(all.size() - 1);
  }
}
