package io.millrace.cli;

import static io.millrace.cli.CommandBroker.numbers;
import static io.millrace.cli.CommandBroker.utf8;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.millrace.cli.common.AdminSession;
import io.millrace.client.BlockingProducer;
import io.millrace.client.JobWorker;
import io.millrace.client.ProducerRecord;
import io.millrace.model.TopicPartition;
import io.millrace.record.RecordHeader;
import io.millrace.testing.Await;
import io.millrace.testing.Http;
import io.millrace.testing.LongRun;
import java.io.IOException;
import java.net.http.HttpResponse;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.consumer.AcknowledgeType;
import org.apache.kafka.clients.consumer.KafkaShareConsumer;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.apache.kafka.common.serialization.StringSerializer;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * The commands, routes and metrics for operators of queues, with a broker and Kafka's share
 * consumer.
 */
@Timeout(60)
class QueueCommandsIT {
  private static final ObjectMapper JSON = new ObjectMapper();

  @TempDir private static Path data;
  private static CommandBroker broker;

  @BeforeAll
  static void startBroker() {
    broker =
        new CommandBroker(
            data,
            "kafka.port",
            "0",
            "offsets.topic.num.partitions",
            "1",
            "share.coordinator.state.topic.num.partitions",
            "1",
            "transaction.state.log.num.partitions",
            "1",
            "group.share.auto.offset.reset",
            "earliest",
            "group.share.heartbeat.interval.ms",
            "100",
            "log.retention.check.interval.ms",
            "1000",
            "metrics.group.interval.ms",
            "100",
            "shutdown.timeout.ms",
            "1000");
  }

  @AfterAll
  static void stopBroker() {
    broker.close();
  }

  /** Makes a topic with so many records, for a queue of the same name. */
  private static void fill(String name, int records) {
    broker.done("topic", "create", name, "--partitions", "1");
    broker.pass(utf8(numbers(0, records)), "produce", name);
  }

  /** Takes so many records, and answers each in the same way. */
  private static List<String> work(String name, int records, AcknowledgeType answer) {
    List<String> values = new ArrayList<>();
    Map<String, Object> settings =
        Map.of(
            "bootstrap.servers",
            broker.kafka(),
            "group.id",
            name,
            "share.acknowledgement.mode",
            "explicit",
            "share.acquire.mode",
            "record_limit",
            "max.poll.records",
            records,
            "fetch.max.wait.ms",
            50);
    try (var worker =
        new KafkaShareConsumer<>(settings, new StringDeserializer(), new StringDeserializer())) {
      worker.subscribe(List.of(name));
      for (var record : worker.poll(Duration.ofSeconds(20))) {
        values.add(record.value());
        worker.acknowledge(record, answer);
      }
      assertThat(worker.commitSync().values()).allSatisfy(error -> assertThat(error).isEmpty());
    }
    assertThat(values).hasSize(records);
    return values;
  }

  private static HttpResponse<String> send(String method, String path, String body)
      throws IOException, InterruptedException {
    return Http.at(broker.http()).send(method, path, body.replace('\'', '"'));
  }

  private static JsonNode json(String method, String path, String body)
      throws IOException, InterruptedException {
    HttpResponse<String> response = send(method, path, body);
    assertThat(response.statusCode()).as(response.body()).isEqualTo(200);
    return JSON.readTree(response.body());
  }

  private static void awaitText(String path, String text) {
    Await.until(
        () -> {
          String body = send("GET", path, "").body();
          Await.require(body.contains(text), body);
          return body;
        });
  }

  private static void awaitFigure(String queue, String name, int value) {
    Await.until(
        () -> {
          Await.require(
              json("GET", "/v1/queues/" + queue, "").get(name).asInt() == value,
              name + " is not " + value);
          return value;
        });
  }

