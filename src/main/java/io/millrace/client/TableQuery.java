package io.millrace.client;

import io.millrace.model.TopicName;
import java.util.Collection;
import java.util.Set;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * The rows that a {@link LiveTable} has.
 *
 * @param keys only the rows of these keys, up to 5,000; null for all
 * @param where the condition that rows must meet; null for all
 * @param select paths, separated by commas, to which values are reduced; null for whole values
 */
public record TableQuery(
    String topic, @Nullable Set<String> keys, @Nullable String where, @Nullable String select) {
  public TableQuery {
    topic = new TopicName(topic).value();
    keys = keys == null ? null : Set.copyOf(keys);
  }

  /** All rows of a topic with {@code key.index.enable}. */
  public static TableQuery of(String topic) {
    return new TableQuery(topic, null, null, null);
  }

  /** Only the rows of these keys, which are strings. {@link #where} can test other keys' fields. */
  public TableQuery keys(@Nullable Collection<String> wanted) {
    return new TableQuery(topic, wanted == null ? null : Set.copyOf(wanted), where, select);
  }

  public TableQuery where(@Nullable String condition) {
    return new TableQuery(topic, keys, condition, select);
  }

  public TableQuery select(@Nullable String paths) {
    return new TableQuery(topic, keys, where, paths);
  }

  boolean includes(@Nullable String key) {
    return keys == null || (key != null && keys.contains(key));
  }

  Subscription toSubscription() {
    String condition = where;
    if (keys != null) {
      condition =
          keys.stream()
              .map(key -> "'" + key.replace("'", "''") + "'")
              .sorted()
              .collect(Collectors.joining(",", "key IN (", ")"));
      condition += where == null || where.isBlank() ? "" : " AND (" + where + ")";
    }
    return Subscription.topics(topic)
        .from(StartPosition.table())
        .skippingWhenSlow()
        .where(condition)
        .select(select);
  }
}
