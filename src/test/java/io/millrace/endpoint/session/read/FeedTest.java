package io.millrace.endpoint.session.read;

import static io.millrace.endpoint.session.read.FilteredReader.subscription;
import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.endpoint.session.FakeBroker;
import io.millrace.endpoint.session.FakeNodes;
import io.millrace.endpoint.session.SessionFixture;
import io.millrace.endpoint.session.SessionLoop;
import io.millrace.endpoint.session.group.StreamSubscription;
import io.millrace.model.access.Identity;
import io.millrace.model.access.Operation;
import io.millrace.model.access.Principal;
import io.millrace.model.access.Scope;
import io.millrace.model.image.TopicImage;
import io.millrace.protocol.stream.message.Progress;
import io.millrace.protocol.stream.message.SubscribeFiltered;
import io.millrace.record.CompressionType;
import io.millrace.record.RecordBatchBuilder;
import io.millrace.verticle.SievedReads;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Set;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;

/** The work and the traffic for readers on a node with three loops, and without a replica. */
final class FeedTest {
  @AutoClose private final FakeNodes nodes = new FakeNodes(1, 3);
  private final FakeBroker broker = nodes.broker;
  private final TopicImage topic = broker.indexedTopic("t", 1);

  private FilteredReader open(int loop, String where) {
    return open(loop, subscription("latest", where));
  }

  private FilteredReader open(int loop, SubscribeFiltered.Builder subscription) {
    FilteredReader reader = new FilteredReader(nodes.loops.get(loop).another(), subscription);
    nodes.settle();
    broker.fetches.set(0);
    return reader;
  }

  private void append(String... records) {
    broker.appendKeyed(topic, 0, records);
    nodes.settle();
  }

  private void pass(long ms) {
    nodes.pass(ms);
    nodes.settle();
  }

  @Test
  void shouldFetchOnceForAllLoops() {
    // given
    List<FilteredReader> readers =
        List.of(open(0, (String) null), open(1, (String) null), open(2, "value = 1"));

    // when
    append("a=1");

    // then
    assertThat(readers).allSatisfy(one -> assertThat(one.all()).containsExactly("a=1"));
    assertThat(broker.fetches).hasValue(1);
    assertThat(nodes.loops.get(0).feeds.size()).isOne();
  }

  @Test
  void shouldWakeOnlyTheLoopThatWantsARecord() {
    // given
    open(0, "value.n = 0");
    FilteredReader wanting = open(1, "value.n > 0");
    open(2, "value.n < 0");

    // when
    broker.appendKeyed(topic, 0, "a={\"n\":1}");

    // then
    assertThat(nodes.loops.get(2).tasks.waiting).isEmpty();
    nodes.loops.get(1).tasks.runAll();
    assertThat(wanting.all()).hasSize(1);
  }

  @Test
  void shouldCountAnUndecodableRecordOnEachLoopThatNeedsIt() {
    // given
    List<FilteredReader> readers =
        List.of(
            open(0, "value.n = 0"),
            open(1, "key = 'a' AND value.n > 0"),
            open(2, "key = 'b' AND value.n > 0"));

    // when
    append("a=text");
    pass(SessionLoop.TICK_MS);
    pass(SharedReads.PROGRESS_MS);

    // then
    assertThat(readers)
        .map(one -> one.told(Progress.class).get(0).getUndecodableRecords())
        .containsExactly(1L, 1L, 0L);
  }

  @Test
  void shouldReceiveOnlyTheWantedKeysWithoutWaitingForATimer() {
    // given
    FilteredReader ofKey = open(0, "key = 'a'");
    FilteredReader ofPrefix = open(1, "key STARTS WITH 'b/'");
    FilteredReader table = open(2, subscription("table", "key = 'c'"));

    // when
    List.of("x=1", "a=2", "b=3", "b/1=4", "ab=5", "c=6").forEach(this::append);

    // then
    assertThat(ofKey.all()).containsExactly("a=2");
    assertThat(ofPrefix.all()).containsExactly("b/1=4");
    assertThat(table.all()).containsExactly("c=6");
    assertThat(nodes.network.sentRecords).isEqualTo(3);
  }

  @Test
  void shouldSieveByThePrefixesOfATicket() {
    // given
    SessionFixture.Client client = nodes.loops.get(0).another();
    Scope ticket = new Scope(Set.of("t"), Set.of(Operation.READ), Set.of("ann/"), "");
    client.session.onLoggedIn(new Identity(new Principal("ann"), Identity.NEVER, ticket, null));
    FilteredReader reader = new FilteredReader(client, subscription("latest", null));
    nodes.settle();

    // when
    append("bob/1=x", "ann/1=y");

    // then
    assertThat(reader.all()).containsExactly("ann/1=y");
    assertThat(nodes.network.sentRecords).isOne();
  }

