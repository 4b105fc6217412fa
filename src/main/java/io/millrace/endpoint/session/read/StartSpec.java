package io.millrace.endpoint.session.read;

import io.millrace.model.ErrorCode;
import io.millrace.model.PartitionId;
import io.millrace.model.StartRule;
import io.millrace.model.StreamException;
import io.millrace.model.TopicName;
import io.millrace.protocol.stream.ResumeToken;
import io.millrace.protocol.stream.message.Seek;
import io.millrace.protocol.stream.message.StartOffset;
import io.millrace.protocol.stream.message.Subscribe;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** The start that a client asks for, validated. */
public sealed interface StartSpec {
  /** Continues with the positions of an earlier reader. */
  String CONTINUE = "continue";

  /**
   * Starts a table: at the beginning of the log, or at the offsets or the token of an earlier one.
   */
  String TABLE = "table";

  /** An estimate of the heap of its positions. */
  default long heapBytes() {
    if (this instanceof Offsets offsets) {
      return 120L * offsets.readIn().map(Set::size).orElse(0)
          + offsets.byTopic().entrySet().stream()
              .mapToLong(topic -> 200 + topic.getKey().length() + 80L * topic.getValue().size())
              .sum();
    }
    return this instanceof Resume resume ? 200 + 120L * resume.positions().size() : 0;
  }

  /** The kind of start that this is in a partition for which it has no position. */
  default StartRule.Asked asked() {
    if (this instanceof Offsets offsets) {
      return offsets.goesOn() ? StartRule.Asked.CONTINUATION : StartRule.Asked.END;
    } else if (this instanceof Resume) {
      return StartRule.Asked.CONTINUATION;
    }
    return this instanceof Latest ? StartRule.Asked.END : StartRule.Asked.PAST;
  }

  /** True if it has a position in this partition. */
  default boolean hasPosition(TopicName topic, PartitionId partition) {
    return this instanceof Offsets offsets
        ? offsets.find(topic, partition) != null
        : this instanceof Resume resume && resume.positions().containsKey(partition);
  }

  /** Starts at the first offset in the log. */
  record Earliest() implements StartSpec {}

  /** Starts with the next new record. */
  record Latest() implements StartSpec {}

  /**
   * Starts at these offsets, by topic name and partition.
   *
   * @param goesOn whether an earlier reader continues from them, so that a partition without an
   *     offset is newer and is read from its beginning; otherwise such a partition starts with the
   *     next new record
   * @param readIn the partitions in which a member has already used these offsets, if it tells.
   *     Their ids show whether a topic has been replaced since
   */
  record Offsets(
      Map<String, Map<Integer, Long>> byTopic, boolean goesOn, Optional<Set<PartitionId>> readIn)
      implements StartSpec {
    @Nullable Long find(TopicName topic, PartitionId partition) {
      return byTopic.getOrDefault(topic.value(), Map.of()).get(partition.partition());
    }
  }

  /** Starts at the first record with this timestamp or a later one. */
  record Timestamp(long timestampMs) implements StartSpec {}

  /** Starts at the positions of a resume token. */
  record Resume(String clusterId, Map<PartitionId, ResumeToken.Position> positions)
      implements StartSpec {}

  /** Starts this many offsets before the end. */
  record Last(long records) implements StartSpec {}

  /**
   * @throws StreamException INVALID_START_OFFSET or INVALID_RESUME_TOKEN
   */
  static StartSpec of(Subscribe message) {
    String start = message.getStart();
    String token = message.getResumeToken();
    boolean hasOffsets = start.equals("offsets") || start.equals(CONTINUE);
    if (hasOffsets && message.getGroup() != null && token != null && !token.isEmpty()) {
      Set<PartitionId> readIn = new HashSet<>();
      ResumeToken.parse(token).positions().forEach(position -> readIn.add(position.partition()));
      return offsets(message.getOffsets(), start.equals(CONTINUE), Optional.of(readIn));
    }
    if (start.equals(TABLE) && message.getResumeToken() != null) {
      start = "resume";
    } else if (start.equals(TABLE)) {
      start = message.getOffsets().isEmpty() ? "earliest" : CONTINUE;
    }
    return of(
        start,
        message.getOffsets(),
        message.getTimestampMs(),
        message.getResumeToken(),
        message.getLastRecords());
  }

