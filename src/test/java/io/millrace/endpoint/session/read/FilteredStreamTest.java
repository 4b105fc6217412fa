package io.millrace.endpoint.session.read;

import static io.millrace.endpoint.session.read.FilteredReader.subscription;
import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.endpoint.session.Scan;
import io.millrace.endpoint.session.SessionFixture;
import io.millrace.model.access.Identity;
import io.millrace.model.access.Operation;
import io.millrace.model.access.Principal;
import io.millrace.model.access.Scope;
import io.millrace.model.image.TopicImage;
import io.millrace.model.quota.Quota;
import io.millrace.model.quota.QuotaEntity;
import io.millrace.model.quota.QuotaKey;
import io.millrace.model.schema.SchemaContent;
import io.millrace.protocol.stream.WireFormat;
import io.millrace.protocol.stream.message.CaughtUp;
import io.millrace.protocol.stream.message.Committed;
import io.millrace.protocol.stream.message.Credit;
import io.millrace.protocol.stream.message.Error;
import io.millrace.protocol.stream.message.Gap;
import io.millrace.protocol.stream.message.Progress;
import io.millrace.protocol.stream.message.StartOffset;
import io.millrace.protocol.stream.message.SubscribeFiltered;
import io.millrace.record.BatchHeader;
import io.millrace.record.BrokenCodec;
import io.millrace.schema.SchemaImage;
import io.millrace.schema.SchemaKey;
import io.millrace.schema.SchemaRecord;
import io.millrace.schema.SchemaVersion;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Streams with a query, and tables. */
final class FilteredStreamTest {
  private static final String LARGE = "v".repeat(Scan.BLOCK_BYTES);

  /** Avro's int 1 with the schema id 1 before it. */
  private static final String ONE = "\0\0\0\0\1\2";

  @AutoClose private final SessionFixture fixture = new SessionFixture(WireFormat.AVRO);
  private final TopicImage topic = fixture.broker.indexedTopic("t", 1);

  private FilteredReader open(SubscribeFiltered.Builder subscription) {
    FilteredReader reader = new FilteredReader(fixture.another(), subscription);
    fixture.tasks.runAll();
    return reader;
  }

  private void append(String... records) {
    fixture.broker.appendKeyed(topic, 0, records);
    fixture.tasks.runAll();
  }

  private void passRound() {
    fixture.pass(SharedReads.PROGRESS_MS);
    fixture.tasks.runAll();
  }

  @Test
  void shouldUseNoCreditForSkippedRecordsAndTellOfThemOnceARound() {
    // given
    FilteredReader reader = open(subscription("latest", "value.n > 0").setCreditRecords(3));

    // when
    append("a={\"n\":1}", "b={\"n\":0}", "c=text", "d={\"n\":2}");
    append("e={}");
    List<Progress> early = reader.told(Progress.class);
    passRound();
    passRound();

    // then
    assertThat(reader.all()).containsExactly("a={\"n\":1}", "d={\"n\":2}");
    assertThat(reader.usedCredit).isEqualTo(2);
    assertThat(early).isEmpty();
    assertThat(reader.told(Progress.class))
        .map(Progress::getUndecodableRecords)
        .containsExactly(1L);
    assertThat(reader.positions).containsEntry(0, 5L);
  }

  @Test
  void shouldReadOnceForAllAndVisitOnlyTheStreamOfARecordsKey() {
    // given
    List<FilteredReader> readers =
        IntStream.range(0, 5_000)
            .mapToObj(i -> open(subscription("latest", "key = 'k" + i + "'")).read())
            .toList();
    fixture.broker.fetches.set(0);
    long before = fixture.quotas.looks(); // Each visit charges its stream for the work.

    // when
    append("k4711=x");

    // then
    assertThat(fixture.quotas.looks() - before).isBetween(1L, 9L);
    assertThat(fixture.broker.fetches).hasValue(1);
    assertThat(readers.stream().filter(one -> !one.client.transport.frames.isEmpty()))
        .containsExactly(readers.get(4_711));
  }

