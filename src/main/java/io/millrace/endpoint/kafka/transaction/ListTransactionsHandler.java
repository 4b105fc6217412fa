package io.millrace.endpoint.kafka.transaction;

import static io.millrace.model.access.Operation.DESCRIBE;
import static io.millrace.model.access.ResourceType.TRANSACTIONAL_ID;

import io.millrace.endpoint.access.Needs;
import io.millrace.endpoint.kafka.CoordinatorCalls;
import io.millrace.endpoint.kafka.KafkaCall;
import io.millrace.endpoint.kafka.KafkaLoop;
import io.millrace.model.config.GroupSettings;
import io.millrace.model.group.NamePattern;
import io.millrace.model.transaction.ListedTransaction;
import io.millrace.model.transaction.TransactionState;
import java.util.Arrays;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;
import org.apache.kafka.common.message.ApiMessageType;
import org.apache.kafka.common.message.ListTransactionsRequestData;
import org.apache.kafka.common.message.ListTransactionsResponseData;
import org.jspecify.annotations.Nullable;

/**
 * Lists the transactional ids that this node coordinates, optionally filtered by a pattern for the
 * id, state, producer id and the age of the open transaction (KIP-664, KIP-994, KIP-1152).
 */
final class ListTransactionsHandler extends TransactionHandler<ListTransactionsRequestData> {
  private static final Set<String> STATES =
      Arrays.stream(TransactionState.values())
          .map(TransactionState::toString)
          .collect(Collectors.toUnmodifiableSet());

  ListTransactionsHandler(KafkaLoop loop) {
    super(
        loop,
        ApiMessageType.LIST_TRANSACTIONS,
        ListTransactionsRequestData::new,
        0,
        2,
        Needs.to(DESCRIBE, TRANSACTIONAL_ID));
  }

  @Override
  protected void handle(ListTransactionsRequestData request, KafkaCall call) {
    @Nullable NamePattern pattern = pattern(request);
    List<String> unknown =
        request.stateFilters().stream().filter(name -> !STATES.contains(name)).toList();
    call.answerWith(
        CoordinatorCalls.decided(call.transactions().list(loop.deadlineNanos())),
        all -> response(request, pattern, unknown, all));
  }

  private @Nullable NamePattern pattern(ListTransactionsRequestData request) {
    String regex = request.transactionalIdPattern();
    return regex == null || regex.isEmpty()
        ? null
        : NamePattern.parse(
            regex, loop.settings().get(GroupSettings.GROUP_CONSUMER_PATTERN_MAX_SIZE));
  }

  private ListTransactionsResponseData response(
      ListTransactionsRequestData request,
      @Nullable NamePattern pattern,
      List<String> unknown,
      List<ListedTransaction> all) {
    return new ListTransactionsResponseData()
        .setUnknownStateFilters(unknown)
        .setTransactionStates(
            all.stream()
                .filter(one -> pattern == null || pattern.matches(one.transactionalId()))
                .filter(one -> isWanted(request, one))
                .map(ListTransactionsHandler::state)
                .toList());
  }

  private boolean isWanted(ListTransactionsRequestData request, ListedTransaction one) {
    long olderThanMs = request.durationFilter();
    return (request.stateFilters().isEmpty()
            || request.stateFilters().contains(one.state().toString()))
        && (request.producerIdFilters().isEmpty()
            || request.producerIdFilters().contains(one.producer().id()))
        && (olderThanMs < 0
            || (one.startMs() >= 0 && loop.wallClockMs() - one.startMs() > olderThanMs));
  }

  private static ListTransactionsResponseData.TransactionState state(ListedTransaction one) {
    return new ListTransactionsResponseData.TransactionState()
        .setTransactionalId(one.transactionalId())
        .setProducerId(one.producer().id())
        .setTransactionState(one.state().toString());
  }
}
