package io.millrace.endpoint.session;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.endpoint.access.Needs;
import io.millrace.endpoint.session.handler.StreamRequests;
import io.millrace.model.Feature;
import io.millrace.model.access.Acl;
import io.millrace.model.access.Identity;
import io.millrace.model.access.Operation;
import io.millrace.model.access.PatternType;
import io.millrace.model.access.Permission;
import io.millrace.model.access.Principal;
import io.millrace.model.access.ResourcePattern;
import io.millrace.model.access.ResourceType;
import io.millrace.model.access.User;
import io.millrace.model.image.TopicImage;
import io.millrace.protocol.stream.WireFormat;
import io.millrace.protocol.stream.message.Subscribe;
import io.millrace.testing.TestAccess;
import java.util.ArrayDeque;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.FieldSource;

/** Holds sessions to what ACLs allow. */
class AccessControlTest {
  private static final Pattern REFUSED = Pattern.compile("_AUTHORIZATION_FAILED");

  /** The question mark is the name of a topic. */
  static final List<String> REQUESTS =
      List.of(
          "'type':'alterReplicationFactor','topic':'?','replicationFactor':1",
          "'type':'alterSettings','settings':{'num.partitions':'2'}",
          "'type':'alterTopic','topic':'?','settings':{'retention.ms':'1'}",
          "'type':'changeAcls','acls':[],'delete':false",
          "'type':'changeQuotas','quotas':[]",
          "'type':'copyLinkAcls','name':'old'",
          "'type':'compareLink','name':'old'",
          "'type':'promoteLink','name':'old','timeoutMs':'1'",
          "'type':'restoreCluster'",
          "'type':'forceRestore'",
          "'type':'claimStore'",
          "'type':'requestBackup','backupId':'b'",
          "'type':'describeBackup'",
          "'type':'describeOutline'",
          "'type':'describeMetadataVersion'",
          "'type':'countClients'",
          "'type':'checkUndo','topic':'?'",
          "'type':'previewDeletion','topic':'?'",
          "'type':'previewSettings','topic':'?','settings':{}",
          "'type':'previewSettings','settings':{}",
          "'type':'previewChange','action':'DELETE_TOPIC','name':'?'",
          "'type':'previewChange','action':'DELETE_GROUP','name':'?'",
          "'type':'previewChange','action':'RESET_OFFSETS','name':'?'",
          "'type':'confirmChange','action':'DELETE_RECORDS','name':'?','partitions':[]",
          "'type':'confirmChange','action':'DELETE_GROUP','name':'?','partitions':[]",
          "'type':'confirmChange','action':'RESET_OFFSETS','name':'?','partitions':[]",
          "'type':'countQueue','group':'g'",
          "'type':'forecastDeletions','topic':'?','settings':{}",
          "'type':'forecastDeletions','settings':{}",
          "'type':'restoreTopic','topic':'no name'",
          "'type':'restoreRecords','topic':'no name'",
          "'type':'listTrash','topic':'?'",
          "'type':'purgeTrash','topic':'?'",
          "'type':'erase','topic':'?','key':'k'",
          "'type':'describeErasure','topic':'?','erasureId':'x'",
          "'type':'deleteLink','name':'old'",
          "'type':'describeLinks','name':'old'",
          "'type':'describeMirror','topic':'?'",
          "'type':'storeLink','name':'old','settings':{},'create':true",
          "'type':'switchLink','name':'old','state':'PAUSED','topics':['?']",
          "'type':'createPartitions','topic':'?','totalPartitions':9",
          "'type':'forcePartitions','topic':'?','totalPartitions':9",
          "'type':'createReplicatedTopic','topic':'?','replicationFactor':1",
          "'type':'createTopic','topic':'?'",
          "'type':'deleteGroup','group':'g'",
          "'type':'describeQueue','group':'g'",
          "'type':'peekQueue','group':'g','topic':'?'",
          "'type':'purgeQueue','group':'g','topic':'?'",
          "'type':'handleDeadLetters','group':'g','topic':'?','action':'REDELIVER'",
          "'type':'alterQueue','group':'g','settings':{'share.order':'key'}",
          "'type':'deleteOffsets','group':'g','partitions':[{'topic':'?','partition':0}]",
          "'type':'deleteRecords','topic':'?','partition':0,'beforeOffset':'0'",
          "'type':'deleteTopic','topic':'?'",
          "'type':'deleteUser','name':'ann'",
          "'type':'describeAccess'",
          "'type':'describeCluster'",
          "'type':'describeGroup','group':'g'",
          "'type':'describeProblems','about':'topic ?'",
          "'type':'describeQuotas'",
          "'type':'describeSettings'",
          "'type':'describeTopicLoads','topics':['?']",
          "'type':'drainNode','nodeId':1,'draining':true",
          "'type':'explainAccess','user':'ann','host':'*','operation':'READ',"
              + "'resourceType':'TOPIC','resourceName':'?'",
          "'type':'fetchOffsets','group':'g','partitions':[{'topic':'?','partition':0}]",
          "'type':'getMetadata','topics':['?']",
          "'type':'getLatest','topic':'?','key':'k','select':'..'",
          "'type':'describeKeyHistory','topic':'?'",
          "'type':'getHistoryBetween','topic':'?','key':'k','fromMs':'-1'",
          "'type':'listRows','topic':'?','limit':0",
          "'type':'openOutput','topic':'?','key':'k'",
          "'type':'writeOutput','topic':'?','key':'k','epoch':'0','sequence':'0'",
          "'type':'cancelOutput','topic':'?','key':'k'",
          "'type':'subscribeOutput','streamId':1,'topic':'?','key':'k'",
          "'type':'erasePrefix','topic':'?','prefix':'k'",
          "'type':'setPresence','topic':'?','room':'r','instance':'i'",
          "'type':'getHistory','topic':'?','key':'k','select':'..'",
          "'type':'getLatestDecoded','topic':'?','key':'k','select':'..'",
          "'type':'encodeRecords','topic':'?','records':[{'value':'1'}]",
          "'type':'initProducer'",
          "'type':'placeRecords','topic':'?','records':[],'knownPartitions':[]",
          "'type':'produceOnce','topic':'?','partition':0,'producer':'','sequence':0,'records':[]",
          "'type':'produceBatches','topic':'?','batches':[]",
          "'type':'produceWithId','topic':'?','messageId':'a','records':[]",
          "'type':'locateKeys','topic':'?','records':[]",
          "'type':'produceIf','topic':'?','records':[],'ifKeyOffset':'-1'",
          "'type':'listBlockingTransactions','topic':'?'",
          "'type':'listGroups'",
          "'type':'listMissingAcls'",
          "'type':'listOffsets','partitions':[{'topic':'?','partition':0}],'timestampMs':'-1'",
          "'type':'produce','topic':'?','partition':0,'acks':-1,'batch':''",
          "'type':'produceRecords','topic':'?','records':[{'value':'v'}]",
          "'type':'describeSplits','topic':'?'",
          "'type':'splitTopic','topic':'?','fromPartitions':1",
          "'type':'producePlaced','topic':'?','partition':0,'partitionCount':1,'batch':''",
          "'type':'produceRound','batches':[{'topic':'?','partition':0,'batch':''}]",
          "'type':'produceTransaction','topics':[{'topic':'?','records':[{'value':'v'}]}]",
          "'type':'rebalanceCluster'",
          "'type':'describeMoves'",
          "'type':'checkNodeStop','nodeId':0",
          "'type':'planMoves'",
          "'type':'planTraffic'",
          "'type':'describeTraffic','topic':'?'",
          "'type':'acceptLoss','topic':'?','dryRun':true",
          "'type':'removeNode','nodeId':1,'forget':true,'dryRun':true",
          "'type':'renewTicketKey'",
          "'type':'resetOffsets','group':'g','offsets':[{'topic':'?','partition':0,'offset':'0'}]",
          "'type':'storeUser','name':'ann','verifiers':[],'onlyNew':true",
          "'type':'subscribeFiltered','streamId':1,'topics':['?'],'start':'table'",
          "'type':'subscribeQueue','streamId':1,'group':'g','topics':['?']",
          "'type':'subscribeWorker','streamId':1,'group':'g','topics':['?'],'token':'a'",
          "'type':'subscribe','streamId':1,'topics':['?']");

