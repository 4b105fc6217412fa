package io.millrace.server;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.millrace.client.BlockingAdmin;
import io.millrace.client.BlockingConsumer;
import io.millrace.client.Consumer;
import io.millrace.client.RebalanceListener;
import io.millrace.client.StartPosition;
import io.millrace.client.Subscription;
import io.millrace.endpoint.Listener;
import io.millrace.model.TopicName;
import io.millrace.model.TopicPartition;
import io.millrace.testing.Await;
import io.millrace.testing.SettingPairs;
import io.millrace.testing.TestNodes;
import io.vertx.core.Vertx;
import io.vertx.core.json.JsonArray;
import io.vertx.core.json.JsonObject;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * The starts that {@code StoriesIT} does not cover: a member's own offsets, and queues. A queue
 * gets every job of its topics once, or reports that it was removed, whatever happens while its
 * workers are stopped.
 */
final class ReaderStartsIT {
  private static final int BATCH = 4;

  @TempDir private static Path folder;
  private static TestNodes nodes;
  private static Vertx vertx;
  private static BlockingAdmin admin;

  private enum Event {
    MORE_RECORDS,
    NEW_TOPIC,
    /** The reader adds a topic that is older than itself. */
    OLD_TOPIC,
    RECREATED_TOPIC,
    SPLIT,
    ADDED_PARTITION,
    /** Its first attempt names a topic that is created afterwards. */
    REFUSAL
  }

  @BeforeAll
  static void start() {
    nodes = TestNodes.start(folder, 1, Map.of());
    vertx = Vertx.vertx();
    admin = BlockingAdmin.open(Map.of("bootstrap.servers", nodes.addresses(Listener.TCP)));
  }

  @AfterAll
  static void stop() {
    admin.close();
    vertx.close().await();
    nodes.close();
  }

  @Test
  void shouldNeitherSkipNorRepeatWhateverHappensWhileAQueueIsStopped() {
    // given
    List<Case> cases = new ArrayList<>();
    for (Event event : Event.values()) {
      for (boolean deletes : List.of(false, true)) {
        cases.add(new Case(event, false, deletes, "c" + cases.size()));
        cases.add(new Case(event, true, deletes, "c" + cases.size()));
      }
    }
    forEach(cases, Case::visitAndLeave);

    // when half of the cases return to a new coordinator
    Map<Boolean, List<Case>> byRestart =
        cases.stream().collect(Collectors.partitioningBy(each -> cases.indexOf(each) % 4 % 3 == 0));
    forEach(byRestart.get(false), Case::visit);
    nodes.stop(List.of(1));
    nodes.start(List.of(1));
    forEach(byRestart.get(true), Case::visit);

    // then
    assertThat(cases.stream().flatMap(Case::violations)).isEmpty();
  }

  @Test
  void shouldKeepAMemberAtItsOwnOffsetInANewerTopicUnlessThatIsReplaced() throws Exception {
    // given a group that is older than two topics, and a member that never commits
    Case own = new Case(Event.REFUSAL, false, false, "own");
    Map<String, String> settings =
        SettingPairs.of(
            "bootstrap.servers",
            nodes.addresses(Listener.TCP),
            "group.id",
            "own",
            "enable.auto.commit",
            "false");
    Subscription both = Subscription.topics("own-a", "own-b");
    try (BlockingConsumer early = BlockingConsumer.open(settings)) {
      assertThatThrownBy(() -> early.subscribe(both)).hasMessageContaining("own-a");
    }
    own.create("own-a");
    own.create("own-b");
    Map<TopicPartition, Long> saved =
        Map.of(TopicPartition.of("own-a", 0), 3L, TopicPartition.of("own-b", 0), 3L);
    BlockingQueue<Map<TopicPartition, Long>> starts = new LinkedBlockingQueue<>();
    Consumer member =
        Consumer.create(vertx, settings)
            .rebalanceListener(
                new RebalanceListener() {
                  @Override
                  public void onAssigned(Map<TopicPartition, Long> positions) {
                    starts.add(positions);
                  }
                });
    member.subscribe(both.from(StartPosition.offsets(saved))).await();
    assertThat(next(starts, 2)).isEqualTo(saved);

    // when
    admin.deleteTopic(new TopicName("own-b"));
    own.create("own-b");
    assertThat(next(starts, 1)).isEqualTo(Map.of(TopicPartition.of("own-b", 0), 0L));
    nodes.stop(List.of(1));
    nodes.start(List.of(1));

    // then
    assertThat(next(starts, 2))
        .isEqualTo(Map.of(TopicPartition.of("own-a", 0), 3L, TopicPartition.of("own-b", 0), 0L));
    member.close().await();
  }

  @Test
  void shouldLetAQueueSkipANewTopicButNoAddedPartitionIfItsSettingSaysLatest() throws Exception {
    // given
    Case jobs = new Case(Event.NEW_TOPIC, false, false, "set");
    nodes
        .http(1)
        .call(
            "PATCH",
            "/v1/queues/set",
            JsonObject.of("settings", Map.of("share.auto.offset.reset", "latest")));
    jobs.create("set-a");
    ReaderVisit.work(nodes.http(1), "set", List.of("set-a"), false);

    // when
    jobs.create("set-b");
    admin.createPartitions(new TopicName("set-a"), 2);
    nodes
        .http(1)
        .post(
            "/v1/topics/set-a/records", JsonArray.of(JsonObject.of("partition", 1, "value", "x")));

    // then
    assertThat(ReaderVisit.work(nodes.http(1), "set", List.of("set-a", "set-b"), false).values)
        .containsExactly("x");
  }

