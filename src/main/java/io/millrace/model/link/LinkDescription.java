package io.millrace.model.link;

import io.millrace.model.collection.JsonMap;
import io.millrace.model.config.LinkSettings;
import io.millrace.model.link.MirrorImage.Gap;
import io.millrace.model.link.MirrorImage.PartitionEnd;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.LongStream;
import java.util.stream.Stream;

/**
 * A link as users see it.
 *
 * @param settings those that are set; see {@link LinkSettings}
 * @param overrides topic settings that its mirrors have in place of the source's
 */
public record LinkDescription(
    String name,
    MirrorState state,
    Map<String, String> settings,
    Map<String, String> overrides,
    LinkStatus status,
    List<Mirror> mirrors) {
  /**
   * A topic that is or was a mirror.
   *
   * @param reason why it has stopped; empty in other states
   * @param endedMs when it was promoted or failed over; -1 before
   * @param partitions by their numbers; as they were at that time, once it has ended
   */
  public record Mirror(
      String topic,
      String source,
      MirrorState state,
      String reason,
      long endedMs,
      List<Gap> gaps,
      List<Partition> partitions) {
    /** The least number of offsets that are not copied; -1 if that is not known. */
    public long lag() {
      return sum(partitions.stream().mapToLong(partition -> partition.end().lag()));
    }

    /** The age of the oldest write at the source that may be missing; -1 if it is not known. */
    public long behindMs() {
      return most(partitions.stream().mapToLong(Partition::behindMs));
    }

    /** Why it does not keep up; empty if nothing is known. */
    public String cause() {
      return first(Stream.concat(Stream.of(reason), partitions.stream().map(Partition::reason)));
    }
  }

  /**
   * One partition.
   *
   * @param behindMs -1 if it is not known
   * @param reason a sentence about the cause; empty if there is none
   */
  public record Partition(PartitionEnd end, long behindMs, LagCause cause, String reason) {}

  public String source() {
    return settings.getOrDefault(LinkSettings.BOOTSTRAP_SERVERS.name(), "");
  }

  /** As {@link Mirror#lag}, of those that have not ended. */
  public long lag() {
    return isUnseen() ? -1 : sum(readOnly().mapToLong(Mirror::lag));
  }

  public long behindMs() {
    return isUnseen() ? -1 : most(readOnly().mapToLong(Mirror::behindMs));
  }

  /** Whether it is not known yet which topics the source has. */
  private boolean isUnseen() {
    return mirrors.isEmpty() && status.syncedMs() < 0;
  }

  public String cause() {
    return first(Stream.concat(Stream.of(status.problem()), readOnly().map(Mirror::cause)));
  }

  private Stream<Mirror> readOnly() {
    return mirrors.stream().filter(mirror -> !mirror.state().isEnded());
  }

  private static long sum(LongStream values) {
    return values.reduce(0, (one, other) -> one < 0 || other < 0 ? -1 : one + other);
  }

  private static long most(LongStream values) {
    return values.reduce(0, (one, other) -> one < 0 || other < 0 ? -1 : Math.max(one, other));
  }

  private static String first(Stream<String> texts) {
    return texts.filter(text -> !text.isEmpty()).findFirst().orElse("");
  }

  /** The link as members of a JSON object, as HTTP and the command line show it. */
  public Map<String, Object> toJson() {
    return JsonMap.of(
        "name",
        name,
        "state",
        state.text(),
        "source",
        source(),
        "lag",
        lag(),
        "behindMs",
        behindMs(),
        "cause",
        cause(),
        "settings",
        new TreeMap<>(settings),
        "overrides",
        new TreeMap<>(overrides),
        "syncedMs",
        status.syncedMs(),
        "groups",
        status.groups(),
        "notes",
        new TreeMap<>(status.notes()),
        "waitsFor",
        status.waitsFor(),
        "stillWritten",
        status.stillWritten(),
        "mirrors",
        mirrors.stream().map(LinkDescription::json).toList());
  }

  private static Map<String, Object> json(Mirror mirror) {
    return JsonMap.of(
        "topic",
        mirror.topic(),
        "source",
        mirror.source(),
        "state",
        mirror.state().text(),
        "lag",
        mirror.lag(),
        "behindMs",
        mirror.behindMs(),
        "cause",
        mirror.cause(),
        "endedMs",
        mirror.endedMs(),
        "gaps",
        mirror.gaps().stream().map(LinkDescription::json).toList(),
        "partitions",
        mirror.partitions().stream().map(LinkDescription::json).toList());
  }

  private static Map<String, Object> json(Gap gap) {
    return JsonMap.of(
        "partition",
        gap.partition(),
        "fromOffset",
        String.valueOf(gap.fromOffset()),
        "endOffset",
        String.valueOf(gap.endOffset()),
        "foundMs",
        gap.foundMs());
  }

  private static Map<String, Object> json(Partition partition) {
    PartitionEnd end = partition.end();
    return JsonMap.of(
        "endOffset",
        String.valueOf(end.endOffset()),
        "sourceEndOffset",
        String.valueOf(end.sourceEndOffset()),
        "heardMs",
        end.heardMs(),
        "behindMs",
        partition.behindMs(),
        "cause",
        partition.cause().text(),
        "reason",
        partition.reason());
  }
}