  @ParameterizedTest
  @FieldSource("REQUESTS")
  void shouldTellAUserWithoutRightsNothing(String request) {
    // when
    String existing = answer(request, "t");
    String missing = answer(request, "u");

    // then
    assertThat(existing).isEqualTo(missing);
    if (request.contains("getMetadata")) {
      assertThat(existing).contains("\"errorCode\":97");
    } else if (request.contains("listGroups")) {
      assertThat(existing).contains("\"groups\":[]");
    } else {
      assertThat(existing).containsPattern(REFUSED);
    }
  }

  private static String answer(String request, String topic) {
    try (SessionFixture fixture = enforcing()) {
      fixture.broker.topic("t", 1);
      String text = "{" + request.replace('\'', '"').replace("?", topic);
      fixture.sendWithoutHello(
          text + (request.contains("subscribe") ? "}" : ",\"requestId\":\"1\"}"));
      List<String> answers = fixture.transport.takeText();
      assertThat(answers).hasSize(1);
      assertThat(fixture.broker.asked).isEmpty();
      return answers.get(0).replaceAll("(['\"])" + topic + "\\1", "'?'");
    }
  }

  private static SessionFixture enforcing() {
    return new SessionFixture(WireFormat.JSON, "security.mode", "enforce");
  }

  @Test
  void shouldTryEachMessageThatNeedsARight() {
    // given
    Set<String> tried = new TreeSet<>();
    REQUESTS.forEach(request -> tried.add(request.split("'")[3]));
    // They are for a stream that is open already.
    tried.addAll(List.of("commit", "released"));
    // They need a registry; AvroClientsIT tries them.
    tried.addAll(List.of("readRegistry", "registerSchema"));

    // when
    Set<String> needing = new TreeSet<>();
    StreamRequests.needs()
        .forEach(
            (name, needs) -> {
              if (needs != Needs.NOTHING && needs != Needs.PRINCIPAL) {
                needing.add(name);
              }
            });

    // then
    assertThat(tried).isEqualTo(needing);
  }

