package io.millrace.model.quota;

import static io.millrace.model.quota.QuotaEntity.DEFAULT;

import java.util.Collection;
import java.util.Collections;
import java.util.EnumMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * The client quotas of a cluster. An image of the cluster keeps the same object until one of them
 * changes, so what is derived from it is valid as long as the reference is the same.
 */
public final class QuotaImage {
  public static final QuotaImage EMPTY = new QuotaImage(Map.of());

  private final Map<QuotaEntity, Map<QuotaKey, Double>> values;

  private QuotaImage(Map<QuotaEntity, Map<QuotaKey, Double>> values) {
    this.values = Collections.unmodifiableMap(values);
  }

  public boolean isEmpty() {
    return values.isEmpty();
  }

  /** All quotas, by the clients that they are for. */
  public Map<QuotaEntity, Map<QuotaKey, Double>> values() {
    return values;
  }

  /** All quotas, one by one. */
  public List<Quota> quotas() {
    return values.entrySet().stream()
        .flatMap(
            of ->
                of.getValue().entrySet().stream()
                    .map(one -> new Quota(of.getKey(), one.getKey(), one.getValue())))
        .toList();
  }

  /** A copy with these quotas, in place of earlier ones; a value of 0 removes one. */
  public QuotaImage with(Collection<Quota> changes) {
    Map<QuotaEntity, Map<QuotaKey, Double>> next = new LinkedHashMap<>(values);
    for (Quota change : changes) {
      Map<QuotaKey, Double> ofEntity = new EnumMap<>(QuotaKey.class);
      ofEntity.putAll(next.getOrDefault(change.entity(), Map.of()));
      if (change.value() == 0) {
        ofEntity.remove(change.key());
      } else {
        ofEntity.put(change.key(), change.value());
      }
      if (ofEntity.isEmpty()) {
        next.remove(change.entity());
      } else {
        next.put(change.entity(), Collections.unmodifiableMap(ofEntity));
      }
    }
    return next.isEmpty() ? EMPTY : new QuotaImage(next);
  }

  /**
   * The limit for a client, by the most specific quota, as in Kafka: one of the user, alone or with
   * the client id, comes before the default for users, and that before quotas of client ids.
   *
   * @param clientId empty if the client has none, as over HTTP; the default for client ids then
   *     applies
   */
  public Optional<RateLimit> limit(QuotaKey key, String user, String clientId) {
    return ofUser(key, user, user, clientId)
        .or(() -> ofUser(key, DEFAULT, user, clientId))
        .or(
            () ->
                limit(
                    key,
                    QuotaEntity.ofClientId(clientId),
                    QuotaEntity.ofClientId(clientId),
                    QuotaEntity.ofClientId(DEFAULT)));
  }

  /**
   * @param name the user's or the default
   */
  private Optional<RateLimit> ofUser(QuotaKey key, String name, String user, String clientId) {
    Optional<RateLimit> ofBoth =
        limit(
            key,
            QuotaEntity.of(user, clientId),
            QuotaEntity.of(name, clientId),
            QuotaEntity.of(name, DEFAULT));
    return ofBoth.or(() -> limit(key, QuotaEntity.ofUser(user), QuotaEntity.ofUser(name)));
  }

  /** The limit for connections from an IP address. */
  public Optional<RateLimit> limit(String address) {
    QuotaEntity entity = QuotaEntity.ofAddress(address);
    return limit(QuotaKey.CONNECTION_CREATION_RATE, entity, entity, QuotaEntity.ofAddress(DEFAULT));
  }

  /** The limit by the first of these quotas that there is. */
  private Optional<RateLimit> limit(QuotaKey key, QuotaEntity sharedBy, QuotaEntity... candidates) {
    for (QuotaEntity candidate : candidates) {
      Double rate = values.getOrDefault(candidate, Map.of()).get(key);
      if (rate != null) {
        return Optional.of(new RateLimit(key, sharedBy, rate));
      }
    }
    return Optional.empty();
  }
}
