package io.millrace.client;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.model.ErrorCode;
import io.millrace.partition.TestBatches;
import io.millrace.protocol.stream.message.CaughtUp;
import io.millrace.protocol.stream.message.Error;
import io.millrace.protocol.stream.message.Gap;
import io.millrace.protocol.stream.message.Position;
import io.millrace.protocol.stream.message.Records;
import io.millrace.protocol.stream.message.SubscribeFiltered;
import io.millrace.protocol.stream.message.Subscribed;
import io.vertx.core.Future;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import org.apache.avro.specific.SpecificRecord;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Table objects, against brokers that say what the test wants: one for each subscription. */
final class LiveTableTest {
  private static final String TOPIC_ID = ModelStreams.TOPIC_ID.toString();

  private final SimulatedLoop loop = new SimulatedLoop();
  private final List<String> events = new ArrayList<>();
  private ScriptedBroker broker;
  private long nextOffset;
  private ErrorCode refusal;

  private LiveTable open(TableQuery query) {
    LiveTable table = new LiveTable(loop, this::newConsumer, query);
    table.listener(
        new LiveTable.Listener() {
          @Override
          public void onChange(ConsumerRecord row) {
            events.add(row.keyText());
          }

          @Override
          public void onLoaded() {
            events.add("loaded");
          }

          @Override
          public void onError(Throwable failure) {
            events.add("error");
          }
        });
    loop.runFor(100);
    return table;
  }

  private Consumer newConsumer() {
    broker = new ScriptedBroker(loop, this::answer);
    return new Consumer(
        ConsumerSettings.of(LiveTable.CONSUMER_SETTINGS), loop, broker, new Random(9));
  }

  private List<? extends SpecificRecord> answer(SpecificRecord message) {
    if (!(message instanceof SubscribeFiltered subscribe)) {
      return List.of();
    }
    int id = subscribe.getStreamId();
    if (refusal != null) {
      return refusal(id, refusal, "refused");
    }
    return List.of(new Subscribed(id, List.of(new Position("t", TOPIC_ID, 0, nextOffset, 0))));
  }

  private static List<Error> refusal(int streamId, ErrorCode code, String text) {
    return List.of(new Error(null, streamId, code.id(), code.name(), code.retriable(), text));
  }

  private SubscribeFiltered subscription() {
    List<SubscribeFiltered> all = broker.received(SubscribeFiltered.class);
    return all.get(all.size() - 1);
  }

  private void send(String... records) {
    ByteBuffer batch = TestBatches.keyed(records).putLong(0, nextOffset);
    long first = nextOffset;
    nextOffset += records.length;
    long count = records.length;
    long sizeBytes = batch.remaining();
    int id = subscription().getStreamId();
    tell(new Records(id, "t", TOPIC_ID, 0, first, nextOffset, 0, count, sizeBytes, false, batch));
  }

  private void catchUp() {
    tell(new CaughtUp(subscription().getStreamId(), "", 0L, 0L));
  }

  private void tell(SpecificRecord message) {
    broker.tell(message);
    loop.runFor(100);
  }

  private static List<String> rowsOf(LiveTable table) {
    return table.rows().stream()
        .map(row -> row.keyText() + "=" + row.valueText())
        .sorted()
        .toList();
  }

  @Test
  void shouldShowCompleteRowsAndFollowTheirChanges() {
    // given
    LiveTable table = open(TableQuery.of("t"));
    Future<Void> ready = table.ready();
    send("a=1", "b=1");
    List<String> early = rowsOf(table);

    // when
    catchUp();
    send("a=2", "b", "never");
    table.get("a").orElseThrow().key().get();

    // then
    assertThat(early).isEmpty();
    assertThat(ready.succeeded()).isTrue();
    assertThat(table.get("a").map(ConsumerRecord::valueText)).contains("2");
    assertThat(rowsOf(table)).containsExactly("a=2");
    assertThat(events).containsExactly("loaded", "a", "b");
    assertThat(subscription().getOnSlow()).isEqualTo("latest");
  }

  @Test
  void shouldKeepItsRowsDuringAChangeOfKeysAndAReset() {
    // given
    LiveTable table = open(TableQuery.of("t").keys(List.of("a", "b")));
    send("a=1", "b=1");
    catchUp();

    // when
    Future<Void> changed = table.setKeys(List.of("a", "c'"));
    loop.runFor(100);
    send("c'=1");
    tell(new Gap(subscription().getStreamId(), "t", 0, nextOffset, nextOffset, "compaction"));
    send("a=2");
    List<String> meanwhile = rowsOf(table);
    catchUp();

    // then
    assertThat(meanwhile).containsExactly("a=1");
    assertThat(changed.succeeded()).isTrue();
    assertThat(rowsOf(table)).containsExactly("a=2");
    assertThat(subscription().getWhere()).isEqualTo("key IN ('a','c''')");
  }

  @Test
  void shouldBeCompleteWithoutRowsForNoKeys() {
    // given
    LiveTable table = open(TableQuery.of("t").keys(List.of("a")));
    send("a=1");
    catchUp();

    // when
    Future<Void> emptied = table.setKeys(List.of());
    loop.runFor(100);

    // then
    assertThat(emptied.succeeded()).isTrue();
    assertThat(table.rows()).isEmpty();
  }

  @ParameterizedTest
  @CsvSource({
    "UNKNOWN_TOPIC_OR_PARTITION, 0",
    "TOPIC_AUTHORIZATION_FAILED, 0",
    "AUTHENTICATION_FAILED, 0",
    "INVALID_REQUEST, 1"
  })
  void shouldDropOnlyRowsThatAreGoneOrForbidden(ErrorCode error, int rowsLeft) {
    // given
    LiveTable table = open(TableQuery.of("t"));
    send("a=1");
    catchUp();

    // when
    refusal = error;
    tell(new Gap(subscription().getStreamId(), "t", 0, nextOffset, -1L, "deleted"));
    loop.runUntil(() -> events.contains("error"), 60_000);

    // then
    assertThat(events).containsExactly("loaded", "error");
    assertThat(table.rows()).hasSize(rowsLeft);
  }

  @Test
  void shouldReportAMissingTopicAndRetryUntilItIsClosed() {
    // given
    refusal = ErrorCode.UNKNOWN_TOPIC_OR_PARTITION;
    LiveTable table = open(TableQuery.of("t"));
    Future<Void> first = table.ready();
    loop.runUntil(first::isComplete, 60_000);

    // when
    refusal = null;
    loop.runFor(1_000);
    send("a=1");
    catchUp();
    Future<Void> closed = table.close();
    loop.runFor(10_000);

    // then
    assertThat(first.failed()).isTrue();
    assertThat(closed.succeeded()).isTrue();
    assertThat(events).containsExactly("error", "loaded");
    assertThat(rowsOf(table)).containsExactly("a=1");
  }

  @Test
  void shouldNotCallATableCompleteWhileTheHandlerOfARowFails() {
    // given
    Consumer consumer = newConsumer();
    consumer
        .caughtUpHandler(caughtUp -> events.add("complete"))
        .handler(
            row -> {
              events.add(row.keyText());
              if (events.size() < 3) {
                throw new IllegalStateException("the cache is down");
              }
            })
        .subscribe(TableQuery.of("t").toSubscription());
    loop.runFor(100);

    // when
    send("a=1");
    catchUp();
    loop.runFor(5_000);

    // then
    assertThat(events).containsExactly("a", "a", "a", "complete");
  }
}