  @Test
  void shouldSendNoTicketWhereOthersCouldReadIt() {
    try (SessionFixture fixture = enforcing()) {
      // given
      fixture.broker.changeAccess(access -> access.withUser(new User("ann", false, List.of())));
      fixture.session.onLoggedIn(Identity.of(new Principal("ann")));
      fixture.transport.confidential = false;

      // when
      fixture.sendWithoutHello(
          "{'type':'issueTicket','requestId':'1','permissions':[{'topic':'t','operations':['read']}]}"
              .replace('\'', '"'));

      // then
      assertThat(fixture.transport.takeText())
          .singleElement()
          .asString()
          .contains("POLICY_VIOLATION", "only over TLS");
    }
  }

  @Test
  void shouldCloseTheSessionOfADeletedUser() {
    try (SessionFixture fixture = enforcing()) {
      // given
      fixture.broker.changeAccess(access -> access.withUser(new User("ann", false, List.of())));
      fixture.session.onLoggedIn(Identity.of(new Principal("ann")));

      // when
      fixture.broker.changeAccess(access -> access.withoutUser("ann"));

      // then
      assertThat(fixture.transport.takeText()).singleElement().asString().contains("was deleted");
      assertThat(fixture.transport.closedWith).isEqualTo(CloseCode.AUTHENTICATION_FAILED);
    }
  }

  @Test
  void shouldEndAStreamWhenItsTopicMayNoLongerBeRead() {
    try (SessionFixture fixture = enforcing()) {
      // given
      TopicImage topic = fixture.broker.topic("t", 1);
      Acl acl = allowing(Operation.READ);
      fixture.broker.changeAccess(access -> access.withAcls(List.of(acl)));
      fixture.sendWithoutHello(
          "{\"type\":\"subscribe\",\"streamId\":1,\"topics\":[\"t\"],"
              + "\"creditRecords\":100,\"creditBytes\":100000}");
      fixture.broker.append(topic, 0, "a");
      assertThat(fixture.transport.takeText()).last().asString().contains("\"value\":\"a\"");

      // when
      fixture.broker.changeAccess(access -> access.withoutAcls(List.of(acl)));
      fixture.broker.append(topic, 0, "b");

      // then
      List<String> texts = fixture.transport.takeText();
      assertThat(texts).hasSize(2);
      assertThat(texts.get(0)).contains("TOPIC_AUTHORIZATION_FAILED");
      assertThat(texts.get(1)).startsWith("{\"type\":\"unsubscribed\",\"streamId\":1");
    }
  }