  @Test
  void shouldDescribePeekPurgeResetAndDeleteAQueue() throws Exception {
    // given
    fill("mail", 6);
    broker.done("queue", "set", "mail", "share.retry.backoff.ms=3600000");
    String unstarted = broker.done("queue", "describe", "mail");
    work("mail", 1, AcknowledgeType.ACCEPT);
    work("mail", 2, AcknowledgeType.RELEASE);

    // when
    String listed = broker.done("queue", "list");
    String asGroup = broker.done("group", "describe", "mail");
    String peeked = broker.done("queue", "peek", "mail", "--max", "3");
    String[] cancel = {
      "queue", "purge", "mail", "--topic", "mail", "--partition", "0", "--offset", "2"
    };
    String cancelled = broker.done(cancel);
    CommandResult again = broker.talk(cancel);
    String purged = broker.done("queue", "purge", "mail", "--all");
    String reset = broker.done("group", "reset", "mail", "--topic", "mail", "--shift-by", "-2");
    List<String> repeated = work("mail", 2, AcknowledgeType.ACCEPT);
    String forgotten = broker.done("group", "delete-offsets", "mail", "--topic", "mail");
    String empty = broker.done("queue", "describe", "mail");
    broker.done("queue", "unset", "mail", "share.retry.backoff.ms");
    broker.done("group", "delete", "mail");

    // then
    assertThat(unstarted).contains("NotStarted", "share.retry.backoff.ms=3600000");
    assertThat(listed).containsPattern("mail +mail +0 +3 +0 +0 +2 +0 +\\d+s");
    assertThat(asGroup).containsPattern("mail +0 +1 +6 +3 +0 +0 +2 +0 ");
    assertThat(peeked)
        .hasLineCount(4)
        .containsPattern("2 +delayed +1 +20.*Z +- +n2")
        .containsPattern("3 +waiting +0 +- +- +n3");
    assertThat(cancelled).isEqualTo("purged: 1\n");
    again.assertFailed(1, "offset 2 was not purged");
    assertThat(purged).isEqualTo("purged: 4\n");
    assertThat(reset).containsPattern("mail +0 +6 +4 +6 +2");
    assertThat(repeated).containsExactly("n4", "n5");
    assertThat(forgotten).containsPattern("mail +0 +6");
    assertThat(empty).contains("no worker has asked");
    broker.talk("queue", "describe", "mail").assertFailed(1, "GROUP_ID_NOT_FOUND");
  }

  @Test
  void shouldRequeueEachDeadLetterOnce() throws Exception {
    // given
    fill("jobs", 3);
    broker.done("queue", "set", "jobs", "--dead-letter-topic", "jobs.dead");
    try (BlockingProducer producer =
        BlockingProducer.open(Map.of("bootstrap.servers", broker.address()))) {
      producer
          .send(
              ProducerRecord.ofText("jobs.dead", null, "foreign")
                  .withHeaders(List.of(RecordHeader.ofText("__dlq.errors.group", "other"))))
          .get();
    }
    work("jobs", 3, AcknowledgeType.REJECT);
    awaitFigure("jobs", "dead", 3);

    // when
    String first = broker.done("queue", "requeue", "jobs", "--max", "1");
    String rest = broker.done("queue", "requeue", "jobs");
    String none = broker.done("queue", "requeue", "jobs");

    // then
    assertThat(List.of(first, rest, none))
        .containsExactly("requeued: 1\n", "requeued: 2\n", "requeued: 0\n");
    assertThat(broker.values("jobs")).isEqualTo(numbers(0, 3).repeat(2));
    assertThat(broker.done("consume", "jobs", "--headers")).doesNotContain("__dlq");
    try (Admin kafka = Admin.create(Map.of("bootstrap.servers", broker.kafka()))) {
      assertThat(kafka.listTransactions().all().get())
          .anyMatch(each -> each.transactionalId().equals("jobs.requeue"));
    }
  }

