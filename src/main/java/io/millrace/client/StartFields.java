package io.millrace.client;

import io.millrace.model.config.SettingValues;
import io.millrace.protocol.stream.message.Seek;
import io.millrace.protocol.stream.message.StartOffset;
import io.millrace.protocol.stream.message.Subscribe;
import io.millrace.protocol.stream.message.SubscribeFiltered;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** A {@link StartPosition} as the fields of a {@code Subscribe} or {@code Seek} message. */
record StartFields(
    String start,
    List<StartOffset> offsets,
    @Nullable Long timestampMs,
    @Nullable String resumeToken,
    @Nullable Long lastRecords) {
  static StartFields of(StartPosition position) {
    return switch (position) {
      case StartPosition.Offsets given -> {
        List<StartOffset> offsets = new ArrayList<>();
        given
            .offsets()
            .forEach(
                (partition, offset) ->
                    offsets.add(
                        new StartOffset(partition.topic().value(), partition.partition(), offset)));
        yield new StartFields("offsets", offsets, null, null, null);
      }
      case StartPosition.Timestamp timestamp ->
          new StartFields("timestamp", List.of(), timestamp.timestampMs(), null, null);
      case StartPosition.Resume resume ->
          new StartFields("resume", List.of(), null, resume.token(), null);
      case StartPosition.Last last ->
          new StartFields("last", List.of(), null, null, last.records());
      case StartPosition.Table _ -> new StartFields("table", List.of(), null, null, null);
      case StartPosition.Earliest _ -> new StartFields("earliest", List.of(), null, null, null);
      case StartPosition.Latest _ -> new StartFields("latest", List.of(), null, null, null);
    };
  }

  /** Continues a subscription. A table gets a gap if it may have missed a deletion. */
  static StartFields resuming(Subscription wanted, String resumeToken) {
    return new StartFields(
        wanted.isTable() ? "table" : "resume", List.of(), null, resumeToken, null);
  }

  Subscribe subscribe(
      int streamId, Subscription wanted, SettingValues settings, CreditWindow.Grant credit) {
    boolean isNearest = !settings.isGiven(ConsumerSettings.AUTO_OFFSET_RESET);
    return Subscribe.newBuilder()
        .setStreamId(streamId)
        .setTopics(wanted.topics())
        .setPattern(wanted.pattern())
        .setPartitions(wanted.partitions())
        .setStart(start)
        .setOffsets(offsets)
        .setTimestampMs(timestampMs)
        .setResumeToken(resumeToken)
        .setLastRecords(lastRecords)
        .setCreditRecords(credit.records())
        .setCreditBytes(credit.bytes())
        .setOnSlow(onSlow(wanted))
        .setOnOutOfRange(
            isNearest ? "nearest" : settings.get(ConsumerSettings.AUTO_OFFSET_RESET).policy())
        .build();
  }

  /** A table that skipped to the end would have to begin afresh each time. */
  private static String onSlow(Subscription wanted) {
    if (!wanted.skipsWhenSlow()) {
      return "wait";
    }
    return wanted.isTable() ? "latest" : "skip";
  }

  /** The same message, with the subscription's condition and paths. */
  static SubscribeFiltered filtered(Subscribe message, Subscription wanted) {
    SubscribeFiltered filtered = new SubscribeFiltered();
    message
        .getSchema()
        .getFields()
        .forEach(field -> filtered.put(field.name(), message.get(field.pos())));
    filtered.put("where", wanted.where());
    filtered.put("select", wanted.select());
    return filtered;
  }

  Seek seek(long requestId, int streamId) {
    return new Seek(requestId, streamId, start, offsets, timestampMs, resumeToken, lastRecords);
  }
}
