package io.millrace.diagnosis;

import static io.millrace.diagnosis.Quantities.count;
import static io.millrace.diagnosis.Quantities.duration;

import io.millrace.diagnosis.Problem.Evidence;
import io.millrace.diagnosis.Problem.Kind;
import io.millrace.model.quota.QuotaEntity;
import io.millrace.model.quota.QuotaPauses;
import io.millrace.model.quota.RateLimit;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/** The rule for clients that have to pause because they have used up a quota. */
public final class QuotaRule {
  private QuotaRule() {}

  /** The problem of the clients that share a limit, and had to pause. */
  public static Problem slowed(QuotaPauses pauses, long nowMs) {
    QuotaEntity entity = pauses.limit().sharedBy();
    List<String> names = new ArrayList<>();
    for (Optional<String> name : List.of(entity.clientId(), entity.user(), entity.address())) {
      name.filter(each -> !each.isEmpty()).ifPresent(names::add);
    }
    return new Problem(
        Kind.CLIENT_SLOWED,
        names.stream().map(name -> "client " + name).toList(),
        nowMs - pauses.sinceAgoMs(),
        "Client %s is throttled by its quota.".formatted(String.join(" of user ", names)),
        cause(pauses.limit()),
        List.of(
            new Evidence("had to pause", count(pauses.count(), "time")),
            new Evidence("last", duration(pauses.lastAgoMs()) + " ago")),
        "No action is needed if the throttling is intended. Otherwise raise the quota with"
            + " 'millrace quota set' or remove it with 'millrace quota delete'. The command below"
            + " lists the quotas.",
        "millrace quota list",
        List.of(Resource.CLUSTER));
  }

  private static String cause(RateLimit limit) {
    return switch (limit.key()) {
          case PRODUCER_BYTE_RATE -> "It produces more";
          case CONSUMER_BYTE_RATE -> "It consumes more";
          case REQUEST_PERCENTAGE -> "Its requests take more time";
          case CONTROLLER_MUTATION_RATE -> "It creates or deletes partitions faster";
          case CONNECTION_CREATION_RATE -> "It opens connections faster";
        }
        + " than %s allows: %s on each node.".formatted(limit.key(), allowed(limit));
  }

  private static String allowed(RateLimit limit) {
    double rate = limit.rate();
    String number = rate == Math.rint(rate) ? String.valueOf((long) rate) : String.valueOf(rate);
    return switch (limit.key()) {
      case PRODUCER_BYTE_RATE, CONSUMER_BYTE_RATE ->
          Quantities.bytes(Math.round(rate)) + " per second";
      case REQUEST_PERCENTAGE -> number + " % of a thread";
      case CONTROLLER_MUTATION_RATE, CONNECTION_CREATION_RATE -> number + " per second";
    };
  }
}
