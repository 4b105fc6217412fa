package io.millrace.endpoint.session;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.bus.report.ConnectionReport;
import io.millrace.endpoint.access.ClientAccess;
import io.millrace.endpoint.access.Needs;
import io.millrace.model.ErrorCode;
import io.millrace.model.access.ClusterKey;
import io.millrace.model.access.Identity;
import io.millrace.model.access.KeyPurpose;
import io.millrace.model.access.Operation;
import io.millrace.model.access.Principal;
import io.millrace.model.access.Scope;
import io.millrace.model.access.TicketHolder;
import io.millrace.model.group.OpaqueBytes;
import io.millrace.model.image.TopicImage;
import io.millrace.partition.TestBatches;
import io.millrace.protocol.stream.WireFormat;
import io.millrace.protocol.stream.message.Produce;
import io.millrace.record.CompressionType;
import io.millrace.record.RecordBatchBuilder;
import io.millrace.record.RecordHeader;
import io.netty.buffer.Unpooled;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The sessions of pages whose tickets stand for a person. */
final class TicketSessionTest {
  private static final ClusterKey KEY = new ClusterKey(OpaqueBytes.of(new byte[32]), 0);

  @AutoClose private final SessionFixture fixture = new SessionFixture(WireFormat.JSON);
  private final TopicImage messages =
      fixture.broker.topic("messages", 1, Map.of("ticket.subject.header", "author"));
  private final TopicImage rooms = fixture.broker.indexedTopic("rooms", 1);

  @BeforeEach
  void upgrade() {
    fixture.broker.changeAccess(access -> access.withKey(KeyPurpose.TICKETS, KEY));
  }

  private static Identity ticket(String subject, String room) {
    Scope scope =
        Scope.of(
            Map.of(
                "messages",
                new Scope(Set.of(), Set.of(Operation.ALL), Set.of(room), ""),
                "rooms",
                new Scope(Set.of(), Set.of(Operation.READ), Set.of(), "")));
    return new Identity(
        new Principal("chat"),
        Identity.NEVER,
        scope,
        null,
        KEY,
        Set.of(),
        subject.isEmpty() ? TicketHolder.NONE : new TicketHolder(subject, 1_000, 0),
        "id");
  }

  private SessionFixture.Client page(String subject) {
    SessionFixture.Client page = fixture.another();
    page.session.onLoggedIn(ticket(subject, "a"));
    return page;
  }

  private static void send(SessionFixture.Client page, String members) {
    page.session.onFrame(
        Unpooled.copiedBuffer("{" + members.replace('\'', '"') + "}", StandardCharsets.UTF_8));
  }

  private String received(SessionFixture.Client page) {
    fixture.broker.answerProduces();
    fixture.tasks.runAll();
    return String.join("\n", page.transport.takeText()).replace('"', '\'');
  }

  private String ask(SessionFixture.Client page, String type, String members) {
    send(page, "'type':'" + type + "','requestId':'1'," + members);
    return received(page);
  }

  private String subscribe(SessionFixture.Client page, String members) {
    send(
        page,
        "'type':'subscribe','streamId':1,'start':'earliest','creditRecords':9,'creditBytes':9999,"
            + members);
    return received(page);
  }

  @Test
  void shouldLimitEachTopicByItsOwnPermissions() {
    // given
    fixture.broker.appendKeyed(messages, 0, "a=mine", "b=hidden");
    fixture.broker.appendKeyed(rooms, 0, "b=public");

    // when // then
    assertThat(subscribe(page("ann"), "'topics':['messages']"))
        .contains("mine")
        .doesNotContain("hidden");
    assertThat(subscribe(page("ann"), "'pattern':'m.*'")).contains("mine").doesNotContain("hidden");
    assertThat(subscribe(page("ann"), "'topics':['rooms']")).contains("public");
    assertThat(subscribe(page("ann"), "'pattern':'.*'"))
        .contains("limits these topics differently");
    assertThat(ask(page("ann"), "produceRecords", "'topic':'rooms','records':[{'value':'v'}]"))
        .contains("TOPIC_AUTHORIZATION_FAILED");
  }

  @Test
  void shouldHideBaggageFromAPageThatReadsAllRecords() {
    // given
    try (RecordBatchBuilder batch = new RecordBatchBuilder(CompressionType.NONE, 100)) {
      batch.append(
          0,
          null,
          StandardCharsets.UTF_8.encode("public"),
          List.of(
              RecordHeader.ofText("baggage", "tier=gold"),
              RecordHeader.ofText("traceparent", "00")));
      fixture.broker.log(rooms, 0).append(batch.build());
    }

    // when // then
    assertThat(subscribe(page("ann"), "'topics':['rooms']"))
        .contains("public", "traceparent")
        .doesNotContain("gold");
    assertThat(subscribe(fixture.another(), "'topics':['rooms']")).contains("tier=gold");
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '"',
      value = {
        "produceRecords|%s",
        "produceIf|'ifEndOffset':'0',%s",
        "produceTransaction|'topics':[{%s}]"
      })
  void shouldStampTheSubjectAndRefuseAForgedOne(String type, String form) {
    // given
    String write =
        form.formatted("'topic':'messages','records':[{'key':'a','value':'v','headers':[%s]}]");

    // when
    String forged = ask(page(""), type, write.formatted("{'name':'Author','value':'bob'}"));
    ask(page("ann"), type, write.formatted(""));

    // then
    assertThat(forged).contains("cannot set the header");
    assertThat(subscribe(page("bob"), "'topics':['messages']"))
        .containsOnlyOnce("'name':'author','value':'ann'")
        .doesNotContain("bob");
  }

