package io.millrace.verticle.diagnosis;

import io.millrace.diagnosis.OpenTransaction;
import io.millrace.diagnosis.TransactionRules;
import io.millrace.model.PartitionId;
import io.millrace.model.TopicPartition;
import io.millrace.model.image.ClusterImage;
import io.millrace.model.transaction.ListedTransaction;
import io.millrace.model.transaction.TransactionReply;
import io.millrace.model.transaction.TransactionRequest;
import io.millrace.model.transaction.TransactionState;
import io.vertx.core.Future;
import java.util.ArrayList;
import java.util.List;

/**
 * Collects the transactions of this node's coordinators that are open for too long.
 *
 * <p>Threading: one event loop.
 */
final class TransactionExaminer {
  private static final int MAX_TRANSACTIONS = 50;

  private final DiagnosisEnvironment node;
  private final TransactionRules rules;

  TransactionExaminer(DiagnosisEnvironment node, TransactionRules rules) {
    this.node = node;
    this.rules = rules;
  }

  /** Fails while a coordinator is loading. */
  Future<List<OpenTransaction>> examine(long deadlineNanos) {
    long nowMs = node.time().wallClockMs();
    return node.clients()
        .localTransactions()
        .list(deadlineNanos)
        .compose(
            all -> {
              List<Future<OpenTransaction>> late =
                  all.stream()
                      .filter(each -> each.state() == TransactionState.ONGOING)
                      .filter(each -> rules.isLate(each.startMs(), nowMs))
                      .limit(MAX_TRANSACTIONS)
                      .map(each -> describe(each, deadlineNanos))
                      .toList();
              return Future.all(late).map(done -> late.stream().map(Future::result).toList());
            });
  }

  private Future<OpenTransaction> describe(ListedTransaction listed, long deadlineNanos) {
    String id = listed.transactionalId();
    return node.clients()
        .localTransactions()
        .ask(new TransactionRequest.Describe(id), deadlineNanos)
        .map(described -> openTransaction(id, described));
  }

  private OpenTransaction openTransaction(String id, TransactionReply.Described described) {
    ClusterImage image = node.clients().image();
    List<TopicPartition> partitions = new ArrayList<>();
    for (PartitionId each : described.partitions()) {
      image
          .topic(each.topicId())
          .ifPresent(topic -> partitions.add(new TopicPartition(topic.name(), each.partition())));
    }
    return new OpenTransaction(id, described.startMs(), described.timeoutMs(), partitions);
  }
}
