package io.millrace.endpoint.kafka;

import static io.millrace.endpoint.kafka.KafkaBroker.await;
import static io.millrace.endpoint.kafka.KafkaCluster.until;
import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.testing.LongRun;
import io.millrace.testing.TestAccess;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Properties;
import org.apache.kafka.clients.admin.AlterConfigOp;
import org.apache.kafka.clients.admin.ConfigEntry;
import org.apache.kafka.clients.admin.GroupListing;
import org.apache.kafka.clients.admin.NewPartitions;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The copies of groups and queues, across a restart of the cluster that makes them. */
class LinkGroupsIT {
  private static final ConfigResource WORKERS =
      new ConfigResource(ConfigResource.Type.GROUP, "workers");
  private static final String DEAD_LETTERS = "errors.deadletterqueue.topic.name";

  @TempDir Path folder;

  @Test
  void shouldCopyQueuesAndFollowARewindDuringARestart() {
    try (KafkaBroker source = broker("east");
        LinkSite east = site(source)) {
      // given
      east.create("jobs", 1, Map.of());
      east.write("jobs", "a", "b", "c");
      east.commit("billing", "jobs", 3);
      east.commit("trial", "jobs", 1);
      startQueueAt(east, 2);
      await(east.admin().createPartitions(Map.of("jobs", NewPartitions.increaseTo(2))).all());
      setOfQueue(east, "share.order", "key");
      setOfQueue(east, DEAD_LETTERS, "failed");
      try (KafkaBroker target = broker("west");
          LinkSite west = site(target)) {
        west.link("old", east, "--prefix e. --groups-exclude tr.*,other");
        west.awaitCommitted("billing", "e.jobs", 3);
        west.awaitQueue("workers", new TopicPartition("e.jobs", 0), 2);
        west.awaitQueue("workers", new TopicPartition("e.jobs", 1), 0);
        west.command("queue describe workers");
      }

      // when
      east.commit("billing", "jobs", 1);
      startQueueAt(east, 1);

      // then
      try (KafkaBroker target = broker("west");
          LinkSite west = site(target)) {
        west.awaitCommitted("billing", "e.jobs", 1);
        west.awaitQueue("workers", new TopicPartition("e.jobs", 0), 1);
        awaitOfQueue(west, "share.order", "key");
        awaitOfQueue(west, DEAD_LETTERS, "e.failed");
        assertThat(await(west.admin().listGroups().all()))
            .extracting(GroupListing::groupId)
            .containsExactlyInAnyOrder("billing", "workers");
      }
    }
  }

  @Test
  void shouldNameAQueueThatHasOnlySettingsAndCopyNoAclOfAnOwnGroup() {
    try (KafkaBroker source = broker("east");
        KafkaBroker target = broker("west");
        LinkSite east = site(source);
        LinkSite west = site(target)) {
      // given
      east.create("jobs", 1, Map.of());
      east.write("jobs", "a");
      setOfQueue(east, "share.order", "key");
      awaitOfQueue(east, "share.order", "key");
      east.command("acl add ann read jobs");
      east.command("acl add ann read group:audit");
      west.create("payroll", 1, Map.of());
      west.commit("audit", "payroll", 0);

      // when
      west.link("old", east, "--topics jobs");
      west.awaitValues("jobs", "a");

      // then
      assertThat(west.command("link promote old --dry-run"))
          .contains("left out: queue workers: it has only settings");
      assertThat(west.tryCommand("link copy-acls old").err())
          .contains("group 'audit' here: it reads a topic");
      assertThat(west.command("acl list")).doesNotContain("audit");
    }
  }

  @Test
  @LongRun
  void shouldCopyNoAclOfANameInUseHereUntilItIsAddedByHand() {
    try (KafkaBroker source = broker("east");
        KafkaBroker target = broker("west");
        LinkSite east = site(source);
        LinkSite west = site(target);
        KafkaProducer<String, String> producer = west.producer(Map.of("transactional.id", "pay"));
        KafkaConsumer<String, String> member = memberWithoutCommits(west)) {
      // given
      east.create("jobs", 1, Map.of());
      east.write("jobs", "a");
      east.command("acl add ann read jobs");
      east.command("acl add ann read group:audit");
      east.command("acl add ann write transactional-id:pay");
      west.create("payroll", 1, Map.of());
      west.write("payroll", "a");
      producer.initTransactions();
      member.subscribe(List.of("payroll"));
      until("the member reads", () -> !member.poll(Duration.ofMillis(50)).isEmpty());
      west.link("old", east, "--topics jobs");
      west.awaitValues("jobs", "a");

      // when // then
      assertThat(west.tryCommand("link copy-acls old").err())
          .contains("group 'audit' here: it reads a topic");
      west.command("acl add ann read group:audit");
      until(
          "the transactional id is refused",
          () -> west.tryCommand("link copy-acls old").err().contains("transactional id 'pay'"));
      assertThat(west.command("acl list")).doesNotContain("jobs", "pay");
      west.command("acl add ann write transactional-id:pay");
      until("the rest is copied", () -> west.tryCommand("link copy-acls old").exitCode() == 0);
    }
  }