  @Test
  void shouldRefuseTheBatchOfATicketWithoutASubject() {
    // given
    SessionFixture.Client page = page("");

    // when
    page.send(new Produce(1L, "messages", 0, -1, 0, TestBatches.of(1)));

    // then
    assertThat(received(page)).contains("its own batches");
  }

  @Test
  void shouldThrottleAllTabsOfOneSubjectAndNoOther() {
    // given
    String write = "'topic':'messages','records':[{'value':'%s'}]";

    // when
    ask(page("ann"), "produceRecords", write.formatted("x".repeat(300_000)));

    // then
    assertThat(ask(page("ann"), "produceRecords", write.formatted("v"))).contains("throttle");
    assertThat(ask(page("bob"), "produceRecords", write.formatted("v")))
        .contains("produced")
        .doesNotContain("throttle");
  }

  @Test
  void shouldSendNothingUnderAReplacedTicket() {
    // given
    SessionFixture.Client page = page("ann");
    subscribe(page, "'topics':['messages']");
    page.session.onLoggedIn(ticket("ann", "a"));
    fixture.broker.appendKeyed(messages, 0, "a=renewed");
    assertThat(received(page)).contains("renewed").doesNotContain("error");
    send(page, "'type':'getHistory','requestId':'1','topic':'messages','key':'a'");

    // when
    page.session.onLoggedIn(ticket("ann", "b"));
    fixture.broker.appendKeyed(messages, 0, "a=hidden");

    // then
    assertThat(received(page))
        .contains("CREDENTIAL_EXPIRED", "unsubscribed", "'requestId':'1'")
        .doesNotContain("hidden", "renewed");
    assertThat(ticket("ann", "a").isSamePerson(ticket("bob", "a"))).isFalse();
  }

  @Test
  void shouldStampBatchesAndNameThoseThatMayBeStored() {
    // given
    String records = "'records':[{'key':'a','value':'v'}]";
    String producer =
        ask(page("ann"), "placeRecords", records + ",'topic':'messages','knownPartitions':[]")
            .replaceAll(".*'producer':'(.*?)'.*", "$1");
    String batch = "{" + records + ",'partition':0,'sequence':0,'producer':'" + producer + "'}";
    String write = "'topic':'messages','batches':[" + batch + "]";
    fixture.broker.refusals.add(ErrorCode.UNKNOWN_OUTCOME);

    // when // then
    assertThat(ask(page("bob"), "produceBatches", write)).contains("PRODUCER_FENCED");
    assertThat(ask(page("ann"), "produceBatches", write.replace(batch, batch + "," + batch)))
        .contains("is given twice");
    assertThat(ask(page("ann"), "produceBatches", write))
        .contains("'baseOffsets':['-1'],'unknownPartitions':[0]");
    assertThat(ask(page("ann"), "produceBatches", write)).contains("'baseOffsets':['0']");
    assertThat(subscribe(page("bob"), "'topics':['messages']"))
        .containsOnlyOnce("'name':'author','value':'ann'");
  }

  @Test
  void shouldStoreARetryOnceAndRefuseTheProducerToOthers() {
    // given
    String records = "'topic':'messages','records':[{'key':'a','value':'v'}],";
    String producer =
        ask(page("ann"), "placeRecords", records + "'knownPartitions':[]")
            .replaceAll(".*'producer':'(.*?)'.*", "$1");
    String write = records + "'partition':0,'sequence':0,'producer':'" + producer + "'";
    fixture.broker.refusals.add(ErrorCode.UNKNOWN_OUTCOME);

    // when // then
    assertThat(ask(page("bob"), "produceOnce", write)).contains("PRODUCER_FENCED");
    assertThat(ask(page("ann"), "produceOnce", write.replace(".", "0.")))
        .contains("PRODUCER_FENCED");
    assertThat(ask(page("ann"), "produceOnce", write)).contains("UNKNOWN_OUTCOME");
    assertThat(ask(page("ann"), "produceOnce", write)).contains("'baseOffset':'0'");
    assertThat(subscribe(page("bob"), "'topics':['messages']"))
        .containsOnlyOnce("'name':'author','value':'ann'");
    ClientAccess other = page("").session.access(Needs.NOTHING, "");
    assertThat(other.maySendBatch(rooms, 7)).isTrue();
    assertThat(other.maySendBatch(rooms, Long.parseLong(producer.split("[.]", 2)[0]))).isFalse();
  }

  @Test
  void shouldListTheLagOfASubjectAndDisconnectOnlyThatSubject() {
    // given
    NodeSessions node = new NodeSessions();
    node.add(fixture.loop);
    SessionFixture.Client ann = page("ann");
    SessionFixture.Client anna = page("anna");
    subscribe(ann, "'topics':['rooms']");
    ann.transport.writable = false;
    fixture.broker.appendKeyed(rooms, 0, "a=1", "b=1");

    // when
    var listed = node.list(null, "ann").toCompletableFuture();
    var closed = node.disconnect(null, "ann").toCompletableFuture();
    fixture.tasks.runAll();

    // then
    assertThat(listed.join().connections())
        .map(ConnectionReport.Connection::subscriptions)
        .containsExactly(List.of(new ConnectionReport.Subscription("rooms", 2)), List.of());
    assertThat(closed.join().count()).isOne();
    assertThat(ann.transport.closedWith).isEqualTo(CloseCode.CREDENTIAL_EXPIRED);
    assertThat(anna.transport.closedWith).isNull();
  }
}