  @Test
  void shouldReadOnceForACrowdThatIsBehindAndThenMergeIt() {
    // given
    open(subscription("latest", "key = 'x'"));
    IntStream.range(0, 10).forEach(i -> append("k" + i + "=" + i, "other=" + LARGE));

    // when
    List<FilteredReader> crowd =
        IntStream.range(0, 100)
            .mapToObj(i -> subscription("earliest", "key = 'k" + i % 10 + "'"))
            .map(one -> new FilteredReader(fixture.another(), one))
            .toList();
    assertThat(crowd).allMatch(one -> one.told(CaughtUp.class).isEmpty());
    fixture.tasks.runAll();

    // then
    assertThat(fixture.tasks.onWorkers).isLessThan(30);
    assertThat(fixture.reads.scans.size()).isOne();
    assertThat(crowd)
        .allMatch(one -> one.all().size() == 1 && one.told(CaughtUp.class).size() == 1);
  }

  @Test
  void shouldLeaveTheLoopToOthersWhileItFiltersALargeBlock() {
    // given
    FilteredReader reader = open(subscription("latest", "key != 'x'"));
    fixture.nanosPerLook = 1_000_000;

    // when
    fixture.broker.appendKeyed(topic, 0, Collections.nCopies(100, "k=v").toArray(String[]::new));

    // then
    assertThat(reader.all()).hasSizeLessThan(20);
    fixture.tasks.runAll();
    assertThat(reader.all()).hasSize(100);
    assertThat(fixture.tasks.afterReads).isGreaterThan(3);
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void shouldWaitForASchemaThatHasNotReachedThisNode(boolean isBehind) {
    // given
    fixture.schemas.askWith(() -> CompletableFuture.completedFuture(1L));
    SubscribeFiltered.Builder ones = subscription("earliest", "value = 1");
    FilteredReader early = isBehind ? null : open(ones);
    append("a=1", "b=" + ONE, "c=\0\0\0\0\2\2");
    append("d=" + LARGE);
    FilteredReader reader = isBehind ? open(ones) : early;
    passRound();
    assertThat(reader.read().positions.get(0)).isLessThan(2);

    // when
    fixture.schemas.set(schemaOf("t-value"), 1);
    while (!fixture.parses.isEmpty()) {
      fixture.parses.remove().run();
    }
    passRound();

    // then
    assertThat(reader.all()).containsExactly("a=1", "b=" + ONE);
    assertThat(reader.positions).containsEntry(0, 4L);
  }

  private static SchemaImage schemaOf(String subject) {
    SchemaContent content = new SchemaContent("AVRO", "\"int\"", List.of(), "", "");
    return SchemaImage.EMPTY.with(
        new SchemaRecord(
            new SchemaKey(SchemaKey.Kind.SCHEMA, subject, 1),
            new SchemaVersion(subject, 1, 1, content)));
  }

  @Test
  void shouldNotFilterByASchemaThatTheClientMayNotSee() {
    // given
    fixture.schemas.set(schemaOf("secret-value"), 1);
    Scope ticket = new Scope(Set.of("t"), Set.of(Operation.READ), Set.of(), "");
    SessionFixture.Client limited = fixture.another();
    limited.session.onLoggedIn(new Identity(new Principal("ann"), Identity.NEVER, ticket, null));
    FilteredReader guessing = new FilteredReader(limited, subscription("latest", "value = 1"));
    FilteredReader allowed = open(subscription("latest", "value = 1"));

    // when
    append("a=" + ONE);
    fixture.parses.remove().run();
    fixture.tasks.runAll();

    // then
    assertThat(guessing.all()).isEmpty();
    assertThat(allowed.all()).hasSize(1);
  }

  @Test
  void shouldReportADamagedBatchAndGoOn() {
    // given
    List.of("k=1", "k=2", "k=3").forEach(this::append);
    fixture.broker.log(topic, 0).batches.get(1).put(BatchHeader.SIZE_BYTES + 2, (byte) 99);

    // when
    FilteredReader reader = open(subscription("earliest", "key = 'k'"));

    // then
    assertThat(reader.all()).containsExactly("k=1", "k=3");
    assertThat(reader.told(Gap.class)).containsExactly(new Gap(1, "t", 0, 1L, 2L, "damaged"));
  }

  @Test
  void shouldCommitSkippedRecordsOnlyBehindAcknowledgedOnes() {
    // given
    FilteredReader member = open(subscription("earliest", "key = 'k'").setGroup("g"));
    append("k=1");
    append("x=2", "x=3");
    passRound();
    passRound();
    List<Long> unacknowledged = committed(member);

    // when
    member.client.send(new Credit(1, 1L, 0L));
    passRound();

    // then
    assertThat(unacknowledged).containsOnly(0L);
    assertThat(committed(member)).endsWith(3L);
  }

  private static List<Long> committed(FilteredReader member) {
    return member.told(Committed.class).stream()
        .map(one -> one.getOffsets().get(0).getOffset())
        .toList();
  }

  @Test
  void shouldCountScannedBytesForTheQuota() {
    // given
    fixture.quotas.set(
        new Quota(QuotaEntity.ofClientId("other"), QuotaKey.CONSUMER_BYTE_RATE, 10_000));
    List.of("x=" + LARGE, "k=1").forEach(this::append);

    // when
    FilteredReader reader = open(subscription("earliest", "key = 'k'"));

    // then
    assertThat(reader.all()).isEmpty();
    IntStream.range(0, 6).forEach(round -> passRound());
    assertThat(reader.all()).containsExactly("k=1");
  }

  @ParameterizedTest
  @ValueSource(strings = {"", "key IN ('a', 'b', 'c', 'z')"})
  void shouldGiveATablesRowsAndThenAllChanges(String where) {
    // given
    append("a=1", "b=1", "c=1");
    append("a=2", "b");

    // when
    FilteredReader table = open(subscription("table", where));
    List<String> rows = table.all();
    append("c", "a=3");

    // then
    assertThat(rows).containsExactly("c=1", "a=2");
    assertThat(table.told(CaughtUp.class)).hasSize(1);
    assertThat(table.all()).containsExactly("c=1", "a=2", "c", "a=3");
  }

  @Test
  void shouldReadOnlyTheBlocksOfListedKeys() {
    // given
    IntStream.range(0, 20).forEach(i -> append("k" + i + "=" + LARGE));

    // when
    FilteredReader table = open(subscription("table", "key IN ('k3', 'k15')").setSelect("none"));

    // then
    assertThat(table.all()).containsExactly("k3={}", "k15={}");
    assertThat(fixture.tasks.onWorkers).isEqualTo(2);
  }

  @Test
  void shouldTellAResumedTableOfADeletionOrThatItMayHaveMissedOne() {
    // given
    append("a=1");
    List<StartOffset> left = open(subscription("table", null)).offsets();
    append("a");
    append("b=1");

    // when
    FilteredReader soon = open(subscription("table", null).setOffsets(left));
    fixture.broker.log(topic, 0).batches.subList(0, 2).clear();
    FilteredReader late = open(subscription("table", null).setOffsets(left));

    // then
    assertThat(soon.all()).containsExactly("a", "b=1");
    assertThat(soon.told(Gap.class)).isEmpty();
    assertThat(late.told(Gap.class)).map(Gap::getCause).containsExactly("compaction");
  }

  @Test
  void shouldRefuseTablesThatCouldBeWrong() {
    fixture.broker.topic("plain", 1);
    Map.of(
            "cannot be read in a group", subscription("table", null).setGroup("g"),
            "key.index.enable", subscription("table", null).setTopics(List.of("plain")))
        .forEach(
            (why, table) ->
                assertThat(open(table).told(Error.class))
                    .singleElement()
                    .satisfies(error -> assertThat(error.getMessage()).contains(why)));
  }

  @Test
  void shouldStopAtABatchWhoseCodecDoesNotLoad() {
    // given
    append("k=1");
    fixture.broker.log(topic, 0).append(BrokenCodec.batch("k=2"));
    append("k=3");

    BrokenCodec.during(
        () -> {
          // when
          FilteredReader reader = open(subscription("earliest", "key = 'k'"));

          // then
          assertThat(reader.told(Gap.class)).isEmpty();
          assertThat(reader.others.toString()).contains("CODEC_UNAVAILABLE");
          assertThat(reader.all()).doesNotContain("k=3");
        });
  }
}
