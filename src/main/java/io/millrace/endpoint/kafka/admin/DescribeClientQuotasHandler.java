package io.millrace.endpoint.kafka.admin;

import static io.millrace.model.access.Operation.DESCRIBE_CONFIGS;
import static io.millrace.model.access.ResourceType.CLUSTER;
import static org.apache.kafka.common.quota.ClientQuotaEntity.CLIENT_ID;
import static org.apache.kafka.common.quota.ClientQuotaEntity.IP;
import static org.apache.kafka.common.quota.ClientQuotaEntity.USER;

import io.millrace.endpoint.access.Needs;
import io.millrace.endpoint.kafka.ApiHandler;
import io.millrace.endpoint.kafka.KafkaCall;
import io.millrace.endpoint.kafka.KafkaLoop;
import io.millrace.model.quota.QuotaEntity;
import io.millrace.model.quota.QuotaKey;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Predicate;
import org.apache.kafka.common.errors.InvalidRequestException;
import org.apache.kafka.common.errors.UnsupportedVersionException;
import org.apache.kafka.common.message.ApiMessageType;
import org.apache.kafka.common.message.DescribeClientQuotasRequestData;
import org.apache.kafka.common.message.DescribeClientQuotasRequestData.ComponentData;
import org.apache.kafka.common.message.DescribeClientQuotasResponseData;
import org.apache.kafka.common.message.DescribeClientQuotasResponseData.EntityData;
import org.apache.kafka.common.message.DescribeClientQuotasResponseData.EntryData;
import org.apache.kafka.common.message.DescribeClientQuotasResponseData.ValueData;
import org.apache.kafka.common.requests.DescribeClientQuotasRequest;

/** Returns the quotas of those users, client ids or IP addresses that match a filter (KIP-546). */
final class DescribeClientQuotasHandler extends ApiHandler<DescribeClientQuotasRequestData> {
  DescribeClientQuotasHandler(KafkaLoop loop) {
    super(
        loop,
        ApiMessageType.DESCRIBE_CLIENT_QUOTAS,
        DescribeClientQuotasRequestData::new,
        0,
        1,
        Needs.to(DESCRIBE_CONFIGS, CLUSTER));
  }

  @Override
  protected void handle(DescribeClientQuotasRequestData request, KafkaCall call) {
    Map<QuotaEntity, Map<QuotaKey, Double>> quotas =
        call.access().administration().quotas().values();
    Map<String, Predicate<String>> filter = filter(request.components());
    List<EntryData> entries =
        quotas.entrySet().stream()
            .filter(quota -> matches(QuotaEntities.names(quota.getKey()), filter, request.strict()))
            .map(quota -> entry(quota.getKey(), quota.getValue()))
            .toList();
    call.answer(new DescribeClientQuotasResponseData().setEntries(entries));
  }

  /** The conditions for names, by type. */
  private static Map<String, Predicate<String>> filter(List<ComponentData> components) {
    Map<String, Predicate<String>> filter = new HashMap<>();
    for (ComponentData component : components) {
      String type = component.entityType();
      if (type.isEmpty()) {
        throw new InvalidRequestException("an entity type in the filter is empty");
      } else if (!type.equals(USER) && !type.equals(CLIENT_ID) && !type.equals(IP)) {
        throw new UnsupportedVersionException("there are no quotas of the entity type " + type);
      } else if (filter.put(type, condition(component)) != null) {
        throw new InvalidRequestException("the filter has the entity type " + type + " twice");
      }
    }
    if (filter.containsKey(IP) && filter.size() > 1) {
      throw new InvalidRequestException(
          "Invalid entity filter component combination: an IP address goes without user and"
              + " client id");
    }
    return filter;
  }

  private static Predicate<String> condition(ComponentData component) {
    String match = component.match();
    byte type = component.matchType();
    if ((match != null) != (type == DescribeClientQuotasRequest.MATCH_TYPE_EXACT)) {
      throw new InvalidRequestException(
          "match type " + type + " of " + component.entityType() + " with the name " + match);
    }
    return switch (type) {
      case DescribeClientQuotasRequest.MATCH_TYPE_EXACT -> {
        String name =
            component.entityType().equals(IP)
                ? QuotaEntity.ofAddress(match).address().orElse(match)
                : match;
        yield other -> !name.isEmpty() && other.equals(name);
      }
      case DescribeClientQuotasRequest.MATCH_TYPE_DEFAULT -> QuotaEntity.DEFAULT::equals;
      case DescribeClientQuotasRequest.MATCH_TYPE_SPECIFIED -> name -> true;
      default -> throw new InvalidRequestException("unknown match type " + type);
    };
  }

  private static boolean matches(
      Map<String, String> names, Map<String, Predicate<String>> filter, boolean isStrict) {
    return (!isStrict || names.size() == filter.size())
        && filter.entrySet().stream()
            .allMatch(
                condition ->
                    names.containsKey(condition.getKey())
                        && condition.getValue().test(names.get(condition.getKey())));
  }

  private static EntryData entry(QuotaEntity entity, Map<QuotaKey, Double> values) {
    return new EntryData()
        .setEntity(
            QuotaEntities.names(entity).entrySet().stream()
                .map(
                    name ->
                        new EntityData()
                            .setEntityType(name.getKey())
                            .setEntityName(
                                name.getValue().equals(QuotaEntity.DEFAULT)
                                    ? null
                                    : name.getValue()))
                .toList())
        .setValues(
            values.entrySet().stream()
                .map(
                    value ->
                        new ValueData()
                            .setKey(value.getKey().toString())
                            .setValue(value.getValue()))
                .toList());
  }
}
