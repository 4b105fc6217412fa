package io.millrace.endpoint.kafka.admin;

import static io.millrace.model.access.Operation.ALTER_CONFIGS;
import static io.millrace.model.access.ResourceType.CLUSTER;

import io.millrace.endpoint.access.Needs;
import io.millrace.endpoint.kafka.ApiHandler;
import io.millrace.endpoint.kafka.KafkaCall;
import io.millrace.endpoint.kafka.KafkaErrors;
import io.millrace.endpoint.kafka.KafkaLoop;
import io.millrace.model.StreamException;
import io.millrace.model.quota.Quota;
import io.millrace.model.quota.QuotaEntity;
import io.millrace.model.quota.QuotaKey;
import io.vertx.core.Future;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.apache.kafka.common.errors.ApiException;
import org.apache.kafka.common.errors.InvalidRequestException;
import org.apache.kafka.common.message.AlterClientQuotasRequestData;
import org.apache.kafka.common.message.AlterClientQuotasRequestData.OpData;
import org.apache.kafka.common.message.AlterClientQuotasResponseData;
import org.apache.kafka.common.message.AlterClientQuotasResponseData.EntityData;
import org.apache.kafka.common.message.AlterClientQuotasResponseData.EntryData;
import org.apache.kafka.common.message.ApiMessageType;

/**
 * The handler of AlterClientQuotas (KIP-546): sets and removes quotas of users, client ids and IP
 * addresses, all valid ones at once.
 */
final class AlterClientQuotasHandler extends ApiHandler<AlterClientQuotasRequestData> {
  AlterClientQuotasHandler(KafkaLoop loop) {
    super(
        loop,
        ApiMessageType.ALTER_CLIENT_QUOTAS,
        AlterClientQuotasRequestData::new,
        0,
        1,
        Needs.to(ALTER_CONFIGS, CLUSTER));
  }

  @Override
  protected void handle(AlterClientQuotasRequestData request, KafkaCall call) {
    call.access().require(ALTER_CONFIGS);
    Set<QuotaEntity> seen = new HashSet<>();
    List<Quota> valid = new ArrayList<>();
    List<EntryData> ofValid = new ArrayList<>();
    List<EntryData> results = new ArrayList<>();
    for (AlterClientQuotasRequestData.EntryData entry : request.entries()) {
      EntryData result = new EntryData().setEntity(sameEntity(entry)).setErrorMessage(null);
      try {
        QuotaEntity entity = entity(entry);
        List<Quota> quotas = quotas(entity, entry.ops());
        if (!seen.add(entity)) {
          throw new InvalidRequestException("the request changes " + entity + " twice");
        }
        valid.addAll(quotas);
        ofValid.add(result);
      } catch (StreamException | ApiException e) {
        fail(result, e);
      }
      results.add(result);
    }
    Future<Integer> changed =
        valid.isEmpty() || request.validateOnly()
            ? Future.succeededFuture(0)
            : call.access().administration().changeQuotas(valid);
    call.answerWith(
        changed.otherwise(
            failure -> {
              ofValid.forEach(result -> fail(result, failure));
              return 0;
            }),
        count -> new AlterClientQuotasResponseData().setEntries(results));
  }

  private static List<EntityData> sameEntity(AlterClientQuotasRequestData.EntryData entry) {
    return entry.entity().stream()
        .map(
            part ->
                new EntityData().setEntityType(part.entityType()).setEntityName(part.entityName()))
        .toList();
  }

  private static QuotaEntity entity(AlterClientQuotasRequestData.EntryData entry) {
    Map<String, String> names = new HashMap<>();
    for (AlterClientQuotasRequestData.EntityData part : entry.entity()) {
      String name = part.entityName();
      if (name != null && name.isEmpty()) {
        throw new InvalidRequestException(
            "the " + part.entityType() + " is empty; the default has no name at all");
      }
      if (names.put(part.entityType(), name == null ? QuotaEntity.DEFAULT : name) != null) {
        throw new InvalidRequestException("an entity has two names of type " + part.entityType());
      }
    }
    return QuotaEntities.of(names);
  }

  private static List<Quota> quotas(QuotaEntity entity, List<OpData> changes) {
    Set<String> seen = new HashSet<>();
    List<Quota> quotas = new ArrayList<>();
    for (OpData change : changes) {
      if (!seen.add(change.key())) {
        throw new InvalidRequestException("the request changes " + change.key() + " twice");
      } else if (!change.remove() && change.value() <= 0) {
        throw new InvalidRequestException("Quota " + change.key() + " must be greater than 0");
      }
      quotas.add(
          new Quota(entity, QuotaKey.of(change.key()), change.remove() ? 0 : change.value()));
    }
    return quotas;
  }

  private static void fail(EntryData result, Throwable failure) {
    result.setErrorCode(KafkaErrors.of(failure).code()).setErrorMessage(failure.getMessage());
  }
}