  @Test
  void shouldStopAPrefixErasureWhenItsTopicMayNoLongerBeDeleted() {
    try (SessionFixture fixture = enforcing()) {
      // given
      fixture.broker.offer(Feature.PREFIX_ERASURE);
      TopicImage topic = fixture.broker.topic("t", 1, Map.of("erasure.enable", "true"));
      fixture.broker.appendKeyed(topic, 0, "ann/1=kept");
      Acl deleting = allowing(Operation.DELETE);
      fixture.broker.changeAccess(
          access -> access.withAcls(List.of(allowing(Operation.READ), deleting)));
      ArrayDeque<Runnable> replies = new ArrayDeque<>();
      fixture.broker.replies = replies::add;
      fixture.sendWithoutHello(
          "{'type':'erasePrefix','requestId':'1','topic':'t','prefix':'ann/'}".replace('\'', '"'));
      fixture.tasks.runAll();
      assertThat(replies).as("the search has begun").isNotEmpty();

      // when
      fixture.broker.changeAccess(access -> access.withoutAcls(List.of(deleting)));
      while (!replies.isEmpty()) {
        replies.remove().run();
        fixture.tasks.runAll();
      }

      // then
      assertThat(fixture.broker.produces).isEmpty();
      assertThat(fixture.transport.takeText()).singleElement().asString().containsPattern(REFUSED);
    }
  }

  private static Acl allowing(Operation operation) {
    ResourcePattern topic = new ResourcePattern(ResourceType.TOPIC, PatternType.LITERAL, "t");
    return new Acl(topic, Principal.ANONYMOUS, Acl.ANY_HOST, operation, Permission.ALLOW);
  }

  @Test
  void shouldNotNameHiddenTopicsToWhoeverMayDescribeTheirGroupOrTheCluster() {
    try (SessionFixture fixture = enforcing()) {
      // given
      fixture.broker.topic("payroll", 1);
      Acl reading = TestAccess.mayRead("ann", "payroll");
      ResourcePattern group = new ResourcePattern(ResourceType.GROUP, PatternType.LITERAL, "g");
      List<Acl> acls =
          List.of(
              reading,
              new Acl(group, Principal.EVERYONE, Acl.ANY_HOST, Operation.READ, Permission.ALLOW),
              new Acl(
                  Acl.LOGIN_REQUIRED.pattern(),
                  Principal.EVERYONE,
                  Acl.ANY_HOST,
                  Operation.DESCRIBE,
                  Permission.ALLOW));
      fixture.broker.changeAccess(access -> access.withAcls(acls));
      SessionFixture.Client member = fixture.another();
      member.session.onLoggedIn(Identity.of(reading.principal()));
      member.session.toOpen("member", List.of());
      member.send(
          Subscribe.newBuilder(SessionFixture.subscribe(1, "payroll", "earliest"))
              .setGroup("g")
              .build());

      // when
      fixture.sendWithoutHello("{\"type\":\"describeGroup\",\"requestId\":\"1\",\"group\":\"g\"}");
      fixture.sendWithoutHello(
          "{\"type\":\"describeProblems\",\"requestId\":\"2\",\"about\":\"payrol\"}");
      fixture.sendWithoutHello(
          "{\"type\":\"describeProblems\",\"requestId\":\"3\",\"about\":\"\"}");

      // then
      assertThat(String.join("", fixture.transport.takeText()))
          .contains(
              "\"clientId\":\"member\"", "cannot explain 'payrol'", "Every partition is served")
          .doesNotContain("payroll");
      member.session.onClosed();
    }
  }
}