  @Test
  void shouldRequeueFromTheOriginWhatWasNotCopied() throws Exception {
    // given
    fill("bare", 2);
    broker.done(
        "queue",
        "set",
        "bare",
        "errors.deadletterqueue.copy.record.enable=false",
        "--dead-letter-topic",
        "bare.dead");
    work("bare", 2, AcknowledgeType.REJECT);
    awaitFigure("bare", "dead", 2);
    try (AdminSession session = AdminSession.of(Map.of("bootstrap.servers", broker.address()))) {
      AdminSession.await(session.admin().deleteRecords(TopicPartition.of("bare", 0), 1));
    }

    // when
    CommandResult refused = broker.talk("queue", "requeue", "bare");
    CommandResult skipped = broker.talk("queue", "requeue", "bare", "--skip-missing");

    // then
    assertThat(refused.exitCode()).isEqualTo(1);
    assertThat(refused.err()).contains("offset 0 of bare-0 is gone; --skip-missing");
    assertThat(skipped.err()).contains("left out: ");
    assertThat(skipped.out()).isEqualTo("requeued: 1\n");
    assertThat(broker.values("bare")).isEqualTo("n1\nn1\n");
  }

  @Test
  void shouldRequeueARecordWithoutItsInvalidDueTime() throws Exception {
    // given
    broker.done("topic", "create", "timed", "--partitions", "1");
    broker.done(
        "queue", "set", "timed", "share.schedule.enable=true", "--dead-letter-topic", "timed.dead");
    try (BlockingProducer producer =
        BlockingProducer.open(Map.of("bootstrap.servers", broker.address()))) {
      producer
          .send(
              ProducerRecord.ofText("timed", null, "bad")
                  .withHeaders(List.of(RecordHeader.ofText("deliver-at", "soon"))))
          .get();
      producer.send(ProducerRecord.ofText("timed", null, "good")).get();
    }
    assertThat(work("timed", 1, AcknowledgeType.ACCEPT)).containsExactly("good");
    awaitFigure("timed", "dead", 1);

    // when
    broker.done("queue", "requeue", "timed");

    // then
    assertThat(work("timed", 1, AcknowledgeType.ACCEPT)).containsExactly("bad");
  }

  @Test
  @LongRun
  void shouldKeepDeadLettersOutOfACompactedTopic() throws Exception {
    // given
    fill("kept", 1);
    broker.done("queue", "set", "kept", "--dead-letter-topic", "kept.dead");
    broker.deleting("topic", "alter", "kept.dead", "--config", "cleanup.policy=compact");
    assertThat(broker.talk("queue", "set", "other", "--dead-letter-topic", "kept.dead").err())
        .contains("is compacted");

    // when
    work("kept", 1, AcknowledgeType.REJECT);

    // then
    awaitText("/v1/queues/kept", "is compacted, which would remove dead letters");
    broker.done("topic", "alter", "kept.dead", "--config", "cleanup.policy=delete");
    awaitText("/v1/topics/kept.dead/records?partition=0&offset=0", "a worker rejected the record");
  }

  @Test
  void shouldShowAQueueOverHttpAndSayWhyItStands() throws Exception {
    // given
    fill("web", 4);
    json("PATCH", "/v1/queues/web", "{'settings':{'errors.deadletterqueue.topic.name':'nowhere'}}");
    work("web", 1, AcknowledgeType.REJECT);

    // when
    JsonNode queue = json("GET", "/v1/queues/web", "");
    JsonNode group = json("GET", "/v1/groups/web", "");
    JsonNode listed = json("GET", "/v1/queues", "");
    JsonNode peeked = json("POST", "/v1/queues/web/peek", "{'maxRecords':2}");

    // then
    assertThat(queue.get("waiting").asText()).isEqualTo("3");
    assertThat(queue.get("moving").asText()).isEqualTo("1");
    assertThat(group.get("lag").asText()).isEqualTo("4");
    assertThat(listed.get("queues"))
        .anySatisfy(
            each -> assertThat(each.toString()).contains("\"name\":\"web\"", "\"lag\":\"4\""));
    assertThat(peeked.findValuesAsText("state")).containsExactly("moving", "waiting");
    awaitText("/v1/why?about=group+web", "Queue web cannot write its dead letters");
    awaitText(
        "/metrics", "millrace_queue_lag_records{group=\"web\",state=\"waiting\",topic=\"web\"} 3");
    awaitText("/metrics", "millrace_group_lag_records{group=\"web\",topic=\"web\"} 4");
    assertThat(send("POST", "/v1/queues/web/purge", "{}").statusCode()).isEqualTo(400);
    assertThat(send("POST", "/v1/queues/web/purge", "{'topic':'web','offset':1}").body())
        .contains("an offset needs its topic and partition");
    assertThat(send("PATCH", "/v1/queues/web", "{'settings':{'share.order':'random'}}").body())
        .contains("share.order", "INVALID_CONFIG");
    assertThat(
            json("POST", "/v1/queues/web/purge", "{'topic':'web','partition':0,'offset':'3'}")
                .get("purged")
                .asText())
        .isEqualTo("1");
    assertThat(
            json("POST", "/v1/groups/web/positions", "{'topic':'web','to':'latest'}")
                .findValuesAsText("from"))
        .containsExactly("0");
    assertThat(json("GET", "/v1/queues/web", "").get("lag").asText()).isEqualTo("0");
  }

