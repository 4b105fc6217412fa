package io.millrace.tier;

import io.millrace.log.PartitionLog;
import io.millrace.model.TopicId;
import io.millrace.model.collection.Buffers;
import io.millrace.model.image.TierPointer;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * The objects of one round, and the manifest that follows from them. Their names have the round and
 * a random part, so nothing is ever overwritten, whoever else believes that it leads.
 *
 * <p>Threading: one worker at a time; its methods block.
 */
public final class RoundDraft {
  /** So many small objects at the end are uploaded again as one. */
  private static final int MAX_SMALL_OBJECTS = 100;

  private static final int SMALL_BYTES = ObjectDraft.MAX_BYTES / (2 * MAX_SMALL_OBJECTS);

  private final NodeTier node;
  private final TopicId topicId;
  private final Plan plan;
  private final TierPointer before;
  private final List<Manifest.Part> parts = new ArrayList<>();
  private String producers = "";
  private long fromOffset;
  private long erasedBelow;
  private @Nullable ObjectErasure erasure;

  /** The copies without erased records, by the names of the objects that they replace. */
  private final Map<String, Manifest.Part> rewritten = new HashMap<>();

  /**
   * The erasures of a round.
   *
   * @param searchEnd the markers from the previous pointer's {@link TierPointer#erasedBelow} up to
   *     this offset are applied to the objects
   * @param erasedBelow that of the next pointer
   */
  public record Erasing(long searchEnd, long erasedBelow) {
    public static final Erasing NONE = new Erasing(0, 0);
  }

  /**
   * The extent of a round.
   *
   * @param before the pointer that it follows, with the start that the next one is to have
   * @param end of the uploaded records; that of the pointer before if the round adds none
   * @param localStart the first offset that can be read from the local log
   * @param mergeFrom small objects from this offset on may be uploaded again as one
   * @param lostFrom the objects from this offset on are uploaded again; the largest long for none
   * @param replacesAll whether the local log is uploaded whole, in place of all objects
   */
  public record Plan(
      TierPointer before,
      PartitionLog.UploadPoint end,
      long localStart,
      long mergeFrom,
      long lostFrom,
      boolean replacesAll,
      Erasing erasing) {
    /** Whether the round must {@link RoundDraft#findErasable} before it finishes. */
    public boolean erases() {
      return erasing.searchEnd() > before.erasedBelow();
    }
  }

  private RoundDraft(NodeTier node, TopicId topicId, Plan plan) {
    this.node = node;
    this.topicId = topicId;
    this.plan = plan;
    this.before = plan.before();
    this.erasedBelow = plan.erasing().erasedBelow();
  }

  public static RoundDraft begin(NodeTier node, TopicId topicId, Plan plan) throws IOException {
    RoundDraft round = new RoundDraft(node, topicId, plan);
    TierPointer before = plan.before();
    long start = Math.max(plan.localStart(), before.startOffset());
    round.fromOffset = plan.replacesAll() ? start : Math.max(start, before.endOffset());
    if (!plan.replacesAll() && !before.manifest().isEmpty()) {
      Manifest manifest = node.manifests().load(node.uploads(), before.manifest());
      round.producers = manifest.topicId().equals(topicId) ? manifest.producers() : "";
      round.addBeforeLoss(manifest);
      round.fromOffset = Math.max(start, Math.min(round.fromOffset, plan.lostFrom()));
      round.trimFirstPage();
      round.dropSmallObjects(Math.max(start, plan.mergeFrom()));
    }
    return round;
  }

  private List<Manifest.Part> kept(Manifest manifest) {
    return manifest.parts().stream()
        .filter(part -> part.nextOffset() > before.startOffset())
        .toList();
  }

  private void addBeforeLoss(Manifest manifest) throws IOException {
    for (Manifest.Part part : kept(manifest)) {
      if (part.nextOffset() <= plan.lostFrom()) {
        parts.add(part);
      } else if (part.baseOffset() < plan.lostFrom() && part.isPage()) {
        addBeforeLoss(node.manifests().load(node.uploads(), part.name()));
      } else if (Math.max(part.baseOffset(), before.startOffset()) < plan.lostFrom()) {
        // It was merged since the loss was found; the next look tells whether one is left.
        throw new IOException("the object " + part.name() + " has replaced a lost one");
      }
    }
  }

  private void trimFirstPage() throws IOException {
    if (!parts.isEmpty()
        && parts.get(0).isPage()
        && parts.get(0).baseOffset() < before.startOffset()) {
      Manifest page = node.manifests().load(node.uploads(), parts.get(0).name());
      if (kept(page).size() < page.parts().size()) {
        parts.set(0, storePage(kept(page)));
      }
    }
  }

