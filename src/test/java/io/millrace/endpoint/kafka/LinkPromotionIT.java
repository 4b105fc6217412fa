package io.millrace.endpoint.kafka;

import static io.millrace.endpoint.kafka.KafkaBroker.await;
import static io.millrace.endpoint.kafka.KafkaCluster.until;
import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.cli.CommandResult;
import io.millrace.testing.LongRun;
import io.millrace.testing.TestAccess;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Properties;
import java.util.concurrent.CompletableFuture;
import org.apache.kafka.clients.admin.NewPartitions;
import org.apache.kafka.clients.admin.RecordsToDelete;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The things that a promotion waits for, or names, so that nothing is lost unnoticed. */
class LinkPromotionIT {
  @TempDir static Path folder;
  private static KafkaBroker eastBroker;
  private static KafkaBroker westBroker;
  private static LinkSite east;
  private static LinkSite west;

  @BeforeAll
  static void start() {
    eastBroker = broker("east");
    westBroker = broker("west");
    east = new LinkSite(eastBroker.client(), eastBroker.tcpPort());
    west = new LinkSite(westBroker.client(), westBroker.tcpPort());
  }

  private static KafkaBroker broker(String name) {
    return new KafkaBroker(
        folder.resolve(name),
        TestAccess.reporting(
            "tcp.port", "0", "offsets.topic.num.partitions", "2", "log.cleaner.backoff.ms", "100"));
  }

  @AfterAll
  static void stop() {
    east.close();
    west.close();
    westBroker.close();
    eastBroker.close();
  }

  private static KafkaConsumer<String, String> member(
      LinkSite site, String group, String... topics) {
    Properties all = new Properties();
    all.putAll(site.client());
    all.putAll(
        Map.of("group.id", group, "group.protocol", "consumer", "enable.auto.commit", "false"));
    all.put("allow.auto.create.topics", "false");
    KafkaConsumer<String, String> member =
        new KafkaConsumer<>(all, new StringDeserializer(), new StringDeserializer());
    member.subscribe(List.of(topics));
    until(
        group + " has a member",
        () -> {
          member.poll(Duration.ofMillis(50));
          return !member.assignment().isEmpty();
        });
    return member;
  }

  @Test
  @LongRun
  void shouldWaitForAGroupThatHasMembersHere() throws Exception {
    // given
    east.create("held", 1, Map.of());
    east.write("held", "a", "b");
    east.commit("both", "held", 2);
    west.create("other", 1, Map.of());
    KafkaConsumer<String, String> member = member(west, "both", "other", "held");
    west.link("held", east, "--topics held");

    // when
    CompletableFuture<String> promoted = promote("held");

    // then
    west.awaitDescription("held", "waits: group 'both' has members here");
    assertThat(west.command("link describe held")).contains("group both: offsets not copied");
    member.close();
    assertThat(promoted.get()).contains("the offsets of 1 groups were copied");
    west.awaitCommitted("both", "held", 2);
  }

  @Test
  @LongRun
  void shouldCopyTheOffsetsOfAGroupWhoseMembersReadOtherTopics() {
    // given
    east.create("unread", 1, Map.of());
    east.write("unread", "a", "b");
    east.commit("busy", "unread", 2);
    west.create("elsewhere", 1, Map.of());
    try (KafkaConsumer<String, String> member = member(west, "busy", "elsewhere")) {
      west.link("unread", east, "--topics unread");

      // when
      String promoted = west.command("link promote unread");

      // then
      assertThat(promoted).contains("the offsets of 1 groups were copied");
      west.awaitCommitted("busy", "unread", 2);
      assertThat(member.assignment()).containsExactly(new TopicPartition("elsewhere", 0));
    }
  }

  @Test
  @LongRun
  void shouldCountOnlyTheGroupsOfThePromotedTopics() {
    // given
    east.create("first", 1, Map.of());
    east.create("second", 1, Map.of());
    east.commit("of-second", "second", 0);
    west.link("staged", east, "--topics first,second");
    west.awaitDescription("staged", "offsets of 1 groups");

    // when
    String promoted = west.command("link promote staged --topic first");

    // then
    assertThat(promoted).contains("no group's offsets were copied");
  }

  @Test
  void shouldNotCountAGroupWhoseNameIsThatOfAQueueHere() {
    // given
    east.create("named", 1, Map.of());
    east.write("named", "a", "b");
    east.commit("taken", "named", 1);
    east.commit("free", "named", 2);
    west.create("jobs", 1, Map.of());
    await(
        west.admin()
            .alterShareGroupOffsets("taken", Map.of(new TopicPartition("jobs", 0), 0L))
            .all());

    // when
    west.link("named", east, "--topics named");

    // then
    west.awaitDescription("named", "Group taken is a share group");
    west.awaitCommitted("free", "named", 2);
    assertThat(west.command("link describe named")).contains("offsets of 1 groups");
  }

