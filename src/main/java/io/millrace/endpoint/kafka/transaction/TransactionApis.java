package io.millrace.endpoint.kafka.transaction;

import io.millrace.endpoint.kafka.ApiHandler;
import io.millrace.endpoint.kafka.KafkaLoop;
import java.util.List;

/** The APIs of transactions, and the lookup of coordinators. */
public final class TransactionApis {
  private TransactionApis() {}

  /** Creates their handlers for one event loop. */
  public static List<ApiHandler<?>> of(KafkaLoop loop) {
    return List.of(
        new FindCoordinatorHandler(loop),
        new InitProducerIdHandler(loop),
        new AddPartitionsToTxnHandler(loop),
        new AddOffsetsToTxnHandler(loop),
        new EndTxnHandler(loop),
        new TxnOffsetCommitHandler(loop),
        new WriteTxnMarkersHandler(loop),
        new DescribeTransactionsHandler(loop),
        new ListTransactionsHandler(loop));
  }
}