  @Test
  void shouldBringADeadLetterBackByOnlyOneOfBothCommands() throws Exception {
    // given
    broker.done("topic", "create", "both", "--partitions", "1", "--config", "retention.ms=-1");
    json("POST", "/v1/topics/both/records", "[{'value':'a'},{'value':'b'},{'value':'c'}]");
    JsonNode taken = take("both", "both");
    take("billing", "both");
    assertThat(broker.done("queue", "set", "both", "--dead-letter-topic", "both.dead"))
        .contains("retention.ms=-1, as in", "max.message.bytes: the brokers' default");
    answer("both", taken, "reject");
    awaitFigure("both", "dead", 3);
    awaitText("/v1/why?about=group+both", "3 dead letters can be delivered again");

    // when
    String chosen =
        broker.done(
            "queue", "redeliver", "both", "--topic", "both", "--partition", "0", "--offset", "0");
    answer("both", take("both", "both"), "accept");
    CommandResult requeued = broker.talk("queue", "requeue", "both", "--max", "1");
    JsonNode rest = json("POST", "/v1/queues/both/redeliver", "{'all':true}");

    // then
    assertThat(chosen).isEqualTo("redelivered: 1\n");
    assertThat(requeued.err()).contains("redelivered or purged: 1", "again too: billing;");
    assertThat(rest.get("redelivered").asText()).isEqualTo("1");
    assertThat(broker.values("both")).isEqualTo("a\nb\nc\nb\n");
    assertThat(json("POST", "/v1/queues/both/peek", "{}").findValuesAsText("offset"))
        .containsExactly("2", "3", "4"); // The last is the marker of the commit.
    assertThat(
            broker.done(
                "group", "reset", "both", "--topic", "both", "--shift-by", "1", "--dry-run"))
        .contains("drops 1 unfinished record,");
    assertThat(
            json(
                    "POST",
                    "/v1/groups/both/positions",
                    "{'topic':'both','to':'latest','validateOnly':true}")
                .get("message")
                .asText())
        .contains("drops 3 unfinished records");
  }

  @Test
  @LongRun
  void shouldNameALetterThatCannotBeRequeuedAndLeaveItToRedeliver() throws Exception {
    // given
    broker.done(
        "topic", "create", "large", "--partitions", "1", "--config", "max.message.bytes=2000");
    broker.done(
        "topic", "create", "large.dead", "--partitions", "1", "--config", "max.message.bytes=2000");
    broker.done("queue", "set", "large", "--dead-letter-topic", "large.dead");
    String large = "x".repeat(9_000);
    try (BlockingProducer producer =
        BlockingProducer.open(
            Map.of("bootstrap.servers", broker.address(), "compression.type", "gzip"))) {
      producer.send(ProducerRecord.ofText("large", null, large)).get();
      producer.send(ProducerRecord.ofText("large", null, "small")).get();
    }
    answer("large", take("large", "large"), "reject");
    awaitFigure("large", "dead", 2);
    broker.done("topic", "alter", "large", "--config", "max.message.bytes=90");

    // when
    CommandResult skipped = broker.talk("queue", "requeue", "large", "--skip-missing");

    // then
    assertThat(broker.values("large.dead")).startsWith(large);
    assertThat(skipped.err()).contains("offset 0 of large.dead-0 cannot be written");
    assertThat(skipped.out()).isEqualTo("requeued: 1\n");
    assertThat(broker.done("queue", "peek", "large", "--dead"))
        .hasLineCount(2)
        .containsPattern("large +0 +0 +dead");
  }