  @Test
  void shouldWaitForAGroupThatStillReadsAtTheSource() throws Exception {
    // given
    east.create("read", 1, Map.of());
    east.write("read", "a", "b");
    KafkaConsumer<String, String> member = member(east, "slow", "read");
    TopicPartition first = new TopicPartition("read", 0);
    member.commitSync(Map.of(first, new OffsetAndMetadata(1, "kept")));
    west.link("read", east, "--topics read");
    west.command("link alter read --set promotion.quiet.ms=3600000");

    // when
    CompletableFuture<String> promoted = promote("read");

    // then
    west.awaitDescription("read", "waits: group 'slow' still reads at the source");
    member.commitSync(Map.of(first, new OffsetAndMetadata(2, "kept")));
    member.close();
    west.awaitDescription("read", "must have had no write");
    west.command("link alter read --set promotion.quiet.ms=0");
    assertThat(promoted.get()).contains("promoted read");
    west.awaitCommitted("slow", "read", 2);
  }

  @Test
  void shouldNameRecordsThatWereDeletedDuringAPause() {
    // given
    east.create("gap", 1, Map.of());
    east.write("gap", "a");
    west.link("gap", east, "--topics gap");
    west.awaitValues("gap", "a");
    west.command("link pause gap");
    east.write("gap", "b", "c");
    await(
        east.admin()
            .deleteRecords(Map.of(new TopicPartition("gap", 0), RecordsToDelete.beforeOffset(2)))
            .all());

    // when
    CommandResult promoted = west.tryCommand("link promote gap");

    // then
    assertThat(promoted.exitCode()).isEqualTo(5);
    assertThat(promoted.out())
        .startsWith("promoted gap; of what the source shows, 1 with missed records")
        .contains("gap-0: the source had deleted offsets 1 to 1", "no group's offsets were copied");
  }

  @Test
  void shouldNoteThatTheFirstRecordsWereDeletedBeforeTheyWereCopied() {
    // given
    east.create("head", 1, Map.of());
    west.link("head", east, "--topics head");
    west.command("link pause head");
    east.write("head", "a", "b");
    await(
        east.admin()
            .deleteRecords(Map.of(new TopicPartition("head", 0), RecordsToDelete.beforeOffset(1)))
            .all());

    // when
    String promoted = west.command("link promote head");

    // then
    assertThat(promoted).contains("note: 1 topics lack their first offsets");
  }

  @Test
  @LongRun
  void shouldNameTheCopiesOfAGroupAndAQueueThatAreDeletedAtTheSource() {
    // given
    east.create("events", 1, Map.of());
    east.write("events", "a", "b");
    east.commit("report", "events", 1);
    startQueue(east, "mail", "events", 1);
    west.link("events", east, "--topics events");
    west.awaitDescription("events", "offsets of 2 groups");
    west.awaitCommitted("report", "events", 1);
    west.awaitQueue("mail", new TopicPartition("events", 0), 1);
    west.command("queue describe mail"); // Looking at a queue is no reading.
    try (KafkaConsumer<String, String> member = member(west, "own", "events")) {
      member.commitSync(Map.of(new TopicPartition("events", 0), new OffsetAndMetadata(2)));
    }

    // when
    await(east.admin().deleteConsumerGroups(List.of("report")).all());
    await(east.admin().deleteShareGroups(List.of("mail")).all());

    // then
    assertThat(west.tryCommand("link promote events --dry-run").out())
        .contains("different: group report: it would skip", "different: queue mail: it would skip")
        .doesNotContain("group own");
    assertThat(west.command("link promote events --accept group:report --accept queue:mail"))
        .startsWith("promoted events");
  }

  @Test
  @LongRun
  void shouldKeepAnotherLinkOffTheQueuesAndGroupsOfPromotedTopics() {
    // given
    east.create("moved", 1, Map.of());
    east.commit("audit", "moved", 0);
    startQueue(east, "workers", "moved", 0);
    west.link("moved", east, "--topics moved");
    west.command("link promote moved");
    west.command("link delete moved");
    east.create("next", 1, Map.of());
    east.command("acl add ann read next");
    east.command("acl add ann read group:audit");
    east.command("queue set workers share.delivery.count.limit=2");
    startQueue(east, "workers", "next", 0);

    // when
    west.link("next", east, "--topics next --groups audit");

    // then
    assertThat(west.tryCommand("link copy-acls next").err())
        .contains("group 'audit' here: it reads a topic");
    west.tryCommand("link alter next --groups workers");
    west.awaitDescription("next", "a queue of this name reads other topics here");
  }

