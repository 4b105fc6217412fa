package io.millrace.verticle.diagnosis;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.bus.client.PartitionClient;
import io.millrace.bus.request.LogsReply;
import io.millrace.bus.request.OffsetsReply;
import io.millrace.diagnosis.Problem;
import io.millrace.model.ErrorCode;
import io.millrace.model.NodeId;
import io.millrace.model.OffsetResult;
import io.millrace.model.TopicId;
import io.millrace.model.TopicName;
import io.millrace.model.config.SettingValues;
import io.millrace.model.image.ClusterImage;
import io.millrace.model.image.PartitionImage;
import io.millrace.model.image.TopicImage;
import io.millrace.model.status.LogDescription;
import io.millrace.model.status.LogDescription.ActiveProducer;
import io.millrace.model.transaction.ListedTransaction;
import io.millrace.model.transaction.ProducerIdAndEpoch;
import io.millrace.model.transaction.TransactionState;
import io.vertx.core.Future;
import java.lang.reflect.Proxy;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** A partition with a transaction of producer 7 that is open from offset 5 on. */
class HangingTransactionFinderTest {
  private static final NodeId SELF = new NodeId(1);
  private static final ClusterImage IMAGE =
      ClusterImage.empty()
          .withTopic(
              new TopicImage(
                  new TopicId(1, 1),
                  new TopicName("fees"),
                  List.of(
                      new PartitionImage(0, Optional.of(SELF), 0, 0, List.of(SELF), List.of(SELF))),
                  SettingValues.of(List.of(), Map.of()),
                  false));

  private long stable = 5;
  private long laterStart = 5;

  private Future<List<Problem>> find(Future<List<ListedTransaction>> listed) {
    return finder(listed).find(IMAGE, 0);
  }

  private HangingTransactionFinder finder(Future<List<ListedTransaction>> listed) {
    PartitionClient partitions =
        (PartitionClient)
            Proxy.newProxyInstance(
                getClass().getClassLoader(),
                new Class<?>[] {PartitionClient.class},
                (self, method, arguments) -> Future.succeededFuture(answer(method.getName())));
    return new HangingTransactionFinder(SELF, partitions, deadline -> listed);
  }

  private Object answer(String method) {
    ActiveProducer producer = new ActiveProducer(7, (short) 0, 0, -1, -1, laterStart);
    LogDescription log = new LogDescription(100, 0, 9, 0, List.of(producer));
    return method.equals("offsets")
        ? new OffsetsReply(List.of(new OffsetResult(ErrorCode.NONE, "", stable, -1, 0, 0, 9)))
        : new LogsReply(List.of(new LogsReply.Result(ErrorCode.NONE, "", log)));
  }

  @ParameterizedTest
  @CsvSource({"7,ONGOING,0", "7,PREPARE_COMMIT,0", "7,COMPLETE_ABORT,1", "8,ONGOING,1"})
  void shouldReportOnlyATransactionThatNoCoordinatorHasOpen(
      long producerId, TransactionState state, int problems) {
    // given
    ListedTransaction listed =
        new ListedTransaction("writer", state, new ProducerIdAndEpoch(producerId, 0), 0);

    // when
    List<Problem> found = find(Future.succeededFuture(List.of(listed))).result();

    // then
    assertThat(found)
        .hasSize(problems)
        .allMatch(each -> each.command().endsWith("--topic fees --partition 0 --start-offset 5"));
  }

  @Test
  void shouldNotReportATransactionThatEndedMeanwhile() {
    // given
    laterStart = -1;

    // when // then
    assertThat(find(Future.succeededFuture(List.of())).result()).isEmpty();
  }

  @Test
  void shouldAskNoCoordinatorWhileTransactionsEnd() {
    // given
    HangingTransactionFinder finder = finder(Future.failedFuture("asked"));
    Future<List<Problem>> first = finder.find(IMAGE, 0);

    // when
    stable = 6;

    // then
    assertThat(first.cause()).hasMessage("asked");
    assertThat(finder.find(IMAGE, 0).result()).isEmpty();
    assertThat(finder.find(IMAGE, 0).cause()).hasMessage("asked");
  }

  @Test
  void shouldFailRatherThanAdviseAnAbortWhileACoordinatorIsSilent() {
    // when // then
    assertThat(find(Future.failedFuture("loading")).cause()).hasMessage("loading");
  }
}
