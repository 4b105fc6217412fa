package io.millrace.endpoint.kafka.admin;

import static org.apache.kafka.common.quota.ClientQuotaEntity.CLIENT_ID;
import static org.apache.kafka.common.quota.ClientQuotaEntity.IP;
import static org.apache.kafka.common.quota.ClientQuotaEntity.USER;

import io.millrace.model.quota.QuotaEntity;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;
import org.apache.kafka.common.errors.InvalidRequestException;

/**
 * The conversion between the entities of quotas and Kafka's form of them: names by type, where the
 * default has none. Here the name of the default is empty, as in {@link QuotaEntity}.
 */
final class QuotaEntities {
  private QuotaEntities() {}

  /**
   * @throws InvalidRequestException if there is a type that quotas do not have
   * @throws io.millrace.model.StreamException INVALID_REQUEST if no client can be meant
   */
  static QuotaEntity of(Map<String, String> names) {
    for (String type : names.keySet()) {
      if (!type.equals(USER) && !type.equals(CLIENT_ID) && !type.equals(IP)) {
        throw new InvalidRequestException("Unhandled client quota entity type: " + type);
      }
    }
    return new QuotaEntity(
        Optional.ofNullable(names.get(USER)),
        Optional.ofNullable(names.get(CLIENT_ID)),
        Optional.ofNullable(names.get(IP)));
  }

  static Map<String, String> names(QuotaEntity entity) {
    Map<String, String> names = new LinkedHashMap<>();
    entity.user().ifPresent(name -> names.put(USER, name));
    entity.clientId().ifPresent(name -> names.put(CLIENT_ID, name));
    entity.address().ifPresent(name -> names.put(IP, name));
    return names;
  }
}