  @Test
  void shouldTellOfTheOffsetsThatTheLeaderHasSkipped() {
    // given
    FilteredReader reader = open(0, "key = 'a'");
    append("x=1", "x=2");

    // when
    pass(SievedReads.PROGRESS_MS);
    pass(SharedReads.PROGRESS_MS);

    // then
    assertThat(reader.read().positions).containsEntry(0, 2L);
  }

  @Test
  void shouldGiveANewReaderOfAllKeysItsFirstRecordAtOnce() {
    // given
    open(0, "key = 'a'");
    FilteredReader plain = open(1, (String) null);

    // when
    append("x=1");

    // then
    assertThat(plain.all()).containsExactly("x=1");
  }

  @Test
  void shouldSendChangesOfTheKeysAndRepairALostOne() {
    // given
    open(0, "key = 'a'");
    nodes.network.loses = () -> true;
    FilteredReader late = open(1, "key = 'b'");
    nodes.network.loses = () -> false;

    // when
    append("b=1");
    pass(5_000);
    append("b=2");
    long before = nodes.network.sentRecords;
    append("x=3", "b=4");

    // then
    assertThat(late.all()).containsExactly("b=1", "b=2", "b=4");
    assertThat(nodes.network.changes).map(change -> change.added().size()).containsExactly(1, 1, 2);
    assertThat(nodes.network.sentRecords - before).isOne();
  }

  @Test
  void shouldGetEverythingFromALeaderThatCannotSieve() {
    // given
    nodes.network.restartLeader(0);
    FilteredReader reader = open(0, "key = 'a'");

    // when
    append("x=1", "a=2");

    // then
    assertThat(reader.all()).containsExactly("a=2");
    assertThat(nodes.network.changes).hasSize(1);
  }

  @Test
  void shouldPassEveryErasureMarkerAndEncodedKey() {
    // given
    open(0, "key = 'a'");

    // when
    append("\0\0\0\0\1\2=encoded", "x=plain");
    try (RecordBatchBuilder marker = new RecordBatchBuilder(CompressionType.NONE, 100)) {
      marker.appendErasureAt(0, 1_000, ByteBuffer.wrap(new byte[] {'x'}), List.of());
      broker.log(topic, 0).append(marker.build());
    }
    append("x=plain");

    // then
    assertThat(nodes.network.sentRecords).isEqualTo(2);
  }

  @Test
  void shouldLetAStalledLoopHoldUpNobodyAndThenReadTheLog() {
    // given
    FilteredReader quick = open(0, subscription("latest", null));
    FilteredReader stalled = open(1, subscription("latest", null));
    String large = "k=" + "v".repeat(500_000);

    // when
    IntStream.range(0, 20).forEach(i -> broker.appendKeyed(topic, 0, large));

    // then
    assertThat(quick.all()).hasSize(20);
    assertThat(broker.heldSlices()).isLessThan(11);
    nodes.settle();
    assertThat(stalled.all()).hasSize(20);
  }

  @Test
  void shouldKeepACursorOnlyForAPartitionWithNewRecords() {
    // given
    TopicImage wide = broker.topic("wide", 48);
    FilteredReader reader = open(0, subscription("latest", "key = 'a'").setTopics(List.of("wide")));
    StreamCursors cursors =
        ((StreamSubscription) reader.client.session.streams().find(1)).cursors();
    int whenCaughtUp = cursors.unfolded().size();

    // when
    broker.appendKeyed(wide, 7, "a=1");
    broker.appendKeyed(wide, 8, "x=2");
    nodes.settle();
    broker.topic("unrelated", 1);
    pass(SievedReads.PROGRESS_MS);
    int afterRecords = cursors.unfolded().size();
    pass(SharedReads.PROGRESS_MS);
    int afterRound = cursors.unfolded().size();
    pass(SharedReads.PROGRESS_MS);

    // then
    assertThat(List.of(whenCaughtUp, afterRecords, afterRound, cursors.unfolded().size()))
        .containsExactly(0, 2, 1, 0);
    assertThat(reader.all()).containsExactly("a=1");
    assertThat(reader.positions).hasSize(48).containsEntry(7, 1L).containsEntry(8, 1L);
  }

  @Test
  void shouldGoOnWhenTheHomeOfTheFeedCloses() {
    // given
    open(0, "key = 'a'");
    FilteredReader other = open(1, "key = 'a'");

    // when
    nodes.loops.get(0).stop();
    nodes.settle();
    append("a=1");
    append("a=2");

    // then
    assertThat(other.all()).containsExactly("a=1", "a=2");
  }
}