  @Test
  @LongRun
  void shouldKeepAPurgeOfAQueuesCopyAndNameItAtAFailover() {
    try (KafkaBroker target = broker("west");
        LinkSite west = site(target)) {
      // given
      try (KafkaBroker source = broker("east");
          LinkSite east = site(source)) {
        east.create("jobs", 1, Map.of());
        east.write("jobs", "a", "b", "c");
        startQueueAt(east, 1);
        west.link("old", east, "--topics jobs");
        west.awaitValues("jobs", "a", "b", "c");
        west.awaitQueue("workers", new TopicPartition("jobs", 0), 1);
        west.command("queue purge workers --topic jobs --partition 0 --offset 1");
        west.awaitDescription("old", "group workers: offsets not copied");
      }
      west.awaitDescription("old", "problem: ");

      // when
      String report = west.command("link failover old");

      // then
      assertThat(report).containsOnlyOnce("group workers: offsets not copied");
      assertThat(west.command("consume jobs --queue workers")).isEqualTo("0@2\tc\tc\n");
    }
  }

  @Test
  @LongRun
  void shouldSayHowManyFinishedJobsRunAgain() {
    String warning = "about 2 finished jobs will run again here";
    try (KafkaBroker target = broker("west");
        LinkSite west = site(target)) {
      // given
      try (KafkaBroker source = broker("east");
          LinkSite east = site(source)) {
        east.create("jobs", 1, Map.of());
        east.write("jobs", "a", "b", "c", "d", "e");
        startQueueAt(east, 1);
        east.command("queue purge workers --topic jobs --partition 0 --offset 2");
        east.command("queue purge workers --topic jobs --partition 0 --offset 3");
        west.link("old", east, "--topics jobs");
        west.awaitDescription("old", warning);
        assertThat(west.command("link promote old --dry-run"))
            .contains("note: queue workers", warning);
        assertThat(west.tryCommand("why").out()).doesNotContain("is not copying all");
      }
      west.awaitDescription("old", "problem: ");

      // when
      String report = west.command("link failover old");

      // then
      assertThat(report).containsOnlyOnce(warning);
      assertThat(west.command("consume jobs --queue workers"))
          .as("two waiting, two again")
          .hasLineCount(4);
    }
  }

  @Test
  @LongRun
  void shouldSayAtAFailoverThatARestartHasForgottenWhatWasCopied() {
    // given
    try (KafkaBroker source = broker("east");
        KafkaBroker target = broker("west");
        LinkSite east = site(source);
        LinkSite west = site(target)) {
      east.create("jobs", 1, Map.of());
      east.write("jobs", "a");
      west.link("old", east, "--topics jobs");
      west.awaitValues("jobs", "a");
    }

    try (KafkaBroker target = broker("west");
        LinkSite west = site(target)) {
      // when
      String report = west.command("link failover old");

      // then
      assertThat(report).contains("it is not known which offsets were copied");
    }
  }

  private static KafkaConsumer<String, String> memberWithoutCommits(LinkSite site) {
    Properties all = new Properties();
    all.putAll(site.client());
    all.put("group.id", "audit");
    all.put("enable.auto.commit", "false");
    all.put("auto.offset.reset", "earliest");
    return new KafkaConsumer<>(all, new StringDeserializer(), new StringDeserializer());
  }

  private KafkaBroker broker(String name) {
    return new KafkaBroker(
        folder.resolve(name),
        TestAccess.reporting(
            "tcp.port",
            "0",
            "offsets.topic.num.partitions",
            "1",
            "group.initial.rebalance.delay.ms",
            "0"));
  }

  private static LinkSite site(KafkaBroker broker) {
    return new LinkSite(broker.client(), broker.tcpPort());
  }

  private static void startQueueAt(LinkSite site, long offset) {
    await(
        site.admin()
            .alterShareGroupOffsets("workers", Map.of(new TopicPartition("jobs", 0), offset))
            .all());
  }

  private static void setOfQueue(LinkSite site, String name, String value) {
    await(
        site.admin()
            .incrementalAlterConfigs(
                Map.of(
                    WORKERS,
                    List.of(
                        new AlterConfigOp(new ConfigEntry(name, value), AlterConfigOp.OpType.SET))))
            .all());
  }

  private static void awaitOfQueue(LinkSite site, String name, String value) {
    until(
        name + " is " + value,
        () ->
            value.equals(
                await(site.admin().describeConfigs(List.of(WORKERS)).all())
                    .get(WORKERS)
                    .get(name)
                    .value()));
  }
}