  @Test
  @LongRun
  void shouldRequeueNoRecordOfALaterTopicAndNoAbortedOne() throws Exception {
    // given
    fill("anew", 1);
    broker.done(
        "queue",
        "set",
        "anew",
        "share.isolation.level=read_uncommitted",
        "errors.deadletterqueue.copy.record.enable=false",
        "--dead-letter-topic",
        "anew.dead");
    answer("anew", take("anew", "anew"), "reject");
    awaitFigure("anew", "dead", 1);
    broker.deleting("topic", "delete", "anew");
    fill("anew", 1);
    answer("anew", take("anew", "anew"), "accept");
    try (var producer =
        new KafkaProducer<>(
            Map.<String, Object>of("bootstrap.servers", broker.kafka(), "transactional.id", "shop"),
            new StringSerializer(),
            new StringSerializer())) {
      producer.initTransactions();
      producer.beginTransaction();
      producer
          .send(new org.apache.kafka.clients.producer.ProducerRecord<>("anew", "aborted"))
          .get();
      answer("anew", take("anew", "anew"), "reject");
      awaitFigure("anew", "dead", 1);
      producer.abortTransaction();
    }
    awaitText("/v1/queues/anew", "\"endOffset\":\"3\"");

    // when
    CommandResult skipped = broker.talk("queue", "requeue", "anew", "--skip-missing");

    // then
    assertThat(skipped.err())
        .contains("offset 0 of anew-0 is gone", "is of an aborted transaction");
    assertThat(skipped.out()).isEqualTo("requeued: 0\n");
  }

  @Test
  void shouldLetRetentionTakeOnlyWhatTheQueueHasFinished() throws Exception {
    // given
    json("PATCH", "/v1/queues/held", "{'settings':{'share.order':'key'}}");
    broker.done(
        "topic",
        "create",
        "held",
        "--partitions",
        "1",
        "--config",
        "retention.ms=1",
        "--config",
        "queue.retention.ms=36000000",
        "--config",
        "segment.bytes=1024",
        "--config",
        "flush.ms=0");
    long nineHoursAgoMs = System.currentTimeMillis() - Duration.ofHours(9).toMillis();
    for (int i = 0; i < 3; i++) {
      json(
          "POST",
          "/v1/topics/held/records",
          "{'key':'k','value':'%s','timestampMs':'%s'}".formatted("x".repeat(600), nineHoursAgoMs));
    }

    // when
    answer("held", take("held", "held"), "accept");

    // then
    awaitText("/v1/topics/held", "\"startOffset\":\"1\"");
    awaitText("/v1/why?about=group+held", "offset 1 is unfinished, and retention may delete it");
    assertThat(take("held", "held").findValuesAsText("offset")).containsExactly("1");
  }

  @Test
  void shouldLetTheDefaultRetentionWaitOnceAQueueReads() throws Exception {
    // given
    json("PATCH", "/v1/queues/unasked", "{'settings':{'share.order':'key'}}");
    broker.done("topic", "create", "unread", "--partitions", "1");
    broker.done(
        "topic", "create", "chosen", "--partitions", "1", "--config", "retention.ms=3600000");
    broker.done("topic", "create", "unasked", "--partitions", "1");

    // when
    for (String topic : List.of("chosen", "unasked")) {
      json("POST", "/v1/topics/" + topic + "/records", "{'value':'job'}");
      take("unasked", topic);
    }

    // then
    awaitText("/v1/topics/unasked", "3888000000");
    assertThat(broker.done("topic", "describe", "chosen")).doesNotContain("3888000000");
    assertThat(broker.done("topic", "describe", "unread")).doesNotContain("3888000000");
    broker.done("config", "set", "queue.auto.retention.ms=1234567890");
    json("POST", "/v1/topics/unread/records", "{'value':'job'}");
    take("unasked", "unread");
    awaitText("/v1/topics/unread", "1234567890");
  }