  @Test
  @LongRun
  void shouldStopGoingBackIfADeletionHasExpiredSinceThePromotion() {
    // given
    east.create(
        "users",
        1,
        Map.of(
            "cleanup.policy", "compact",
            "segment.ms", "100",
            "min.cleanable.dirty.ratio", "0",
            "delete.retention.ms", "1500"));
    east.write("users", "ann");
    west.link("users", east, "--topics users");
    west.command("link promote users");
    try (KafkaProducer<String, String> producer = west.producer(Map.of())) {
      await(producer.send(new ProducerRecord<>("users", "ann", null)));
      until(
          "the deletion has expired",
          () -> {
            await(producer.send(new ProducerRecord<>("users", "bob", "bob")));
            return west.read("users").stream().noneMatch(record -> record.contains("ann="));
          });
    }

    // when
    east.link("users", west, "--topics users --reuse");

    // then
    east.awaitDescription("users", "longer than delete.retention.ms");
  }

  @Test
  @LongRun
  void shouldMoveNoReaderPastRecordsThatOnlyTheOldSiteHas() {
    // given
    east.create("forked", 1, Map.of());
    east.write("forked", "both");
    west.link("forked", east, "--topics forked");
    west.awaitValues("forked", "both");
    west.command("link failover forked");
    east.write("forked", "old");
    east.commit("billing", "forked", 1);
    west.write("forked", "new", "newer");
    west.commit("billing", "forked", 3);

    // when
    east.link("forked", west, "--topics forked --reuse");

    // then
    east.awaitDescription("forked", "offsets 1 to 1 here are not in the source's log");
    east.awaitCommitted("billing", "forked", 1);
  }

  @Test
  void shouldTakeAListOfTopicsAndNameThoseThatTheSourceDoesNotShow() {
    // given
    east.create("listed", 1, Map.of());

    // when
    String some = west.link("some", east, "--topics listed,hidden");
    west.link("none", east, "--topics hidden");

    // then
    assertThat(some).contains("it copies listed", "hidden: not copied: the source has no such");
    assertThat(west.tryCommand("link promote none").err()).contains("has no mirror to promote");
  }

  @Test
  @LongRun
  void shouldNameNewPartitionsAndTopicsThatAreWrittenAfterwards() {
    // given
    east.create("late", 1, Map.of());
    east.create("__late", 1, Map.of());
    assertThat(west.link("late", east, "--topics .*late.*")).contains("__late: left out: ");
    assertThat(west.command("link promote late")).contains("left out: topic __late: ");

    // when
    await(east.admin().createPartitions(Map.of("late", NewPartitions.increaseTo(2))).all());
    try (KafkaProducer<String, String> producer = east.producer(Map.of())) {
      await(producer.send(new ProducerRecord<>("late", 1, "a", "a")));
    }
    east.create("later", 1, Map.of());
    east.write("later", "a");

    // then
    west.awaitDescription("late", "late: the source is still written to");
    west.awaitDescription("late", "later: the source has records in this topic");
    assertThat(west.tryCommand("link promote late --dry-run").out())
        .contains(
            "different: topic later: ",
            "different: partition late-1: the source got offsets 0 to 0");
  }

  @Test
  @LongRun
  void shouldAskTheSourceWhatTheFailoverOfAPausedLinkMisses() {
    // given
    east.create("paused", 2, Map.of());
    east.write("paused", "a");
    west.link("paused", east, "--topics paused");
    west.awaitValues("paused", "a");
    west.command("link pause paused");
    east.write("paused", "b", "c");

    // when
    String told = west.command("link failover paused");

    // then
    assertThat(told)
        .contains("from offset 1 on, at least 2")
        .containsPattern("paused-1 .* none known");
  }

  @Test
  @LongRun
  void shouldNameTheWayOutForAMirrorWhoseSourceIsDeleted() {
    // given
    east.create("stays", 1, Map.of());
    east.create("goes", 1, Map.of());
    west.link("two", east, "--topics stays,goes");
    await(east.admin().deleteTopics(List.of("goes")).all());

    // when
    CommandResult refused = west.tryCommand("link promote two --timeout 5");

    // then
    refused.assertFailed(1, "'millrace link failover two --topic goes'");
    west.command("link failover two --topic goes");
    assertThat(west.command("link promote two")).startsWith("promoted stays; ");
  }

  @Test
  @LongRun
  void shouldNotMoveBackAQueueWhoseWorkersHaveReadHere() {
    // given
    east.create("tasks", 1, Map.of());
    east.write("tasks", "a", "b", "c");
    startQueue(east, "early", "tasks", 1);
    west.link("tasks", east, "--topics tasks");
    west.awaitQueue("early", new TopicPartition("tasks", 0), 1);
    west.awaitValues("tasks", "a", "b", "c");

    // when
    west.command("consume tasks --queue early");

    // then
    west.awaitDescription("tasks", "it has read tasks-0 up to offset 3 here, and up to 1");
  }

  private static void startQueue(LinkSite site, String queue, String topic, long offset) {
    await(
        site.admin()
            .alterShareGroupOffsets(queue, Map.of(new TopicPartition(topic, 0), offset))
            .all());
  }

  private static CompletableFuture<String> promote(String link) {
    return CompletableFuture.supplyAsync(
        () -> west.command("link promote " + link), task -> new Thread(task).start());
  }
}
