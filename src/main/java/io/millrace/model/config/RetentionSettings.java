package io.millrace.model.config;

import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import java.util.function.BinaryOperator;
import java.util.stream.Stream;

/**
 * The broker settings that decide what is deleted. Every replica deletes by itself, and followers
 * delete what their leader has deleted, so in a cluster each of these counts with the value that
 * keeps most among all nodes. They are passed around as texts by their names.
 */
public final class RetentionSettings {
  private static final Kind<Integer> OFFSETS =
      new Kind<>("", GroupSettings.OFFSETS_RETENTION_MINUTES, Math::max);
  private static final Kind<Integer> TRANSACTIONAL_IDS =
      new Kind<>("", TransactionSettings.TRANSACTIONAL_ID_EXPIRATION_MS, Math::max);
  private static final List<Kind<?>> ALL =
      List.of(
          new Kind<>(
              TopicDefaults.PREFIX, TopicSettings.RETENTION_MS, RetentionSettings::largerLimit),
          new Kind<>(
              TopicDefaults.PREFIX, TopicSettings.RETENTION_BYTES, RetentionSettings::largerLimit),
          new Kind<>(
              TopicDefaults.PREFIX,
              TopicSettings.CLEANUP_POLICY,
              (one, other) -> one.stream().filter(other::contains).toList()),
          new Kind<>(TopicDefaults.PREFIX, TopicSettings.DELETE_RETENTION_MS, Math::max),
          new Kind<>(TopicDefaults.PREFIX, TopicSettings.MIN_COMPACTION_LAG_MS, Math::max),
          OFFSETS,
          TRANSACTIONAL_IDS);

  /** One setting, and the value that keeps what two values keep. */
  private record Kind<T>(String prefix, Setting<T> setting, BinaryOperator<T> longer) {
    String name() {
      return prefix + setting.name();
    }

    Optional<T> longest(Collection<Map<String, String>> nodes) {
      return nodes.stream()
          .map(node -> node.get(name()))
          .filter(Objects::nonNull)
          .map(setting::parse)
          .reduce(longer);
    }

    Optional<String> longestText(Collection<Map<String, String>> nodes) {
      return longest(nodes).map(setting::format);
    }
  }

  private RetentionSettings() {}

  /** The larger of two limits, where -1 is none. */
  private static long largerLimit(long one, long other) {
    return one < 0 || other < 0 ? -1 : Math.max(one, other);
  }

  /** Whether this broker setting is one of them. */
  public static boolean includes(Setting<?> setting) {
    return ALL.stream().anyMatch(kind -> kind.name().equals(setting.name()));
  }

  /** The values of a broker with these given settings, whether they are among them or not. */
  public static Map<String, String> of(Map<String, String> given) {
    Map<String, String> values = new HashMap<>();
    ALL.forEach(
        kind ->
            values.put(kind.name(), given.getOrDefault(kind.name(), kind.setting().defaultText())));
    return checked(values);
  }

  /**
   * The values of another node in their normal form, without those of unknown settings.
   *
   * @throws io.millrace.model.StreamException INVALID_CONFIG if one is not valid
   */
  public static Map<String, String> checked(Map<String, String> values) {
    return longest(List.of(values));
  }

  /** The values that count among these nodes, ordered by name. */
  public static Map<String, String> longest(Collection<Map<String, String>> nodes) {
    Map<String, String> longest = new TreeMap<>();
    ALL.forEach(kind -> kind.longestText(nodes).ifPresent(text -> longest.put(kind.name(), text)));
    return longest;
  }

  /** The values that count among these nodes and keep more than a broker with the given ones. */
  public static Map<String, String> longerThan(
      Map<String, String> given, Collection<Map<String, String>> nodes) {
    Map<String, String> own = of(given);
    Map<String, String> longer = longest(Stream.concat(Stream.of(own), nodes.stream()).toList());
    longer.entrySet().removeAll(own.entrySet());
    return longer;
  }

  /** The topic settings whose defaults keep less by the later of two sets of broker settings. */
  public static List<Setting<?>> shortenedDefaults(
      Map<String, String> earlier, Map<String, String> later) {
    Map<String, String> longer = longerThan(later, List.of(of(earlier)));
    return ALL.stream()
        .filter(kind -> !kind.prefix().isEmpty() && longer.containsKey(kind.name()))
        .<Setting<?>>map(Kind::setting)
        .toList();
  }

  /** The longest time for which one of these nodes keeps offsets; 0 if there is no node. */
  public static long offsetsRetentionMs(Collection<Map<String, String>> nodes) {
    return TimeUnit.MINUTES.toMillis(OFFSETS.longest(nodes).orElse(0));
  }

  /**
   * The longest time for which one of these nodes keeps transactional ids; 0 if there is no node.
   */
  public static long transactionalIdExpirationMs(Collection<Map<String, String>> nodes) {
    return TRANSACTIONAL_IDS.longest(nodes).orElse(0);
  }
}
