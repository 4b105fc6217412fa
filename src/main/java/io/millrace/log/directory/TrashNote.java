package io.millrace.log.directory;

import io.millrace.log.directory.TrashEntry.Origin;
import io.millrace.model.Removal;
import io.millrace.model.StreamException;
import io.millrace.model.config.TopicSettings;
import io.millrace.model.image.TopicSplits;
import java.io.IOException;
import java.net.URLDecoder;
import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.BiConsumer;
import java.util.function.Function;

/**
 * The file {@code removal} of an entry in the trash: a {@link KeyValueText} with all that is known
 * about its records. The topic's own settings are URL-encoded, under {@code topic.<name>}.
 *
 * @param remainingBytes the size of the partition's log after the removal
 * @param peak of the node's logs at that time, so that a restart does not shrink the trash
 */
record TrashNote(Origin origin, long timeMs, long remainingBytes, LogSizes.Peak peak) {
  static final String NAME = "removal";

  private static final int VERSION = 1;
  private static final String SETTING = "topic.";
  private static final String SPLITS = "splits";

  byte[] encode() {
    Map<String, String> values = new LinkedHashMap<>();
    BiConsumer<String, Object> put = (key, value) -> values.put(key, value.toString());
    put.accept("version", VERSION);
    put.accept("partition", origin.name());
    put.accept("partition.id", origin.id());
    put.accept("reason", origin.reason().label());
    put.accept("time.ms", timeMs);
    put.accept("from.offset", origin.checkpoint().logStartOffset());
    put.accept("end.offset", origin.endOffset());
    put.accept("log.start.offset", origin.logStartOffset());
    put.accept("recovery.point", origin.checkpoint().recoveryPoint());
    put.accept("high.watermark", origin.checkpoint().highWatermark());
    put.accept("last.epoch", origin.lastEpoch());
    put.accept("torn", origin.isTorn());
    put.accept("partitions", origin.topic().partitions());
    put.accept("replication.factor", origin.topic().replicationFactor());
    put.accept("replication.grows", origin.topic().replicationGrows());
    // While a topic exists, the metadata has its splits.
    origin
        .topic()
        .splits()
        .filter(splits -> splits.isEmpty() || origin.reason() == Removal.Folder.TOPIC_DELETED)
        .ifPresent(splits -> put.accept(SPLITS, splits.toText()));
    new TreeMap<>(origin.topic().settings())
        .forEach(
            (name, text) ->
                put.accept(SETTING + name, URLEncoder.encode(text, StandardCharsets.UTF_8)));
    put.accept("remaining.bytes", remainingBytes);
    put.accept("peak.bytes", peak.bytes());
    put.accept("peak.time.ms", peak.timeMs());
    // A longer note could not be read again, and its records would be lost.
    if (KeyValueText.format(values).length > KeyValueText.MAX_BYTES) {
      values.remove(SPLITS);
    }
    return KeyValueText.format(values);
  }

  static TrashNote decode(byte[] bytes) throws IOException {
    KeyValueText text = KeyValueText.parse(NAME, bytes);
    text.requireVersion(VERSION);
    try {
      return new TrashNote(
          originIn(text),
          text.getLong("time.ms"),
          text.getLong("remaining.bytes"),
          new LogSizes.Peak(text.getLong("peak.bytes"), text.getLong("peak.time.ms")));
    } catch (IllegalArgumentException | StreamException e) {
      throw new IOException(NAME + " is corrupt: " + e.getMessage(), e);
    }
  }

  private static Origin originIn(KeyValueText text) throws IOException {
    Map<String, String> settings = new HashMap<>();
    for (String key : text.keys()) {
      if (key.startsWith(SETTING)) {
        settings.put(
            key.substring(SETTING.length()),
            URLDecoder.decode(text.getOrEmpty(key), StandardCharsets.UTF_8));
      }
    }
    return new Origin(
        parsed(text, "partition.id", PartitionDirectory::parseId),
        parsed(text, "partition", PartitionDirectory::parseName),
        parsed(text, "reason", Removal::ofLabel),
        new TrashEntry.Topic(
            text.getInt("partitions"),
            text.getInt("replication.factor"),
            Boolean.parseBoolean(text.get("replication.grows")),
            TopicSettings.of(settings).given(),
            text.keys().contains(SPLITS)
                ? Optional.of(TopicSplits.parse(text.getOrEmpty(SPLITS)))
                : Optional.empty()),
        text.getLong("log.start.offset"),
        text.getLong("end.offset"),
        text.getInt("last.epoch"),
        new PartitionCheckpoint(
            text.getLong("recovery.point"),
            text.getLong("high.watermark"),
            text.getLong("from.offset")),
        Boolean.parseBoolean(text.get("torn")));
  }

  private static <T> T parsed(KeyValueText text, String key, Function<String, Optional<T>> parser)
      throws IOException {
    return parser
        .apply(text.get(key))
        .orElseThrow(() -> new IOException(NAME + " has an invalid " + key));
  }
}