  private void dropSmallObjects(long from) {
    int first = parts.size();
    while (first > 0
        && isSmall(parts.get(first - 1))
        && parts.get(first - 1).baseOffset() >= from) {
      first--;
    }
    if (parts.size() - first >= MAX_SMALL_OBJECTS) {
      fromOffset = parts.get(first).baseOffset();
      parts.subList(first, parts.size()).clear();
    }
  }

  private static boolean isSmall(Manifest.Part part) {
    return !part.isPage() && part.sizeBytes() < SMALL_BYTES;
  }

  /** The first offset that the round uploads. */
  public long fromOffset() {
    return fromOffset;
  }

  public Manifest.Part upload(ObjectDraft object) throws IOException {
    Manifest.Part part = object.upload(node.uploads(), name(".records"), node.time().wallClockMs());
    parts.add(part);
    return part;
  }

  /**
   * Reads the new erasure markers, once all records are uploaded.
   *
   * @return the objects of earlier rounds that may have erased records
   */
  public List<Manifest.Part> findErasable(long decompressionBytes) throws IOException {
    List<Manifest.Part> objects = new ArrayList<>();
    for (Manifest.Part part : parts) {
      objects.addAll(objectsOf(part));
    }
    ObjectErasure found =
        ObjectErasure.search(
            node, objects, before.erasedBelow(), plan.erasing().searchEnd(), decompressionBytes);
    erasure = found;
    erasedBelow = Math.min(erasedBelow, found.endOffset());
    return objects.stream()
        .filter(object -> object.nextOffset() <= fromOffset && found.mayAffect(object))
        .toList();
  }

  private List<Manifest.Part> objectsOf(Manifest.Part part) throws IOException {
    return part.isPage()
        ? node.manifests().load(node.uploads(), part.name()).parts()
        : List.of(part);
  }

  /** Replaces one of those objects if it has erased records; returns whether it had. */
  public boolean erase(Manifest.Part object) throws IOException {
    Optional<Manifest.Part> copy =
        Objects.requireNonNull(erasure).rewrite(object, name(".records"));
    copy.ifPresent(part -> rewritten.put(object.name(), part));
    return copy.isPresent();
  }

  private void adoptRewritten() throws IOException {
    for (int i = 0; i < parts.size() && !rewritten.isEmpty(); i++) {
      List<Manifest.Part> old = objectsOf(parts.get(i));
      List<Manifest.Part> objects =
          old.stream().map(object -> rewritten.getOrDefault(object.name(), object)).toList();
      if (!objects.equals(old)) {
        parts.set(i, parts.get(i).isPage() ? storePage(objects) : objects.get(0));
      }
    }
  }

  /** Uploads the producers and the manifest, and returns the pointer to commit. */
  public TierPointer finish() throws IOException {
    PartitionLog.UploadPoint end = plan.end();
    if (end.offset() != before.endOffset()) {
      ByteBuffer snapshot = end.producers().run();
      byte[] bytes = Buffers.toArray(snapshot);
      producers = bytes.length == 0 ? "" : name(".producers");
      if (bytes.length > 0) {
        node.uploads().put(producers, ObjectStore.Content.of(bytes));
      }
    }
    adoptRewritten();
    moveToPages();
    Manifest manifest = new Manifest(topicId, producers, parts);
    String name = name(TierPointer.manifestSuffix(erasedBelow));
    node.manifests().store(node.uploads(), name, manifest);
    return new TierPointer(
        before.folder(),
        before.round() + 1,
        name,
        before.startOffset(),
        end.offset(),
        end.lastEpoch(),
        manifest.sizeBytes());
  }

  /** Leaves the newest objects out of pages, since they may yet be uploaded again as one. */
  private void moveToPages() throws IOException {
    int pages = (int) parts.stream().filter(Manifest.Part::isPage).count();
    for (; parts.size() - pages >= Manifest.PAGE_OBJECTS + MAX_SMALL_OBJECTS; pages++) {
      List<Manifest.Part> oldest = parts.subList(pages, pages + Manifest.PAGE_OBJECTS);
      Manifest.Part page = storePage(oldest);
      oldest.clear();
      parts.add(pages, page);
    }
  }

  private Manifest.Part storePage(List<Manifest.Part> objects) throws IOException {
    String name = name(Manifest.PAGE);
    node.manifests().store(node.uploads(), name, new Manifest(topicId, "", objects));
    return Manifest.Part.ofPage(name, objects);
  }

  private String name(String kind) {
    return "%s/%s-%016x%s"
        .formatted(before.folder(), before.round() + 1, node.random().getAsLong(), kind);
  }
}