  private static Map<TopicPartition, Long> next(
      BlockingQueue<Map<TopicPartition, Long>> starts, int partitions) {
    Map<TopicPartition, Long> found = new HashMap<>();
    Await.until(
        partitions + " assigned partitions",
        () -> {
          found.putAll(Objects.requireNonNullElse(starts.poll(), Map.of()));
          return found.size() == partitions;
        });
    return found;
  }

  private interface Step {
    void run(Case each) throws Exception;
  }

  private static void forEach(List<Case> cases, Step step) {
    Queue<Case> left = new ConcurrentLinkedQueue<>(cases);
    TestNodes.sideBySide(
        Collections.nCopies(8, left),
        queue -> {
          for (Case each = queue.poll(); each != null; each = queue.poll()) {
            try {
              step.run(each);
            } catch (Exception e) {
              throw new AssertionError(each.toString(), e);
            }
          }
          return queue;
        });
  }

  private static final class Written {
    private String value;
    private TopicPartition partition;
    private long offset;
    private boolean isDue;
    private boolean isDeleted;
  }

  /** One queue, with its two topics. */
  private static final class Case {
    private final boolean fromEarliest;
    private final Event event;
    private final boolean deletes;
    private final String name;
    private final String first;
    private final String second;
    private final List<Written> written = new ArrayList<>();
    private final Map<String, Integer> partitionCounts = new HashMap<>();
    private final Set<String> askedFor = new LinkedHashSet<>();
    private final List<ReaderVisit> visits = new ArrayList<>();

    Case(Event event, boolean fromEarliest, boolean deletes, String name) {
      this.fromEarliest = fromEarliest;
      this.event = event;
      this.deletes = deletes;
      this.name = name;
      this.first = name + "-a";
      this.second = name + "-b";
    }

    void visitAndLeave() throws Exception {
      create(first);
      if (event == Event.OLD_TOPIC) {
        create(second);
      }
      askedFor.add(first);
      if (event == Event.REFUSAL) {
        askedFor.add(second);
      }
      visit();
      switch (event) {
        case NEW_TOPIC, REFUSAL -> create(second);
        case RECREATED_TOPIC -> {
          admin.deleteTopic(new TopicName(first));
          written.forEach(each -> each.partition = null);
          create(first);
        }
        case SPLIT -> admin.splitTopic(new TopicName(first), 1, false, true);
        case ADDED_PARTITION -> admin.createPartitions(new TopicName(first), 2);
        default -> {}
      }
      if (event == Event.SPLIT || event == Event.ADDED_PARTITION) {
        partitionCounts.put(first, 2);
      }
      for (String topic : partitionCounts.keySet()) {
        write(topic);
      }
      if (deletes) {
        deleteAllButTheLastTwo();
      }
      if (partitionCounts.containsKey(second)) {
        askedFor.add(second);
      }
    }

    void create(String topic) throws Exception {
      admin.createTopic(new TopicName(topic), 1, Map.of(), false);
      partitionCounts.put(topic, 1);
      write(topic);
    }

    private void write(String topic) throws IOException {
      for (int partition = 0; partition < partitionCounts.get(topic); partition++) {
        TopicPartition where = TopicPartition.of(topic, partition);
        JsonArray records = new JsonArray();
        for (int i = 0; i < BATCH; i++) {
          Written record = new Written();
          record.value = where + "#" + written.size();
          record.offset = in(where).count();
          record.partition = where;
          record.isDue = askedFor.contains(topic);
          written.add(record);
          records.add(JsonObject.of("partition", partition, "value", record.value));
        }
        nodes.http(1).post("/v1/topics/" + topic + "/records", records);
      }
    }

    private Stream<Written> in(TopicPartition partition) {
      return written.stream().filter(each -> partition.equals(each.partition));
    }

    private void deleteAllButTheLastTwo() throws InterruptedException {
      for (Map.Entry<String, Integer> topic : partitionCounts.entrySet()) {
        for (int partition = 0; partition < topic.getValue(); partition++) {
          TopicPartition where = TopicPartition.of(topic.getKey(), partition);
          long start = admin.deleteRecords(where, in(where).count() - 2);
          in(where).forEach(each -> each.isDeleted = each.offset < start);
        }
      }
    }

    void visit() throws IOException {
      visits.add(ReaderVisit.work(nodes.http(1), name, List.copyOf(askedFor), fromEarliest));
    }

    Stream<String> violations() {
      List<String> got = visits.stream().flatMap(visit -> visit.values.stream()).toList();
      ReaderVisit last = visits.get(1);
      List<String> found = new ArrayList<>();
      if (last.refusal != null || (visits.get(0).refusal != null) != (event == Event.REFUSAL)) {
        found.add("refusals " + visits.get(0).refusal + " and " + last.refusal);
      }
      long lost = 0;
      for (Written each : written) {
        int times = Collections.frequency(got, each.value);
        // The past of a topic that the queue adds begins at its oldest record.
        boolean isOwed = each.isDue || !each.isDeleted;
        if (times > 1 || (times == 0 && !each.isDeleted)) {
          found.add("got " + each.value + " " + times + " times");
        }
        lost += times == 0 && isOwed ? 1 : 0;
      }
      if (lost > last.removed || (lost == 0 && last.removed > 0)) {
        found.add(lost + " jobs are lost, and it reports " + last.removed);
      }
      return found.stream().limit(1).map(what -> this + ": " + what);
    }

    @Override
    public String toString() {
      return "%s%s%s"
          .formatted(
              event,
              fromEarliest ? " from the earliest" : "",
              deletes ? " and deleted records" : "");
    }
  }
}