  private static JsonNode take(String queue, String topic) throws Exception {
    return json(
            "POST",
            "/v1/queues/" + queue + "/take",
            "{'topics':['%s'],'maxRecords':10,'waitMs':20000}".formatted(topic))
        .get("records");
  }

  private static void answer(String queue, JsonNode records, String type) throws Exception {
    for (JsonNode each : records) {
      json(
          "POST",
          "/v1/queues/" + queue + "/acknowledge",
          "{'items':[{'topic':%s,'partition':0,'first':%s,'deliveryCount':%s,'type':'%s'}]}"
              .formatted(each.get("topic"), each.get("offset"), each.get("deliveryCount"), type));
    }
  }

  @Test
  void shouldShowWhyAJobDiedWithoutADeadLetterTopic() throws Exception {
    // given
    fill("died", 1);
    broker.done("queue", "set", "died", "share.delivery.count.limit=1");

    // when
    try (JobWorker worker =
        JobWorker.start(
            Map.of("bootstrap.servers", broker.address(), "group.id", "died"),
            List.of("died"),
            1,
            job -> {
              throw new IllegalStateException("no mail", new IOException("refused\n7\tx"));
            })) {
      Await.until(
          () -> {
            Await.require(worker.metrics().errors() == 1, "the job has not run");
            return true;
          });
    }

    // then
    String reason = "no mail; caused by java.io.IOException: refused 7";
    assertThat(broker.talk("queue", "peek", "died", "--dead").err())
        .contains("died-0@0 failed", reason);
    assertThat(broker.done("queue", "peek", "died", "--dead", "--output", "json")).contains(reason);
  }

  @Test
  @LongRun
  void shouldReportDueTimesOnlyForTheQueueThatIgnoresThem() {
    // given
    fill("early", 3);
    broker.done("queue", "create", "timely", "--topic", "early", "share.schedule.enable=true");
    broker.pass(
        utf8("reminder"),
        "produce",
        "early",
        "--header",
        "deliver-at=" + (System.currentTimeMillis() + 3_600_000));

    // when
    work("early", 3, AcknowledgeType.ACCEPT);
    broker.done("consume", "early", "--queue", "early");

    // then
    Await.until(
        () -> {
          String why = broker.talk("why", "group", "early").out();
          Await.require(why.contains("offset 3 has a deliver-at"), why);
          return true;
        });
    assertThat(broker.talk("why", "group", "timely").out()).doesNotContain("deliver-at");
    assertThat(broker.done("queue", "delete", "timely", "--dry-run")).contains("not deleted");
    assertThat(broker.done("queue", "delete", "timely")).contains("deleted: timely");
  }

  @ParameterizedTest
  @ValueSource(strings = {"queue", "group"})
  void shouldNameTheSettingsThatOutlastADeletion(String command) throws Exception {
    // given
    String name = "outlasting-" + command;
    String setting = "share.delivery.count.limit=2";
    broker.done("topic", "create", name);
    broker.done("queue", "create", name, "--topic", name, setting);

    // when
    CommandResult deleted = deleteWhenEmpty(command, name);
    CommandResult created = broker.talk("queue", "create", name, "--topic", name);
    broker.done("queue", "unset", name, "share.delivery.count.limit");

    // then
    assertThat(deleted.out())
        .startsWith("deleted: " + name + "\n")
        .contains(setting, "millrace queue unset " + name + " share.delivery.count.limit");
    assertThat(created.out()).contains(setting);
    assertThat(deleteWhenEmpty(command, name).out()).isEqualTo("deleted: " + name + "\n");
  }

  private CommandResult deleteWhenEmpty(String command, String name) {
    return Await.until(
        () -> {
          CommandResult result = broker.talk(command, "delete", name);
          Await.require(result.exitCode() == 0, result.err());
          return result;
        });
  }
}