  /**
   * @throws StreamException INVALID_START_OFFSET or INVALID_RESUME_TOKEN
   */
  static StartSpec of(Seek message) {
    if (message.getStart().equals(CONTINUE) || message.getStart().equals(TABLE)) {
      throw invalid(
          "start '" + message.getStart() + "' is for subscribe only; seek with start 'offsets'");
    }
    return of(
        message.getStart(),
        message.getOffsets(),
        message.getTimestampMs(),
        message.getResumeToken(),
        message.getLastRecords());
  }

  private static StartSpec of(
      String start,
      List<StartOffset> offsets,
      @Nullable Long timestampMs,
      @Nullable String resumeToken,
      @Nullable Long lastRecords) {
    StartSpec spec =
        switch (start) {
          case "earliest" -> new Earliest();
          case "latest" -> new Latest();
          case "offsets" -> offsets(offsets, false, Optional.empty());
          case CONTINUE -> offsets(offsets, true, Optional.empty());
          case "timestamp" -> new Timestamp(required(timestampMs, "timestampMs"));
          case "resume" -> {
            if (resumeToken == null) {
              throw invalid("start 'resume' needs resumeToken");
            }
            ResumeToken token = ResumeToken.parse(resumeToken);
            Map<PartitionId, ResumeToken.Position> positions = new HashMap<>();
            token.positions().forEach(position -> positions.put(position.partition(), position));
            yield new Resume(token.clusterId(), positions);
          }
          case "last" -> new Last(required(lastRecords, "lastRecords"));
          default ->
              throw invalid(
                  "start is '"
                      + (start.length() > 40 ? start.substring(0, 40) + "..." : start)
                      + "', expected earliest, latest, offsets, continue, timestamp, resume, last or table");
        };
    refuseIf(
        !offsets.isEmpty() && !(spec instanceof Offsets), "offsets", "'offsets' or 'continue'");
    refuseIf(timestampMs != null && !(spec instanceof Timestamp), "timestampMs", "'timestamp'");
    refuseIf(lastRecords != null && !(spec instanceof Last), "lastRecords", "'last'");
    refuseIf(
        resumeToken != null && !resumeToken.isEmpty() && !(spec instanceof Resume),
        "resumeToken",
        "'resume'");
    return spec;
  }

  private static void refuseIf(boolean isUnused, String member, String starts) {
    if (isUnused) {
      throw invalid(
          member + " has no effect with this start; leave it out, or use start " + starts);
    }
  }

  private static Offsets offsets(
      List<StartOffset> offsets, boolean goesOn, Optional<Set<PartitionId>> readIn) {
    Map<String, Map<Integer, Long>> byTopic = new HashMap<>();
    for (StartOffset offset : offsets) {
      if (offset.getOffset() < 0) {
        throw invalid(
            "offset "
                + offset.getOffset()
                + " of partition "
                + offset.getPartition()
                + " is negative");
      }
      byTopic
          .computeIfAbsent(offset.getTopic(), topic -> new HashMap<>())
          .put(offset.getPartition(), offset.getOffset());
    }
    return new Offsets(byTopic, goesOn, readIn);
  }

  private static long required(@Nullable Long value, String field) {
    if (value == null || value < 0) {
      throw invalid("this start needs " + field + ", 0 or larger");
    }
    return value;
  }

  private static StreamException invalid(String message) {
    return new StreamException(ErrorCode.INVALID_START_OFFSET, message);
  }
}
